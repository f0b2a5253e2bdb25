package bench

import (
	"slices"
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
