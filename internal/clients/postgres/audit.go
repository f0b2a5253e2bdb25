package postgres

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"iter"
	"math/big"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
)

var (
	//go:embed sql/charged_subscriptions.sql
	chargedSubscriptionsSQL string

	//go:embed sql/audit_versions.sql
	auditVersionsSQL string

	//go:embed sql/subscription_sources.sql
	subscriptionSourcesSQL string

	//go:embed sql/offering_versions.sql
	offeringVersionsSQL string

	//go:embed sql/recorded_charges.sql
	recordedChargesSQL string

	//go:embed sql/next_final.sql
	nextFinalSQL string

	//go:embed sql/final_span.sql
	finalSpanSQL string

	//go:embed sql/named_subscriptions.sql
	namedSubscriptionsSQL string
)

// A ChargedSubscription is a Subscription whose billing can be audited: it has final
// (immutable) charges or a watermark, its latest final hour. The database keeps a
// version for each change to an object, and these fields come from the latest one.
type ChargedSubscription struct {
	UID               string
	Namespace         string
	Name              string
	VersionID         int64 // Zero if no version is stored; the name is then empty.
	ActivatedAt       *time.Time
	DeactivatedAt     *time.Time
	OfferingVersionID int64      // Zero if no Offering was recorded.
	FinalizedThrough  *time.Time // Its watermark, nil if there is none.
}

// ChargedSubscriptions lists a cluster's charged Subscriptions, ordered by UID. A
// non-empty uid selects one Subscription.
func ChargedSubscriptions(ctx context.Context, db DB, clusterID, uid string) ([]ChargedSubscription, error) {
	rows, err := db.Query(ctx, chargedSubscriptionsSQL, pgx.StrictNamedArgs{"cluster_id": clusterID, "uid": uid})
	if err != nil {
		return nil, fmt.Errorf("cannot list the charged subscriptions: %w", err)
	}
	charged, err := pgx.CollectRows(rows, pgx.RowToStructByName[ChargedSubscription])
	if err != nil {
		return nil, fmt.Errorf("cannot list the charged subscriptions: %w", err)
	}
	return charged, nil
}

// A VersionChange is the first hour from which a Subscription's final charges
// reference the given versions.
type VersionChange struct {
	UID                   string
	FirstWindow           time.Time
	SubscriptionVersionID int64
	OfferingVersionID     int64
}

// VersionChanges returns the version changes within hours, ordered by UID and
// hour. A non-empty uid selects one Subscription.
func VersionChanges(ctx context.Context, db DB, clusterID, uid string, hours Hours) ([]VersionChange, error) {
	rows, err := db.Query(ctx, auditVersionsSQL, pgx.StrictNamedArgs{
		"cluster_id": clusterID, "uid": uid, "first_window": hours.First, "end_window": hours.End,
	})
	if err != nil {
		return nil, fmt.Errorf("cannot read the versions that charges reference: %w", err)
	}
	changes, err := pgx.CollectRows(rows, pgx.RowToStructByName[VersionChange])
	if err != nil {
		return nil, fmt.Errorf("cannot read the versions that charges reference: %w", err)
	}
	return changes, nil
}

// SubscriptionSources calls each with the spec.usageSources JSON of every version
// in ids.
func SubscriptionSources(ctx context.Context, db DB, clusterID string, ids []int64, each func(id int64, sources []byte) error) error {
	rows, err := db.Query(ctx, subscriptionSourcesSQL, pgx.StrictNamedArgs{"cluster_id": clusterID, "ids": ids})
	if err != nil {
		return fmt.Errorf("cannot read %d versions of subscriptions: %w", len(ids), err)
	}
	var id int64
	var sources []byte
	if _, err := pgx.ForEachRow(rows, []any{&id, &sources}, func() error { return each(id, sources) }); err != nil {
		return fmt.Errorf("cannot read %d versions of subscriptions: %w", len(ids), err)
	}
	return nil
}

// OfferingVersions returns the given Offering versions, ordered by ID.
func OfferingVersions(ctx context.Context, db DB, clusterID string, ids []int64) ([]RecordedOffering, error) {
	rows, err := db.Query(ctx, offeringVersionsSQL, pgx.StrictNamedArgs{"cluster_id": clusterID, "ids": ids})
	if err != nil {
		return nil, fmt.Errorf("cannot read %d versions of offerings: %w", len(ids), err)
	}
	versions, err := pgx.CollectRows(rows, pgx.RowToStructByName[RecordedOffering])
	if err != nil {
		return nil, fmt.Errorf("cannot read %d versions of offerings: %w", len(ids), err)
	}
	return versions, nil
}

// A RecordedCharge is a row of subscription_charges: what a Subscription owes for one
// hour (Window) and one Source, the fee or a usage meter. Micros are millionths of the
// currency unit.
type RecordedCharge struct {
	UID                   string
	Window                time.Time
	Source                string
	AmountMicros          int64
	Quantity              *big.Rat
	UnitPriceMicros       *int64 // Nil if several prices apply.
	Currency              string // Empty if there is none.
	PricebookID           int64  // Zero if there is none.
	Finalized             bool
	SubscriptionVersionID int64
	OfferingVersionID     int64
	Details               json.RawMessage // Nil if there are none.
}

type recordedCharge struct {
	UID                   string
	WindowStart           time.Time
	Source                string
	AmountMicros          int64
	Quantity              pgtype.Numeric
	UnitPriceMicros       *int64
	Currency              string
	PricebookID           int64
	Finalized             bool
	SubscriptionVersionID int64
	OfferingVersionID     int64
	Details               json.RawMessage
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
	return func(yield func(RecordedCharge, error) bool) {
		rows, err := db.Query(ctx, recordedChargesSQL, pgx.StrictNamedArgs{
			"cluster_id": q.ClusterID, "uid": q.UID, "first_window": q.Hours.First, "end_window": q.Hours.End, "only_final": q.OnlyFinal,
		})
		if err != nil {
			yield(RecordedCharge{}, fmt.Errorf("cannot read charges: %w", err))
			return
		}
		defer rows.Close()

		for rows.Next() {
			r, err := pgx.RowToStructByName[recordedCharge](rows)
			if err != nil {
				yield(RecordedCharge{}, fmt.Errorf("cannot read charges: %w", err))
				return
			}
			if !yield(r.charge(), nil) {
				return
			}
		}
		if err := rows.Err(); err != nil {
			yield(RecordedCharge{}, fmt.Errorf("cannot read charges: %w", err))
		}
	}
}

func (r recordedCharge) charge() RecordedCharge {
	return RecordedCharge{
		UID: r.UID, Window: r.WindowStart, Source: r.Source, AmountMicros: r.AmountMicros, Quantity: numericToRat(r.Quantity),
		UnitPriceMicros: r.UnitPriceMicros, Currency: r.Currency, PricebookID: r.PricebookID, Finalized: r.Finalized,
		SubscriptionVersionID: r.SubscriptionVersionID, OfferingVersionID: r.OfferingVersionID, Details: r.Details,
	}
}

// FinalSpan returns the range from a cluster's first final charge through its last
// final charge or watermark. It reports false if no charge is final.
func FinalSpan(ctx context.Context, db DB, clusterID string) (Hours, bool, error) {
	rows, err := db.Query(ctx, finalSpanSQL, pgx.StrictNamedArgs{"cluster_id": clusterID})
	if err != nil {
		return Hours{}, false, fmt.Errorf("cannot read which hours are final: %w", err)
	}
	span, err := pgx.CollectExactlyOneRow(rows, pgx.RowToStructByName[struct{ FirstWindow, EndWindow *time.Time }])
	if err != nil {
		return Hours{}, false, fmt.Errorf("cannot read which hours are final: %w", err)
	}
	if span.FirstWindow == nil { // A watermark alone gives no start.
		return Hours{}, false, nil
	}
	return Hours{First: *span.FirstWindow, End: *span.EndWindow}, true, nil
}

// NextFinal returns the first hour at or after from that has a final charge, or
// false if there is none. A non-empty uid selects one Subscription.
func NextFinal(ctx context.Context, db DB, clusterID, uid string, from time.Time) (time.Time, bool, error) {
	rows, err := db.Query(ctx, nextFinalSQL, pgx.StrictNamedArgs{"cluster_id": clusterID, "uid": uid, "first_window": from})
	if err != nil {
		return time.Time{}, false, fmt.Errorf("cannot find the next final charge: %w", err)
	}
	next, err := pgx.CollectExactlyOneRow(rows, pgx.RowTo[*time.Time])
	if err != nil {
		return time.Time{}, false, fmt.Errorf("cannot find the next final charge: %w", err)
	}
	return orZero(next), next != nil, nil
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
	rows, err := db.Query(ctx, namedSubscriptionsSQL, pgx.StrictNamedArgs{
		"cluster_id": clusterID, "namespace": namespace, "name": name, "uid": uid,
	})
	if err != nil {
		return nil, fmt.Errorf("cannot look up the subscription: %w", err)
	}
	named, err := pgx.CollectRows(rows, pgx.RowToStructByName[NamedSubscription])
	if err != nil {
		return nil, fmt.Errorf("cannot look up the subscription: %w", err)
	}
	return named, nil
}
