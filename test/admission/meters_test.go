package admission

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

func testQuantities(t *testing.T) {
	const declared = `spec: {quantities: [{meter: disk, value: "20"}]}`
	expect(t, as(t, tenant).Create(t.Context(), subscription(t, declared)), "spec.quantities")
	expect(t, as(t, tenant).Create(t.Context(), subscription(t, `spec: {startsAt: "2099-01-01T00:00:00Z"}`)), "spec.startsAt")
	expect(t, as(t, platform).Create(t.Context(), subscription(t, declared)), allowed)
	for _, tc := range []struct{ user, before, patch, want string }{
		{tenant, declared, "metadata: {labels: {app: web}}", allowed},
		{tenant, declared, `spec: {quantities: [{meter: disk, value: "2"}]}`, "spec.quantities"},
		{tenant, declared, "spec: {quantities: []}", "spec.quantities"},
		{owner, declared, "spec: {quantities: null}", "spec.quantities"},
		{tenant, minimal, declared, "spec.quantities"},
		{tenant, minimal, `spec: {endsAt: "2099-01-01T00:00:00Z"}`, "spec.endsAt"},
		{tenant, `spec: {endsAt: "2099-01-01T00:00:00Z"}`, "spec: {endsAt: null}", "spec.endsAt"},
		{platform, minimal, `spec: {endsAt: "2099-01-01T00:00:00Z"}`, allowed},
		{controller, minimal, declared, allowed},
	} {
		expect(t, as(t, tc.user).Patch(t.Context(), existing(t, subscription(t, tc.before)), mergePatch(t, tc.patch)), tc.want)
	}
}

// The editor role for CustomMeters is not enough.
func testCustomMeters(t *testing.T) {
	newMeter := func() *unstructured.Unstructured {
		m := object(t, "finops.stakater.com/v1alpha1", "CustomMeter", "spec: {unit: GiB-Hours, declared: {}}")
		m.SetNamespace("")
		return m
	}
	for user, want := range map[string]string{editor: "only the platform", platform: allowed} {
		bind(t, apitest.Client(t), user, "finops-operator-custommeter-editor-role", metav1.NamespaceAll)
		c := as(t, user)
		expect(t, c.Create(t.Context(), newMeter()), want)
		expect(t, c.Patch(t.Context(), existing(t, newMeter()), mergePatch(t, "spec: {displayName: Disk}")), want)
		expect(t, c.Delete(t.Context(), existing(t, newMeter())), want)
	}
	expect(t, as(t, controller).Patch(t.Context(), existing(t, newMeter()), mergePatch(t, "metadata: {finalizers: [example.org/a]}")), allowed)
}
