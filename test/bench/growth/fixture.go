package growth

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/memapi"
)

const (
	waitTimeout = 3 * time.Minute

	pollInterval = 20 * time.Millisecond
)

// resources are what the product asks an API server for.
var resources = []memapi.Resource{
	{Group: "finops.stakater.com", Version: "v1alpha1", Plural: "subscriptions", Kind: "Subscription"},
	{Group: "finops.stakater.com", Version: "v1alpha1", Plural: "offerings", Kind: "Offering"},
	{Group: "finops.stakater.com", Version: "v1alpha1", Plural: "pricebooks", Kind: "PriceBook"},
	{Group: "finops.stakater.com", Version: "v1alpha1", Plural: "costjobs", Kind: "CostJob"},
	{Group: "finops.stakater.com", Version: "v1alpha1", Plural: "finopsproviders", Kind: "FinOpsProvider"},
	{Version: "v1", Plural: "namespaces", Kind: "Namespace", ClusterScoped: true},
	{Version: "v1", Plural: "configmaps", Kind: "ConfigMap"},
	{Version: "v1", Plural: "secrets", Kind: "Secret"},
	{Version: "v1", Plural: "events", Kind: "Event"},
	{Version: "v1", Plural: "pods", Kind: "Pod"},
	{Group: "apps", Version: "v1", Plural: "deployments", Kind: "Deployment"},
	{Group: "batch", Version: "v1", Plural: "cronjobs", Kind: "CronJob"},
	{Group: "apiextensions.k8s.io", Version: "v1", Plural: "customresourcedefinitions", Kind: "CustomResourceDefinition", ClusterScoped: true},
	{Group: "batch", Version: "v1", Plural: "jobs", Kind: "Job"},
}

// A fixture is an API server in memory, a real database, and the product as a
// process with the defaults of all its flags.
type fixture struct {
	client.Client

	env      *bench.Env
	api      *memapi.Server
	dir      string
	database string
	metrics  string
	product  *exec.Cmd
	ended    chan error
}

// build makes the product once for all worlds.
func build(ctx context.Context, dir string) (string, error) {
	binary := filepath.Join(dir, "provider-finops")
	cmd := exec.CommandContext(ctx, "go", "build", "-trimpath", "-ldflags=-s -w", "-o", binary, "./cmd/provider") //nolint:gosec // A path of our own.
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("cannot build the provider: %w: %s", err, out)
	}
	return binary, nil
}

func newFixture(ctx context.Context, env *bench.Env, dir, binary string) (f *fixture, err error) {
	f = &fixture{env: env, dir: dir, api: memapi.Start(resources...), database: fmt.Sprintf("bench_growth_%d_%d", os.Getpid(), time.Now().UnixNano())}
	defer func() {
		if err != nil {
			err = errors.Join(err, f.stop(ctx))
		}
	}()
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		return f, fmt.Errorf("cannot register the API types: %w", err)
	}
	if f.Client, err = client.New(&rest.Config{Host: f.api.URL(), QPS: -1}, client.Options{Scheme: scheme}); err != nil {
		return f, fmt.Errorf("cannot create a client: %w", err)
	}
	if err := f.administer(ctx, "CREATE DATABASE "+f.database); err != nil {
		return f, err
	}
	return f, f.start(ctx, binary)
}

// administer sends a statement to the server's own database.
func (f *fixture) administer(ctx context.Context, sql string) error {
	c, err := pgx.Connect(ctx, f.env.PostgresDSN)
	if err != nil {
		return errors.New("cannot connect to the server")
	}
	_, err = c.Exec(ctx, sql)
	return errors.Join(err, c.Close(ctx))
}

// start runs the product until it has looked at the API server.
func (f *fixture) start(ctx context.Context, binary string) error {
	kubeconfig := filepath.Join(f.dir, "kubeconfig")
	text := fmt.Sprintf(`{"apiVersion":"v1","kind":"Config","current-context":"bench","contexts":[{"name":"bench","context":{"cluster":"bench","user":"bench"}}],`+
		`"clusters":[{"name":"bench","cluster":{"server":%q}}],"users":[{"name":"bench","user":{}}]}`, f.api.URL())
	if err := os.WriteFile(kubeconfig, []byte(text), 0o600); err != nil {
		return fmt.Errorf("cannot write the kubeconfig: %w", err)
	}
	cfg, err := pgx.ParseConfig(f.env.PostgresDSN)
	if err != nil {
		return errors.New("cannot read the DSN of the server")
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("cannot find a port: %w", err)
	}
	address := listener.Addr().String()
	if err := listener.Close(); err != nil {
		return fmt.Errorf("cannot free a port: %w", err)
	}
	f.metrics = "http://" + address + "/metrics"
	log, err := os.Create(filepath.Join(f.dir, "provider.log"))
	if err != nil {
		return fmt.Errorf("cannot open a log: %w", err)
	}
	cmd := exec.CommandContext(ctx, binary, "--metrics-bind-address="+address, "--metrics-secure=false", "--health-probe-bind-address=0") //nolint:gosec // A path of our own.
	cmd.Env = append(os.Environ(), "KUBECONFIG="+kubeconfig, "POD_NAMESPACE=default", "ENABLE_WEBHOOKS=false",
		fmt.Sprintf("POSTGRES_CONNECTION_STRING=host=%s port=%d user=%s password='%s' dbname=%s", cfg.Host, cfg.Port, cfg.User, cfg.Password, f.database),
		"OPENCOST_CONNECTION_STRING=http://127.0.0.1:1", "OPENCOST_DEPLOYMENT_NAME=opencost", "OPENCOST_DEPLOYMENT_NAMESPACE=opencost")
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("cannot start the product: %w", err)
	}
	f.product, f.ended = cmd, make(chan error, 1)
	go func() { f.ended <- errors.Join(cmd.Wait(), log.Close()) }()
	return f.wait(ctx, "the product's metrics", func(ctx context.Context) bool { _, err := f.read(ctx); return err == nil })
}

// stop ends everything.
func (f *fixture) stop(ctx context.Context) error {
	ctx = context.WithoutCancel(ctx) // Also after the measurement was given up.
	if f.product != nil {
		if err := f.product.Process.Signal(syscall.SIGTERM); err != nil {
			return fmt.Errorf("cannot stop the product: %w", err)
		}
		<-f.ended // It was told to stop, so how it ended says nothing.
	}
	f.api.Close()
	return f.administer(ctx, "DROP DATABASE IF EXISTS "+f.database+" WITH (FORCE)")
}

// wait looks until a condition holds.
func (f *fixture) wait(ctx context.Context, what string, done func(context.Context) bool) error {
	err := wait.PollUntilContextTimeout(ctx, pollInterval, waitTimeout, true, func(ctx context.Context) (bool, error) {
		select {
		case err := <-f.ended:
			f.ended <- err
			log, _ := os.ReadFile(filepath.Join(f.dir, "provider.log")) // Better than nothing.
			return false, fmt.Errorf("the product has ended: %w\n%s", err, log)
		default:
			return done(ctx), nil
		}
	})
	if err != nil {
		return fmt.Errorf("waiting for %s: %w", what, err)
	}
	return nil
}

// waitForIdle waits until no reconcile has run for half a second.
func (f *fixture) waitForIdle(ctx context.Context) error {
	var last histogram
	since := time.Now()
	return f.wait(ctx, "the controller to become idle", func(ctx context.Context) bool {
		now, err := f.reconciles(ctx)
		if err != nil || now.count != last.count {
			last, since = now, time.Now()
			return false
		}
		return time.Since(since) >= 500*time.Millisecond
	})
}

// histogram holds the durations of Subscription reconciles.
type histogram struct {
	count, seconds float64
	buckets        map[float64]float64 // Cumulative counts by upper bound in seconds.
}

func (r histogram) since(before histogram) histogram {
	d := histogram{count: r.count - before.count, seconds: r.seconds - before.seconds, buckets: map[float64]float64{}}
	for bound, n := range r.buckets {
		d.buckets[bound] = n - before.buckets[bound]
	}
	return d
}

func (f *fixture) reconciles(ctx context.Context) (histogram, error) {
	text, err := f.read(ctx)
	r := histogram{buckets: map[float64]float64{}}
	lines := bufio.NewScanner(bytes.NewReader(text))
	for lines.Scan() {
		name, rest, _ := strings.Cut(lines.Text(), "{")
		if !strings.HasPrefix(name, "controller_runtime_reconcile_time_seconds") || !strings.Contains(rest, `controller="subscription"`) {
			continue
		}
		value, err := strconv.ParseFloat(rest[strings.LastIndexByte(rest, ' ')+1:], 64)
		if err != nil {
			continue
		}
		switch strings.TrimPrefix(name, "controller_runtime_reconcile_time_seconds") {
		case "_count":
			r.count += value
		case "_sum":
			r.seconds += value
		case "_bucket":
			_, after, _ := strings.Cut(rest, `le="`)
			if bound, err := strconv.ParseFloat(after[:strings.IndexByte(after, '"')], 64); err == nil {
				r.buckets[bound] += value
			}
		}
	}
	return r, err
}

func (f *fixture) read(ctx context.Context) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, f.metrics, nil)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, fmt.Errorf("cannot read the product's metrics: %w", err)
	}
	text, err := io.ReadAll(response.Body)
	return text, errors.Join(err, response.Body.Close())
}

// peak is the most memory the product has used so far, in MiB.
func (f *fixture) peak() (float64, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", f.product.Process.Pid))
	if err != nil {
		return 0, fmt.Errorf("cannot read the memory of the product: %w", err)
	}
	_, after, _ := strings.Cut(string(text), "VmHWM:")
	var kib float64
	if _, err := fmt.Sscanf(after, "%f kB", &kib); err != nil {
		return 0, fmt.Errorf("cannot read the memory of process %d: %w", f.product.Process.Pid, err)
	}
	return kib / 1024, nil
}
