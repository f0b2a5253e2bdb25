package plan

import (
	"fmt"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog/version"
)

// A demand is a requirement of the version chosen for another slot.
type demand struct {
	requirement version.Requirement
	from        *slot
}

func (d demand) allows(o *option) bool { return o.valid && d.requirement.Matches(o.version) }

// A search chooses versions by backtracking. After a failure it jumps back to the
// latest slot involved, so unrelated namespaces do not multiply the work.
type search struct {
	*graph

	order        []*slot // Dependants before their dependencies, where possible.
	ignoreFloors bool
	steps        int
}

// solve returns the plan for the current modes of the entries.
func (p *planner) solve() (Plan, *failure) {
	s := &search{graph: p.newGraph()}
	if s.conflict != nil {
		return Plan{}, s.conflict
	}
	for _, root := range slices.Backward(s.roots) {
		s.visit(root)
	}
	slices.Reverse(s.order)
	for i, slot := range s.order {
		slot.position = i
	}

	if s.from(0) == nil {
		plan := s.plan()
		return plan, p.checkSize(plan)
	}
	if s.steps > Budget {
		return Plan{}, &failure{Cause: Cause{TooLarge, fmt.Sprintf("found no plan within %d steps; align the versions of shared dependencies", Budget)}}
	}
	withFloors := s.conflict
	s.ignoreFloors = true
	s.steps = 0
	s.conflict = nil
	if s.from(0) == nil {
		return Plan{}, s.downgrade()
	}
	if s.conflict == nil {
		return Plan{}, withFloors
	}
	return Plan{}, s.conflict
}

func (s *search) visit(at *slot) {
	if at.ordered || at.frozen {
		return
	}
	at.ordered = true
	s.completeOptions(at)
	for _, o := range at.options {
		for _, child := range o.children {
			s.visit(child)
		}
	}
	s.order = append(s.order, at)
}

// from decides the needed slots from a position onwards. It returns nil on success,
// and otherwise the slots whose choices caused the failure.
func (s *search) from(position int) map[*slot]bool {
	i := slices.IndexFunc(s.order[position:], func(at *slot) bool {
		return at.chosen == nil && (at.instance != nil || len(at.demands) > 0)
	})
	if i < 0 {
		return nil
	}
	at := s.order[position+i]
	causes := map[*slot]bool{}
	if at.instance == nil {
		causes[at.demands[0].from] = true
	}
	for _, o := range at.options {
		s.steps++
		if s.steps > Budget {
			return map[*slot]bool{}
		}
		if !s.ignoreFloors && at.belowFloor(o) {
			continue
		}
		if i := slices.IndexFunc(at.demands, func(d demand) bool { return !d.allows(o) }); i >= 0 {
			causes[at.demands[i].from] = true
			continue
		}
		failed := s.choose(at, o)
		if !failed[at] {
			return failed
		}
		maps.Copy(causes, failed)
	}
	s.noVersion(at)
	delete(causes, at)
	return causes
}

// choose continues the search with o, and reverts the choice if that fails.
func (s *search) choose(at *slot, o *option) map[*slot]bool {
	at.chosen = o
	next := at.position
	var causes map[*slot]bool
	for i, child := range o.children {
		d := demand{o.requirements[i], at}
		child.demands = append(child.demands, d)
		switch {
		case causes != nil:
		case child.chosen == nil:
			next = min(next, child.position)
		case !d.allows(child.chosen):
			s.noVersion(child)
			causes = map[*slot]bool{at: true, child: true}
		default:
			// Each lock is acyclic, but versions from different locks can form a cycle.
			if reached := child.closure(map[*slot]bool{}); reached[at] {
				s.fail(at, fmt.Sprintf("the locked versions of %s and %s would depend on each other", at.component, child.component))
				causes = reached
			}
		}
	}
	if causes == nil {
		if causes = s.from(next); causes == nil {
			return nil
		}
	}
	for _, child := range o.children {
		child.demands = child.demands[:len(child.demands)-1]
	}
	at.chosen = nil
	return causes
}

func (s *slot) belowFloor(o *option) bool {
	return s.floor != nil && !o.approved && !forward(s.floor.Version, o.Tag)
}

// closure adds s and its direct and indirect dependencies, as far as they are decided.
func (s *slot) closure(into map[*slot]bool) map[*slot]bool {
	if s.chosen != nil && !into[s] {
		into[s] = true
		for _, child := range s.chosen.children {
			child.closure(into)
		}
	}
	return into
}
