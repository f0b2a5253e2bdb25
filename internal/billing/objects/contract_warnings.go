package objects

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// SelectorWarnings warns of each label of a namespace selector that tenants can set.
func SelectorWarnings(s *metav1.LabelSelector) []warning.Warning {
	return selectorWarnings("spec.namespaceSelector", s)
}

func selectorWarnings(field string, s *metav1.LabelSelector) []warning.Warning {
	if s == nil {
		return nil
	}
	keys := slices.Collect(maps.Keys(s.MatchLabels))
	for _, e := range s.MatchExpressions {
		keys = append(keys, e.Key)
	}
	slices.Sort(keys)
	var found []warning.Warning
	for _, key := range slices.Compact(keys) {
		found = append(found, warning.SelectorLabel(field, key)...)
	}
	return found
}

// AccountSelectorWarnings is like SelectorWarnings, but also warns if any new namespace joins the
// account. For a SubscriptionSet that is intended.
func AccountSelectorWarnings(a *v1alpha1.BillingAccount) []warning.Warning {
	if found := SelectorWarnings(&a.Spec.NamespaceSelector); len(found) > 0 {
		return found
	}
	const unlistedName = "*" // No valid selector has this value.
	if Selects(&a.Spec.NamespaceSelector)(map[string]string{corev1.LabelMetadataName: unlistedName}) {
		return []warning.Warning{warning.SelectsNewNamespaces()}
	}
	return nil
}

// Currencies finds the currencies in which Subscriptions are billed.
type Currencies struct {
	active    string // Of the active PriceBook; empty without one.
	offerings map[v1alpha1.ObjectReference]*v1alpha1.Offering
}

// NewCurrencies indexes the cluster's PriceBooks and Offerings.
func NewCurrencies(books []v1alpha1.PriceBook, offerings []v1alpha1.Offering) Currencies {
	c := Currencies{offerings: map[v1alpha1.ObjectReference]*v1alpha1.Offering{}}
	for i := range books {
		if books[i].Status.Active {
			c.active = books[i].Spec.Currency
		}
	}
	for i := range offerings {
		o := &offerings[i]
		c.offerings[v1alpha1.ObjectReference{Namespace: o.Namespace, Name: o.Name}] = o
	}
	return c
}

// Billed returns the sorted currencies of the Subscriptions that have not ended or, without any,
// that of the active PriceBook. It returns nil if they are not all known.
func (c Currencies) Billed(subscriptions []v1alpha1.Subscription) []string {
	billed := map[string]bool{}
	for i := range subscriptions {
		s := &subscriptions[i]
		o := c.offerings[s.Spec.OfferingRef]
		if o == nil || s.Status.DeactivatedAt != nil {
			continue
		}
		p := &o.Spec.Pricing
		if p.SubscriptionFee != nil {
			billed[cmp.Or(p.SubscriptionFee.Currency, c.active)] = true
		}
		if len(p.CustomMeters) > 0 || p.CloudCosts != nil || slices.ContainsFunc(p.ResourcePricing, measuresUsage) {
			billed[c.active] = true
		}
	}
	if len(billed) == 0 {
		billed[c.active] = true
	}
	if billed[""] {
		return nil
	}
	return slices.Sorted(maps.Keys(billed))
}

func measuresUsage(m v1alpha1.Meter) bool { return meter.Name(m.Name) != meter.Subscription }

// CurrencyWarnings warns of the minimums and the credits that have not expired and are in none of
// the billed currencies. Without those, it returns nothing.
func CurrencyWarnings(a *v1alpha1.BillingAccount, billed []string, now time.Time) []warning.Warning {
	month := v1alpha1.Month(now.UTC().Format("2006-01"))
	unbilled := func(m v1alpha1.Months, currency v1alpha1.Currency) bool {
		return len(billed) > 0 && (m.Until == "" || m.Until >= month) && !slices.Contains(billed, string(currency))
	}
	var found []warning.Warning
	due := map[v1alpha1.Currency]bool{} // The currencies of the minimums that are due in full.
	if m := a.Spec.Minimum; m != nil && unbilled(m.Months, m.Currency) {
		due[m.Currency] = true
		found = append(found, warning.MinimumCurrencyNotBilled(string(m.Currency), billed))
	}
	for _, s := range a.Spec.Surcharges {
		if s.Minimum == "" || !unbilled(s.Months, s.Currency) {
			continue
		}
		if s.Currency != "" {
			due[s.Currency] = true
			found = append(found, warning.SurchargeCurrencyNotBilled(string(s.ID), string(s.Currency), billed))
		} else if len(billed) > 1 {
			found = append(found, warning.SurchargeCurrencyOmitted(string(s.ID), billed))
		}
	}
	for _, c := range a.Spec.Credits {
		paysMinimum := due[c.Currency] && len(c.Meters)+len(c.Offerings) == 0
		if unbilled(c.Months, c.Currency) && !paysMinimum {
			found = append(found, warning.CreditCurrencyNotBilled(string(c.ID), string(c.Currency), billed))
		}
	}
	return found
}
