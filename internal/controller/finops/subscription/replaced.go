package subscription

import (
	"sync"

	"github.com/provider-finops/provider-finops/internal/finops/family"
	"github.com/provider-finops/provider-finops/internal/finops/ref"
)

// replacedIndex holds the few Subscriptions that run on recorded terms: what they
// require does not follow from their Offering, so no index finds them by it.
type replacedIndex struct {
	mu     sync.Mutex
	byRoot map[string]map[ref.Key]family.Member
}

func newReplacedIndex() *replacedIndex {
	return &replacedIndex{byRoot: map[string]map[ref.Key]family.Member{}}
}

// set says of a member whether it is one of them.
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

// inFamily returns those of a family.
func (r *replacedIndex) inFamily(root string) []family.Member {
	r.mu.Lock()
	defer r.mu.Unlock()
	members := make([]family.Member, 0, len(r.byRoot[root]))
	for _, m := range r.byRoot[root] {
		members = append(members, m)
	}
	return members
}
