// Package election decides which PriceBook is active.
//
// A cluster has at most one active PriceBook. The result depends only on the set
// of PriceBooks, not on list order or on which one is being reconciled. Rates are
// not considered: a winner with invalid rates stays active and reports the error
// in its Ready condition.
package election

import (
	"cmp"
	"slices"
	"time"
)

// ActiveAnnotationValue is the only value of the finops.stakater.com/active
// annotation that requests activation. Others, such as "True" and "1", are
// ignored.
const ActiveAnnotationValue = "true"

// A PriceBook holds the fields that affect the election.
type PriceBook struct {
	Namespace string
	Name      string

	// CreatedAt is the creation timestamp.
	CreatedAt time.Time

	// Annotation is the value of finops.stakater.com/active, empty if absent.
	Annotation string

	// Incumbent is true if the PriceBook is currently active.
	Incumbent bool

	// Deleting is true if the PriceBook has a deletion timestamp. It is then not a
	// candidate, even while a finalizer retains it.
	Deleting bool

	// Excluded is true if the PriceBook's namespace is excluded from the election.
	Excluded bool

	// Example is true if the rates are placeholders. Unless it is annotated, such a
	// PriceBook loses to every other.
	Example bool
}

func (b PriceBook) candidate() bool { return !b.Deleting && !b.Excluded }

// Candidate tiers, in order of precedence.
const (
	tierAnnotated = iota
	tierIncumbent
	tierBootstrap
	tierExample
)

func (b PriceBook) tier() int {
	switch {
	case b.Annotation == ActiveAnnotationValue:
		return tierAnnotated
	case b.Example:
		return tierExample
	case b.Incumbent:
		return tierIncumbent
	default:
		return tierBootstrap
	}
}

// Compare orders PriceBooks by precedence, highest first. The order is total for
// distinct objects.
func Compare(a, b PriceBook) int {
	return cmp.Or(
		cmp.Compare(a.tier(), b.tier()),
		b.CreatedAt.Compare(a.CreatedAt),      // Newest first.
		cmp.Compare(a.Namespace, b.Namespace), // Break ties deterministically.
		cmp.Compare(a.Name, b.Name),
	)
}

// Winner returns the PriceBook that should be active, or false if there is no
// candidate. It does not modify books.
func Winner(books []PriceBook) (PriceBook, bool) {
	candidates := slices.DeleteFunc(slices.Clone(books), func(b PriceBook) bool { return !b.candidate() })
	if len(candidates) == 0 {
		return PriceBook{}, false
	}
	return slices.MinFunc(candidates, Compare), true
}
