package provider

import (
	"context"
	"encoding/pem"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"sigs.k8s.io/yaml"

	billingwebhook "github.com/provider-finops/provider-finops/internal/webhook/billing"
)

const certificateUsage = `provider-finops certificate [--catalog | --billing-api] [--namespace NAME] [--days N] [--also-trust FILE] DIR

Generates a self-signed serving certificate and writes two files to DIR:
  trust.yaml   caBundle patch for the existing ValidatingWebhookConfiguration or APIService
  secret.yaml  TLS Secret for the server, with the only copy of the key

Prints the kubectl commands that apply them. Does not connect to a cluster.

`

// webhookNames are the names of an installation's webhook objects. They must match
// the install manifests.
type webhookNames struct {
	namespace, service, tls, configuration string
	webhooks                               []string
}

var (
	billingWebhooks = webhookNames{
		namespace: "finops-operator-system", service: "finops-operator-webhook-service", tls: "webhook-server-cert",
		configuration: "finops-operator-validating-webhook-configuration",
		webhooks: []string{
			"voffering-v1alpha1.kb.io", "vsubscription-v1alpha1.kb.io", "warnings.finops.stakater.com",
			"vcustommeter-v1alpha1.kb.io", "vpricebook-v1alpha1.kb.io", "vsharedcost-v1alpha1.kb.io",
		},
	}
	// The billing API has no webhooks. Its configuration is the APIService.
	billingAPINames = webhookNames{
		namespace: "finops-operator-system", service: "finops-operator-billing-api", tls: "finops-operator-billing-api-cert",
		configuration: "v1alpha1.billing.finops.stakater.com",
	}
	catalogWebhooks = webhookNames{
		namespace: "solar-system", service: "solar-catalog-webhook", tls: "solar-catalog-webhook-cert",
		configuration: "solar-catalog", webhooks: []string{"layer.solar.opendefense.cloud"},
	}
)

// maxDays keeps the validity well below the 292 years at which time.Duration
// overflows.
const maxDays = 100 * 365

// Output files.
const (
	trustFile  = "trust.yaml"
	secretFile = "secret.yaml"
)

// makeCertificate runs the certificate command and returns its exit code.
func makeCertificate(_ context.Context, args []string, _ func(string) string, stdout, stderr io.Writer) int {
	set := commandFlags("certificate", certificateUsage)
	catalog := set.Bool("catalog", false, "generate the certificate of the component catalog, by default for namespace "+catalogWebhooks.namespace)
	billingAPI := set.Bool("billing-api", false, "generate the certificate of the billing API")
	namespace := set.String("namespace", billingWebhooks.namespace, "namespace of the controller")
	days := set.Int("days", 3650, "validity of the certificate in days")
	also := set.String("also-trust", "", "PEM certificate `file` to add to the caBundle; pass the current certificate to rotate without downtime")
	if code, done := parseCommand(set, args, 1, 1, stdout, stderr); done {
		return code
	}
	if *days < 1 || *days > maxDays {
		return exitUsage(stderr, fmt.Errorf("--days must be from 1 to %d, not %d", maxDays, *days))
	}
	trusted, err := readTrusted(*also)
	if err != nil {
		return exitUsage(stderr, err)
	}

	names := billingWebhooks
	resource := "validatingwebhookconfigurations"
	switch {
	case *catalog && *billingAPI:
		return exitUsage(stderr, errors.New("use only one of --catalog and --billing-api"))
	case *billingAPI:
		names = billingAPINames
		resource = "apiservices"
	case *catalog:
		names = catalogWebhooks
	}
	set.Visit(func(given *flag.Flag) {
		if given.Name == "namespace" {
			names.namespace = *namespace
		}
	})

	service := names.service + "." + names.namespace + ".svc"
	c, err := billingwebhook.SelfSigned([]string{service, service + ".cluster.local"}, time.Now(), time.Duration(*days)*24*time.Hour)
	if err != nil {
		return exitFailure(stderr, err)
	}
	dir := set.Arg(0)
	if err := writeCertificate(dir, names, c, append(c.Cert, trusted...)); err != nil {
		return exitFailure(stderr, err)
	}
	_, err = fmt.Fprintf(stdout, `kubectl patch %s %s --patch-file=%s &&
  kubectl apply --server-side --field-manager=finops-certificate -f %s
`, resource, names.configuration, filepath.Join(dir, trustFile), filepath.Join(dir, secretFile))
	if err != nil {
		return exitFailure(stderr, err)
	}
	return 0
}

// readTrusted reads a PEM certificate file. It returns nil for an empty path.
func readTrusted(file string) ([]byte, error) {
	if file == "" {
		return nil, nil
	}
	text, err := os.ReadFile(file) //nolint:gosec // The path is a command-line argument.
	if err != nil {
		return nil, fmt.Errorf("cannot read --also-trust: %w", err)
	}
	if block, _ := pem.Decode(text); block == nil || block.Type != "CERTIFICATE" {
		return nil, fmt.Errorf("cannot use --also-trust: %q is not a PEM certificate", file)
	}
	return text, nil
}

// writeCertificate writes the Secret and the caBundle patch. It is a patch because
// applying a partial object transfers field ownership, so later applies would
// conflict.
func writeCertificate(dir string, names webhookNames, c billingwebhook.Certificate, trusted []byte) error {
	type object = map[string]any
	secret := object{
		"apiVersion": "v1", "kind": "Secret",
		"metadata": object{"name": names.tls, "namespace": names.namespace},
		"type":     "kubernetes.io/tls",
		"data":     object{"tls.crt": c.Cert, "tls.key": c.Key},
	}
	webhooks := make([]object, 0, len(names.webhooks))
	for _, name := range names.webhooks {
		webhooks = append(webhooks, object{"name": name, "clientConfig": object{"caBundle": trusted}})
	}
	trust := object{"webhooks": webhooks}
	if len(webhooks) == 0 {
		trust = object{"spec": object{"caBundle": trusted}}
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("cannot create the certificate directory: %w", err)
	}
	for name, o := range map[string]object{trustFile: trust, secretFile: secret} {
		text, err := yaml.Marshal(o)
		if err != nil {
			return fmt.Errorf("cannot encode %s: %w", name, err)
		}
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
			return fmt.Errorf("cannot write the certificate: %w", err)
		}
	}
	return nil
}
