package admission

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

const (
	finopsV1alpha1 = "finops.stakater.com/v1alpha1"
	onlyPlatform   = "only the platform writes"

	freePrices = `spec: {currency: EUR, valuationMode: currency, rates: {cpuHour: "0"}}`
	freePlan   = "spec: {pricing: {resourcePricing: [{name: cpuHour}]}}"
	collector  = "spec: {type: ResourceCostCollection, interval: 1h}"
)

// The owner is cluster-admin in its namespace. The composer stands for a Crossplane that was
// granted only the kinds that it composes.
func testPricesAndCollectors(t *testing.T) {
	const composer = "composer"
	for kind, tc := range map[string]struct{ spec, edit string }{
		"PriceBook": {freePrices, "spec: {currency: USD}"},
		"CostJob":   {collector, "spec: {interval: 24h}"},
		"Offering":  {spec: freePlan}, // It is immutable.
	} {
		role := "finops-operator-" + strings.ToLower(kind) + "-editor-role"
		bind(t, apitest.Client(t), platform, role, "beta")
		bind(t, apitest.Client(t), composer, role, metav1.NamespaceAll)
		fresh := func() *unstructured.Unstructured { return object(t, finopsV1alpha1, kind, tc.spec) }
		for user, reserved := range map[string]bool{owner: true, platform: false, composer: false, admin: false} {
			c := as(t, user)
			unless := func(message string) string { return map[bool]string{true: message, false: allowed}[reserved] }
			expect(t, c.Create(t.Context(), fresh(), client.DryRunAll), unless(onlyPlatform+" "+kind+"s"))
			o := existing(t, fresh())
			if tc.edit != "" {
				expect(t, c.Patch(t.Context(), o, mergePatch(t, tc.edit)), unless(onlyPlatform))
			}
			for _, annotation := range []string{"finops.stakater.com/active", "crossplane.io/paused"} {
				expect(t, c.Patch(t.Context(), o, mergePatch(t, `metadata: {annotations: {`+annotation+`: "true"}}`)), unless("metadata.annotations"))
			}
			for _, harmless := range []string{"{labels: {a: b}, annotations: {a: b}, finalizers: [example.org/a]}", "{finalizers: null}"} {
				expect(t, c.Patch(t.Context(), o, mergePatch(t, "metadata: "+harmless)), allowed)
			}
			expect(t, c.Delete(t.Context(), o), allowed)
		}
	}
}

// Objects in a tenant's namespace are still reconciled and finalized.
func testExistingPricesAndCollectors(t *testing.T) {
	for kind, spec := range map[string]string{"PriceBook": freePrices, "Offering": freePlan} {
		for user, want := range map[string]string{owner: onlyPlatform, controller: allowed} {
			o := existing(t, object(t, finopsV1alpha1, kind, spec))
			o.Object["status"] = map[string]any{"ready": "True"}
			expect(t, as(t, user).Status().Update(t.Context(), o), want)
		}
	}
	const allocationRunner = "system:serviceaccount:finops-operator-system:finops-operator-allocation-runner"
	job := existing(t, object(t, finopsV1alpha1, "CostJob", collector))
	expect(t, as(t, allocationRunner).Status().Patch(t.Context(), job, mergePatch(t, "status: {lastExecutionStatus: Success}")), allowed)
	expect(t, as(t, namespaceController).DeleteAllOf(t.Context(), job, client.InNamespace("beta")), allowed)

	inUse := existing(t, object(t, finopsV1alpha1, "Offering", "metadata: {finalizers: [offerings.finops.stakater.com/finalizer]}\n"+freePlan))
	release := mergePatch(t, "metadata: {finalizers: null}")
	expect(t, as(t, owner).Delete(t.Context(), inUse), allowed)
	expect(t, as(t, owner).Patch(t.Context(), inUse, release), "metadata.finalizers")
	expect(t, as(t, controller).Patch(t.Context(), inUse, release), allowed)
}

// The kind is cluster-scoped, so the editor role is not enough.
func testFinOpsProvider(t *testing.T) {
	for user, want := range map[string]string{editor: onlyPlatform, platform: allowed} {
		bind(t, apitest.Client(t), user, "finops-operator-finopsprovider-editor-role", metav1.NamespaceAll)
		fresh := func() *unstructured.Unstructured {
			p := object(t, finopsV1alpha1, "FinOpsProvider", "metadata: {name: default}\nspec: {onpremoptions: {}}")
			p.SetNamespace("")
			return p
		}
		c := as(t, user)
		expect(t, c.Create(t.Context(), fresh(), client.DryRunAll), want)
		p := existing(t, fresh())
		expect(t, c.Delete(t.Context(), p, client.DryRunAll), want)
		must(t, as(t, admin).Delete(t.Context(), p))
	}
}
