package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

// CollectorProgress is how far a cluster's two periodic jobs have come: the allocation
// collector stores hourly usage from OpenCost, and the charge collector bills it. An
// audit uses it to find gaps. A time is zero if there is no such record.
type CollectorProgress struct {
	FirstHour, LastHour    time.Time // The hours that the allocation collector recorded, both included.
	FirstClusterHour       time.Time // The first hour that it recorded under any aggregation.
	CollectedAt, ChargedAt time.Time // The latest write of each collector.
	FirstCharge            time.Time // The oldest hour that still has a charge.
}

// ReadCollectorProgress returns the progress of a scope.
func ReadCollectorProgress(ctx context.Context, db DB, s Scope) (CollectorProgress, error) {
	return One[CollectorProgress](ctx, db, NewQuery("read the progress of the collectors", sqlFile("collector_progress"),
		pgx.StrictNamedArgs{"cluster_id": s.ClusterID, "aggregation": s.Aggregation}))
}

// A CollectedHour is an entry of the ledger, which records the outcome of collecting
// each hour from OpenCost. OtherAggregation means that its usage is grouped by other
// fields than the Scope's. GivenUp means that it is too old to be fetched again.
type CollectedHour struct {
	Hour             time.Time
	State            collection.State
	Doubt            collection.Doubt
	OtherAggregation bool
	GivenUp          bool
	NoUsage          bool // It has rows, and none with CPU or memory usage.
	FetchedEarly     bool // It has rows, and all were fetched before the hour ended.
}

// CollectedHours returns a cluster's ledger entries of all aggregations, oldest first.
func CollectedHours(ctx context.Context, db DB, s Scope, hours Hours) ([]CollectedHour, error) {
	return All[CollectedHour](ctx, db, NewQuery("read the collected hours", sqlFile("collected_hours"), s.during(hours)))
}

// A ChargeCoverage is an activated Subscription and the hours it has charges for.
// FinalFees are the hours with a final fee charge, and Provisional those whose charges
// can still change. Released means that it was deleted and its billing has ended.
type ChargeCoverage struct {
	UID               string
	Name              string // namespace/name
	VersionID         int64
	OfferingVersionID int64 // Zero if no Offering was recorded.
	ActivatedAt       time.Time
	DeactivatedAt     *time.Time
	FinalizedThrough  *time.Time
	Released          bool

	FinalFees   []Hours // Sorted and disjoint.
	Provisional []Hours // Sorted and disjoint.
	Missing     bool    // A charge run found no object.
	Superseded  bool    // A restored copy is billed for its remaining time.
}

type timeRanges = pgtype.Multirange[pgtype.Range[time.Time]]

// ChargeCoverages returns the coverage within hours, ordered by name and activation.
// A uid selects that Subscription and the others that have had its name.
// The charges of the uids in skip are not read.
func ChargeCoverages(ctx context.Context, db DB, clusterID, uid string, hours Hours, skip []string) ([]ChargeCoverage, error) {
	rows, err := All[struct {
		ChargeCoverage

		FinalFees, Provisional timeRanges
	}](ctx, db, NewQuery("read which hours were charged", sqlFile("charge_coverage"),
		pgx.StrictNamedArgs{"cluster_id": clusterID, "uid": uid, "first_window": hours.First, "end_window": hours.End, "skip": skip}))
	if err != nil {
		return nil, err
	}
	superseded, err := supersededByUID(ctx, db, clusterID)
	if err != nil {
		return nil, fmt.Errorf("cannot read the missing Subscriptions: %w", err)
	}
	all := make([]ChargeCoverage, len(rows))
	for i, r := range rows {
		all[i] = r.ChargeCoverage
		all[i].FinalFees = rangesToHours(r.FinalFees)
		all[i].Provisional = rangesToHours(r.Provisional)
		all[i].Superseded, all[i].Missing = superseded[r.UID]
	}
	return all, nil
}

// supersededByUID has a key for each Subscription whose object disappeared. The value is
// true if a restored copy is billed instead. An audit does not migrate, so the table may
// not exist yet.
func supersededByUID(ctx context.Context, db DB, clusterID string) (map[string]bool, error) {
	superseded := map[string]bool{}
	found, err := One[bool](ctx, db, NewQuery("", "SELECT to_regclass('missing_subscriptions') IS NOT NULL"))
	if err != nil {
		return nil, err
	}
	if !found {
		return superseded, nil
	}
	rows, err := All[struct {
		UID        string
		Superseded bool
	}](ctx, db, NewQuery("", "SELECT uid::text, superseded_by IS NOT NULL AS superseded FROM missing_subscriptions WHERE cluster_id = $1", clusterID))
	for _, r := range rows {
		superseded[r.UID] = r.Superseded
	}
	return superseded, err
}

func rangesToHours(ranges timeRanges) []Hours {
	hours := make([]Hours, len(ranges))
	for i, r := range ranges {
		hours[i] = Hours{First: r.Lower.UTC(), End: r.Upper.UTC()}
	}
	return hours
}
