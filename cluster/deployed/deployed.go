// Package deployed runs provider-finops as pods, the way users install it. To
// simulate time, it sets --clock-offset on the controller's Deployment and creates
// collector Jobs from their CronJobs with the same offset.
package deployed

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/prometheus"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/product"
)

// Names used in cluster/install.
const (
	deployment = "deployment/finops-operator-controller-manager"
	pods       = "control-plane=controller-manager"
)

const clockFlag = "--clock-offset="

const (
	rolloutTimeout = 5 * time.Minute
	logGrace       = 2 * time.Second
)

// A Product is a provider deployed from the plain manifests. Call Install to start it.
type Product struct {
	Kubectl  product.Kubectl // Has admin credentials.
	Root     string          // Repository root.
	Dir      string          // Directory for generated manifests and logs.
	Image    string          // Must be available to the nodes.
	DSN      string          // Must be reachable from pods.
	OpenCost string          // Base URL, reachable from pods.

	// Prometheus is a base URL that is reachable from pods, or empty if there is no Prometheus.
	Prometheus string

	restart  func(context.Context) error // If set, rerun calls it instead of apply.
	settings settings                    // Overrides set by Configure.
	offset   atomic.Int64                // Simulated time minus wall time, in nanoseconds.
	log      *process.Process
}

// Now returns the simulated time.
func (p *Product) Now() time.Time { return time.Now().UTC().Add(p.clockOffset()) }

func (p *Product) clockOffset() time.Duration { return time.Duration(p.offset.Load()) }

// SetTime sets the simulated time without restarting the controller. The default
// is the wall clock.
func (p *Product) SetTime(at time.Time) { p.offset.Store(int64(time.Until(at))) }

// Install applies the manifests and the prerequisites from the install guide, then
// waits for the controller and its webhooks. It runs binary to generate the
// webhook certificate.
func (p *Product) Install(ctx context.Context, binary string) error {
	secrets := filepath.Join(p.Dir, "secrets.json")
	if err := writeJSON(secrets, p.secrets()); err != nil {
		return err
	}
	certificate := filepath.Join(p.Dir, "certificate")
	if out, err := process.Command(ctx, binary, "certificate", certificate).CombinedOutput(); err != nil {
		return fmt.Errorf("cannot create a certificate: %w\n%s", err, out)
	}
	overlay, err := p.writeOverlay()
	if err != nil {
		return err
	}
	for _, args := range [][]string{
		{"apply", "-f", "cluster/install/access/00-namespace.yaml", "-f", secrets},
		{"apply", "-k", overlay},
		{"apply", "-f", "cluster/install/tenant-operator/access.yaml"}, // Needed by the tenant operator tests.
		{
			"patch", "validatingwebhookconfigurations", "finops-operator-validating-webhook-configuration",
			"--patch-file=" + filepath.Join(certificate, "trust.yaml"),
		},
		{"apply", "--server-side", "--field-manager=finops-certificate", "-f", filepath.Join(certificate, "secret.yaml")},
		{"wait", "--for=condition=Established", "crd", "--all", "--timeout=" + rolloutTimeout.String()},
		{"api-resources", "--categories=finops"}, // Refreshes kubectl's discovery cache.
	} {
		if _, err := p.Kubectl.Run(ctx, args...); err != nil {
			return err
		}
	}
	return p.ready(ctx)
}

func (p *Product) secrets() map[string]any {
	secret := func(name, key, value string) map[string]any {
		return map[string]any{
			"apiVersion": "v1", "kind": "Secret",
			"metadata":   map[string]any{"name": name, "namespace": product.Namespace},
			"stringData": map[string]any{key: value},
		}
	}
	return map[string]any{"apiVersion": "v1", "kind": "List", "items": []any{
		secret("finops-operator-postgres-config", "POSTGRES_CONNECTION_STRING", p.DSN),
		secret("finops-operator-opencost-config", "OPENCOST_CONNECTION_STRING", p.OpenCost),
	}}
}

// MoveTo sets the simulated time and restarts the controller.
func (p *Product) MoveTo(ctx context.Context, at time.Time) error {
	p.SetTime(at)
	return p.rerun(ctx)
}

// Configure restarts the controller with --flag=value and NAME=value settings.
// They replace those of earlier calls and persist across MoveTo.
func (p *Product) Configure(ctx context.Context, words []string) error {
	s, err := parseSettings(words)
	if err != nil {
		return err
	}
	p.settings = s
	return p.rerun(ctx)
}

// rerun restarts the controller with the current settings and clock offset.
func (p *Product) rerun(ctx context.Context) error {
	if p.restart != nil {
		return p.restart(ctx)
	}
	return p.apply(ctx)
}

func (p *Product) apply(ctx context.Context) error {
	overlay, err := p.writeOverlay()
	if err != nil {
		return err
	}
	if _, err := p.Kubectl.Run(ctx, "apply", "-k", overlay); err != nil {
		return err
	}
	return p.ready(ctx)
}

// ready waits for the rollout and the webhooks, and starts streaming logs.
func (p *Product) ready(ctx context.Context) error {
	timeout := "--timeout=" + rolloutTimeout.String()
	if _, err := p.Kubectl.Run(ctx, "rollout", "status", deployment, "-n", product.Namespace, timeout); err != nil {
		description, describeErr := p.Kubectl.Run(ctx, "describe", "pods", "-n", product.Namespace, "-l", pods)
		logs, logsErr := p.Kubectl.Run(ctx, "logs", "-n", product.Namespace, "-l", pods, "--tail=15")
		return errors.Join(fmt.Errorf("%w\n%s%s", err, description, logs), describeErr, logsErr)
	}
	return p.followLogs(ctx, product.Namespace, pods)
}

// followLogs streams the pod's log to controller.log and waits for the webhooks.
func (p *Product) followLogs(ctx context.Context, namespace, pods string) (err error) {
	p.stopFollowing()
	p.log, err = process.Start(process.Spec{
		Name: "controller", Path: p.Kubectl.Path, LogDir: p.Dir,
		Args: []string{"logs", "--follow", "-n", namespace, "-l", pods, "--tail=-1"},
		Env:  p.Kubectl.Environment(),
	})
	if err != nil {
		return err
	}
	return product.WaitForWebhooks(ctx, p.Kubectl, p.Dir)
}

func (p *Product) stopFollowing() {
	if p.log != nil {
		p.log.Stop(logGrace)
		p.log = nil
	}
}

// Stop stops streaming logs. The pods keep running.
func (p *Product) Stop() { p.stopFollowing() }

// settings are flags and variables of the controller.
type settings struct{ flags, variables []string }

func (s settings) sets(variable string) bool {
	return slices.ContainsFunc(s.variables, func(v string) bool { return strings.HasPrefix(v, variable+"=") })
}

func parseSettings(words []string) (settings, error) {
	var s settings
	for _, word := range words {
		switch {
		case strings.HasPrefix(word, "--"):
			s.flags = append(s.flags, word)
		case strings.Contains(word, "="):
			s.variables = append(s.variables, word)
		default:
			return s, fmt.Errorf("invalid setting %q: want --flag=value or NAME=value", word)
		}
	}
	return s, nil
}

// environment returns the variables to add to the container's.
func (p *Product) environment() settings {
	variables := p.settings.variables
	if p.Prometheus != "" && !p.settings.sets(prometheus.ProviderVariable) {
		variables = append(slices.Clone(variables), prometheus.ProviderVariable+"="+p.Prometheus)
	}
	return settings{variables: variables}
}

// arguments returns the flags to append to the container's args.
func (p *Product) arguments() []string {
	if offset := p.clockOffset(); offset != 0 {
		return append([]string{clockFlag + offset.String()}, p.settings.flags...)
	}
	return slices.Clone(p.settings.flags)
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
