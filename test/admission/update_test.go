package admission

import (
	"flag"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

const (
	// configured is a Subscription that only the platform could have created.
	configured = `
metadata:
  finalizers: [subscriptions.finops.stakater.com/finalizer, example.org/other]
  labels: {velero.io/restore-name: nightly}
  annotations: {crossplane.io/paused: "true"}
spec:
  usageSources: [{namespace: acme}, {name: web}]
  parent: {subscriptionRef: {namespace: acme, name: plan}}
  lifecycle: {targetRef: {apiVersion: v1, kind: Node, name: worker}}`
	minimal   = "spec: {}"
	protected = `metadata: {labels: {finops.stakater.com/protected: "true"}}`
	composed  = "metadata: {labels: {crossplane.io/composite: beta}}"
)

// testUpdate patches an existing Subscription. The requesters are described in
// fixture_test.go.
func testUpdate(t *testing.T) {
	const (
		unrelated     = "metadata: {labels: {app: web}, annotations: {note: a}}"
		noSources     = "spec: {usageSources: []}"
		noFinalizers  = "metadata: {finalizers: null}"
		onlyFinalizer = "metadata: {finalizers: [subscriptions.finops.stakater.com/finalizer]}"
		newOwner      = "metadata: {ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: a, uid: b}]}"
	)
	type testCase struct{ user, before, patch, want string }
	cases := map[string]testCase{
		"Unrelated":              {tenant, configured, unrelated, allowed},
		"UnrelatedProtected":     {tenant, protected, unrelated, allowed},
		"SameValues":             {tenant, configured, configured, allowed},
		"EmptyEqualsUnset":       {tenant, minimal, noSources, allowed},
		"RequestReconcile":       {tenant, minimal, "metadata: {annotations: {crossplane.io/reconcile-requested-at: now}}", allowed},
		"ClearSources":           {tenant, configured, noSources, "spec.usageSources"},
		"UnsetSources":           {owner, configured, "spec: {usageSources: null}", "spec.usageSources"},
		"AddSource":              {tenant, minimal, "spec: {usageSources: [{namespace: acme}]}", "spec.usageSources"},
		"PlatformClearsSources":  {platform, configured, noSources, allowed},
		"AddLifecycle":           {tenant, minimal, "spec: {lifecycle: {}}", "spec.lifecycle"},
		"ChangeTarget":           {tenant, configured, "spec: {lifecycle: {targetRef: {name: gone}}}", "spec.lifecycle"},
		"RemoveLifecycle":        {tenant, configured, "spec: {lifecycle: null}", "spec.lifecycle"},
		"RemoveFinalizer":        {tenant, configured, noFinalizers, "metadata.finalizers must keep"},
		"RemoveOtherFinalizer":   {tenant, configured, onlyFinalizer, allowed},
		"ControllerAdds":         {controller, protected, onlyFinalizer, allowed},
		"ControllerRemoves":      {controller, configured, noFinalizers, allowed},
		"ChargeRunnerRemoves":    {chargeRunner, configured, noFinalizers, allowed},
		"Unpause":                {tenant, configured, "metadata: {annotations: null}", "metadata.annotations[crossplane.io/paused]"},
		"Unprotect":              {tenant, protected, "metadata: {labels: null}", "metadata.labels[finops.stakater.com/protected]"},
		"ChangeReservedLabel":    {tenant, composed, "metadata: {labels: {crossplane.io/composite: acme}}", "metadata.labels[crossplane.io/composite]"},
		"Owner":                  {tenant, minimal, newOwner, allowed},
		"OwnerOfProtected":       {tenant, protected, newOwner, "metadata.ownerReferences"},
		"GarbageCollectorOwners": {garbageCollector, composed, newOwner, allowed},
		"FinalizerOnComposed":    {tenant, composed, "metadata: {finalizers: [example.org/keep]}", "metadata.finalizers of a protected"},
	}
	for field, keys := range map[string][]string{
		"labels": {"velero.io/restore-name", "stakater.com/tenant"},
		"annotations": {
			"crossplane.io/paused", "crossplane.io/poll-interval", "crossplane.io/external-create-pending",
			"crossplane.io/composition-resource-name", "finops.stakater.com/target-gate",
		},
	} {
		for _, key := range keys {
			cases[key] = testCase{tenant, minimal, "metadata: {" + field + ": {" + key + ": a}}", "metadata." + field + "[" + key + "]"}
		}
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			expect(t, as(t, tc.user).Patch(t.Context(), existing(t, subscription(t, tc.before)), mergePatch(t, tc.patch)), tc.want)
		})
	}
}

var sourceCount = flag.Int("sources", 2000, "number of usage sources of the large Subscription")

// The CRD does not limit usageSources, but etcd limits an object to 1.5 MiB.
// `make conformance` comes close with 65,000 entries of 23 bytes. They must not
// exceed CEL's cost limits.
func testLargeUpdate(t *testing.T) {
	c, s := as(t, tenant), subscription(t, sources(*sourceCount, 9))
	expect(t, c.Create(t.Context(), s), "spec.usageSources has more than 1000")
	must(t, as(t, platform).Create(t.Context(), s))
	expect(t, c.Patch(t.Context(), s, mergePatch(t, "metadata: {labels: {app: web}}")), allowed)
	must(t, c.Delete(t.Context(), s))
}

func testDeletion(t *testing.T) {
	const denied = "the label finops.stakater.com/protected or crossplane.io/composite prevents deletion"
	for name, tc := range map[string]struct{ user, fragment, want string }{
		"Own":              {tenant, minimal, allowed},
		"Protected":        {tenant, protected, denied},
		"ProtectionOff":    {tenant, `metadata: {labels: {finops.stakater.com/protected: "false"}}`, allowed},
		"Composed":         {owner, composed, denied},
		"OfASet":           {tenant, "metadata: {labels: {finops.stakater.com/subscription-set: all}}", denied},
		"Platform":         {platform, protected, allowed},
		"GarbageCollector": {garbageCollector, composed, allowed},
	} {
		t.Run(name, func(t *testing.T) {
			expect(t, as(t, tc.user).Delete(t.Context(), existing(t, subscription(t, tc.fragment))), tc.want)
		})
	}
	t.Run("Collection", func(t *testing.T) {
		s := existing(t, subscription(t, protected))
		expect(t, as(t, owner).DeleteAllOf(t.Context(), s, client.InNamespace("beta")), denied)
		expect(t, as(t, namespaceController).DeleteAllOf(t.Context(), s, client.InNamespace("beta")), allowed)
	})
}

func testStatus(t *testing.T) {
	deactivate := mergePatch(t, `status: {deactivatedAt: "2026-01-01T00:00:00Z"}`)
	for user, want := range map[string]string{owner: "status is written by the provider", controller: allowed, chargeRunner: allowed} {
		expect(t, as(t, user).Status().Patch(t.Context(), existing(t, subscription(t, minimal)), deactivate), want)
	}
}

func testNamespaceLabel(t *testing.T) {
	const denied = "metadata.labels[stakater.com/tenant]"
	c, relabel := as(t, owner), mergePatch(t, "metadata: {labels: {stakater.com/tenant: acme}}")
	expect(t, c.Patch(t.Context(), betaNamespace(), relabel), denied)
	expect(t, c.Status().Patch(t.Context(), betaNamespace(), relabel), denied)
	expect(t, c.SubResource("finalize").Update(t.Context(), betaNamespace()), denied)
	expect(t, c.Patch(t.Context(), betaNamespace(), mergePatch(t, "metadata: {labels: {app: web}}")), allowed)
	expect(t, as(t, admin).Patch(t.Context(), betaNamespace(), relabel, client.DryRunAll), allowed)

	move := mergePatch(t, "metadata: {labels: {finops.stakater.com/account: acme}}")
	expect(t, c.Patch(t.Context(), betaNamespace(), move), "metadata.labels below finops.stakater.com/")
	expect(t, as(t, admin).Patch(t.Context(), betaNamespace(), move), allowed)
	expect(t, c.Patch(t.Context(), betaNamespace(), mergePatch(t, "metadata: {labels: {finops.stakater.com/account: null}}")), "metadata.labels below")
	expect(t, c.Patch(t.Context(), betaNamespace(), mergePatch(t, "metadata: {labels: {app: db}}")), allowed)

	role := existing(t, object(t, "rbac.authorization.k8s.io/v1", "ClusterRole", `rules: [{apiGroups: [""], resources: [namespaces], verbs: [create]}]`))
	bind(t, apitest.Client(t), "founder", role.GetName(), "")
	for label, want := range map[string]string{"finops.stakater.com/account": "metadata.labels below", "stakater.com/tenant": allowed} {
		namespace := object(t, "v1", "Namespace", "metadata: {labels: {"+label+": acme}}")
		expect(t, as(t, "founder").Create(t.Context(), namespace, client.DryRunAll), want)
	}
}

// The editor roles are not enough to write an account, a SharedCost or a set.
func testAccountsAndSets(t *testing.T) {
	for kind, spec := range map[string]string{
		"BillingAccount":  "spec: {namespaceSelector: {matchLabels: {a: b}}}",
		"SharedCost":      "spec: {cloudCosts: {}}",
		"SubscriptionSet": "spec: {namespaceSelector: {}, template: {spec: {offeringRef: {name: a, namespace: b}}}}",
	} {
		create := func(user string) error {
			return as(t, user).Create(t.Context(), object(t, "finops.stakater.com/v1alpha1", kind, spec), client.DryRunAll)
		}
		for user, want := range map[string]string{editor: "only the platform writes", platform: allowed} {
			bind(t, apitest.Client(t), user, "finops-operator-"+strings.ToLower(kind)+"-editor-role", "")
			expect(t, create(user), want)
		}
	}
}
