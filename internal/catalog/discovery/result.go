package discovery

import (
	"cmp"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// report records an error of a registry scan. A failed request makes the scan incomplete.
func (s *scan) report(id entry.ID, err error) {
	p := problem.From(err)
	s.addProblem(id, p)
	s.result.Complete = s.result.Complete && !p.Reason.RequestFailed()
	s.result.RetryAfter = max(s.result.RetryAfter, p.RetryAfter)
}

func (s *scan) addProblem(id entry.ID, p *problem.Error) {
	s.result.Problems = append(s.result.Problems, Problem{ID: id, Reason: p.Reason, Message: p.Message})
}

// Conflict describes two copies of a version that differ, by their places and digests.
func Conflict(used, usedDigest, ignored, ignoredDigest string) *problem.Error {
	return problem.New(problem.ContentConflict, "%s has %s, which is used, and %s has %s, which is ignored; delete the wrong copy", used, usedDigest, ignored, ignoredDigest)
}

// countMisses updates how many consecutive scans have not found each version. It resets
// the count of those found and, after a complete scan, increases the others.
func (s *scan) countMisses(increment func(Record) int) {
	for id, present := range s.present {
		record := s.records[id]
		if present {
			record.Misses = 0
		} else if s.result.Complete {
			record.Misses = min(record.Misses+increment(record), MissesUntilRemoved)
		}
		s.records[id] = record
	}
}

// finish assembles the Result. It orders the changed component versions with
// dependencies first, and reports dependency cycles as problems.
func (s *scan) finish() Result {
	var found []entry.ID
	for _, id := range slices.SortedFunc(maps.Keys(s.records), entry.ID.Compare) {
		s.result.Records = append(s.result.Records, s.records[id])
		if s.present[id] {
			found = append(found, id)
			for _, warning := range s.records[id].Warnings {
				s.addProblem(id, warning)
			}
		}
	}
	order, cycles := dependencyOrder(found, s.records)
	for _, id := range order {
		if changed, ok := s.changed[id]; ok {
			s.result.Changed = append(s.result.Changed, changed)
		}
	}
	for _, c := range cycles {
		s.addProblem(c[0], problem.New(problem.CyclicDependency, "references form a cycle: %s", c))
	}
	slices.SortFunc(s.result.Problems, func(a, b Problem) int {
		return cmp.Or(a.Compare(b.ID), cmp.Compare(a.Reason, b.Reason), cmp.Compare(a.Message, b.Message))
	})
	return s.result
}
