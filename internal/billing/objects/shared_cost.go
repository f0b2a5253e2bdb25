package objects

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// A SharedCostRecord is the JSON of a version of a SharedCost, which [contract.SharedCost] decodes.
type SharedCostRecord struct {
	v1alpha1.SharedCostSpec

	AppliesFrom string                       `json:"appliesFrom,omitempty"`
	Selected    []contract.SelectedNamespace `json:"selected,omitempty"`
	Invalid     string                       `json:"invalid,omitempty"`
}

// StoredSharedCost is [Stored] for a SharedCost without earlier versions, given the cluster's namespaces.
func StoredSharedCost(c *v1alpha1.SharedCost, namespaces []contract.Namespace, clockOffset time.Duration) (postgres.ClusterObject, error) {
	return Stored(c, NewSharedCostRecord(c).Select(namespaces, nil, time.Time{}), clockOffset)
}

// NewSharedCostRecord returns a record without selected namespaces.
func NewSharedCostRecord(c *v1alpha1.SharedCost) SharedCostRecord {
	return SharedCostRecord{SharedCostSpec: c.Spec, AppliesFrom: c.Annotations[v1alpha1.AnnotationAppliesFrom]}
}

// InvalidSharedCostRecord returns the record of an object that has had no valid spec.
func InvalidSharedCostRecord(c *v1alpha1.SharedCost, invalid error) SharedCostRecord {
	return SharedCostRecord{SharedCostSpec: v1alpha1.SharedCostSpec{Months: c.Spec.Months}, Invalid: invalid.Error()}
}

// ReadSharedCostRecord decodes a stored version.
func ReadSharedCostRecord(stored postgres.ClusterObject) (r SharedCostRecord, _ error) {
	if err := json.Unmarshal(stored.Spec, &r); err != nil {
		return r, fmt.Errorf("cannot read the record of SharedCost %s: %w", stored.Name, err)
	}
	return r, nil
}

// Select returns a copy with the result of [contract.Selector.Select].
func (r SharedCostRecord) Select(namespaces []contract.Namespace, previous []contract.SelectedNamespace, now time.Time) SharedCostRecord {
	r.Selected = nil
	if r.Namespaces == nil {
		return r
	}
	selector := contract.Selector{MatchLabels: r.Namespaces.MatchLabels}
	for _, e := range r.Namespaces.MatchExpressions {
		selector.MatchExpressions = append(selector.MatchExpressions, contract.Requirement{Key: e.Key, Operator: string(e.Operator), Values: e.Values})
	}
	r.Selected = selector.Select(namespaces, previous, now)
	return r
}

// ValidateSharedCost checks what the CRD's schema cannot. The error names the field.
func ValidateSharedCost(c *v1alpha1.SharedCost) error {
	if name := meter.Name(c.Spec.Meter); name != "" && !name.Valid() {
		return fmt.Errorf("spec.meter: only a CustomMeter has classes, of at most %d characters, as in storage/ssd", meter.MaxClassRunes)
	}
	return cmp.Or(validateSelector("namespaces", c.Spec.Namespaces), validateSelector("recipients", c.Spec.Recipients), validateAppliesFrom(c.Annotations))
}

// DividingMeter returns the name of the CustomMeter that divides a pool, or "".
func DividingMeter(c *v1alpha1.SharedCost) string {
	if name := meter.Name(c.Spec.Meter); name.Custom() {
		return string(name.Meter())
	}
	return ""
}

// SharedCostWarnings warns of selectors that tenants can influence, and of an amount in another
// currency than that of the active one of books.
func SharedCostWarnings(c *v1alpha1.SharedCost, books []v1alpha1.PriceBook) []warning.Warning {
	found := append(selectorWarnings("spec.namespaces", c.Spec.Namespaces), selectorWarnings("spec.recipients", c.Spec.Recipients)...)
	active := NewCurrencies(books, nil).active
	if currency := string(c.Spec.Currency); currency != "" && active != "" && currency != active {
		found = append(found, warning.PoolCurrency(currency, active))
	}
	return found
}

// PoolWarnings warns if a SharedCost selects no namespace, or if one of others takes a part of
// its pool in the month of now or a later one.
func PoolWarnings(c *v1alpha1.SharedCost, others []v1alpha1.SharedCost, namespaces []contract.Namespace, now time.Time) (found []warning.Warning) {
	month := v1alpha1.Month(now.UTC().Format("2006-01"))
	var own []contract.Namespace
	if c.Spec.Namespaces != nil {
		selects := Selects(c.Spec.Namespaces)
		own = slices.DeleteFunc(slices.Clone(namespaces), func(n contract.Namespace) bool { return !selects(n.Labels) })
		if len(own) == 0 && overlap(month, c.Spec.Months) {
			return []warning.Warning{warning.NoNamespaceSelected()}
		}
	}
	slices.SortFunc(own, func(a, b contract.Namespace) int { return cmp.Compare(a.Name, b.Name) })
	first := slices.DeleteFunc(slices.Clone(others), func(o v1alpha1.SharedCost) bool {
		return o.Name >= c.Name || o.DeletionTimestamp != nil || !overlap(month, c.Spec.Months, o.Spec.Months)
	})
	slices.SortFunc(first, func(a, b v1alpha1.SharedCost) int { return cmp.Compare(a.Name, b.Name) })
	for i := range first {
		other := &first[i]
		if c.Spec.CloudCosts != nil && other.Spec.CloudCosts != nil {
			return []warning.Warning{warning.CloudCostsTaken(other.Name)}
		}
		var taken []string
		own, taken = take(own, other.Spec.Namespaces)
		for _, name := range taken {
			found = append(found, warning.NamespaceTaken(name, other.Name))
		}
	}
	return found
}

// take divides namespaces into the rest and the names of those that a selector matches. Nil matches none.
func take(namespaces []contract.Namespace, s *metav1.LabelSelector) (rest []contract.Namespace, taken []string) {
	if s == nil {
		return namespaces, nil
	}
	selects := Selects(s)
	for _, n := range namespaces {
		if selects(n.Labels) {
			taken = append(taken, n.Name)
		} else {
			rest = append(rest, n)
		}
	}
	return rest, taken
}

// overlap reports whether all ranges share a month that is not before first.
func overlap(first v1alpha1.Month, ranges ...v1alpha1.Months) bool {
	for _, r := range ranges {
		first = max(first, r.From)
	}
	return !slices.ContainsFunc(ranges, func(r v1alpha1.Months) bool { return r.Until != "" && r.Until < first })
}
