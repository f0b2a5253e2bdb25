package finopsprovider

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// TestSecretNameIsRedacted uses an invalid Secret name, which the API server
// quotes in its error, and then a valid one. Neither may appear in debug logs or
// events.
func TestSecretNameIsRedacted(t *testing.T) {
	const rejected, accepted = "Hush_hush", "hush-hush-9"
	env := newTestEnv(t, true, aws(rejected, "Pricebook"))
	installCRD(t)
	defer uninstallCRD(t, env.c)
	env.createOpenCost(t, "opencost", map[string]any{})
	env.createDeployment(t)

	apitest.Eventually(t, "the validation error", func(ctx context.Context) error {
		if _, err := env.r.Reconcile(ctx, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(env.p)}); err != nil {
			return err
		}
		return env.hasStatus(statusSummary{
			Ready: "False", Reason: "SyncFailed", Synced: "False",
			Message: `cannot configure OpenCost resource "NAMESPACE/opencost": OpenCost.dependencies.tenantoperator.stakater.com "opencost" is invalid: ` +
				`spec.opencost.cloudIntegrationSecret: Invalid value: "(cloudIntegrationSecret)": spec.opencost.cloudIntegrationSecret in body should match ` +
				`'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$'`,
		})(ctx)
	})

	env.edit(t, aws(accepted, "pricebook"))
	env.clock.SetTime(start.Add(time.Hour))
	env.converge(t, statusSummary{
		Ready: "True", Reason: "Synced", Synced: "True", Time: "10:00:00",
		Message: messageConfigured + `; pricingModelSource "pricebook" of awsoptions has no effect; only Pricebook enables custom pricing`,
	})

	if len(env.log) == 0 {
		t.Error("got no log output to check")
	}
	lines := env.log
	apitest.Eventually(t, "the FinOpsProvider events", func(ctx context.Context) error {
		events := &corev1.EventList{}
		if err := env.c.List(ctx, events); err != nil {
			return err
		}
		lines = env.log
		found := 0
		for _, e := range events.Items {
			if e.InvolvedObject.Kind == "FinOpsProvider" {
				found++
				lines = append(lines, e.Reason+" "+e.Message)
			}
		}
		if found < 2 {
			return fmt.Errorf("%d events", found)
		}
		return nil
	})
	for _, line := range lines {
		for _, secret := range []string{rejected, accepted} {
			if strings.Contains(line, secret) {
				t.Errorf("the Secret name was leaked: %s", line)
			}
		}
	}
}

// TestRestartWaits edits the spec within a second of a restart. The resource is
// patched immediately, and Ready reports the pending restart.
func TestRestartWaits(t *testing.T) {
	env := newTestEnv(t, true, onPremises())
	installCRD(t)
	defer uninstallCRD(t, env.c)
	one := env.createOpenCost(t, "opencost", map[string]any{})
	env.createDeployment(t)
	env.converge(t, statusSummary{Ready: "True", Reason: "Synced", Message: messageConfigured, Synced: "True", Time: "09:00:00"})

	env.edit(t, aws("billing", ""))
	env.converge(t, statusSummary{Ready: "True", Reason: "Synced", Message: messageRestartDue, Synced: "True", Time: "09:00:00"})
	if got := env.spec(t, one)["opencost"].(map[string]any)["cloudIntegrationSecret"]; got != "billing" {
		t.Errorf("want the resource to be patched at once, got %v", got)
	}
	if got := env.restartedAt(t); got != "2026-04-01T09:00:00Z" {
		t.Errorf("want no second restart yet, got %q", got)
	}
	result, err := env.r.Reconcile(t.Context(), reconcile.Request{NamespacedName: client.ObjectKeyFromObject(env.p)})
	if err != nil || result.RequeueAfter != 2*time.Second {
		t.Errorf("Reconcile() = %s, %v, want a requeue after 2s", result.RequeueAfter, err)
	}

	env.clock.SetTime(start.Add(2 * time.Second))
	env.converge(t, statusSummary{Ready: "True", Reason: "Synced", Message: messageConfigured, Synced: "True", Time: "09:00:02"})
	if got := env.restartedAt(t); got != "2026-04-01T09:00:02Z" {
		t.Errorf("want the restart, got %q", got)
	}
	env.spec(t, one) // Refresh the object.
	if a := one.GetAnnotations(); len(a) > 0 {
		t.Errorf("want no restart to be pending, got %v", a)
	}
}

// TestPaused checks that a paused FinOpsProvider does not modify OpenCost.
func TestPaused(t *testing.T) {
	env := newTestEnv(t, true, onPremises())
	installCRD(t)
	defer uninstallCRD(t, env.c)
	one := env.createOpenCost(t, "opencost", map[string]any{})
	env.createDeployment(t)
	env.p.Annotations = map[string]string{"crossplane.io/paused": "true"}
	env.edit(t, env.p.Spec)

	apitest.Converge(t, env.r, env.p, env.writes, func(ctx context.Context) error {
		if err := env.c.Get(ctx, client.ObjectKeyFromObject(env.p), env.p); err != nil {
			return err
		}
		if got := env.p.Status.Conditions; len(got) != 1 || got[0].Reason != "ReconcilePaused" {
			return fmt.Errorf("it is not paused yet: %v", got)
		}
		return nil
	})
	if got := env.spec(t, one)["opencost"].(map[string]any); len(got) > 0 {
		t.Errorf("want nothing to be configured, got %v", got)
	}
	if got := env.restartedAt(t); got != "" {
		t.Errorf("want no restart, got %q", got)
	}
}
