package postgres

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// A host is a directory in which one server keeps its files and its Unix socket.
type host struct {
	t       *testing.T
	dir     string
	account *syscall.Credential // Set if the test runs as root, which the servers reject.
}

func newHost(t *testing.T) *host {
	t.Helper()
	dir, err := os.MkdirTemp("", "pg") //nolint:usetesting // t.TempDir is private to this user, and too long for a socket.
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	h := &host{t: t, dir: dir}
	if os.Geteuid() == 0 {
		const unprivileged = 65534
		h.account = &syscall.Credential{Uid: unprivileged, Gid: unprivileged}
		must(t, os.Chown(dir, unprivileged, unprivileged))
	}
	return h
}

// dsn connects to the database finops.
func (h *host) dsn(role string) string {
	return fmt.Sprintf("host=%s port=5432 user=%s password=hunter2 dbname=finops", h.dir, role)
}

// command runs a program of the PostgreSQL installation that the other tests use.
func (h *host) command(program string, args ...string) *exec.Cmd {
	bin := query(h.t, pgtest.Admin(h.t).ConnString(), "SELECT setting FROM pg_config WHERE name = 'BINDIR'")
	cmd := exec.Command(filepath.Join(bin, program), args...)
	cmd.Dir, cmd.SysProcAttr = h.dir, &syscall.SysProcAttr{Credential: h.account, Pdeathsig: syscall.SIGQUIT}
	return cmd
}

func (h *host) run(program string, args ...string) {
	h.t.Helper()
	if out, err := h.command(program, args...).CombinedOutput(); err != nil {
		h.t.Fatalf("%s: %v\n%s", program, err, out)
	}
}

// serve runs a server until the test ends, and waits until dsn accepts a query.
func (h *host) serve(cmd *exec.Cmd, stop os.Signal, dsn string) {
	h.t.Helper()
	var log bytes.Buffer
	cmd.Stderr = &log
	must(h.t, cmd.Start())
	h.t.Cleanup(func() {
		_ = cmd.Process.Signal(stop)
		if err := cmd.Wait(); h.t.Failed() {
			h.t.Logf("%s (%v):\n%s", cmd.Path, err, log.Bytes()[max(0, log.Len()-2000):])
		}
	})
	await(h.t, dsn, "SELECT 1", "1")
}

func (h *host) servePostgres() {
	h.serve(h.command("postgres", "-D", "data", "-k", h.dir, "-p", "5432", "--listen_addresses=", "--fsync=off", "--wal_level=logical",
		"--shared_preload_libraries=pg_stat_statements"),
		syscall.SIGQUIT, h.dsn("postgres")+" dbname=postgres")
}

// startPostgres returns a server with the guide's roles and an empty database that
// only its owner may use.
func startPostgres(t *testing.T) *host {
	h := newHost(t)
	h.run("initdb", "-D", "data", "-U", "postgres", "--auth=trust", "--no-sync", "--encoding=UTF8", "--locale=C")
	h.servePostgres()
	for _, sql := range []string{
		"CREATE USER finops_owner; CREATE USER finops_runner; CREATE USER finops_reader",
		"CREATE DATABASE finops OWNER finops_owner", "REVOKE ALL ON DATABASE finops FROM PUBLIC",
	} {
		query(t, h.dsn("postgres")+" dbname=postgres", sql)
	}
	return h
}

func startStandby(t *testing.T, primary *host) *host {
	h := newHost(t)
	h.run("pg_basebackup", "-d", primary.dsn("postgres"), "-D", "data", "--write-recovery-conf", "--checkpoint=fast", "--no-sync")
	h.servePostgres()
	return h
}

// startPgBouncer returns the owner's connection string through a new pooler. Apart from
// paths and the given settings, the configuration is Debian's, which sets only auth_type.
func startPgBouncer(t *testing.T, program string, server *host, settings ...string) string {
	h := newHost(t)
	config := fmt.Sprintf(`[databases]
finops = host=%s
[pgbouncer]
unix_socket_dir = %s
listen_port = 5432
auth_type = md5
auth_file = users.txt
%s
`, server.dir, h.dir, strings.Join(settings, "\n"))
	must(t, os.WriteFile(filepath.Join(h.dir, "pgbouncer.ini"), []byte(config), 0o644))
	must(t, os.WriteFile(filepath.Join(h.dir, "users.txt"), []byte(`"finops_owner" "hunter2"`+"\n"), 0o644))
	cmd := exec.Command(program, "pgbouncer.ini")
	if cmd.Dir = h.dir; h.account != nil {
		cmd.Args = append(cmd.Args, "--user=nobody") // That user cannot read root's tool cache.
	}
	h.serve(cmd, syscall.SIGKILL, h.dsn("finops_owner"))
	return h.dsn("finops_owner")
}

// tryQuery runs SQL on a new connection and returns its first value, if any.
func tryQuery(ctx context.Context, dsn, sql string) (string, error) {
	conn, err := pgconn.Connect(ctx, dsn)
	if err != nil {
		return "", err
	}
	defer func() { _ = conn.Close(ctx) }()
	results, err := conn.Exec(ctx, sql).ReadAll()
	if err != nil || len(results[0].Rows) == 0 {
		return "", err
	}
	return string(results[0].Rows[0][0]), nil
}

func query(t *testing.T, dsn, sql string) string {
	t.Helper()
	value, err := tryQuery(t.Context(), dsn, sql)
	must(t, err)
	return value
}

func await(t *testing.T, dsn, sql, want string) {
	t.Helper()
	apitest.Eventually(t, sql, func(ctx context.Context) error {
		got, err := tryQuery(ctx, dsn, sql)
		if err == nil && got != want {
			err = fmt.Errorf("got %q, want %q", got, want)
		}
		return err
	})
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
