// Package billingapi installs the aggregated billing API in a test cluster.
package billingapi

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/product"
)

// Names used in billingManifests.
const (
	billingManifests = "cluster/install/billing-api"
	billingName      = "finops-operator-billing-api"
	billingService   = "apiservice/v1alpha1.billing.finops.stakater.com"
)

const (
	readyTimeout = 5 * time.Minute
	stopGrace    = 10 * time.Second
)

// A Server is the billing API of one cluster. Create it with New.
type Server struct {
	product *product.Product
	now     func() time.Time
	dir     string
	address string           // Empty on a node.
	server  *process.Process // Nil on a node.
}

// New returns a Server that is not started. At each start, its clock is set to now.
// Call Stop even if it fails to start.
func New(p *product.Product, now func() time.Time) *Server {
	return &Server{product: p, now: now, dir: filepath.Join(p.Logs, "billing-api")}
}

// StartProcess runs the server as a local process with its ServiceAccount's
// permissions, and returns its URL.
func (b *Server) StartProcess(ctx context.Context) (string, error) {
	if err := b.kubectl(ctx, []string{"apply", "-f", billingManifests + "/10-access.yaml"}); err != nil {
		return "", err
	}
	if err := b.createCertificate(ctx); err != nil {
		return "", err
	}
	var secret struct{ Data map[string][]byte }
	if err := b.product.Kubectl.Get(ctx, &secret, "secret", billingName+"-cert", "-n", product.Namespace); err != nil {
		return "", err
	}
	for name, content := range secret.Data {
		if err := os.WriteFile(filepath.Join(b.dir, name), content, 0o600); err != nil {
			return "", err
		}
	}
	port, err := process.NonEphemeralPort()
	if err != nil {
		return "", err
	}
	b.address = fmt.Sprintf("127.0.0.1:%d", port)
	if err := b.launch(ctx); err != nil {
		return "", err
	}
	// Endpoints cannot have a loopback address, but an ExternalName can.
	err = b.kubectl(ctx, []string{"create", "service", "externalname", billingName, "-n", product.Namespace, "--external-name=127.0.0.1"})
	if err != nil {
		return "", err
	}
	return "https://" + b.address, b.register(ctx, port, b.server)
}

// Restart restarts the local process, which sets its clock.
func (b *Server) Restart(ctx context.Context) error {
	b.Stop()
	if err := b.launch(ctx); err != nil {
		return err
	}
	return b.waitUntilAvailable(ctx, b.server)
}

// Stop stops the local process, if there is one.
func (b *Server) Stop() {
	if b.server != nil {
		b.server.Stop(stopGrace)
	}
}

func (b *Server) launch(ctx context.Context) error {
	kubeconfig, err := b.product.Credentials(ctx, product.Namespace, billingName)
	if err != nil {
		return err
	}
	b.server, err = process.Start(process.Spec{
		Name: "billing-api", Path: b.product.Binary, LogDir: b.product.Logs,
		Args: []string{"--mode=api", "--api-bind-address=" + b.address, "--api-cert-path=" + b.dir, b.clockFlag()},
		Env:  []string{"KUBECONFIG=" + kubeconfig, "POSTGRES_CONNECTION_STRING=" + b.product.DSN},
	})
	return err
}

// StartPods is like StartProcess, but runs the Deployment of the manifests.
func (b *Server) StartPods(ctx context.Context, image string) (string, error) {
	if err := b.createCertificate(ctx); err != nil {
		return "", err
	}
	err := b.apply(ctx, "20-deployment.yaml", "ghcr.io/provider-finops/provider-finops:v0.1.0", image,
		"- --mode=api", "- --mode=api\n            - "+b.clockFlag())
	if err != nil {
		return "", err
	}
	err = b.kubectl(ctx,
		[]string{"apply", "-f", billingManifests + "/10-access.yaml", "-f", billingManifests + "/30-network.yaml"},
		[]string{"rollout", "status", "deployment/" + billingName, "-n", product.Namespace, "--timeout=5m"})
	if err != nil {
		return "", err
	}
	ip, err := b.product.Kubectl.Run(ctx, "get", "pods", "-n", product.Namespace, "-l", "app.kubernetes.io/name=finops-billing-api",
		"--output=jsonpath={.items[0].status.podIP}")
	if err != nil {
		return "", err
	}
	return "https://" + net.JoinHostPort(ip, "10250"), b.register(ctx, 443)
}

func (b *Server) clockFlag() string { return "--clock-offset=" + time.Until(b.now()).String() }

func (b *Server) createCertificate(ctx context.Context) error {
	if out, err := process.Command(ctx, b.product.Binary, "certificate", "--billing-api", b.dir).CombinedOutput(); err != nil {
		return fmt.Errorf("cannot create the billing API's certificate: %w\n%s", err, out)
	}
	return b.kubectl(ctx, []string{"apply", "-f", filepath.Join(b.dir, "secret.yaml")})
}

// register creates the APIService and waits until kube-apiserver proxies to it.
func (b *Server) register(ctx context.Context, port int, watched ...*process.Process) error {
	if err := b.apply(ctx, "40-apiservice.yaml", "port: 443", fmt.Sprint("port: ", port)); err != nil {
		return err
	}
	if err := b.kubectl(ctx, []string{"patch", billingService, "--patch-file=" + filepath.Join(b.dir, "trust.yaml")}); err != nil {
		return err
	}
	return b.waitUntilAvailable(ctx, watched...)
}

func (b *Server) waitUntilAvailable(ctx context.Context, watched ...*process.Process) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	return process.WaitFor(ctx, "the billing API", func(ctx context.Context) error {
		return b.kubectl(ctx, []string{"get", "--raw=/apis/billing.finops.stakater.com/v1alpha1"})
	}, watched...)
}

// apply applies a manifest after replacing pairs of old and new text.
func (b *Server) apply(ctx context.Context, name string, replacements ...string) error {
	text, err := os.ReadFile(filepath.Join(b.product.Kubectl.Dir, billingManifests, name))
	if err != nil {
		return err
	}
	edited := filepath.Join(b.dir, name)
	if err := os.WriteFile(edited, []byte(strings.NewReplacer(replacements...).Replace(string(text))), 0o600); err != nil {
		return err
	}
	return b.kubectl(ctx, []string{"apply", "-f", edited})
}

func (b *Server) kubectl(ctx context.Context, commands ...[]string) error {
	for _, args := range commands {
		if _, err := b.product.Kubectl.Run(ctx, args...); err != nil {
			return err
		}
	}
	return nil
}
