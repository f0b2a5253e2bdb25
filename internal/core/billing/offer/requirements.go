package offer

import (
	"fmt"

	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A Reason is an Offering condition reason.
type Reason string

// Reasons that block readiness or deletion.
const (
	CircularDependencyDetected Reason = "CircularDependencyDetected"
	RequiredOfferingNotFound   Reason = "RequiredOfferingNotFound"
	RequiredOfferingNotReady   Reason = "RequiredOfferingNotReady"
	NoActivePricebook          Reason = "NoActivePricebook"
	PricebookParseFailed       Reason = "PricebookParseFailed"
	CustomMeterNotFound        Reason = "CustomMeterNotFound"
	CustomRateMissing          Reason = "CustomRateMissing"
	CustomRateInvalid          Reason = "CustomRateInvalid"
	InvalidMonthlyTerms        Reason = "InvalidMonthlyTerms"
	ValidationError            Reason = "ValidationError" // A read failed, or the terms cannot be priced.

	DependentSubscriptionsExist Reason = "DependentSubscriptionsExist"
	DependentOfferingsExist     Reason = "DependentOfferingsExist"
)

// A Verdict describes a failed check. The zero value means that the check passed.
type Verdict struct {
	Reason  Reason
	Message string
}

// Passes reports whether the check passed.
func (v Verdict) Passes() bool { return v == Verdict{} }

// An Offering is a node in the requirement graph.
type Offering struct {
	Key      ref.Key
	Requires []ref.Key
	Ready    bool
	Deleting bool
}

// A Lookup gets an Offering. It returns nil if the Offering does not exist, and
// an error if the lookup failed.
type Lookup func(ref.Key) (*Offering, error)

// Acyclic fails if a requirement cycle is reachable from o. It searches depth
// first in list order and skips missing Offerings. It is called at admission and
// on every reconcile.
func Acyclic(o Offering, lookup Lookup) (Verdict, error) {
	w := walk{lookup: lookup, onPath: map[ref.Key]bool{}, explored: map[ref.Key]bool{}}
	path, err := w.cycle(o)
	if err != nil {
		return Verdict{}, err
	}
	if path == nil {
		return Verdict{}, nil
	}
	return Verdict{CircularDependencyDetected, "circular dependency: " + ref.Path(path)}, nil
}

// A walk is the state of a depth-first search for a cycle.
type walk struct {
	lookup   Lookup
	path     []ref.Key
	onPath   map[ref.Key]bool
	explored map[ref.Key]bool // Offerings known not to reach a cycle.
}

// cycle returns the path from the start of the walk to the first repeated
// Offering, or nil.
func (w *walk) cycle(o Offering) ([]ref.Key, error) {
	w.path = append(w.path, o.Key)
	w.onPath[o.Key] = true
	for _, r := range o.Requires {
		if w.onPath[r] {
			return append(w.path, r), nil
		}
		if w.explored[r] {
			continue
		}
		next, err := w.lookup(r)
		if err != nil {
			return nil, fmt.Errorf("cannot look up required offering %s: %w", r, err)
		}
		if next == nil {
			continue
		}
		found, err := w.cycle(*next)
		if err != nil {
			return nil, err
		}
		if found != nil {
			return found, nil
		}
		w.explored[r] = true
	}
	w.path = w.path[:len(w.path)-1]
	w.onPath[o.Key] = false
	return nil, nil
}

// requirements reports a cycle, else the first missing Offering, else the first
// unready one. A cycle comes first because it is the root cause of its members
// being unready.
func requirements(o Offering, lookup Lookup) (Verdict, error) {
	v, err := Acyclic(o, lookup)
	if err != nil {
		return Verdict{}, err
	}
	if !v.Passes() {
		return v, nil
	}
	var unready Verdict
	for _, r := range o.Requires {
		required, err := lookup(r)
		switch {
		case err != nil:
			return Verdict{}, fmt.Errorf("cannot look up required offering %s: %w", r, err)
		case required == nil:
			return Verdict{RequiredOfferingNotFound, fmt.Sprintf("required offering %s does not exist", r)}, nil
		case !required.Ready && unready.Passes():
			unready = Verdict{RequiredOfferingNotReady, fmt.Sprintf("required offering %s is not ready", r)}
		}
	}
	return unready, nil
}
