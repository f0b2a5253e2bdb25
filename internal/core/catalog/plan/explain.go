package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/resolve"
)

// maxListed limits the items of a list in a message.
const maxListed = 6

// A failure says why a set of candidates has no plan.
type failure struct {
	Cause

	node string // ID of the node concerned, if any.
}

// fail records a conflict on s, unless an earlier one is recorded.
func (g *graph) fail(s *slot, message string) {
	if g.conflict != nil {
		return
	}
	reason := NamespaceConflict
	if s.scope == clusterScope {
		reason = ClusterWideConflict
	}
	g.conflict = &failure{Cause{reason, message}, s.id}
}

func (s *slot) where() string {
	if s.scope == clusterScope {
		return "on the Target"
	}
	return "in namespace " + s.scope
}

// noVersion records that no option of s meets its demands.
func (g *graph) noVersion(s *slot) {
	if g.conflict != nil {
		return
	}
	var seen, items []string
	switch {
	case s.frozen:
		items = append(items, fmt.Sprintf("%s (kept for Release %s)", s.chosen.Tag, s.chosen.owner.name))
	case s.instance != nil && len(s.options) > 0:
		items = append(items, fmt.Sprintf("%s (Release %s)", s.options[0].Tag, s.instance.name))
	}
	for _, d := range s.demands {
		if text := d.requirement.String(); !slices.Contains(seen, text) {
			seen = append(seen, text)
			items = append(items, fmt.Sprintf("%s (Release %s)", text, d.from.requiredBy().name))
		}
	}
	g.fail(s, fmt.Sprintf("no locked version of %s fits %s", s.component, list(items, " and ")))
}

// requiredBy returns a Release that needs s.
func (s *slot) requiredBy() *entry {
	for s.instance == nil {
		s = s.demands[0].from
	}
	return s.instance
}

// downgrade explains a solution that was found by ignoring the floors.
func (s *search) downgrade() *failure {
	f := &failure{}
	var changes, approvals []string
	for _, at := range s.order {
		if at.chosen != nil && at.belowFloor(at.chosen) {
			f.node = at.id
			changes = append(changes, fmt.Sprintf("%s from %s to %s %s", at.component, at.floor.Version, at.chosen.Tag, at.where()))
			approvals = append(approvals, at.component+"@"+at.chosen.Tag)
		}
	}
	f.Cause = Cause{DowngradeRequired, fmt.Sprintf("this would downgrade %s; to approve, annotate the Release with %s=%s",
		list(changes, " and "), resolve.AllowDowngradeAnnotation, list(approvals, ","))}
	return f
}

func (p *planner) checkSize(plan Plan) *failure {
	if len(plan.Nodes) > MaxNodes {
		return &failure{Cause: Cause{TooLarge, fmt.Sprintf("the plan needs %d nodes; the limit is %d", len(plan.Nodes), MaxNodes)}}
	}
	// A full Target must still take upgrades, whose versions may be a little longer.
	if len(plan.Nodes) <= len(p.Published.Nodes) {
		return nil
	}
	if size := len(encode(plan)); size > MaxBytes {
		return &failure{Cause: Cause{TooLarge, fmt.Sprintf("the plan needs %d bytes; the limit is %d", size, MaxBytes)}}
	}
	return nil
}

func list(items []string, separator string) string {
	if len(items) <= maxListed {
		return strings.Join(items, separator)
	}
	return fmt.Sprintf("%s and %d more", strings.Join(items[:maxListed], separator), len(items)-maxListed)
}
