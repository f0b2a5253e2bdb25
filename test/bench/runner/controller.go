package runner

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"syscall"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/provider-finops/provider-finops/internal/testkit/memtest"
)

// A Controller is a provider process in controller or catalog mode, without webhooks.
type Controller struct {
	cmd        *exec.Cmd
	exited     chan struct{}
	logFile    string
	metricsURL string
	peak       func() (memtest.Peak, error)
}

// StartController starts the controller and waits until it serves metrics. The
// caller must stop it.
func (r *Runner) StartController(ctx context.Context, kubeconfig, dsn string, flags ...string) (*Controller, error) {
	openCost := httptest.NewServer(http.NotFoundHandler())            // The setting is required, but no collector runs.
	flags = append([]string{"--metrics-max-accounts=1000"}, flags...) // The default, which unauthenticated metrics would turn off.
	return r.startController(ctx, openCost.Close, flags, "KUBECONFIG="+kubeconfig, "POSTGRES_CONNECTION_STRING="+dsn, "OPENCOST_CONNECTION_STRING="+openCost.URL,
		"OPENCOST_DEPLOYMENT_NAME=opencost", "OPENCOST_DEPLOYMENT_NAMESPACE=opencost", "POD_NAMESPACE=default", "ENABLE_WEBHOOKS=false")
}

// StartCatalog is like [Runner.StartController] for the component catalog.
func (r *Runner) StartCatalog(ctx context.Context, kubeconfig string, flags ...string) (*Controller, error) {
	return r.startController(ctx, func() {}, append([]string{"--mode=catalog"}, flags...), "KUBECONFIG="+kubeconfig, "POD_NAMESPACE=default", "ENABLE_WEBHOOKS=false")
}

// startController calls cleanup when the process has exited or failed to start.
func (r *Runner) startController(ctx context.Context, cleanup func(), flags []string, variables ...string) (*Controller, error) {
	c, err := r.spawnController(ctx, flags, variables)
	if err != nil {
		cleanup()
		return nil, fmt.Errorf("cannot start the controller: %w", err)
	}
	go func() {
		_ = c.cmd.Wait() // Err reports the exit status.
		c.StopSampling()
		cleanup()
		close(c.exited)
	}()
	err = wait.PollUntilContextTimeout(ctx, 20*time.Millisecond, 3*time.Minute, true, func(ctx context.Context) (bool, error) {
		_, err := c.Metrics(ctx)
		return err == nil, c.Err()
	})
	if err != nil {
		return nil, errors.Join(fmt.Errorf("cannot wait for the controller's metrics: %w", err), c.Stop())
	}
	return c, nil
}

// FreeAddress returns a loopback address with an unused port.
func FreeAddress(ctx context.Context) (string, error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	return listener.Addr().String(), listener.Close()
}

func (r *Runner) spawnController(ctx context.Context, flags, variables []string) (*Controller, error) {
	address, err := FreeAddress(ctx)
	if err != nil {
		return nil, err
	}
	log, err := os.CreateTemp(r.Dir, "controller-*.log")
	if err != nil {
		return nil, err
	}
	defer log.Close() //nolint:errcheck // The child writes through its own descriptor.

	cmd := r.command(ctx, append([]string{"--metrics-bind-address=" + address, "--metrics-secure=false", "--health-probe-bind-address=0"}, flags...), variables)
	cmd.Stdout = log
	cmd.Stderr = log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	return &Controller{
		cmd: cmd, exited: make(chan struct{}), logFile: log.Name(), metricsURL: "http://" + address + "/metrics", peak: memtest.Watch(cmd.Process.Pid),
	}, nil
}

// Err returns nil while the controller runs, and its exit status and log afterwards.
func (c *Controller) Err() error {
	select {
	case <-c.exited:
		log, err := os.ReadFile(c.logFile)
		return errors.Join(fmt.Errorf("the controller exited: %s\n%s", c.cmd.ProcessState, log), err)
	default:
		return nil
	}
}

// Stop sends SIGTERM and waits for the controller to exit.
func (c *Controller) Stop() error {
	if err := c.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		return fmt.Errorf("cannot stop the controller: %w", err)
	}
	<-c.exited
	return nil
}

// PeakMemory returns the peak between the controller's start and the first call.
func (c *Controller) PeakMemory() (memtest.Peak, error) { return c.peak() }

// StopSampling ends the measurement of peak memory, which takes CPU time from a timed
// operation.
func (c *Controller) StopSampling() { _, _ = c.peak() }

// Metrics returns the controller's metrics in the Prometheus text format.
func (c *Controller) Metrics(ctx context.Context) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.metricsURL, nil)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, fmt.Errorf("cannot read the controller's metrics: %w", err)
	}
	text, err := io.ReadAll(response.Body)
	return text, errors.Join(err, response.Body.Close())
}
