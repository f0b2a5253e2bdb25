package objects

import (
	"fmt"
	"math"
	"slices"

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

// termLimits are the meters and Offerings to which one term of an account is limited.
type termLimits struct {
	path      string // Such as spec.discounts[0].
	meters    []v1alpha1.AnyMeterName
	offerings []v1alpha1.OfferingName
}

func limitsOf(a *v1alpha1.BillingAccount) (all []termLimits) {
	for i, d := range a.Spec.Discounts {
		all = append(all, termLimits{fmt.Sprintf("spec.discounts[%d]", i), d.Meters, d.Offerings})
	}
	for i, s := range a.Spec.Surcharges {
		all = append(all, termLimits{fmt.Sprintf("spec.surcharges[%d]", i), s.Meters, s.Offerings})
	}
	for i, c := range a.Spec.Credits {
		all = append(all, termLimits{fmt.Sprintf("spec.credits[%d]", i), c.Meters, c.Offerings})
	}
	return all
}

// AccountWarnings warns of each meter of a term that is neither built in nor a CustomMeter for
// which exists returns true.
func AccountWarnings(a *v1alpha1.BillingAccount, exists func(customMeter string) bool) []warning.Warning {
	var found []warning.Warning
	for _, term := range limitsOf(a) {
		for _, name := range term.meters {
			if source := meter.Name(name); !meter.Known(source) && !exists(string(source.Meter())) {
				found = append(found, warning.TermMeterNotFound(term.path+".meters", string(name)))
			}
		}
	}
	return found
}

// NamesOfferings reports whether a term of the account is limited to Offerings.
func NamesOfferings(a *v1alpha1.BillingAccount) bool {
	return slices.ContainsFunc(limitsOf(a), func(t termLimits) bool { return len(t.offerings) > 0 })
}

// NamesClasses reports whether a term of the account is limited to a class of a meter.
func NamesClasses(a *v1alpha1.BillingAccount) bool {
	hasClass := func(name v1alpha1.AnyMeterName) bool { return meter.Name(name).Class() != "" }
	return slices.ContainsFunc(limitsOf(a), func(t termLimits) bool { return slices.ContainsFunc(t.meters, hasClass) })
}

// TermOfferingWarnings warns of each Offering of a term that is not among offerings.
func TermOfferingWarnings(a *v1alpha1.BillingAccount, offerings []v1alpha1.Offering) (found []warning.Warning) {
	known := map[v1alpha1.OfferingName]bool{}
	for i := range offerings {
		known[v1alpha1.OfferingName(offerings[i].Namespace+"/"+offerings[i].Name)] = true
	}
	for _, term := range limitsOf(a) {
		for _, name := range term.offerings {
			if !known[name] {
				found = append(found, warning.TermOfferingNotFound(term.path+".offerings", string(name)))
			}
		}
	}
	return found
}

// TermClassWarnings warns of each class of a term that its CustomMeter cannot have, or that the
// PriceBooks have no rate for although they price other classes. It ignores unknown meters.
func TermClassWarnings(a *v1alpha1.BillingAccount, meters []v1alpha1.CustomMeter, books []v1alpha1.PriceBook) (found []warning.Warning) {
	for _, term := range limitsOf(a) {
		for _, name := range term.meters {
			if cause := classProblem(meter.Name(name), meters, books); cause != "" {
				found = append(found, warning.TermClassNotFound(term.path+".meters", string(name), cause))
			}
		}
	}
	return found
}

func classProblem(source meter.Name, meters []v1alpha1.CustomMeter, books []v1alpha1.PriceBook) string {
	i := slices.IndexFunc(meters, func(m v1alpha1.CustomMeter) bool { return meter.Name(m.Name) == source.Meter() })
	if i < 0 || source.Class() == "" {
		return ""
	}
	if query := meters[i].Spec.Prometheus; query != nil && query.ClassLabel == "" {
		return "the CustomMeter has no classLabel"
	}
	var rates []v1alpha1.CustomRate
	for j := range books {
		rates = append(rates, books[j].Spec.CustomRates...)
		for _, change := range books[j].Spec.Scheduled {
			rates = append(rates, change.CustomRates...)
		}
	}
	rates = slices.DeleteFunc(rates, func(r v1alpha1.CustomRate) bool { return meter.Name(r.Meter) != source.Meter() })
	prices := func(r v1alpha1.CustomRate) bool { return r.Class == "" || string(r.Class) == source.Class() }
	if len(rates) > 0 && !slices.ContainsFunc(rates, prices) {
		return "no PriceBook has a rate for that class"
	}
	return ""
}
