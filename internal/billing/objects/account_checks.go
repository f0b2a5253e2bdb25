package objects

import (
	"fmt"
	"math"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// ValidateAccount checks what the CRD's schema cannot. The error names the field.
func ValidateAccount(a *v1alpha1.BillingAccount) error {
	if err := validateNamespaceSelector(&a.Spec.NamespaceSelector); err != nil {
		return err
	}
	if err := validateAppliesFrom(a.Annotations); err != nil {
		return err
	}
	limit := decimal.FromMicros(math.MaxInt64)
	sums := map[v1alpha1.Currency]decimal.Decimal{}
	for i, c := range a.Spec.Credits {
		amount, err := decimal.Parse(string(c.Amount))
		sums[c.Currency] = sums[c.Currency].Add(amount)
		if err != nil || sums[c.Currency].Cmp(limit) > 0 {
			return fmt.Errorf("spec.credits[%d].amount: the credits in %s must add up to at most %s; use an amount such as %q", i, c.Currency, limit, "1000.00")
		}
	}
	return nil
}

// AccountWarnings warns of each meter of a discount or credit that is neither built in nor
// a CustomMeter for which exists returns true.
func AccountWarnings(a *v1alpha1.BillingAccount, exists func(customMeter string) bool) []warning.Warning {
	var found []warning.Warning
	check := func(list string, i int, meters []v1alpha1.AnyMeterName) {
		for _, name := range meters {
			if !meter.Known(meter.Name(name)) && !exists(string(name)) {
				found = append(found, warning.TermMeterNotFound(fmt.Sprintf("spec.%s[%d].meters", list, i), string(name)))
			}
		}
	}
	for i, d := range a.Spec.Discounts {
		check("discounts", i, d.Meters)
	}
	for i, c := range a.Spec.Credits {
		check("credits", i, c.Meters)
	}
	return found
}
