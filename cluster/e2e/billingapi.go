package e2e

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

// billingURL is the variable with which test steps can reach the server directly.
const billingURL = "BILLING_API"

// A billingAPI installs the aggregated billing API for a test case. Its clock starts at
// startTime and ignores "harness time".
type billingAPI struct {
	product *product.Product
	dir     string
	server  *process.Process // Nil on a node.
}

// startProcess runs the server as a local process with its ServiceAccount's
// permissions. It returns the variable billingURL.
func (b *billingAPI) startProcess(ctx context.Context) (string, error) {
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
	kubeconfig, err := b.product.Credentials(ctx, product.Namespace, billingName)
	if err != nil {
		return "", err
	}
	ports, err := process.FreePorts(1)
	if err != nil {
		return "", err
	}
	address := fmt.Sprintf("127.0.0.1:%d", ports[0])
	b.server, err = process.Start(process.Spec{
		Name: "billing-api", Path: b.product.Binary, LogDir: b.product.Logs,
		Args: []string{"--mode=api", "--api-bind-address=" + address, "--api-cert-path=" + b.dir, billingClockFlag()},
		Env:  []string{"KUBECONFIG=" + kubeconfig, "POSTGRES_CONNECTION_STRING=" + b.product.DSN},
	})
	if err != nil {
		return "", err
	}
	// Endpoints cannot have a loopback address, but an ExternalName can.
	err = b.kubectl(ctx, []string{"create", "service", "externalname", billingName, "-n", product.Namespace, "--external-name=127.0.0.1"})
	if err != nil {
		return "", err
	}
	return billingURL + "=https://" + address, b.register(ctx, ports[0], b.server)
}

// startPods is like startProcess, but runs the Deployment of the manifests.
func (b *billingAPI) startPods(ctx context.Context, image string) (string, error) {
	if err := b.createCertificate(ctx); err != nil {
		return "", err
	}
	err := b.apply(ctx, "20-deployment.yaml", "ghcr.io/provider-finops/provider-finops:v0.1.0", image,
		"- --mode=api", "- --mode=api\n            - "+billingClockFlag())
	if err == nil {
		err = b.kubectl(ctx,
			[]string{"apply", "-f", billingManifests + "/10-access.yaml", "-f", billingManifests + "/30-network.yaml"},
			[]string{"rollout", "status", "deployment/" + billingName, "-n", product.Namespace, "--timeout=5m"})
	}
	if err != nil {
		return "", err
	}
	ip, err := b.product.Kubectl.Run(ctx, "get", "pods", "-n", product.Namespace, "-l", "app.kubernetes.io/name=finops-billing-api",
		"--output=jsonpath={.items[0].status.podIP}")
	if err != nil {
		return "", err
	}
	return billingURL + "=https://" + net.JoinHostPort(ip, "9444"), b.register(ctx, 443)
}

func billingClockFlag() string { return "--clock-offset=" + time.Until(startTime).String() }

func (b *billingAPI) createCertificate(ctx context.Context) error {
	if out, err := process.Command(ctx, b.product.Binary, "certificate", "--billing-api", b.dir).CombinedOutput(); err != nil {
		return fmt.Errorf("cannot create the billing API's certificate: %w\n%s", err, out)
	}
	return b.kubectl(ctx, []string{"apply", "-f", filepath.Join(b.dir, "secret.yaml")})
}

// register creates the APIService and waits until kube-apiserver proxies to it.
func (b *billingAPI) register(ctx context.Context, port int, watched ...*process.Process) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	if err := b.apply(ctx, "40-apiservice.yaml", "port: 443", fmt.Sprint("port: ", port)); err != nil {
		return err
	}
	if err := b.kubectl(ctx, []string{"patch", billingService, "--patch-file=" + filepath.Join(b.dir, "trust.yaml")}); err != nil {
		return err
	}
	return process.WaitFor(ctx, "the billing API", func(ctx context.Context) error {
		return b.kubectl(ctx, []string{"get", "--raw=/apis/billing.finops.stakater.com/v1alpha1"})
	}, watched...)
}

// apply applies a manifest after replacing pairs of old and new text.
func (b *billingAPI) apply(ctx context.Context, name string, replacements ...string) error {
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

func (b *billingAPI) kubectl(ctx context.Context, commands ...[]string) error {
	for _, args := range commands {
		if _, err := b.product.Kubectl.Run(ctx, args...); err != nil {
			return err
		}
	}
	return nil
}

// startBillingAPI installs the billing API if the fixture asks for it: as pods of image or,
// if that is empty, as a process. Call stop even after an error.
func (fix *fixture) startBillingAPI(ctx context.Context, p *product.Product, image string) (variable string, stop func(), err error) {
	b := &billingAPI{product: p, dir: filepath.Join(p.Logs, "billing-api")}
	switch {
	case !fix.BillingAPI:
		variable = billingURL + "="
	case image == "":
		variable, err = b.startProcess(ctx)
	default:
		variable, err = b.startPods(ctx, image)
	}
	return variable, func() {
		if b.server != nil {
			b.server.Stop(10 * time.Second)
		}
	}, err
}
