package series

import (
	"cmp"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// A Cause is why usage may be higher than the lowest reading.
type Cause string

// The causes of a [Doubt]. They are stored in the database.
const (
	InvalidSeries Cause = "invalid"        // A value or label cannot be billed.
	Unconfirmed   Cause = "unconfirmed"    // The samples that confirm a fall or a jump are still to come.
	RepeatedFalls Cause = "repeated_falls" // Several processes may answer for one series.
	Ambiguous     Cause = "ambiguous"      // A burst next to the end or restart of a counter looks like a spike or a dip.
	SuspectedCopy Cause = "copies"         // Series that look like copies were counted once.
	ExporterDown  Cause = "exporter_down"  // An exporter was not scraped.

	// UntracedOutage means that an exporter without series of any namespace was not scraped. The
	// doubt has no namespace.
	UntracedOutage Cause = "untraced_outage"

	// Overbilled means that a counter took back a rise that may have been billed. AtStake is the excess,
	// and UnknownMinutes is how long before the hour the counter rose.
	Overbilled Cause = "overbilled"
)

// A Doubt says that a namespace may have used more in an hour than its rows have or, if it is
// [Overbilled], less in this or an earlier one.
type Doubt struct {
	Namespace string
	Class     string // Empty if the series have none, or if it is unknown.
	Cause     Cause

	// AllNamespaces means that the cause cannot be traced to namespaces. Namespace is then empty.
	AllNamespaces bool

	// AtStake estimates the usage that was left out, in the unit of [Row.Total].
	AtStake decimal.Decimal

	// UnknownMinutes is for how long the usage is unknown, beyond AtStake.
	UnknownMinutes int

	// Detail names one series or target, its problem and the fix. It can quote tenants' labels.
	Detail string
}

type doubtKey struct {
	namespace, class string
	cause            Cause
}

// doubts holds one Doubt for each namespace, class and cause.
type doubts map[doubtKey]Doubt

func (all doubts) add(d Doubt) {
	key := doubtKey{namespace: d.Namespace, class: d.Class, cause: d.Cause}
	if known, found := all[key]; found {
		d.AtStake = d.AtStake.Add(known.AtStake)
		d.UnknownMinutes = max(d.UnknownMinutes, known.UnknownMinutes)
		d.Detail = min(d.Detail, known.Detail)
	}
	all[key] = d
}

func (all doubts) sorted() []Doubt {
	return slices.SortedFunc(maps.Values(all), func(a, b Doubt) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Class, b.Class), cmp.Compare(a.Cause, b.Cause))
	})
}
