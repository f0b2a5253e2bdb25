package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/test/bench"
)

const (
	// waitTimeout bounds each wait of a measurement.
	waitTimeout = 10 * time.Minute

	// pollInterval is how often a wait looks.
	pollInterval = 500 * time.Millisecond

	// clientRate leaves the client of the measurement without a limit that would
	// matter.
	clientRate = 10_000
)

// A fixture is an API server, a database, and the product as a process with the
// defaults of all its flags.
type fixture struct {
	client.Client

	env      *bench.Env
	clock    clock.PassiveClock
	server   *envtest.Environment
	dir      string
	database string // Its name.
	dsn      string
	binary   string
	provider *provider
}

// newFixture starts everything but the product.
func newFixture(ctx context.Context, env *bench.Env) (f *fixture, err error) {
	f = &fixture{env: env, clock: clock.RealClock{}}
	defer func() {
		if err != nil {
			err = errors.Join(err, f.stop(ctx))
		}
	}()
	if f.dir, err = os.MkdirTemp("", "finops-bench-"); err != nil {
		return f, fmt.Errorf("cannot create a temporary directory: %w", err)
	}
	f.binary = filepath.Join(f.dir, "provider-finops")
	build := exec.CommandContext(ctx, "go", "build", "-trimpath", "-ldflags=-s -w", "-o", f.binary, "./cmd/provider") //nolint:gosec // A path of our own.
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		return f, fmt.Errorf("cannot build the provider: %w: %s", err, out)
	}
	if err := f.startServer(); err != nil {
		return f, err
	}
	return f, f.createDatabase(ctx)
}

func (f *fixture) startServer() error {
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), apiextensionsv1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		return err
	}
	never := false
	f.server = &envtest.Environment{
		UseExistingCluster:    &never,
		CRDDirectoryPaths:     []string{filepath.Join("package", "crds")},
		ErrorIfCRDPathMissing: true,
		Scheme:                scheme,
	}
	cfg, err := f.server.Start()
	if err != nil {
		return fmt.Errorf("cannot start an API server: %w", err)
	}
	cfg.QPS, cfg.Burst = clientRate, clientRate
	if f.Client, err = client.New(cfg, client.Options{Scheme: scheme}); err != nil {
		return fmt.Errorf("cannot create a client: %w", err)
	}
	user, err := f.server.AddUser(envtest.User{Name: "provider", Groups: []string{"system:masters"}}, nil)
	if err != nil {
		return fmt.Errorf("cannot add a user: %w", err)
	}
	kubeconfig, err := user.KubeConfig()
	if err != nil {
		return fmt.Errorf("cannot write a kubeconfig: %w", err)
	}
	return os.WriteFile(f.kubeconfig(), kubeconfig, 0o600)
}

func (f *fixture) kubeconfig() string { return filepath.Join(f.dir, "kubeconfig") }

func (f *fixture) createDatabase(ctx context.Context) error {
	f.database = strings.ToLower(strings.ReplaceAll(filepath.Base(f.dir), "-", "_"))
	err := f.query(ctx, func(c *pgx.Conn) error {
		_, err := c.Exec(ctx, "CREATE DATABASE "+pgx.Identifier{f.database}.Sanitize())
		return err
	})
	if err != nil {
		return err
	}
	cfg, err := pgx.ParseConfig(f.env.PostgresDSN)
	if err != nil {
		return errors.New("cannot read the DSN of the server")
	}
	f.dsn = fmt.Sprintf("host=%s port=%d user=%s password='%s' dbname=%s", cfg.Host, cfg.Port, cfg.User, cfg.Password, f.database)
	return nil
}

// query uses a connection of its own to the server's own database, so that it
// leaves no trace in the one that is measured.
func (f *fixture) query(ctx context.Context, use func(*pgx.Conn) error) error {
	c, err := pgx.Connect(ctx, f.env.PostgresDSN)
	if err != nil {
		return errors.New("cannot connect to the server")
	}
	return errors.Join(use(c), c.Close(ctx))
}

// stop ends everything that was started.
func (f *fixture) stop(ctx context.Context) error {
	var failed []error
	failed = append(failed, f.stopProvider())
	if f.server != nil {
		failed = append(failed, f.server.Stop())
	}
	if f.database != "" {
		ctx := context.WithoutCancel(ctx) // Also after the measurement was given up.
		failed = append(failed, f.query(ctx, func(c *pgx.Conn) error {
			_, err := c.Exec(ctx, "DROP DATABASE IF EXISTS "+pgx.Identifier{f.database}.Sanitize()+" WITH (FORCE)")
			return err
		}))
	}
	return errors.Join(append(failed, os.RemoveAll(f.dir))...)
}

// A provider is the running product.
type provider struct {
	cmd     *exec.Cmd
	done    chan error
	metrics string
}

// startProvider runs the product, which begins with what is there.
func (f *fixture) startProvider(ctx context.Context) error {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("cannot find a port: %w", err)
	}
	address := listener.Addr().String()
	if err := listener.Close(); err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, f.binary, "--metrics-bind-address="+address, "--metrics-secure=false", "--health-probe-bind-address=0") //nolint:gosec // A path of our own.
	cmd.Env = append(os.Environ(), "KUBECONFIG="+f.kubeconfig(), "POSTGRES_CONNECTION_STRING="+f.dsn,
		"OPENCOST_CONNECTION_STRING=http://127.0.0.1:1", "OPENCOST_DEPLOYMENT_NAME=opencost", "OPENCOST_DEPLOYMENT_NAMESPACE=opencost",
		"POD_NAMESPACE=default", "ENABLE_WEBHOOKS=false")
	log, err := os.Create(filepath.Join(f.dir, "provider.log"))
	if err != nil {
		return fmt.Errorf("cannot open a log: %w", err)
	}
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("cannot start the product: %w", err)
	}
	f.provider = &provider{cmd: cmd, done: make(chan error, 1), metrics: "http://" + address + "/metrics"}
	go func(p *provider) { p.done <- errors.Join(cmd.Wait(), log.Close()) }(f.provider)
	return f.wait(ctx, "the product's metrics", func(ctx context.Context) (bool, error) {
		_, err := f.reconciles(ctx)
		return err == nil, nil
	})
}

func (f *fixture) stopProvider() error {
	if f.provider == nil {
		return nil
	}
	p := f.provider
	f.provider = nil
	if err := p.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		return fmt.Errorf("cannot stop the product: %w", err)
	}
	<-p.done // It was told to stop, so how it ended says nothing.
	return nil
}

// wait looks until a condition holds.
func (f *fixture) wait(ctx context.Context, what string, done func(context.Context) (bool, error)) error {
	err := wait.PollUntilContextTimeout(ctx, pollInterval, waitTimeout, true, done)
	if err != nil {
		return fmt.Errorf("waiting for %s: %w", what, err)
	}
	return nil
}
