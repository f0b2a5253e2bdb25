package provider

import (
	"crypto/tls"
	"fmt"
	"net"
	"path/filepath"
	"strconv"

	"github.com/go-logr/logr"
	ctrlwebhook "sigs.k8s.io/controller-runtime/pkg/webhook"
)

// webhookEnvironment holds the variables that configure the admission server.
type webhookEnvironment struct {
	webhooks            bool
	webhookCertificates string // Directory mounted by the Crossplane package runtime.
}

func readWebhookEnvironment(getenv func(string) string) webhookEnvironment {
	return webhookEnvironment{webhooks: getenv("ENABLE_WEBHOOKS") != "false", webhookCertificates: getenv("TLS_SERVER_CERTS_DIR")}
}

// newWebhookServer returns the admission server, or nil if webhooks are disabled or no
// certificate is configured. The server reloads the certificate when it changes.
func newWebhookServer(log logr.Logger, f *flags, env webhookEnvironment) (ctrlwebhook.Server, error) {
	if !env.webhooks {
		log.Info("webhooks are disabled by ENABLE_WEBHOOKS=false; also remove the ValidatingWebhookConfiguration, or the API server rejects matching requests")
		return nil, nil //nolint:nilnil // A nil server disables the webhooks.
	}
	dir := f.webhookCertPath
	if dir == "" {
		dir = env.webhookCertificates
	}
	if dir == "" {
		log.Info("webhooks are not served because --webhook-cert-path is not set; the controllers block invalid objects instead")
		return nil, nil //nolint:nilnil // As above.
	}

	cert := filepath.Join(dir, f.webhookCertName)
	key := filepath.Join(dir, f.webhookCertKey)
	if _, err := tls.LoadX509KeyPair(cert, key); err != nil {
		return nil, &settingError{fmt.Errorf("cannot load the webhook certificate: %w", err)}
	}
	host, port, err := splitAddress(f.webhookAddress)
	if err != nil {
		return nil, &settingError{fmt.Errorf("cannot use --webhook-bind-address: %w", err)}
	}
	return ctrlwebhook.NewServer(ctrlwebhook.Options{
		Host: host, Port: port,
		CertDir: dir, CertName: f.webhookCertName, KeyName: f.webhookCertKey,
		TLSOpts: []func(*tls.Config){withoutHTTP2},
	}), nil
}

// withoutHTTP2 disables HTTP/2 to rule out Rapid Reset attacks.
func withoutHTTP2(c *tls.Config) { c.NextProtos = []string{"http/1.1"} }

func splitAddress(address string) (string, int, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return "", 0, err
	}
	number, err := strconv.ParseUint(port, 10, 16)
	if err != nil || number == 0 {
		return "", 0, fmt.Errorf("address %s: the port must be a number from 1 to 65535", address)
	}
	return host, int(number), nil
}
