package apitest

import (
	"context"
	"net"
	"strconv"
	"testing"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/webhook"
	"sigs.k8s.io/yaml"

	providerfinops "github.com/provider-finops/provider-finops"
)

// A WebhookEndpoint is a loopback address with a serving certificate and its CA.
type WebhookEndpoint struct{ envtest.WebhookInstallOptions }

// NewWebhookEndpoint picks an address and generates a certificate. It does not
// start a server.
func NewWebhookEndpoint(t testing.TB) WebhookEndpoint {
	t.Helper()
	e := WebhookEndpoint{}
	if err := e.PrepWithoutInstalling(); err != nil {
		t.Fatalf("cannot create a certificate for webhooks: %v", err)
	}
	t.Cleanup(func() {
		if err := e.Cleanup(); err != nil {
			t.Errorf("cannot remove the certificate for webhooks: %v", err)
		}
	})
	return e
}

// Address returns the endpoint as host:port.
func (e WebhookEndpoint) Address() string {
	return net.JoinHostPort(e.LocalServingHost, strconv.Itoa(e.LocalServingPort))
}

// Serve configures a manager to serve its webhooks at the endpoint.
func (e WebhookEndpoint) Serve(o *ctrl.Options) {
	o.WebhookServer = webhook.NewServer(webhook.Options{Host: e.LocalServingHost, Port: e.LocalServingPort, CertDir: e.LocalServingCertDir})
}

// Install applies the packaged webhook configuration, with the endpoint in place
// of the Service. It is removed when the test ends.
func (e WebhookEndpoint) Install(t testing.TB, c client.Client) *admissionregistrationv1.ValidatingWebhookConfiguration {
	t.Helper()
	hook := ShippedWebhooks(t)
	for i := range hook.Webhooks {
		config := &hook.Webhooks[i].ClientConfig
		url := "https://" + e.Address() + *config.Service.Path
		*config = admissionregistrationv1.WebhookClientConfig{URL: &url, CABundle: e.LocalServingCAData}
	}
	if err := c.Create(t.Context(), hook); err != nil {
		t.Fatalf("cannot install the webhooks: %v", err)
	}
	t.Cleanup(func() {
		if err := c.Delete(context.Background(), hook); err != nil {
			t.Errorf("cannot remove the webhooks: %v", err)
		}
	})
	return hook
}

// ShippedWebhooks reads the webhook configuration from the Crossplane package.
func ShippedWebhooks(t testing.TB) *admissionregistrationv1.ValidatingWebhookConfiguration {
	t.Helper()
	text, err := providerfinops.Manifests.ReadFile("package/webhookconfigurations/finops.stakater.com.yaml")
	if err != nil {
		t.Fatal(err)
	}
	hook := &admissionregistrationv1.ValidatingWebhookConfiguration{}
	if err := yaml.UnmarshalStrict(text, hook); err != nil {
		t.Fatalf("cannot read the shipped webhooks: %v", err)
	}
	return hook
}
