package controlplane

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"

	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// servicePort is the port of the kubernetes Service. The API server listens on it
// directly, so kube-proxy is not needed.
const servicePort = 443

// ServiceAddress is the API server's ClusterIP. Callers of StartForNode must
// assign it to a local interface.
const ServiceAddress = serviceAddress

// A Host describes the node that will join a control plane.
type Host struct {
	Address string

	// Still disables the CronJob controller, which would fire by the wall clock.
	Still bool
}

// StartForNode is like Start, but adds a scheduler and makes the API server
// reachable from pods. It binds a fixed port on all interfaces, so call it only in
// an isolated network namespace.
func StartForNode(ctx context.Context, tools toolbox.Toolbox, logs string, host Host) (*ControlPlane, error) {
	if host.Address == "" {
		return nil, errors.New("cannot start a control plane for a node without an address")
	}
	return startFor(ctx, tools, logs, host)
}

// nodeArguments returns the API server flags that override the defaults when there
// is a node.
func (c *ControlPlane) nodeArguments() []string {
	if c.host.Address == "" {
		return nil
	}
	return []string{
		"--bind-address=0.0.0.0",
		"--advertise-address=" + c.host.Address,
		"--endpoint-reconciler-type=lease", // Gives the kubernetes Service an endpoint.
		// Without kube-proxy, webhooks must be called at their pod IPs.
		"--enable-aggregator-routing=true",
		"--allow-privileged=true",
		"--kubelet-client-certificate=" + c.file("kubelet-client.crt"),
		"--kubelet-client-key=" + c.file("kubelet-client.key"),
		"--kubelet-certificate-authority=" + c.file("ca.crt"),
		"--kubelet-preferred-address-types=InternalIP",
	}
}

func (c *ControlPlane) writeNodeCredentials() error {
	if c.host.Address == "" {
		return nil
	}
	if _, err := c.authority.issue("kubelet-client", "kube-apiserver-kubelet-client", []string{adminGroup}, nil); err != nil {
		return err
	}
	return c.authority.kubeconfig("scheduler", c.URL(), "system:kube-scheduler")
}

func (c *ControlPlane) runScheduler(ctx context.Context) error {
	if c.host.Address == "" {
		return nil
	}
	return c.run(ctx, "kube-scheduler", []string{
		"--kubeconfig=" + c.file("scheduler.kubeconfig"),
		"--secure-port=0", // No health endpoint is needed.
		"--leader-elect=false",
	})
}

// A Join holds the paths of a kubelet's credentials.
type Join struct{ CA, Kubeconfig, Certificate, Key string }

// JoinNode writes credentials for the named node at the address given to StartForNode.
func (c *ControlPlane) JoinNode(name string) (Join, error) {
	if c.host.Address == "" {
		return Join{}, errors.New("cannot join a node: the control plane was started without one")
	}
	if err := c.authority.kubeconfig("kubelet", c.URL(), "system:node:"+name, "system:nodes"); err != nil {
		return Join{}, err
	}
	if _, err := c.authority.issue("kubelet-serving", "kubelet", nil, []string{c.host.Address, name}); err != nil {
		return Join{}, err
	}
	return Join{
		CA: c.file("ca.crt"), Kubeconfig: c.file("kubelet.kubeconfig"),
		Certificate: c.file("kubelet-serving.crt"), Key: c.file("kubelet-serving.key"),
	}, nil
}

// Read gets an API path as admin and decodes the JSON response.
func (c *ControlPlane) Read(ctx context.Context, path string, into any) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.URL()+path, nil)
	if err != nil {
		return err
	}
	response, err := c.client.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return errors.Join(fmt.Errorf("%s returned %s: %s", path, response.Status, text), err)
	}
	if err != nil {
		return err
	}
	if err := json.Unmarshal(text, into); err != nil {
		return fmt.Errorf("cannot decode the response of %s: %w", path, err)
	}
	return nil
}

// KubeconfigAt writes an admin kubeconfig for a forwarded loopback address to dir
// and returns its path.
func (c *ControlPlane) KubeconfigAt(dir, address string) (string, error) {
	file := filepath.Join(dir, "kubeconfig")
	text, err := c.authority.kubeconfigText("admin-outside", "https://"+address, "finops-test-admin", adminGroup)
	if err == nil {
		err = os.WriteFile(file, text, 0o600)
	}
	if err != nil {
		return "", fmt.Errorf("cannot write a kubeconfig: %w", err)
	}
	return file, nil
}
