package chargerun_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// An Offering can set (pin) the currency of its fee. Otherwise that of the active
// PriceBook applies. Both Subscriptions owe 40 units at 12:00.
func TestPinnedFeeCurrency(t *testing.T) {
	s := newScenario(t)
	s.createActivePriceBook() // In EUR.
	for name, currency := range map[string]string{"pinned": "USD", "unpinned": ""} {
		spec := fee(v1alpha1.TickAlignmentActivatedAt, "3h", 40000000)
		spec.Pricing.SubscriptionFee.Currency = currency
		s.createOffering(name, spec)
		s.createSubscription(name, name, "2026-04-01T09:00:00Z")
	}
	s.mustRun("2026-04-01T13:00:00Z")
	for name, want := range map[string]string{"pinned": "currency=USD", "unpinned": "currency=EUR"} {
		if c := meta.FindStatusCondition(s.get(name).Status.Conditions, v1alpha1.TypeCostsResolved); c == nil || !strings.HasSuffix(c.Message, want) {
			t.Errorf("%s: CostsResolved is %+v, want %s", name, c, want)
		}
	}

	// Deletion adds the fee of the started period, also in the pinned currency.
	s.deleteAndDeactivate("pinned", "2026-04-01T13:10:00Z")
	s.mustRun("2026-04-01T14:00:00Z")
	got := s.queryStrings("SELECT concat(currency, ' ', sum(amount_micros)) FROM subscription_charges GROUP BY currency ORDER BY 1")
	if diff := cmp.Diff([]string{"EUR 40000000", "USD 80000000"}, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}
