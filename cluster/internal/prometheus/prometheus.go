// Package prometheus runs a temporary Prometheus, Debian's, behind a proxy through
// which test steps load series and simulate outages.
package prometheus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/cputime"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// Environment variables that hold a Server's URL.
const (
	// Variable is read by "harness prometheus", which must not write to the server
	// that a user's ProviderVariable names.
	Variable = "FINOPS_TEST_PROMETHEUS"

	// ProviderVariable is read by the provider and the kubectl plugin.
	ProviderVariable = "PROMETHEUS_URL"
)

const (
	program      = "prometheus"
	startTimeout = 2 * time.Minute
	stopGrace    = 5 * time.Second
)

// Samples are accepted at any time and in any order: the head block is never
// compacted, and the out-of-order window covers it.
const (
	configuration = "storage: {tsdb: {out_of_order_time_window: 100y}}\n"
	blockDuration = "--storage.tsdb.min-block-duration=200y"
)

var (
	listening = regexp.MustCompile(`msg="Listening on" .*address=(127\.0\.0\.1:\d+)\s`)
	ready     = regexp.MustCompile("Server is ready to receive web requests")
)

// Options configures Start.
type Options struct {
	Host          string // IPv4 address to listen on; defaults to loopback.
	Logs          string // Directory for the log; if empty, Stop removes the log.
	Configuration string // Further top-level keys of prometheus.yml, such as scrape_configs.
	Progress      io.Writer
}

// A Server is a running Prometheus.
type Server struct {
	URL string // Base URL of the proxy.

	dir     string
	process *process.Process
	address string // Of the process.
	proxy   *http.Server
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

// Start starts an empty Prometheus on a free port.
func Start(ctx context.Context, o Options) (*Server, error) {
	s := &Server{}
	if err := s.start(ctx, o); err != nil {
		s.Stop()
		return nil, fmt.Errorf("cannot start Prometheus: %w", err)
	}
	return s, nil
}

func (s *Server) start(ctx context.Context, o Options) error {
	path, err := Install(ctx, o.Progress)
	if err != nil {
		return err
	}
	if s.dir, err = process.TempDir(program); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(s.dir, "prometheus.yml"), []byte(configuration+o.Configuration), 0o600); err != nil {
		return err
	}
	s.process, err = process.Start(process.Spec{
		Name: program, Path: path, Dir: s.dir, LogDir: cmp.Or(o.Logs, s.dir),
		Args: []string{
			"--config.file=prometheus.yml", "--storage.tsdb.path=data", "--web.listen-address=127.0.0.1:0",
			"--web.enable-remote-write-receiver", blockDuration,
		},
	})
	if err != nil {
		return err
	}
	cputime.Add(ctx, s.process.CPU)
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	if err := process.WaitFor(ctx, "Prometheus", s.readAddress, s.process); err != nil {
		return err
	}
	listener, err := net.Listen("tcp", net.JoinHostPort(cmp.Or(o.Host, "127.0.0.1"), "0"))
	if err != nil {
		return err
	}
	s.URL = "http://" + listener.Addr().String()
	s.proxy = &http.Server{Handler: newProxy(s.address), ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = s.proxy.Serve(listener) }() // Clients report any failure to serve.
	return nil
}

func (s *Server) readAddress(context.Context) error {
	log, err := os.ReadFile(s.process.Log())
	match := listening.FindSubmatch(log)
	if match == nil || !ready.Match(log) {
		return cmp.Or(err, errors.New("it is not ready"))
	}
	s.address = string(match[1])
	return nil
}

// Stop stops Prometheus and removes its data.
func (s *Server) Stop() {
	if s.proxy != nil {
		_ = s.proxy.Close()
	}
	if s.process != nil {
		s.process.Stop(stopGrace)
	}
	_ = os.RemoveAll(s.dir) // Best effort; "harness clean" removes leftovers.
}
