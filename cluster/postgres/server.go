// Package postgres runs a temporary PostgreSQL server from the host's binaries. By
// default it listens on a free loopback port and trusts all local clients. Its
// data is removed when it stops.
package postgres

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/cputime"
	"github.com/provider-finops/provider-finops/cluster/internal/linux"
	"github.com/provider-finops/provider-finops/cluster/process"
)

const (
	startTimeout   = 3 * time.Minute
	stopGrace      = 20 * time.Second
	attempts       = 5   // A free port may be taken before the server binds it.
	maxConnections = 200 // Parallel test packages each have a pool.
	loopback       = "127.0.0.1/32"
)

// Options configures Start.
type Options struct {
	// Fsync makes commits durable. Only benchmarks and crash tests need it.
	Fsync bool

	// Address is a CIDR such as 10.244.0.1/24: the server listens on the IP and trusts
	// the whole subnet, which the caller must isolate. The default is loopback.
	Address string

	// Progress, if set, receives messages about slow steps.
	Progress io.Writer
}

// A Server is a running PostgreSQL.
type Server struct {
	Binaries Binaries
	Port     int

	dir     string
	host    string // Listen address.
	clients string // Trusted subnet.
	fsync   bool
	account *syscall.Credential
	process *process.Process
}

// Start initialises a database cluster and serves it.
func Start(ctx context.Context, o Options) (*Server, error) {
	if o.Progress == nil {
		o.Progress = io.Discard
	}
	if o.Address == "" {
		o.Address = loopback
	}
	address, clients, err := net.ParseCIDR(o.Address)
	if err != nil {
		return nil, fmt.Errorf("cannot parse the PostgreSQL listen address: %w", err)
	}
	binaries, err := Find(ctx, o.Progress)
	if err != nil {
		return nil, err
	}
	account, err := serverAccount()
	if err != nil {
		return nil, err
	}
	dir, err := process.TempDir("postgres")
	if err != nil {
		return nil, err
	}
	s := &Server{Binaries: binaries, dir: dir, host: address.String(), clients: clients.String(), fsync: o.Fsync, account: account}
	if err := s.start(ctx); err != nil {
		s.Stop()
		return nil, err
	}
	return s, nil
}

// DSN returns the superuser's connection string for the postgres database.
func (s *Server) DSN() string {
	return fmt.Sprintf("postgres://postgres@%s/postgres?sslmode=disable", net.JoinHostPort(s.host, strconv.Itoa(s.Port)))
}

// Done is closed when the server exits.
func (s *Server) Done() <-chan struct{} { return s.process.Done() }

// Ended waits for Done and returns an error that describes the unexpected exit.
func (s *Server) Ended() error { return s.process.Ended() }

// Stop stops the server and removes its data.
func (s *Server) Stop() {
	if s.process != nil {
		s.process.Stop(stopGrace)
	}
	_ = linux.Unmount(filepath.Join(s.dir, "small")) // Only mounted by SmallDisk.
	_ = os.RemoveAll(s.dir)                          // Best effort; "harness clean" removes leftovers.
}

func (s *Server) data() string { return filepath.Join(s.dir, "data") }

// Halt performs a fast shutdown and keeps the data.
func (s *Server) Halt() { s.process.Stop(stopGrace) }

// Crash performs an immediate shutdown: connections are dropped and there is no checkpoint.
func (s *Server) Crash() {
	_ = syscall.Kill(s.process.PID(), syscall.SIGQUIT) // Fails only if the process has exited.
	s.process.Stop(stopGrace)
}

// SmallDisk mounts a tmpfs of size bytes that the server can write to, and returns
// its path. Call it in a private mount namespace so that the mount cannot leak.
func (s *Server) SmallDisk(size int64) (string, error) {
	at := filepath.Join(s.dir, "small")
	if err := os.Mkdir(at, 0o700); err != nil {
		return "", fmt.Errorf("cannot create a small disk: %w", err)
	}
	if err := linux.MountTmpfs(at, fmt.Sprintf("size=%d,mode=0700", size)); err != nil {
		return "", fmt.Errorf("cannot mount a small disk at %q: %w", at, err)
	}
	if err := s.chown(at); err != nil {
		return "", err
	}
	return at, nil
}

// Resume restarts the server on the same port after Halt or Crash.
func (s *Server) Resume(ctx context.Context) error { return s.run(ctx) }

func (s *Server) start(ctx context.Context) error {
	if err := s.chown(s.dir); err != nil {
		return err
	}
	if err := s.initialise(ctx); err != nil {
		return err
	}
	var err error
	for range attempts {
		if err = s.serve(ctx); !errors.Is(err, errPortTaken) {
			return err
		}
	}
	return err
}

func (s *Server) initialise(ctx context.Context) error {
	if err := s.createData(ctx); err != nil {
		return err
	}
	rule := "host all all " + s.clients + " trust\n" // All databases, all users.
	if err := os.WriteFile(filepath.Join(s.data(), "pg_hba.conf"), []byte(rule), 0o600); err != nil {
		return fmt.Errorf("cannot write pg_hba.conf: %w", err)
	}
	return nil
}

var errPortTaken = errors.New("the port was taken before PostgreSQL could bind it")

// serve runs the server on a port that is free.
func (s *Server) serve(ctx context.Context) error {
	ports, err := process.FreePorts(1)
	if err != nil {
		return err
	}
	s.Port = ports[0]
	return s.run(ctx)
}

func (s *Server) run(ctx context.Context) (err error) {
	s.process, err = process.Start(process.Spec{
		Name: serverProgram, Path: s.Binaries.Path(serverProgram), Args: s.arguments(s.fsync),
		Dir: s.dir, LogDir: s.dir, User: s.account,
		StopSignal: syscall.SIGINT, // Fast shutdown: does not wait for clients.
	})
	if err != nil {
		return err
	}
	cputime.Add(ctx, s.process.CPU)
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	err = process.WaitFor(ctx, "PostgreSQL to accept connections", s.ready, s.process)
	if err != nil && strings.Contains(process.Tail(s.process.Log(), 20), "could not bind") {
		return errPortTaken
	}
	return err
}

func (s *Server) arguments(fsync bool) []string {
	settings := []string{
		"listen_addresses=" + s.host,
		"unix_socket_directories=", // Temporary directories can exceed the socket path limit.
		"max_connections=" + strconv.Itoa(maxConnections),
		"timezone=UTC", "log_timezone=UTC",
	}
	if !fsync {
		settings = append(settings, "fsync=off", "synchronous_commit=off", "full_page_writes=off")
	}
	args := make([]string, 0, 4+2*len(settings))
	args = append(args, "-D", s.data(), "-p", strconv.Itoa(s.Port))
	for _, setting := range settings {
		args = append(args, "-c", setting)
	}
	return args
}

// ready checks postmaster.pid like pg_ctl does: line 1 is the PID, line 8 the status.
func (s *Server) ready(context.Context) error {
	text, err := os.ReadFile(filepath.Join(s.data(), "postmaster.pid"))
	if err != nil {
		return err
	}
	lines := strings.Split(string(text), "\n")
	if len(lines) < 8 || lines[0] != strconv.Itoa(s.process.PID()) || strings.TrimSpace(lines[7]) != "ready" {
		return errors.New("it is still starting")
	}
	return nil
}
