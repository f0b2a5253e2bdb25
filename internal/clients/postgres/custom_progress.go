package postgres

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A RecordedMeter is the newest version of a custom meter.
type RecordedMeter struct {
	Meter     meter.Name
	VersionID int64
	Declared  bool
	DeletedAt time.Time // Zero while it exists.

	// First is the hour in which a meter of this name was first created. Functions that
	// take a RecordedMeter start at this hour, so callers may move it.
	First time.Time
}

// Collected returns the earlier of end and the end of the last hour that is collected.
func (m *RecordedMeter) Collected(end time.Time) time.Time {
	if last := hour.Of(m.DeletedAt).Add(hour.Length); !m.Declared && !m.DeletedAt.IsZero() && last.Before(end) {
		return last
	}
	return end
}

// RecordedMeters returns the custom meters that a cluster has or had, by name.
func RecordedMeters(ctx context.Context, db DB, clusterID string) ([]RecordedMeter, error) {
	return All[RecordedMeter](ctx, db, NewQuery("read the custom meters", sqlFile("recorded_meters"), pgx.StrictNamedArgs{"cluster_id": clusterID}))
}

// unsettledArgs returns the arguments of unsettled_hours.sql.
func unsettledArgs(clusterID string, meters []RecordedMeter, end time.Time) pgx.StrictNamedArgs {
	names := make([]meter.Name, len(meters))
	versions := make([]int64, len(meters))
	firsts := make([]time.Time, len(meters))
	for i, m := range meters {
		names[i] = m.Meter
		versions[i] = m.VersionID
		firsts[i] = m.First
	}
	return pgx.StrictNamedArgs{"cluster_id": clusterID, "meters": names, "version_ids": versions, "first_hours": firsts, "end_hour": end}
}

// A MeterBacklog describes the hours of a custom meter that are not settled.
type MeterBacklog struct {
	Meter meter.Name
	Hours int64

	// First is the earliest unsettled hour, and State and LastError describe it. State is empty if
	// no run has recorded that hour.
	First     time.Time
	State     collection.State
	LastError string
}

// MeterBacklogs returns an entry for each meter that has an unsettled hour before end.
func MeterBacklogs(ctx context.Context, db DB, clusterID string, meters []RecordedMeter, end time.Time) ([]MeterBacklog, error) {
	if len(meters) == 0 {
		return nil, nil
	}
	return All[MeterBacklog](ctx, db, NewQuery("find the unsettled hours of custom meters", sqlFile("meter_backlogs"), unsettledArgs(clusterID, meters, end)))
}

// PriceDeclaredHours records the rates of the unsettled hours of declared meters, up to and
// including the hour in progress. An earlier hour becomes final, or failed if it has no rates.
func PriceDeclaredHours(ctx context.Context, db DB, clusterID string, meters []RecordedMeter, rates PriceBookSchedule, current, at time.Time) error {
	first := current
	for _, m := range meters {
		if m.First.Before(first) {
			first = m.First
		}
	}
	var hours []time.Time
	var books []int64
	for h := first; !h.After(current); h = h.Add(hour.Length) {
		if row := rates.At(h); row != nil {
			hours = append(hours, h)
			books = append(books, row.ID)
		}
	}
	args := unsettledArgs(clusterID, meters, current.Add(hour.Length))
	args["book_hours"] = hours
	args["book_ids"] = books
	args["at"] = at
	return exec(ctx, db, NewQuery("record the rates of declared meters", sqlFile("price_declared_hours"), args))
}

// MeterTotals count the hours in the ledger of one custom meter.
type MeterTotals struct {
	Meter            meter.Name
	Failed, Doubtful int64 // Not settled.
	Incomplete       int64 // Settled with a doubt.
}

// SumMeterLedger returns the totals of the meters that have any such hour.
func SumMeterLedger(ctx context.Context, db DB, clusterID string) ([]MeterTotals, error) {
	return All[MeterTotals](ctx, db, NewQuery("sum the ledger of custom meters", sqlFile("meter_ledger_totals"), pgx.StrictNamedArgs{"cluster_id": clusterID}))
}
