package family

import (
	"errors"
	"fmt"

	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

const (
	// maxDepth limits the walk to the root. No legitimate tree is this deep.
	maxDepth = 10_000

	// maxCycleSearch limits FindCycle, whose result is only diagnostic.
	maxCycleSearch = 64
)

// ErrTooDeep is returned when the depth limit is reached before the root.
var ErrTooDeep = errors.New("too many ancestors")

// A Member is a Subscription's place in its family, the tree that spec.parent
// references form.
type Member struct {
	UID string
	Key ref.Key

	// Parent is the zero Key if the Subscription has none.
	Parent ref.Key

	// Root is the UID of the root ancestor, or empty until it is recorded.
	Root string

	// Offering is the referenced Offering.
	Offering ref.Key

	// Active is true between activation and deactivation, regardless of readiness.
	Active bool
}

// ParentOf looks up the parent of child. It returns nil if the parent does not
// exist, and an error if the lookup failed.
type ParentOf func(child Member) (*Member, error)

// A BrokenChainError reports an ancestor that does not exist.
type BrokenChainError struct{ Missing ref.Key }

func (e *BrokenChainError) Error() string {
	return fmt.Sprintf("the chain of parents is broken: subscription %s does not exist", e.Missing)
}

// A CycleError reports a cycle of parent references. Path starts and ends with
// the same Subscription.
type CycleError struct{ Path []ref.Key }

func (e *CycleError) Error() string { return "parent cycle: " + ref.Path(e.Path) }

// Root returns the UID of the topmost ancestor. Recorded roots are immutable, so
// the walk stops at the first member that has one. The error is a
// [*BrokenChainError], a [*CycleError], [ErrTooDeep] or the lookup's error.
func Root(m Member, parentOf ParentOf) (string, error) {
	var root string
	err := walk(m, parentOf, maxDepth, func(a Member) bool {
		switch {
		case a.Root != "":
			root = a.Root
		case a.Parent.IsZero():
			root = a.UID
		}
		return root != ""
	})
	return root, err
}

// FindCycle returns the cycle that m's parent references lead into, or nil. It is
// best effort and also returns nil if a lookup fails or the chain is too long.
func FindCycle(m Member, parentOf ParentOf) []ref.Key {
	err := walk(m, parentOf, maxCycleSearch, func(Member) bool { return false })
	var cycle *CycleError
	if errors.As(err, &cycle) {
		return cycle.Path
	}
	return nil
}

// walk visits m and its ancestors until stop returns true or it reaches the root.
func walk(m Member, parentOf ParentOf, limit int, stop func(Member) bool) error {
	var path []ref.Key
	at := map[ref.Key]int{}

	for range limit {
		if first, seen := at[m.Key]; seen {
			return &CycleError{Path: append(path[first:], m.Key)}
		}
		at[m.Key] = len(path)
		path = append(path, m.Key)

		if stop(m) || m.Parent.IsZero() {
			return nil
		}
		parent, err := parentOf(m)
		if err != nil {
			return err
		}
		if parent == nil {
			return &BrokenChainError{Missing: m.Parent}
		}
		m = *parent
	}
	return fmt.Errorf("cannot find the root ancestor of %s: %w", path[0], ErrTooDeep)
}
