// Package controlplane runs etcd, kube-apiserver and kube-controller-manager from
// local binaries, on free loopback ports, with a private CA and a temporary
// directory. The scheduler runs only with StartForNode; otherwise pods stay
// Pending.
package controlplane

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/cputime"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

const (
	startTimeout = 5 * time.Minute
	stopGrace    = 20 * time.Second
	attempts     = 3 // A free port may be taken before its server binds it.
	adminGroup   = "system:masters"
)

// A ControlPlane is a running Kubernetes control plane.
type ControlPlane struct {
	dir       string
	logs      string
	tools     toolbox.Toolbox
	authority *authority
	ports     ports
	client    *http.Client
	processes []*process.Process // In start order.
	ended     chan struct{}
	first     *process.Process // First to exit; valid once ended is closed.
	host      Host             // Zero if there is no node.

	mu         sync.Mutex // Guards first, and changes to processes.
	checkpoint objects
}

// Start starts a control plane and waits until it is ready. If logs is empty, logs
// go to a temporary directory that Stop removes.
func Start(ctx context.Context, tools toolbox.Toolbox, logs string) (*ControlPlane, error) {
	return startFor(ctx, tools, logs, Host{})
}

// startFor starts a control plane, retrying with new ports if one was taken.
func startFor(ctx context.Context, tools toolbox.Toolbox, logs string, host Host) (*ControlPlane, error) {
	var err error
	for range attempts {
		var c *ControlPlane
		if c, err = startOnce(ctx, tools, logs, host); err == nil {
			return c, nil
		}
		if !strings.Contains(err.Error(), "address already in use") {
			break
		}
	}
	return nil, fmt.Errorf("cannot start the control plane: %w", err)
}

// Kubeconfig returns the path of the admin kubeconfig.
func (c *ControlPlane) Kubeconfig() string { return c.file("admin.kubeconfig") }

// URL is the API server's address.
func (c *ControlPlane) URL() string { return c.ports.apiServerURL() }

// ServingCertificate writes tls.crt and tls.key for a loopback server to dir and
// returns the CA certificate in PEM.
func (c *ControlPlane) ServingCertificate(dir string) ([]byte, error) {
	p, err := c.authority.sign("webhooks", "webhooks", nil, []string{loopback})
	if err != nil {
		return nil, err
	}
	for name, text := range map[string][]byte{"tls.crt": p.cert, "tls.key": p.key} {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
			return nil, fmt.Errorf("cannot write a serving certificate: %w", err)
		}
	}
	return c.authority.pem, nil
}

// Done is closed when any component exits.
func (c *ControlPlane) Done() <-chan struct{} { return c.ended }

// Ended waits for Done and returns an error that describes the unexpected exit.
func (c *ControlPlane) Ended() error {
	<-c.ended
	return c.first.Ended()
}

// Stop stops the components in reverse start order and removes their data.
func (c *ControlPlane) Stop() {
	for _, p := range slices.Backward(c.processes) {
		p.Stop(stopGrace)
	}
	if c.client != nil {
		c.client.CloseIdleConnections()
	}
	_ = os.RemoveAll(c.dir) // Best effort; "harness clean" removes leftovers.
}

func startOnce(ctx context.Context, tools toolbox.Toolbox, logs string, host Host) (*ControlPlane, error) {
	dir, err := process.TempDir("controlplane")
	if err != nil {
		return nil, err
	}
	c := &ControlPlane{dir: dir, logs: logs, tools: tools, host: host, ended: make(chan struct{})}
	if c.logs == "" {
		c.logs = dir
	}
	if err := c.start(ctx); err != nil {
		c.Stop()
		return nil, err
	}
	return c, nil
}

func (c *ControlPlane) start(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	free, err := process.FreePorts(3)
	if err != nil {
		return err
	}
	c.ports = ports{etcd: free[0], etcdPeer: free[1], apiServer: free[2]}
	if c.host.Address != "" {
		c.ports.apiServer = servicePort
	}
	if err := c.writeCredentials(); err != nil {
		return err
	}
	if err := c.run(ctx, "etcd", etcdArguments(c.dir, c.ports)); err != nil {
		return err
	}
	if err := c.run(ctx, "kube-apiserver", append(apiServerArguments(c.dir, c.logs, c.ports), c.nodeArguments()...)); err != nil {
		return err
	}
	if err := c.wait(ctx, "the API server", "/readyz"); err != nil {
		return err
	}
	if err := c.runControllerManager(ctx); err != nil {
		return err
	}
	if err := c.runScheduler(ctx); err != nil {
		return err
	}
	return c.waitForControllers(ctx)
}

func (c *ControlPlane) runControllerManager(ctx context.Context) error {
	return c.run(ctx, "kube-controller-manager", controllerManagerArguments(c.dir, c.host.Still))
}

// stopControllerManager does not close Done. Without a node, the controller manager
// is the last process.
func (c *ControlPlane) stopControllerManager() {
	c.mu.Lock()
	last := len(c.processes) - 1
	p := c.processes[last]
	c.processes = c.processes[:last]
	c.mu.Unlock()
	p.Stop(stopGrace)
}

// waitForControllers waits for the default ServiceAccount, which a controller creates.
func (c *ControlPlane) waitForControllers(ctx context.Context) error {
	return c.wait(ctx, "the default service account", "/api/v1/namespaces/default/serviceaccounts/default")
}

func (c *ControlPlane) writeCredentials() (err error) {
	if c.authority, err = newAuthority(c.dir); err != nil {
		return err
	}
	if _, err := c.authority.issue("apiserver", "kube-apiserver", nil, servingHosts); err != nil {
		return err
	}
	if _, err := c.authority.issue("front-proxy-client", "front-proxy-client", nil, nil); err != nil {
		return err
	}
	if err := c.authority.serviceAccountKeys(); err != nil {
		return err
	}
	if err := c.authority.writeFile("audit.yaml", []byte(auditPolicy)); err != nil {
		return err
	}
	if err := c.authority.kubeconfig("controller-manager", c.URL(), "system:kube-controller-manager"); err != nil {
		return err
	}
	if err := c.authority.kubeconfig("admin", c.URL(), "finops-test-admin", adminGroup); err != nil {
		return err
	}
	if err := c.writeNodeCredentials(); err != nil {
		return err
	}
	return c.newClient()
}

// newClient creates the admin HTTP client.
func (c *ControlPlane) newClient() error {
	admin, err := tls.LoadX509KeyPair(c.file("admin.crt"), c.file("admin.key"))
	if err != nil {
		return fmt.Errorf("cannot load the administrator's certificate: %w", err)
	}
	roots := x509.NewCertPool()
	roots.AddCert(c.authority.cert)
	c.client = &http.Client{
		Timeout:   20 * time.Second,
		Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{admin}, MinVersion: tls.VersionTLS12}},
	}
	return nil
}

func (c *ControlPlane) run(ctx context.Context, program string, args []string) error {
	p, err := process.Start(process.Spec{
		Name: program, Path: c.tools.Path(program), Args: args, Dir: c.dir, LogDir: c.logs,
		StopSignal: syscall.SIGKILL, // The data is disposable, and a graceful shutdown takes seconds.
	})
	if err != nil {
		return err
	}
	cputime.Add(ctx, p.CPU)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.processes = append(c.processes, p)
	go c.watch(p)
	return nil
}

func (c *ControlPlane) wait(ctx context.Context, what, path string) error {
	return process.WaitFor(ctx, what, func(ctx context.Context) error { return c.get(ctx, path) }, c.processes...)
}

func (c *ControlPlane) get(ctx context.Context, path string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.URL()+path, nil)
	if err != nil {
		return err
	}
	response, err := c.client.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode == http.StatusOK {
		_, err = io.Copy(io.Discard, response.Body) // Drain the body to reuse the connection.
		return err
	}
	text, err := io.ReadAll(io.LimitReader(response.Body, 500))
	return errors.Join(fmt.Errorf("%s returned %s: %s", path, response.Status, text), err)
}

// watch closes ended if p is the first component to exit.
func (c *ControlPlane) watch(p *process.Process) {
	<-p.Done()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.first == nil && slices.Contains(c.processes, p) {
		c.first = p
		close(c.ended)
	}
}

func (c *ControlPlane) file(name string) string { return filepath.Join(c.dir, name) }
