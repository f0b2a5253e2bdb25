package subscription

import (
	"maps"
	"math/rand/v2"
	"strconv"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// After each of 1000 random edits to 20 Subscriptions, the index must find the same
// overlapping usage sources as a scan of all Subscriptions with the same root.
func TestSourceIndexAgreesWithScan(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	pick := func(from ...string) string { return from[rng.IntN(len(from))] }
	var x sourceIndex
	all := map[types.UID]*v1alpha1.Subscription{}
	for range 1000 {
		s := &v1alpha1.Subscription{Status: v1alpha1.SubscriptionStatus{CompatibilityRoot: pick("a", "b"), ActivatedAt: &noon}}
		s.UID = types.UID(strconv.Itoa(rng.IntN(20)))
		for range rng.IntN(4) {
			s.Spec.UsageSources = append(s.Spec.UsageSources,
				v1alpha1.UsageSource{ResourceType: pick("", "Pod", "Job"), Name: pick("", "web", "db"), Namespace: pick("", "shop", "blog")})
		}
		x.replace(all[s.UID], s)
		all[s.UID] = s

		u := v1alpha1.UsageSource{Name: pick("", "web"), Namespace: "shop"}
		got, want := map[*v1alpha1.Subscription]bool{}, map[*v1alpha1.Subscription]bool{}
		for o := range x.overlapping(s, u) {
			got[o] = true
		}
		for _, o := range all {
			for _, v := range o.Spec.UsageSources {
				if o != s && o.Status.CompatibilityRoot == s.Status.CompatibilityRoot && warning.Source(u).Overlaps(warning.Source(v)) {
					want[o] = true
				}
			}
		}
		if !maps.Equal(got, want) {
			t.Fatalf("%+v: the index found %d members, a scan %d", u, len(got), len(want))
		}
	}
	for _, s := range all {
		x.replace(s, nil)
	}
	if len(x.families) != 0 {
		t.Errorf("%d families remain after all members were deleted", len(x.families))
	}
}
