package postgres

import (
	"context"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A CustomSubscription is a Subscription to read the usage of custom meters for.
type CustomSubscription struct {
	UID       string
	VersionID int64 // The stored Subscription version that supplies the usage sources.
	Active    tick.ActivePeriod
	Hours     Hours         // The hours to read.
	Meters    charge.Meters // The custom meters of its Offering.
}

// A SelectionQuery selects the usage of Subscriptions within Hours. Results refer to a
// Subscription by its index.
type SelectionQuery struct {
	ClusterID     string
	Hours         Hours
	Subscriptions []CustomSubscription
}

// Meters returns the meters that any Subscription is charged for.
func (q SelectionQuery) Meters() []meter.Name {
	var names []meter.Name
	for i := range q.Subscriptions {
		for _, m := range q.Subscriptions[i].Meters {
			if !slices.Contains(names, m.Name) {
				names = append(names, m.Name)
			}
		}
	}
	return names
}

func (q SelectionQuery) args(meters []meter.Name) pgx.StrictNamedArgs {
	n := len(q.Subscriptions)
	versions := make([]int64, n)
	from := make([]int64, n)
	to := make([]int64, n)
	firsts := make([]time.Time, n)
	ends := make([]time.Time, n)
	charged := make([]string, n)
	for i := range q.Subscriptions {
		s := &q.Subscriptions[i]
		versions[i] = s.VersionID
		from[i] = s.Active.ActivatedAt.Unix()
		to[i] = MeteredSubscription{Active: s.Active}.activeToUnix()
		names := make([]string, len(s.Meters))
		for j, m := range s.Meters {
			names[j] = string(m.Name)
		}
		firsts[i] = s.Hours.First
		ends[i] = s.Hours.End
		charged[i] = strings.Join(names, ",")
	}
	args := CustomQuery{ClusterID: q.ClusterID, Meters: meters, First: q.Hours.First, End: q.Hours.End}.args()
	args["version_ids"] = versions
	args["active_from"] = from
	args["active_to"] = to
	args["first_windows"] = firsts
	args["end_windows"] = ends
	args["charged"] = charged
	return args
}

// SelectedSeries stands for Copies equal series that a Subscription selects. They have no
// Workload. If the Subscription was active throughout the hour, there is one per source,
// which is the sum of all and has no Minutes.
type SelectedSeries struct {
	charge.Series

	SubscriptionIndex int
	Copies            int64
}

// ReadSelectedSeries streams the series that each Subscription selects, of the meters that it
// is charged for, ordered by index and hour. The connection is busy until the iteration ends.
// For many Subscriptions, first call [PrepareInlineUsage].
func ReadSelectedSeries(ctx context.Context, db DB, q SelectionQuery) iter.Seq2[SelectedSeries, error] {
	return Stream[SelectedSeries](ctx, db, NewQuery("read the usage of custom meters", sqlFile("selected_series"), q.args(q.Meters())))
}

// A PricedHour says which PriceBook version prices one hour of a custom meter, and whether the
// meter was declared or measured in that hour.
type PricedHour struct {
	Meter    meter.Name
	Hour     time.Time
	BookID   int64 // Zero without a PriceBook.
	Declared bool
}

// PricedHours returns the recorded hours, in no particular order.
func PricedHours(ctx context.Context, db DB, q CustomQuery) ([]PricedHour, error) {
	return All[PricedHour](ctx, db, NewQuery("read the rates of custom meters", sqlFile("priced_meter_hours"), q.args()))
}
