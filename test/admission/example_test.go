package admission

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// testExampleTenant checks examples/tenant/policy.yaml, which guards Tenant, an
// example Crossplane composite that creates Subscriptions. The Namespace beta lists
// beta-0 and beta-1 as its team's other namespaces; acme belongs to another team. A
// case without a patch creates the Tenant; the others update an existing one.
func testExampleTenant(t *testing.T) {
	const (
		foreign     = "workloads: [{namespace: acme}]"
		wholeOwn    = "workloads: [{namespace: beta}]"
		web         = "addOns: {web: true}, "
		anotherTeam = "spec.workloads names another team's namespace"
		billedTwice = "spec.workloads includes the Deployment web"
	)
	for name, tc := range map[string]struct{ user, spec, patch, want string }{
		"NoWorkloads":       {owner, "", "", allowed},
		"TeamWorkloads":     {owner, "workloads: [{namespace: beta}, {namespace: beta-1}]", "", allowed},
		"ForeignWorkloads":  {owner, foreign, "", anotherTeam},
		"AddForeign":        {owner, "", "spec: {" + foreign + "}", anotherTeam},
		"KeepForeign":       {owner, foreign, "spec: {plan: business}", allowed},
		"RemoveWorkload":    {owner, wholeOwn, "spec: {workloads: null}", "spec.workloads must keep"},
		"AdminRemoves":      {admin, wholeOwn, "spec: {workloads: null}", allowed},
		"ChangeTeam":        {owner, "", "spec: {team: acme}", "spec.team"},
		"ResourceRefs":      {owner, "crossplane: {resourceRefs: []}", "", "spec.crossplane"},
		"Pause":             {owner, "", `metadata: {annotations: {crossplane.io/paused: "true"}}`, "metadata.annotations[crossplane.io/paused]"},
		"WebAndNamespace":   {admin, web + wholeOwn, "", billedTwice},
		"EnableWeb":         {owner, "workloads: [{namespace: beta, name: web}]", "spec: {" + web + "}", billedTwice},
		"AddWebWorkload":    {owner, web, "spec: {workloads: [{namespace: beta, resourceType: Deployment}]}", billedTwice},
		"WebWithoutOverlap": {owner, web + "workloads: [{namespace: beta-0}, {namespace: beta, name: cart}, {namespace: beta, resourceType: Job}]", "", allowed},
	} {
		t.Run(name, func(t *testing.T) {
			c, o := as(t, tc.user), newTenant(t, tc.spec)
			if tc.patch == "" {
				expect(t, c.Create(t.Context(), o), tc.want)
				return
			}
			expect(t, c.Patch(t.Context(), existing(t, o), mergePatch(t, tc.patch)), tc.want)
		})
	}
}

func newTenant(t *testing.T, spec string) *unstructured.Unstructured {
	return object(t, "platform.example.org/v1", "Tenant", "spec: {team: beta, "+spec+"}")
}
