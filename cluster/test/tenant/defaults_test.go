package tenant

import (
	"os/exec"
	"strings"
	"testing"
)

// Without --xrd, the Crossplane CLI applies no defaults, so the Composition must
// treat an omitted add-on as disabled.
func TestConformanceRenderWithoutDefaults(t *testing.T) {
	startRenderer(t)
	for spec, want := range map[string]int{
		"plan: standard": 1,
		"plan: business\n  addOns: {backup: true}": 2,
	} {
		tenant := write(t, "tenant.yaml", tenantWithSpec(t, spec))
		out, err := exec.Command(render.cli, "composition", "render", tenant, render.composition(), render.functions, "--crossplane-binary="+render.core).CombinedOutput()
		if got := strings.Count(string(out), "\nkind: Subscription\n"); err != nil || got != want {
			t.Errorf("%q renders %d Subscriptions, want %d: %v\n%s", spec, got, want, err, out)
		}
	}
}
