package product

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// webhookManifest is the shipped configuration, which refers to a Service.
const webhookManifest = "package/webhookconfigurations/finops.stakater.com.yaml"

// Webhooks is the endpoint of the controller's webhook server. A local process has
// no Service, so the API server calls it by URL.
type Webhooks struct {
	Port         int    // Stays the same across restarts.
	Certificates string // Directory with tls.crt and tls.key.
	CA           []byte // CA bundle for the API server.

	// Mounted configures the controller like a Crossplane package: with
	// TLS_SERVER_CERTS_DIR and the default port instead of flags.
	Mounted bool

	// Host is the address to listen on. It defaults to loopback or, if Mounted, to all.
	Host string
}

// NewWebhooks picks a port that stays free across controller restarts.
func NewWebhooks(certificates string, ca []byte) (*Webhooks, error) {
	port, err := process.NonEphemeralPort()
	if err != nil {
		return nil, err
	}
	return &Webhooks{Port: port, Certificates: certificates, CA: ca}, nil
}

// Register applies the shipped configuration with the local URL and waits until it
// takes effect.
func (w *Webhooks) Register(ctx context.Context, kubectl Kubectl, dir string) error {
	if err := w.apply(ctx, kubectl, webhookManifest, dir); err != nil {
		return err
	}
	return WaitForWebhooks(ctx, kubectl, dir)
}

// apply applies a webhook configuration with the local URL.
func (w *Webhooks) apply(ctx context.Context, kubectl Kubectl, manifest, dir string) error {
	var configuration map[string]any
	if err := kubectl.read(ctx, &configuration, "create", "--dry-run=client", "--output=json", "-f", manifest); err != nil {
		return err
	}
	if err := w.redirect(configuration); err != nil {
		return fmt.Errorf("cannot use %s: %w", manifest, err)
	}
	file := filepath.Join(dir, "webhooks.json")
	if err := writeJSON(file, configuration); err != nil {
		return err
	}
	_, err := kubectl.Run(ctx, "apply", "-f", file)
	return err
}

// selfParented is a Subscription that the webhook always rejects.
var selfParented = map[string]any{
	"apiVersion": "finops.stakater.com/v1alpha1", "kind": "Subscription",
	"metadata": map[string]any{"namespace": "default", "name": "itself"},
	"spec": map[string]any{
		"offeringRef": map[string]any{"namespace": "default", "name": "any"},
		"parent":      map[string]any{"subscriptionRef": map[string]any{"namespace": "default", "name": "itself"}},
	},
}

// WaitUntilActive waits for a configuration applied by another component, such as
// Crossplane, to take effect.
func (w *Webhooks) WaitUntilActive(ctx context.Context, kubectl Kubectl, dir string) error {
	return WaitForWebhooks(ctx, kubectl, dir)
}

// WaitForWebhooks waits until the API server calls the webhooks, which lags behind
// storing their configuration. It writes a probe manifest to dir.
func WaitForWebhooks(ctx context.Context, kubectl Kubectl, dir string) error {
	file := filepath.Join(dir, "refused.json")
	if err := writeJSON(file, selfParented); err != nil {
		return err
	}
	return waitForRejection(ctx, kubectl, "CircularDependencyDetected", "-f", file)
}

// waitForRejection repeats a dry run of "kubectl create" until its error contains message.
func waitForRejection(ctx context.Context, kubectl Kubectl, message string, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	return process.WaitFor(ctx, "the API server to call the webhooks", func(ctx context.Context) error {
		_, err := kubectl.Run(ctx, append([]string{"create", "--dry-run=server"}, args...)...)
		if err != nil && strings.Contains(err.Error(), message) {
			return nil
		}
		return errors.Join(errors.New("the probe object was not rejected by the webhook"), err)
	})
}

// redirect replaces each Service by an address on loopback.
func (w *Webhooks) redirect(configuration map[string]any) error {
	webhooks, _ := configuration["webhooks"].([]any)
	if len(webhooks) == 0 {
		return errors.New("it has no webhooks")
	}
	for _, each := range webhooks {
		webhook, _ := each.(map[string]any)
		client, _ := webhook["clientConfig"].(map[string]any)
		service, _ := client["service"].(map[string]any)
		path, ok := service["path"].(string)
		if !ok {
			return fmt.Errorf("webhook %v names no Service with a path", webhook["name"])
		}
		webhook["clientConfig"] = map[string]any{"url": "https://" + w.address() + path, "caBundle": w.CA}
	}
	return nil
}

func (w *Webhooks) address() string {
	return net.JoinHostPort(cmp.Or(w.Host, "127.0.0.1"), strconv.Itoa(w.Port))
}

func (w *Webhooks) arguments() []string {
	if w == nil || (w.Mounted && w.Host == "") {
		return nil
	}
	return []string{"--webhook-bind-address=" + w.address(), "--webhook-cert-path=" + w.Certificates}
}

func (w *Webhooks) variable() string {
	if w != nil && w.Mounted {
		return "TLS_SERVER_CERTS_DIR=" + w.Certificates
	}
	return "ENABLE_WEBHOOKS=" + strconv.FormatBool(w != nil)
}

// ready returns nil once the webhook server accepts TLS connections.
func (w *Webhooks) ready(ctx context.Context) error {
	if w == nil {
		return nil
	}
	dialer := tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true, MinVersion: tls.VersionTLS12}} // Only a readiness probe.
	connection, err := dialer.DialContext(ctx, "tcp", w.address())
	if err != nil {
		return fmt.Errorf("cannot connect to the webhook server: %w", err)
	}
	return connection.Close()
}

func writeJSON(file string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("cannot encode a manifest: %w", err)
	}
	if err := os.WriteFile(file, text, 0o600); err != nil {
		return fmt.Errorf("cannot write a manifest: %w", err)
	}
	return nil
}
