package subscription

import (
	"sync"

	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A replacedIndex holds the Subscriptions whose Offering was deleted and recreated
// with another spec. They keep the requirements of the original, which only the
// database has, so the informer indexes cannot find them when a required
// Subscription ends. They are grouped by family: the uid of their topmost ancestor.
type replacedIndex struct {
	mu     sync.Mutex
	byRoot map[string]map[ref.Key]family.Member
}

func newReplacedIndex() *replacedIndex {
	return &replacedIndex{byRoot: map[string]map[ref.Key]family.Member{}}
}

// set adds m to the index or, if replaced is false, removes it.
func (r *replacedIndex) set(m family.Member, replaced bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fam := r.byRoot[m.Root]
	switch {
	case replaced && fam == nil:
		r.byRoot[m.Root] = map[ref.Key]family.Member{m.Key: m}
	case replaced:
		fam[m.Key] = m
	case fam != nil:
		delete(fam, m.Key)
		if len(fam) == 0 {
			delete(r.byRoot, m.Root)
		}
	}
}

// inFamily returns the indexed members with that root.
func (r *replacedIndex) inFamily(root string) []family.Member {
	r.mu.Lock()
	defer r.mu.Unlock()
	members := make([]family.Member, 0, len(r.byRoot[root]))
	for _, m := range r.byRoot[root] {
		members = append(members, m)
	}
	return members
}
