package measure

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// trialDoubts adds up the doubts of a trial's hours.
type trialDoubts struct {
	only      []string // The namespaces of interest. Empty means all.
	unhealthy []time.Time
	causes    map[series.Cause]*doubtSum
}

type doubtSum struct {
	hours      []time.Time
	namespaces map[string]bool
	all        bool
	atStake    decimal.Decimal
	minutes    int // The most of one namespace and hour.
	detail     string
}

func (t *trialDoubts) add(h time.Time, d series.Doubt) {
	if d.AllNamespaces && d.Detail == series.EmptyHealth {
		t.unhealthy = append(t.unhealthy, h)
		return
	}
	if !d.AllNamespaces && d.Cause != series.UntracedOutage && len(t.only) > 0 && !slices.Contains(t.only, d.Namespace) {
		return
	}
	sum := t.causes[d.Cause]
	if sum == nil {
		sum = &doubtSum{namespaces: map[string]bool{}, detail: d.Detail}
		t.causes[d.Cause] = sum
	}
	sum.hours = slices.Compact(append(sum.hours, h))
	sum.namespaces[fmt.Sprintf("%.80q", cmp.Or(d.Namespace, "<none>"))] = true
	sum.all = sum.all || d.AllNamespaces
	sum.atStake = sum.atStake.Add(d.AtStake)
	sum.minutes = max(sum.minutes, d.UnknownMinutes)
}

// warnings returns one for each cause.
func (t *trialDoubts) warnings(d *series.Definition, unit string) []string {
	var warnings []string
	if len(t.unhealthy) > 0 {
		warnings = append(warnings, fmt.Sprintf("%s for part of %s, so usage may be missing", series.EmptyHealth, collection.DescribeHours(t.unhealthy)))
	}
	for _, cause := range slices.Sorted(maps.Keys(t.causes)) {
		sum := t.causes[cause]
		text := fmt.Sprintf("the usage of %s is doubtful (%s) in %s", sum.subject(), cause, collection.DescribeHours(sum.hours))
		if cause == series.Overbilled {
			warnings = append(warnings, fmt.Sprintf("%s, with up to %s %s counted too much: %s", text, d.Quantity(sum.atStake), unit, sum.detail))
			continue
		}
		if sum.atStake.Sign() > 0 {
			text += fmt.Sprintf(", with about %s %s left out", d.Quantity(sum.atStake), unit)
		}
		if sum.minutes > 0 {
			text += fmt.Sprintf(", with up to %d minutes unknown", sum.minutes)
		}
		warnings = append(warnings, text+": "+sum.detail)
	}
	return warnings
}

func (s *doubtSum) subject() string {
	const shown = 10
	names := slices.Sorted(maps.Keys(s.namespaces))
	switch {
	case s.all:
		return "all namespaces"
	case len(names) > shown:
		return strings.Join(names[:shown], ", ") + " and " + strconv.Itoa(len(names)-shown) + " more"
	default:
		return strings.Join(names, ", ")
	}
}
