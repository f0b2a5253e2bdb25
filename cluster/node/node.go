// Package node runs a kubelet with the host's containerd, runc and CNI plugins.
// Pods share a bridge network and can reach the kubernetes Service and servers
// that listen on Address. DNS and other Services do not work.
//
// The node uses fixed addresses, ports and paths, so it requires root and isolated
// namespaces (see package namespaces).
package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/provider-finops/provider-finops/cluster/controlplane"
	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// Name is the name of the Node object.
const Name = "finops-node"

// stateDir holds all node state with a configurable path. Package namespaces mounts
// tmpfs over the hard-coded paths.
const stateDir = "/run/finops/node"

const (
	startTimeout = 5 * time.Minute
	stopGrace    = 20 * time.Second
)

// Options configures Start.
type Options struct {
	Root     string          // Repository root.
	Tools    toolbox.Toolbox // Must include toolbox.Node.
	Logs     string          // Log directory; if empty, Stop removes the logs.
	Progress io.Writer
}

// A Node is a running kubelet and containerd.
type Node struct {
	programs   Programs
	containerd *process.Process
	kubelet    *process.Process
	ended      chan struct{}
	first      *process.Process // First to exit; valid once ended is closed.
}

// Start joins a node to a control plane from controlplane.StartForNode and waits
// until it is Ready. Call OpenNetwork first.
func Start(ctx context.Context, c *controlplane.ControlPlane, o Options) (*Node, error) {
	if !namespaces.Inside() {
		return nil, errors.New("cannot start a node outside isolated namespaces; use \"harness node\"")
	}
	if o.Logs == "" {
		o.Logs = file("logs")
	}
	began := time.Now()
	n := &Node{ended: make(chan struct{})}
	if err := n.start(ctx, c, o); err != nil {
		return nil, errors.Join(fmt.Errorf("cannot start the node: %w", err), n.Stop(ctx))
	}
	go n.watch()
	_, _ = fmt.Fprintf(o.Progress, "node ready after %s\n", time.Since(began).Round(time.Millisecond))
	return n, nil
}

func (n *Node) start(ctx context.Context, c *controlplane.ControlPlane, o Options) (err error) {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	if n.programs, err = Find(ctx, o.Progress); err != nil {
		return err
	}
	join, err := c.JoinNode(Name)
	if err != nil {
		return err
	}
	if err := n.writeFiles(join); err != nil {
		return err
	}
	n.containerd, err = process.Start(process.Spec{
		Name: "containerd", Path: n.programs.Containerd, Args: []string{"--config=" + file("containerd.toml")}, Dir: stateDir, LogDir: o.Logs,
	})
	if err != nil {
		return err
	}
	if err := n.importPause(ctx, o.Root); err != nil {
		return err
	}
	n.kubelet, err = startKubelet(ctx, process.Spec{
		Name: "kubelet", Path: o.Tools.Path("kubelet"), Dir: stateDir, LogDir: o.Logs,
		Args: []string{
			"--config=" + file("kubelet.yaml"), "--kubeconfig=" + join.Kubeconfig, "--root-dir=" + file("kubelet"), "--cert-dir=" + file("pki"),
			"--hostname-override=" + Name, "--node-ip=" + Address,
		},
	}, func(ctx context.Context) error { return ready(ctx, c) }, n.containerd)
	return err
}

// ready returns nil once the Node is Ready.
func ready(ctx context.Context, c *controlplane.ControlPlane) error {
	var object struct {
		Status struct {
			Conditions []struct{ Type, Status, Message string }
		}
	}
	if err := c.Read(ctx, "/api/v1/nodes/"+Name, &object); err != nil {
		return err
	}
	for _, condition := range object.Status.Conditions {
		if condition.Type == "Ready" && condition.Status != "True" {
			return fmt.Errorf("node is not ready: %s", condition.Message)
		}
	}
	if len(object.Status.Conditions) == 0 {
		return errors.New("node has no conditions yet")
	}
	return nil
}

// Done is closed when any component exits.
func (n *Node) Done() <-chan struct{} { return n.ended }

// Ended waits for Done and returns an error that describes the unexpected exit.
func (n *Node) Ended() error {
	<-n.ended
	return n.first.Ended()
}

func (n *Node) watch() {
	n.first = n.containerd
	select {
	case <-n.containerd.Done():
	case <-n.kubelet.Done():
		n.first = n.kubelet
	}
	close(n.ended)
}

func file(name string) string { return filepath.Join(stateDir, name) }

func (n *Node) writeFiles(join controlplane.Join) error {
	for name, text := range map[string]string{
		"containerd.toml":         n.containerdConfig(),
		"network/finops.conflist": networkConfig,
		"kubelet.yaml":            kubeletConfig(join),
		"resolv.conf":             "", // There is no DNS server.
	} {
		if err := os.MkdirAll(filepath.Dir(file(name)), 0o755); err != nil {
			return fmt.Errorf("cannot create a directory for the node: %w", err)
		}
		if err := os.WriteFile(file(name), []byte(text), 0o644); err != nil {
			return fmt.Errorf("cannot write the node's configuration: %w", err)
		}
	}
	return nil
}
