package cascade

import (
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
)

// A simulation predicts the effect of deleting Subscriptions. It runs the controller's
// logic, gate.Decide, on each Subscription whose dependencies change. A provider is a
// Subscription to an Offering that others in its tree, the dependents, require. A binding
// identifies that Offering and tree.
type simulation struct {
	*links

	ends  map[int]gate.Decision
	gone  map[int]bool
	queue []int
	lost  []binding       // Bindings that lost a provider since their dependents were evaluated.
	first map[binding]int // The providers before this position have ended.
}

// simulate returns the deactivations that follow from the deletions, by Subscription
// index.
func simulate(l *links, deleted []int) map[int]gate.Decision {
	s := &simulation{links: l, ends: map[int]gate.Decision{}, gone: map[int]bool{}, first: map[binding]int{}}
	for _, i := range deleted {
		in := l.Subscriptions[i]
		in.Self.Deleting = true
		if d := gate.Decide(in); d.DeactivatedAt != nil {
			s.ends[i] = d
		}
		s.notifyDependents(i)
	}
	s.converge()

	// A finalizer keeps a deleted object until its charges are final. Only then does it
	// affect the Subscriptions whose targetRef names it.
	for _, i := range deleted {
		s.gone[i] = true
		s.queue = append(s.queue, l.targetedBy[l.Subscriptions[i].Self.Key]...)
	}
	s.converge()
	return s.ends
}

// converge evaluates Subscriptions until nothing changes. It handles children first, so
// that the dependents of an Offering are evaluated once even if many providers end.
func (s *simulation) converge() {
	for len(s.queue)+len(s.lost) > 0 {
		if len(s.queue) == 0 {
			s.queue = append(s.queue, s.dependents[s.lost[0]]...)
			s.lost = s.lost[1:]
			continue
		}
		i := s.queue[0]
		s.queue = s.queue[1:]
		if s.ended(i) || !s.Subscriptions[i].Self.Active() {
			continue
		}
		if d := gate.Decide(s.input(i)); d.DeactivatedAt != nil {
			s.ends[i] = d
			s.notifyDependents(i)
		}
	}
}

func (s *simulation) notifyDependents(i int) {
	self := &s.Subscriptions[i].Self
	s.queue = append(s.queue, s.children[self.Key]...)
	if own := (binding{self.Root, self.Offering}); len(s.dependents[own]) > 0 && !slices.Contains(s.lost, own) {
		s.lost = append(s.lost, own)
	}
}

func (s *simulation) ended(i int) bool {
	_, ends := s.ends[i]
	return ends || s.Subscriptions[i].Self.DeactivatedAt != nil
}

// input completes the input of a Subscription. Readiness never causes a deactivation,
// and targets of other kinds are not affected, so both are taken as given.
func (s *simulation) input(i int) gate.Input {
	in := s.Subscriptions[i]
	self := in.Self.Member()
	in.Parent = gate.Gone[gate.Parent]()
	if parent, exists := s.byKey[self.Parent]; exists {
		in.Parent = gate.Found(gate.Parent{Ready: true, Deactivated: s.ended(parent)})
	} else if self.Parent.Namespace == "" {
		in.Parent = gate.Read[gate.Parent]{} // The controller cannot read it either.
	}
	in.Target = gate.Found(gate.TargetState{})
	if key, ok := gate.TargetSubscription(in.Self.Target); ok {
		if target, exists := s.byKey[key]; exists && s.gone[target] {
			in.Target = gate.Gone[gate.TargetState]()
		}
	}
	var providers []family.Member
	for _, offering := range in.Requirements() {
		if m, found := s.provider(self, binding{self.Root, offering}); found {
			providers = append(providers, m)
		}
	}
	in.Family = gate.Found(family.New(self.Root, providers, s.parents[self.Root]))
	return in
}

// provider returns the first Subscription that meets a requirement. Passing all of them
// to gate.Decide would take quadratic time in a large tree.
func (s *simulation) provider(dependent family.Member, b binding) (family.Member, bool) {
	candidates := s.providers[b]
	for s.first[b] < len(candidates) && s.ended(candidates[s.first[b]]) {
		s.first[b]++
	}
	for _, i := range candidates[s.first[b]:] {
		if s.ended(i) {
			continue
		}
		one := family.New(b.root, []family.Member{s.Subscriptions[i].Self.Member()}, s.parents[b.root])
		if m, covers := one.Provider(dependent, b.offering); covers {
			return m, true
		}
	}
	return family.Member{}, false
}
