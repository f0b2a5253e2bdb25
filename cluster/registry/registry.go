// Package registry runs a temporary OCI registry, Debian's docker-registry. It serves
// plain HTTP without authentication, and allows deletions.
package registry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/cputime"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// Variable is the environment variable that gives test steps a registry's Address.
const Variable = "REGISTRY"

const (
	program      = "docker-registry"
	startTimeout = 2 * time.Minute
	stopGrace    = 5 * time.Second
)

const configuration = `version: 0.1
storage: {filesystem: {rootdirectory: %q}, delete: {enabled: true}}
http: {addr: "%s:0", relativeurls: true}
`

// listening matches the log line with the port that the kernel chose.
var listening = regexp.MustCompile(`listening on ([\d.]+:\d+)\D`)

// Options configures Start.
type Options struct {
	Host     string // IPv4 address to listen on; defaults to loopback.
	Logs     string // Directory for the log, one per registry; if empty, Stop removes the log.
	Progress io.Writer
}

// A Server is a running registry.
type Server struct {
	Address string // host:port.

	dir     string
	process *process.Process
}

// Install installs the program if necessary and returns its path. That needs
// network access, so call it once before entering a network namespace.
func Install(ctx context.Context, progress io.Writer) (string, error) {
	box, err := toolbox.Install(ctx, program, progress)
	if err != nil {
		return "", err
	}
	return box.Path(program), nil
}

// Start starts an empty registry on a free port.
func Start(ctx context.Context, o Options) (*Server, error) {
	s := &Server{}
	if err := s.start(ctx, o); err != nil {
		s.Stop()
		return nil, fmt.Errorf("cannot start a registry: %w", err)
	}
	return s, nil
}

func (s *Server) start(ctx context.Context, o Options) error {
	path, err := Install(ctx, o.Progress)
	if err != nil {
		return err
	}
	if s.dir, err = process.TempDir("registry"); err != nil {
		return err
	}
	file := filepath.Join(s.dir, "config.yaml")
	if err := os.WriteFile(file, fmt.Appendf(nil, configuration, s.dir, cmp.Or(o.Host, "127.0.0.1")), 0o600); err != nil {
		return err
	}
	s.process, err = process.Start(process.Spec{
		Name: program, Path: path, Args: []string{"serve", file}, LogDir: cmp.Or(o.Logs, s.dir),
		Env: []string{"PATH=" + os.Getenv("PATH")}, // REGISTRY_* variables would override the configuration.
	})
	if err != nil {
		return err
	}
	cputime.Add(ctx, s.process.CPU)
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	return process.WaitFor(ctx, "the registry", s.readAddress, s.process)
}

func (s *Server) readAddress(context.Context) error {
	log, err := os.ReadFile(s.process.Log())
	match := listening.FindSubmatch(log)
	if match == nil {
		return cmp.Or(err, errors.New("it has not logged its address"))
	}
	s.Address = string(match[1])
	return nil
}

// Wait returns nil when ctx is cancelled, or an error when the registry exits.
func (s *Server) Wait(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case <-s.process.Done():
		return s.process.Ended()
	}
}

// Stop stops the registry and removes its data.
func (s *Server) Stop() {
	if s.process != nil {
		s.process.Stop(stopGrace)
	}
	_ = os.RemoveAll(s.dir) // Best effort; "harness clean" removes leftovers.
}
