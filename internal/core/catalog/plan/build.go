package plan

import (
	"slices"
)

// Build returns the plan for in. It always has a result: a candidate that does not
// fit is left out or, if it is an incumbent, keeps what is published for it.
func Build(in Input) Result {
	p := newPlanner(in)
	for {
		excluded := filter(p.entries)
		a := p.accept(excluded)

		// A Release that was rejected must not exclude others, so filter again.
		again := false
		for _, e := range p.entries {
			if e.failure != nil && e.Hold == nil && len(excluded) > 0 {
				e.Hold = &e.failure.Cause
				again = true
			}
		}
		if again {
			continue
		}

		result := Result{Plan: a.plan}
		for _, e := range p.entries {
			result.Verdicts = append(result.Verdicts, p.verdict(e, excluded[e]))
		}
		slices.SortFunc(result.Verdicts, func(a, b Verdict) int { return a.Release.Compare(b.Release) })
		return result
	}
}

// An acceptance holds the plan for the current modes of the entries.
type acceptance struct {
	*planner

	plan Plan
}

// accept starts with all incumbents frozen, which needs no search, and keeps only
// steps that have a solution. No failure can therefore remove an incumbent.
func (p *planner) accept(excluded map[*entry]*Cause) *acceptance {
	var incumbents, pending []*entry
	for _, e := range p.entries {
		e.mode = absent
		e.failure = nil
		if excluded[e] != nil {
			continue
		}
		if e.incumbent() {
			incumbents = append(incumbents, e)
			e.mode = frozen
		}
		if e.Hold == nil && !e.DryRun {
			pending = append(pending, e)
		}
	}
	a := &acceptance{planner: p, plan: p.newGraph().plan()}
	a.admit(incumbents, previous)
	for _, e := range incumbents {
		e.failure = nil
	}
	// An accepted change can resolve the conflict of an earlier candidate.
	for before := 0; len(pending) != before; {
		before = len(pending)
		first := slices.IndexFunc(pending, func(e *entry) bool { return !e.incumbent() })
		if first < 0 {
			first = len(pending)
		}
		a.admit(pending[:first], wanted)
		a.admitTogether(pending[:first])
		a.admit(pending[first:], wanted)
		pending = slices.DeleteFunc(pending, func(e *entry) bool { return e.mode == wanted })
	}
	return a
}

// admit moves the entries to a mode, earlier ones first. It bisects the group, so
// that a group without conflicts costs one search.
func (a *acceptance) admit(group []*entry, to mode) {
	if len(group) == 0 {
		return
	}
	switch f := a.try(group, to); {
	case f == nil:
	case len(group) == 1:
		group[0].failure = f
	default:
		a.admit(group[:len(group)/2], to)
		a.admit(group[len(group)/2:], to)
	}
}

// admitTogether retries changes that failed on the same node. Releases that all move
// to the next major version of a shared dependency fit only together.
func (a *acceptance) admitTogether(entries []*entry) {
	var nodes []string
	groups := map[string][]*entry{}
	for _, e := range entries {
		if e.failure == nil {
			continue
		}
		id := e.failure.node
		groups[id] = append(groups[id], e)
		if len(groups[id]) == 2 {
			nodes = append(nodes, id)
		}
	}
	for _, id := range nodes {
		a.try(groups[id], wanted)
	}
}

// try moves the whole group to a mode, or changes nothing.
func (a *acceptance) try(group []*entry, to mode) *failure {
	modes := make([]mode, len(group))
	for i, e := range group {
		modes[i] = e.mode
		e.mode = to
	}
	plan, f := a.solve()
	for i, e := range group {
		if f != nil {
			e.mode = modes[i]
		} else {
			e.failure = nil
		}
	}
	if f == nil {
		a.plan = plan
	}
	return f
}

func (p *planner) verdict(e *entry, excluded *Cause) Verdict {
	v := Verdict{Release: e.Release, Root: e.Root, LockDigest: e.Lock.Digest, State: Rejected}
	if cv := p.Versions[e.Root]; cv != nil {
		v.RootVersion = cv.Tag
	}
	if e.incumbent() {
		v.State = KeptPrevious
	}
	switch {
	case excluded != nil:
		v.State = Filtered
		v.Cause = *excluded
	case e.mode == wanted:
		v.State = Accepted
	case e.Hold != nil:
		v.Cause = *e.Hold
	case e.DryRun:
		trial := p.dryRun(e)
		v.Cause = trial.Cause
		if !e.incumbent() {
			v.State = trial.State
		}
	default:
		v.Cause = e.failure.Cause
	}
	return v
}

// dryRun returns the verdict that e would get if it alone were applied.
func (p *planner) dryRun(e *entry) Verdict {
	in := p.Input
	in.Candidates = slices.Clone(in.Candidates)
	for i := range in.Candidates {
		c := &in.Candidates[i]
		if c.DryRun && c.Release != e.Release {
			c.Hold = &Cause{Reason: DryRun}
		}
		c.DryRun = false
	}
	verdicts := Build(in).Verdicts
	v := verdicts[slices.IndexFunc(verdicts, func(v Verdict) bool { return v.Release == e.Release })]
	if v.State == Accepted {
		v.Cause = Cause{DryRun, "the Release fits the plan; spec.dryRun prevents any change"}
	}
	return v
}
