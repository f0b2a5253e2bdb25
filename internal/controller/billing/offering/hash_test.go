package offering

import (
	"testing"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// The database detects changes of an Offering by a hash of its spec. The optional
// currency field must not change that hash while it is unset, or an upgrade would
// store a new version of every Offering.
func TestHashWithoutFeeCurrencyIsStable(t *testing.T) {
	// sha256sum of {"spec":{"pricing":{"subscriptionFee":{"period":"1h","priceMicros":40000000,"tickAlignment":"ActivatedAt"}}}}
	const stored = "b881a9a54e7b0aa803c9e85640e831af49aae2a5ab3cc0dbe87c131a6cb03df0"
	for currency, same := range map[string]bool{"": true, "USD": false} {
		o := &v1alpha1.Offering{}
		o.Spec.Pricing.SubscriptionFee = &v1alpha1.SubscriptionFee{Period: "1h", PriceMicros: 40000000, TickAlignment: "ActivatedAt", Currency: currency}
		v, err := version(o)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := v.Hash(); err != nil || (got == stored) != same {
			t.Errorf("currency %q: hash %s, error %v", currency, got, err)
		}
	}
}

// Unset, basis and shareIdle must not change the hash of an Offering either.
func TestHashWithoutBasisIsStable(t *testing.T) {
	// sha256sum of {"spec":{"pricing":{"resourcePricing":[{"name":"cpuHour"}]}}}
	const stored = "4ee45c2dcca4b9c78a205440c154d9c004a45fed356c9dfdc3770da948d97f3e"
	o := &v1alpha1.Offering{}
	o.Spec.Pricing.ResourcePricing = []v1alpha1.Meter{{Name: v1alpha1.MeterCPUHour}}
	v, err := version(o)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := v.Hash(); err != nil || got != stored {
		t.Errorf("hash %s, error %v", got, err)
	}
}
