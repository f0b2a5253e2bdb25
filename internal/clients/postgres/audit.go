package postgres

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A Progress is a Subscription's active period and how far its charges are final.
type Progress struct {
	tick.ActivePeriod

	FinalizedThrough time.Time // Its watermark, or zero.
}

// FinalEnd returns the end of the last final hour, or the zero time.
func (p Progress) FinalEnd() time.Time {
	if p.FinalizedThrough.IsZero() {
		return time.Time{}
	}
	return p.FinalizedThrough.Add(hour.Length)
}

// Versions are the stored versions that a charge references. Zero means none.
type Versions struct{ SubscriptionVersionID, OfferingVersionID int64 }

// A ChargedSubscription is a Subscription that has final charges or a watermark, as of its
// latest version. The name is empty if no version is stored.
type ChargedSubscription struct {
	Progress

	UID, Namespace, Name         string
	VersionID, OfferingVersionID int64 // Zero if none was recorded.
}

// ChargedSubscriptions lists a cluster's charged Subscriptions, ordered by UID. A
// non-empty uid selects one Subscription.
func ChargedSubscriptions(ctx context.Context, db DB, clusterID, uid string) ([]ChargedSubscription, error) {
	return All[ChargedSubscription](ctx, db, NewQuery("list the charged subscriptions", sqlFile("charged_subscriptions"), pgx.StrictNamedArgs{"cluster_id": clusterID, "uid": uid}))
}

// VersionHistories returns, by UID, the hours from which final charges reference other
// versions. A non-empty uid selects one Subscription.
func VersionHistories(ctx context.Context, db DB, clusterID, uid string, hours Hours) (map[string]charge.History[Versions], error) {
	type change struct {
		Versions

		UID         string
		FirstWindow time.Time
	}
	histories := map[string]charge.History[Versions]{}
	q := NewQuery("read the versions that charges reference", sqlFile("audit_versions"), pgx.StrictNamedArgs{
		"cluster_id": clusterID, "uid": uid, "first_window": hours.First, "end_window": hours.End,
	})
	return histories, Each(ctx, db, q, func(c *change) error {
		histories[c.UID] = append(histories[c.UID], charge.Revision[Versions]{From: c.FirstWindow, Version: c.Versions})
		return nil
	})
}

// SubscriptionSources calls each with the spec.usageSources JSON of every version
// in ids.
func SubscriptionSources(ctx context.Context, db DB, clusterID string, ids []int64, each func(id int64, sources []byte) error) error {
	type row struct {
		ID           int64
		UsageSources []byte
	}
	q := NewQuery(fmt.Sprintf("read %d versions of subscriptions", len(ids)), sqlFile("subscription_sources"), pgx.StrictNamedArgs{"cluster_id": clusterID, "ids": ids})
	return Each(ctx, db, q, func(r *row) error { return each(r.ID, r.UsageSources) })
}

// OfferingVersions returns the given Offering versions, ordered by ID.
func OfferingVersions(ctx context.Context, db DB, clusterID string, ids []int64) ([]RecordedOffering, error) {
	return All[RecordedOffering](ctx, db, NewQuery(fmt.Sprintf("read %d versions of offerings", len(ids)), sqlFile("offering_versions"), pgx.StrictNamedArgs{"cluster_id": clusterID, "ids": ids}))
}

// A RecordedCharge is a stored Charge. Its details stay JSON, which hides those of the
// row, so that an audit can show them as they are stored. An ExactPrice of NULL is zero.
type RecordedCharge struct {
	Charge

	Details json.RawMessage // Nil if there are none.
}

// A ChargeQuery selects rows for [RecordedCharges].
type ChargeQuery struct {
	ClusterID string
	UID       string // Empty selects all Subscriptions.
	Hours     Hours
	OnlyFinal bool
}

// RecordedCharges streams charges ordered by UID, hour and source.
func RecordedCharges(ctx context.Context, db DB, q ChargeQuery) iter.Seq2[RecordedCharge, error] {
	return Stream[RecordedCharge](ctx, db, NewQuery("read charges", sqlFile("recorded_charges"), pgx.StrictNamedArgs{
		"cluster_id": q.ClusterID, "uid": q.UID, "first_window": q.Hours.First, "end_window": q.Hours.End, "only_final": q.OnlyFinal,
	}))
}

// FinalSpan returns the range from a cluster's first final charge through its last
// final charge or watermark. It reports false if no charge is final.
func FinalSpan(ctx context.Context, db DB, clusterID string) (Hours, bool, error) {
	span, err := One[Hours](ctx, db, NewQuery("read which hours are final", sqlFile("final_span"), pgx.StrictNamedArgs{"cluster_id": clusterID}))
	if err != nil {
		return Hours{}, false, err
	}
	if span.First.IsZero() { // A watermark alone gives no start.
		return Hours{}, false, nil
	}
	return span, true, nil
}

// NextFinal returns the first hour at or after from that has a final charge, or the zero
// time. A non-empty uid selects one Subscription.
func NextFinal(ctx context.Context, db DB, clusterID, uid string, from time.Time) (time.Time, error) {
	return One[time.Time](ctx, db, NewQuery("find the next final charge", sqlFile("next_final"), pgx.StrictNamedArgs{"cluster_id": clusterID, "uid": uid, "first_window": from}))
}

// A NamedSubscription is the latest version of a Subscription found by name or UID.
type NamedSubscription struct {
	ID            int64
	UID           string
	Namespace     string
	Name          string
	ActivatedAt   *time.Time
	DeactivatedAt *time.Time
	DeletedAt     *time.Time
}

// NamedSubscriptions returns the Subscriptions with the given name or UID,
// including deleted ones.
func NamedSubscriptions(ctx context.Context, db DB, clusterID, namespace, name, uid string) ([]NamedSubscription, error) {
	return All[NamedSubscription](ctx, db, NewQuery("look up the subscription", sqlFile("named_subscriptions"), pgx.StrictNamedArgs{
		"cluster_id": clusterID, "namespace": namespace, "name": name, "uid": uid,
	}))
}

// OtherSources returns the times during which a Subscription had other usage sources than in
// the given version. A zero time is an open end.
func OtherSources(ctx context.Context, db DB, clusterID, uid string, versionID int64) ([]Hours, error) {
	return All[Hours](ctx, db, NewQuery("read the usage sources", sqlFile("other_sources"), pgx.StrictNamedArgs{"cluster_id": clusterID, "uid": uid, "id": versionID}))
}
