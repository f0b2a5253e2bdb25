// Package promtest runs a real Prometheus, or another server with its query API, on loopback and
// loads synthetic series into it.
package promtest

import (
	"bufio"
	"context"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/provider-finops/provider-finops/internal/testkit/tooltest"
)

// T is the part of testing.TB that this package needs. Benchmarks implement it too.
type T interface {
	Cleanup(f func())
	Context() context.Context
	Fatalf(format string, args ...any)
	Helper()
	TempDir() string
}

// Server is a Prometheus that scrapes nothing. Tests can share one if they use
// different metric names or times. Stop and Restart must not run concurrently.
type Server struct {
	// URL is the base URL, http://127.0.0.1:PORT. It survives Stop and Restart.
	URL string

	tool    string
	dir     string
	flags   []string
	process *exec.Cmd
	address atomic.Pointer[string] // Of the process; nil while it is stopped.
}

// Samples are accepted at any time and in any order: the head block is never
// compacted, and the out-of-order window covers it.
const (
	config        = "storage: {tsdb: {out_of_order_time_window: 100y}}\n"
	blockDuration = "--storage.tsdb.min-block-duration=200y"
)

// Start runs Debian's Prometheus, empty, until the test ends. flags are added to its
// command line, for example "--query.max-samples=1000".
func Start(t T, flags ...string) *Server {
	t.Helper()
	return start(t, "prometheus", "", flags)
}

// Start3 is like [Start] for Prometheus 3, which is compiled on first use. It refuses samples
// from the future.
func Start3(t T, flags ...string) *Server {
	t.Helper()
	return start(t, "prometheus-3", "", flags)
}

func start(t T, tool, moreConfig string, flags []string) *Server {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	s := &Server{URL: "http://" + listener.Addr().String(), tool: tool, dir: t.TempDir(), flags: flags}
	t.Cleanup(func() {
		_ = listener.Close()
		s.Stop()
	})
	go s.relay(listener)
	must(t, os.WriteFile(filepath.Join(s.dir, "prometheus.yml"), []byte(config+moreConfig), 0o600))
	s.Restart(t)
	return s
}

// Stop kills the process and keeps its data. Until Restart, connections to URL
// are closed without a response.
func (s *Server) Stop() {
	s.address.Store(nil)
	if s.process != nil {
		_ = s.process.Process.Kill()
		_ = s.process.Wait()
		s.process = nil
	}
}

var listeningPattern = regexp.MustCompile(`msg="Listening on" .*address=(127\.0\.0\.1:\d+)`)

// Restart starts a new process on the same data, and returns when it is ready.
func (s *Server) Restart(t T) {
	t.Helper()
	s.Stop()
	cmd := exec.Command(program(t, s.tool, "prometheus"), append([]string{
		"--config.file=prometheus.yml", "--storage.tsdb.path=data", "--web.listen-address=127.0.0.1:0",
		"--web.enable-remote-write-receiver", blockDuration,
	}, s.flags...)...)
	cmd.Dir = s.dir
	stderr, err := cmd.StderrPipe()
	must(t, err)
	must(t, cmd.Start())
	s.process = cmd
	defer time.AfterFunc(2*time.Minute, func() { _ = cmd.Process.Kill() }).Stop()
	var (
		log     strings.Builder
		address string
		ready   bool
	)
	for lines := bufio.NewScanner(io.TeeReader(stderr, &log)); lines.Scan(); {
		if match := listeningPattern.FindStringSubmatch(lines.Text()); match != nil {
			address = match[1]
		}
		ready = ready || strings.Contains(lines.Text(), "Server is ready to receive web requests")
		if ready && address != "" {
			go func() { _, _ = io.Copy(io.Discard, stderr) }()
			s.address.Store(&address)
			return
		}
	}
	t.Fatalf("Prometheus did not start:\n%s", &log)
}

// relay forwards connections to the current process. It holds the port, which
// another test could otherwise take while the process is stopped.
func (s *Server) relay(listener net.Listener) {
	for {
		client, err := listener.Accept()
		if err != nil {
			return
		}
		go s.forward(client)
	}
}

func (s *Server) forward(client net.Conn) {
	defer func() { _ = client.Close() }()
	address := s.address.Load()
	if address == nil {
		return
	}
	server, err := net.Dial("tcp", *address)
	if err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(server, client)
		_ = server.Close()
	}()
	_, _ = io.Copy(client, server)
}

var (
	programMutex sync.Mutex
	toolDirs     = map[string]string{}
)

// program caches the path, because each lookup runs the go command.
func program(t T, tool, name string) string {
	t.Helper()
	programMutex.Lock()
	defer programMutex.Unlock()
	if toolDirs[tool] == "" {
		dir, err := tooltest.Install(t.Context(), tool)
		must(t, err)
		toolDirs[tool] = dir
	}
	return filepath.Join(toolDirs[tool], name)
}

func must(t T, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("%v", err)
	}
}
