package pgtest

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// A Server is a PostgreSQL server dedicated to one test, which may stop or crash
// it. The test harness in cluster/ runs it and takes one command per line on
// stdin.
type Server struct {
	// DSN connects to a migrated database as superuser.
	DSN string

	t      testing.TB
	stdin  io.WriteCloser
	stdout *bufio.Reader
}

// NewServer starts a dedicated server, which stops when the test ends.
func NewServer(t testing.TB) *Server {
	t.Helper()
	root, err := moduleRoot()
	if err != nil {
		t.Fatal(err)
	}
	harness := exec.Command("go", "run", "-C", filepath.Join(root, "cluster"), "./cmd/harness", "postgres", "--commands", "--fsync") // Commits must survive a crash.
	harness.SysProcAttr = mountNamespace()
	harness.Stderr = os.Stderr
	stdin, err := harness.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := harness.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := harness.Start(); err != nil {
		t.Fatalf("cannot start the harness: %v", err)
	}
	s := &Server{t: t, stdin: stdin, stdout: bufio.NewReader(out)}
	t.Cleanup(func() {
		_ = stdin.Close() // The harness exits when its stdin closes.
		if err := harness.Wait(); err != nil {
			t.Errorf("cannot stop the server: %v", err)
		}
	})
	s.DSN = s.readLine()
	pool, err := postgres.Open(t.Context(), postgres.Config{DSN: s.DSN, Application: "pgtest"})
	if err != nil {
		t.Fatalf("cannot migrate the test's database: %v", err)
	}
	pool.Close()
	return s
}

// Halt stops the server and keeps its data.
func (s *Server) Halt() { s.command("halt") }

// Crash stops the server abruptly. Committed data survives.
func (s *Server) Crash() { s.command("crash") }

// Resume restarts the server at the same address.
func (s *Server) Resume() { s.command("resume") }

func (s *Server) command(command string) {
	s.t.Helper()
	if done := s.request(command); done != command {
		s.t.Fatalf("harness command %s returned %q", command, done)
	}
}

func (s *Server) request(command string) string {
	s.t.Helper()
	if _, err := fmt.Fprintln(s.stdin, command); err != nil {
		s.t.Fatalf("cannot send %s to the harness: %v", command, err)
	}
	return s.readLine()
}

// Database opens a pool to the server's database.
func (s *Server) Database() DB {
	s.t.Helper()
	pool, err := postgres.NewPool(s.t.Context(), postgres.Config{DSN: s.DSN, Application: "pgtest"})
	if err != nil {
		s.t.Fatalf("cannot open the test's database: %v", err)
	}
	s.t.Cleanup(pool.Close)
	return DB{Pool: pool, DSN: s.DSN}
}

// OnSmallDisk returns a migrated database on a 64 MiB file system.
func (s *Server) OnSmallDisk() DB {
	s.t.Helper()
	admin, err := pgx.ParseConfig(s.DSN)
	if err != nil {
		s.t.Fatal(err)
	}
	for _, sql := range []string{
		"CREATE TABLESPACE small LOCATION '" + s.request("disk") + "'",
		"CREATE DATABASE small TEMPLATE template0 ENCODING 'UTF8' TABLESPACE small",
	} {
		if err := execOn(s.t.Context(), admin, sql); err != nil {
			s.t.Fatalf("cannot create a database on a small disk: %v", err)
		}
	}
	db := DB{DSN: urlOf(admin, "small")}
	if db.Pool, err = postgres.Open(s.t.Context(), postgres.Config{DSN: db.DSN, Application: "pgtest"}); err != nil {
		s.t.Fatalf("cannot open the database on the small disk: %v", err)
	}
	s.t.Cleanup(db.Pool.Close)
	return db
}

// mountNamespace gives a process a private mount namespace. Without root, it needs
// unprivileged user namespaces.
func mountNamespace() *syscall.SysProcAttr {
	attr := &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
	uid := os.Geteuid()
	gid := os.Getegid()
	if uid != 0 {
		const mount = 21 // CAP_SYS_ADMIN
		attr.Cloneflags = syscall.CLONE_NEWUSER
		attr.AmbientCaps = []uintptr{mount}
		attr.UidMappings = []syscall.SysProcIDMap{{ContainerID: uid, HostID: uid, Size: 1}}
		attr.GidMappings = []syscall.SysProcIDMap{{ContainerID: gid, HostID: gid, Size: 1}}
	}
	return attr
}

func (s *Server) readLine() string {
	s.t.Helper()
	line, err := s.stdout.ReadString('\n')
	if err != nil {
		s.t.Fatalf("cannot read the harness's response: %v", err)
	}
	return strings.TrimSpace(line)
}
