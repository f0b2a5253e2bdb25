package admission

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// sources returns a spec with count usage sources that cycle through the
// namespaces beta-0, beta-1 and so on, followed by the extra entries.
func sources(count, namespaces int, extra ...string) string {
	entries := make([]string, 0, count+len(extra))
	for i := range count {
		entries = append(entries, fmt.Sprintf("{namespace: beta-%d}", i%namespaces))
	}
	return "spec:\n  usageSources: [" + strings.Join(append(entries, extra...), ", ") + "]\n"
}

// testCreate checks what a new Subscription may refer to. The requesters are
// described in fixture_test.go.
func testCreate(t *testing.T) {
	source := func(entry string) string { return "spec: {usageSources: [" + entry + "]}" }
	parent := func(namespace string) string {
		return "spec: {parent: {subscriptionRef: {name: plan, namespace: " + namespace + "}}}"
	}
	target := func(apiVersion, kind, namespace, name string) string {
		return fmt.Sprintf("spec: {lifecycle: {targetRef: {apiVersion: %q, kind: %q, namespace: %q, name: %q}}}", apiVersion, kind, namespace, name)
	}
	const (
		foreignSource = `spec.usageSources names namespace "acme"`
		noNamespace   = "spec.usageSources has an entry without a namespace"
		foreignTarget = "spec.lifecycle.targetRef names"

		// With these, a request needs every authorizer call of the policy.
		parentAndTarget = `
  parent: {subscriptionRef: {name: plan, namespace: beta-0}}
  lifecycle: {targetRef: {apiVersion: apps/v1, kind: Deployment, namespace: beta-1, name: web}}`
	)
	for name, tc := range map[string]struct{ user, fragment, want string }{
		"FeeOnly":                {editor, "spec: {}", allowed},
		"OwnSource":              {editor, source("{namespace: beta}"), allowed},
		"ReadableSource":         {tenant, source("{namespace: beta-1}"), allowed},
		"ForeignSource":          {tenant, source("{namespace: beta}, {namespace: acme}"), foreignSource},
		"WildcardRole":           {owner, source("{namespace: acme}"), foreignSource},
		"IdleCost":               {tenant, source("{namespace: __idle__}"), `spec.usageSources names namespace "__idle__"`},
		"NewlineInNamespace":     {tenant, source(`{namespace: "beta\nacme"}`), "spec.usageSources names a namespace"},
		"NoNamespace":            {tenant, source("{resourceType: Deployment}"), noNamespace},
		"EmptyNamespace":         {tenant, source(`{name: web, namespace: ""}`), noNamespace},
		"NoNamespaceWithAccess":  {auditor, source("{name: web}"), allowed},
		"PlatformSource":         {platform, source("{namespace: acme}, {name: web}"), allowed},
		"AtBothLimits":           {tenant, sources(1000, 8) + parentAndTarget, allowed},
		"ForeignSourceAtLimits":  {tenant, sources(999, 7, "{namespace: acme}") + parentAndTarget, "spec.usageSources names a namespace"},
		"TooManyNamespaces":      {tenant, sources(9, 9), "spec.usageSources names more than 8"},
		"TooManySources":         {tenant, sources(1001, 1), "spec.usageSources has more than 1000"},
		"OwnParent":              {editor, parent("beta"), allowed},
		"EditableParent":         {tenant, parent("beta-0"), allowed},
		"ReadableParent":         {auditor, parent("acme"), "spec.parent"},
		"ForeignParent":          {tenant, parent("acme"), "spec.parent"},
		"PlatformParent":         {platform, parent("acme"), allowed},
		"LifecycleWithoutTarget": {editor, "spec: {lifecycle: {onParentDeactivate: Orphan}}", allowed},
		"OwnWorkload":            {editor, target("apps/v1", "Deployment", "beta", "web"), allowed},
		"ForeignWorkload":        {tenant, target("apps/v1", "Deployment", "acme", "web"), foreignTarget},
		"UnreadableOwnSecret":    {tenant, target("v1", "Secret", "beta", "token"), foreignTarget},
		"PluralEndsInES":         {tenant, target("networking.k8s.io/v1", "Ingress", "beta", "web"), allowed},
		"PluralEndsInIES":        {tenant, target("networking.k8s.io/v1", "NetworkPolicy", "beta", "web"), allowed},
		"OwnNamespace":           {tenant, target("v1", "Namespace", "", "beta"), allowed},
		"ForeignNamespace":       {tenant, target("v1", "namespace", "beta", "acme"), foreignTarget},
		"ClusterScopedTarget":    {owner, target("v1", "Node", "", "worker"), foreignTarget},
		"EmptyTarget":            {tenant, target("", "", "", ""), foreignTarget},
		"TargetGate":             {tenant, "metadata: {annotations: {finops.stakater.com/target-gate: ready}}", allowed},
		"Paused":                 {tenant, `metadata: {annotations: {crossplane.io/paused: "true"}}`, "metadata.annotations[crossplane.io/paused]"},
		"Restored":               {tenant, "metadata: {labels: {velero.io/restore-name: a}}", "metadata.labels[velero.io/restore-name]"},
		"RestoredByPlatform":     {platform, "metadata: {labels: {velero.io/restore-name: a}}", allowed},
		"Composed":               {tenant, "metadata: {labels: {crossplane.io/composite: acme}}", "metadata.labels[crossplane.io/composite]"},
	} {
		t.Run(name, func(t *testing.T) {
			expect(t, as(t, tc.user).Create(t.Context(), subscription(t, tc.fragment)), tc.want)
		})
	}
}

// Older CRDs accepted a parent without a namespace, which means the child's own.
// A tenant may create and update such a Subscription, but not redirect its parent.
func testLegacyReferences(t *testing.T) {
	defer apitest.RelaxReferences(t, apitest.Client(t), "subscriptions", "parent", "subscriptionRef")()
	c, s := as(t, editor), subscription(t, "spec: {parent: {subscriptionRef: {name: plan}}}")
	apitest.Eventually(t, "the relaxed CRD", func(ctx context.Context) error { return c.Create(ctx, s) })
	expect(t, c.Patch(t.Context(), s, mergePatch(t, "metadata: {labels: {app: web}}")), allowed)
	err := c.Patch(t.Context(), s, mergePatch(t, "spec: {parent: {subscriptionRef: {namespace: acme}}}"))
	if !strings.Contains(fmt.Sprint(err), "parent is immutable") {
		t.Errorf("adding a namespace to the parent returned %v, want it rejected", err)
	}
}
