package pgtest

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"

	"github.com/jackc/pgx/v5"
)

// serverVariable holds the superuser DSN of a test server. No other variable is
// read, because tests run down migrations.
const serverVariable = "FINOPS_TEST_POSTGRES"

// temporaryVariable holds the version of that server if the harness started it.
const temporaryVariable = "FINOPS_TEST_POSTGRES_VERSION"

var (
	// server returns the DSN of the server that the package's tests share.
	server = sync.OnceValues(findServer)

	// harnessStdin keeps the pipe reachable. Otherwise the garbage collector would
	// close it and stop the server during a test.
	harnessStdin io.Closer //nolint:unused // Only keeps the reference.
)

func findServer() (string, error) {
	// go test keys cached results by what os.Getenv returns. A temporary server has a new
	// port on every run, so its version identifies it instead.
	if dsn, _ := syscall.Getenv(serverVariable); dsn != "" && os.Getenv(temporaryVariable) != "" {
		return dsn, nil
	}
	if dsn := os.Getenv(serverVariable); dsn != "" {
		return dsn, nil
	}
	return startServer()
}

// startServer starts a temporary server. The harness stops it when its stdin
// closes, so it cannot outlive this process.
func startServer() (string, error) {
	root, err := moduleRoot()
	if err != nil {
		return "", err
	}
	harness := exec.Command("go", "run", "-C", filepath.Join(root, "cluster"), "./cmd/harness", "postgres")
	harness.Stderr = os.Stderr
	if harnessStdin, err = harness.StdinPipe(); err != nil {
		return "", fmt.Errorf("cannot open the harness's stdin: %w", err)
	}
	out, err := harness.StdoutPipe()
	if err != nil {
		return "", fmt.Errorf("cannot open the harness's stdout: %w", err)
	}
	if err := harness.Start(); err != nil {
		return "", fmt.Errorf("cannot start the harness: %w", err)
	}
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		return "", fmt.Errorf("cannot get a PostgreSQL server from the harness (or set %s): %w",
			serverVariable, errors.Join(err, harness.Wait()))
	}
	return strings.TrimSpace(line), nil
}

// moduleRoot returns the nearest parent directory with a go.mod.
func moduleRoot() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", fmt.Errorf("cannot find the module: %w", err)
	}
	for {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir, nil
		}
		parent := filepath.Dir(dir)
		if parent == dir {
			return "", errors.New("cannot find the module: no go.mod above the working directory")
		}
		dir = parent
	}
}

// execOn runs one statement on a new connection.
func execOn(ctx context.Context, config *pgx.ConnConfig, sql string) (err error) {
	conn, err := pgx.ConnectConfig(ctx, config)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, conn.Close(ctx)) }()
	_, err = conn.Exec(ctx, sql)
	return err
}
