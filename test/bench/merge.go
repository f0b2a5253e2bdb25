package bench

import (
	"slices"
	"strings"
	"time"
)

// An Update describes a partial run whose results were merged into a report.
type Update struct {
	Goals   []string  `json:"goals"`
	Started time.Time `json:"began"`
	Scale   float64   `json:"scale"`
	Machine Machine   `json:"machine"`
}

// Merge updates the published benchmark report with the latest run, which may cover
// only some benchmarks (goals). The result has the goals in ids, in that order, each
// attributed to the run that measured it.
func Merge(published, latest *Report, ids []string) *Report {
	merged := *published
	merged.Results, merged.Updates = nil, nil
	var kept, replaced []string
	for _, id := range ids {
		matches := func(r Result) bool { return r.ID == id }
		if i := slices.IndexFunc(latest.Results, matches); i >= 0 {
			merged.Results, replaced = append(merged.Results, latest.Results[i]), append(replaced, id)
		} else if i := slices.IndexFunc(published.Results, matches); i >= 0 {
			merged.Results, kept = append(merged.Results, published.Results[i]), append(kept, id)
		}
	}
	if len(kept) == 0 {
		return latest
	}
	for _, u := range published.Updates {
		u.Goals = slices.DeleteFunc(slices.Clone(u.Goals), func(id string) bool { return !slices.Contains(kept, id) })
		if len(u.Goals) > 0 {
			merged.Updates = append(merged.Updates, u)
		}
	}
	merged.Updates = append(merged.Updates, Update{Goals: replaced, Started: latest.Started, Scale: latest.Scale, Machine: latest.Machine})
	return &merged
}

// setup describes the conditions of a run, in parts that can differ between runs.
func setup(m Machine, scale float64) []string {
	return append(m.parts(), "scale "+formatNumber(scale))
}

// An exception lists the goals whose setup differs from their report's in the same way.
type exception struct {
	setup string // Only the parts that differ.
	goals []string
}

// exceptions groups the goals of the report's updates by how their setup differs, in the
// order of the results. It omits goals that were measured with the report's own setup.
func (r *Report) exceptions() []exception {
	common := setup(r.Machine, r.Scale)
	differences := map[string]string{}
	for _, u := range r.Updates {
		parts := slices.DeleteFunc(setup(u.Machine, u.Scale), func(part string) bool { return slices.Contains(common, part) })
		for _, id := range u.Goals {
			differences[id] = strings.Join(parts, ", ")
		}
	}
	var found []exception
	for i := range r.Results {
		id := r.Results[i].ID
		if j := slices.IndexFunc(found, func(e exception) bool { return e.setup == differences[id] }); j >= 0 {
			found[j].goals = append(found[j].goals, id)
		} else if differences[id] != "" {
			found = append(found, exception{setup: differences[id], goals: []string{id}})
		}
	}
	return found
}
