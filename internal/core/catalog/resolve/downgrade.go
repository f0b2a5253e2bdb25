package resolve

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// AllowDowngradeAnnotation approves exactly the downgrades that it lists, once.
const AllowDowngradeAnnotation = catalog.Group + "/allow-downgrade"

// downgrade handles a solution that goes below a floor, the previously locked version of
// a component. It accepts the solution if approved, and otherwise asks for approval.
func (r *resolver) downgrade(s *search) Result {
	reason := DowngradeRequired
	var needed, problems, removed []string
	for _, component := range slices.Sorted(maps.Keys(r.floors)) {
		n := s.nodes[component]
		floor := r.floors[component]
		if n == nil || n.chosen == nil || !below(floor)(n.chosen) {
			continue
		}
		v := r.downgradeVerdict(floor, n.chosen)
		needed = append(needed, component+"@"+n.chosen.Tag)
		problems = append(problems, v.Message)
		if v.Reason == LockedVersionRemoved {
			reason = v.Reason
			removed = append(removed, floor)
		}
	}
	remedy := "; change the requirements"
	if len(removed) > 0 {
		remedy = fmt.Sprintf(". Deliver %s or newer", join(removed, " and ", shortList))
	}
	result := Result{Closure: verdictf(reason, "%s%s, or approve with %s=%s",
		join(problems, "; ", 2*shortList), remedy, AllowDowngradeAnnotation, join(needed, ",", 4*shortList))}
	if approves(r.root.AllowDowngrade, needed) {
		result = r.accept(s, "")
	}
	result.Downgrades = strings.Join(needed, ",")
	return result
}

func (r *resolver) downgradeVerdict(floor string, to *snapshot.Item) Verdict {
	if r.available(to.Component, floor) {
		return verdictf(DowngradeRequired, "requirements now need %s, locked is %s", to, floor)
	}
	return verdictf(LockedVersionRemoved, "locked %s %s is no longer available; the best remaining is %s, which would be a downgrade",
		to.Component, floor, to.Tag)
}

func approves(annotation string, needed []string) bool {
	listed := strings.Fields(strings.ReplaceAll(annotation, ",", " "))
	slices.Sort(listed)
	return slices.Equal(slices.Compact(listed), slices.Sorted(slices.Values(needed)))
}
