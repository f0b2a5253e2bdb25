package finopsprovider

import (
	"context"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// TestStandaloneOpenCost checks that a standalone OpenCost is not modified, and
// when lastSyncTime advances.
func TestStandaloneOpenCost(t *testing.T) {
	env := newTestEnv(t, false, onPremises())
	synced := statusSummary{Ready: "True", Reason: "Synced", Message: messageOwnOpenCost, Synced: "True", Time: "09:00:00"}
	env.converge(t, synced)

	env.clock.SetTime(start.Add(time.Hour))
	env.converge(t, synced) // A resync keeps lastSyncTime.

	env.edit(t, aws("secret", ""))
	synced.Time = "10:00:00"
	env.converge(t, synced)

	env.edit(t, aws("", "Pricebook"))
	env.converge(t, statusSummary{Ready: "False", Reason: "NoValidProviderOption", Message: "no valid provider option; awsoptions has no effect without a cloudIntegrationSecret", Synced: "True", Time: "10:00:00"})

	objects := &corev1.ConfigMapList{}
	if err := env.c.List(t.Context(), objects, client.InNamespace(env.opencost.Namespace)); err != nil {
		t.Fatal(err)
	}
	if len(objects.Items) > 0 {
		t.Errorf("unexpected ConfigMap %s", objects.Items[0].Name)
	}
}

// TestBundled covers an OpenCost that the multi-tenant operator runs, starting
// with a missing CRD.
func TestBundled(t *testing.T) {
	env := newTestEnv(t, true, aws("billing", "Pricebook"))
	missing := statusSummary{Ready: "False", Reason: "OpenCostResourceNotFound", Synced: "True"}
	missing.Message = "the API server does not serve opencosts." + group
	env.converge(t, missing)

	installCRD(t)
	defer uninstallCRD(t, env.c)
	missing.Message = "there is no OpenCost resource in namespace NAMESPACE"
	apitest.Converge(t, env.r, env.p, env.writes, env.hasStatus(missing))

	one := env.createOpenCost(t, "one", map[string]any{"replicas": int64(2)})
	two := env.createOpenCost(t, "two", map[string]any{})
	missing.Message = "there are several OpenCost resources in namespace NAMESPACE and none is named opencost"
	env.converge(t, missing)

	if err := env.c.Delete(t.Context(), two); err != nil {
		t.Fatal(err)
	}
	failed := statusSummary{
		Ready: "False", Reason: "SyncFailed", Synced: "False",
		Message: `cannot restart OpenCost, Deployment "NAMESPACE/opencost": deployments.apps "opencost" not found`,
	}
	apitest.Eventually(t, "the failed restart", func(ctx context.Context) error {
		if _, err := env.r.Reconcile(ctx, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(env.p)}); err != nil {
			return err
		}
		return env.hasStatus(failed)(ctx)
	})

	env.createDeployment(t)
	env.clock.SetTime(start.Add(time.Hour))
	env.converge(t, statusSummary{Ready: "True", Reason: "Synced", Message: messageConfigured, Synced: "True", Time: "10:00:00"})
	if got := env.restartedAt(t); got != "2026-04-01T10:00:00Z" {
		t.Errorf("restartedAt = %q, want the failed restart to be retried", got)
	}
	want := map[string]any{"opencost": map[string]any{
		"replicas":               int64(2),
		"cloudIntegrationSecret": "billing",
		"cloudCost":              map[string]any{"enabled": true},
		"customPricing":          map[string]any{"enabled": true},
	}}
	if diff := cmp.Diff(want, env.spec(t, one)); diff != "" {
		t.Errorf("OpenCost resource: -want, +got:\n%s", diff)
	}
	if a := one.GetAnnotations(); len(a) > 0 {
		t.Errorf("want no restart to be pending, got %v", a)
	}

	// Switching to on-premises enables nothing new, so there is no restart. The
	// cloud settings remain.
	env.clock.SetTime(start.Add(2 * time.Hour))
	env.edit(t, onPremises())
	env.converge(t, statusSummary{Ready: "True", Reason: "Synced", Message: messageStaleCloudSettings, Synced: "True", Time: "11:00:00"})
	if got := env.restartedAt(t); got != "2026-04-01T10:00:00Z" {
		t.Errorf("want no restart for a change that writes nothing, got %q", got)
	}
	if diff := cmp.Diff(want, env.spec(t, one)); diff != "" {
		t.Errorf("OpenCost resource: -want, +got:\n%s", diff)
	}

	// Of several resources, the one with the Deployment's name is used.
	named := env.createOpenCost(t, "opencost", map[string]any{})
	env.converge(t, statusSummary{Ready: "True", Reason: "Synced", Message: messageConfigured, Synced: "True", Time: "11:00:00"})
	if diff := cmp.Diff(map[string]any{"opencost": map[string]any{"customPricing": map[string]any{"enabled": true}}}, env.spec(t, named)); diff != "" {
		t.Errorf("OpenCost resource: -want, +got:\n%s", diff)
	}
	if got := env.restartedAt(t); got != "2026-04-01T11:00:00Z" {
		t.Errorf("want an effective write to be followed by a restart, got %q", got)
	}
}

// TestController checks that create and update events trigger a reconcile.
func TestController(t *testing.T) {
	env := newTestEnv(t, false, onPremises())
	mgr, _ := apitest.Manager(t)
	o := reconciler.Options{Logger: logging.NewNopLogger(), Clock: env.clock, Poll: time.Hour, MaxConcurrentReconciles: 1, Limiter: ratelimiter.NewGlobal(1000)}
	if err := Setup(mgr, o, env.opencost, false); err != nil {
		t.Fatal(err)
	}
	apitest.Run(t, mgr)
	synced := statusSummary{Ready: "True", Reason: "Synced", Message: messageOwnOpenCost, Synced: "True", Time: "09:00:00"}
	apitest.Eventually(t, "Ready", env.hasStatus(synced))
	env.edit(t, aws("", ""))
	apitest.Eventually(t, "NoValidProviderOption",
		env.hasStatus(statusSummary{Ready: "False", Reason: "NoValidProviderOption", Message: "no valid provider option; awsoptions has no effect without a cloudIntegrationSecret", Synced: "True", Time: "09:00:00"}))
}
