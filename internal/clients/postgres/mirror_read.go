package postgres

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

var (
	//go:embed sql/latest_offerings.sql
	latestOfferingsSQL string

	//go:embed sql/latest_subscriptions.sql
	latestSubscriptionsSQL string

	//go:embed sql/recorded_offerings.sql
	recordedOfferingsSQL string
)

// A LatestOffering is the latest version of an existing Offering in the mirror, the
// database's versioned copy of the objects.
type LatestOffering struct {
	ID          int64
	UID         string
	Namespace   string
	Name        string
	ContentHash string
}

// LatestOfferings returns the cluster's Offerings that are not marked deleted,
// ordered by UID.
func LatestOfferings(ctx context.Context, db DB, clusterID string) ([]LatestOffering, error) {
	rows, err := db.Query(ctx, latestOfferingsSQL, pgx.StrictNamedArgs{"cluster_id": clusterID})
	if err != nil {
		return nil, fmt.Errorf("cannot read the mirrored offerings: %w", err)
	}
	latest, err := pgx.CollectRows(rows, pgx.RowToStructByName[LatestOffering])
	if err != nil {
		return nil, fmt.Errorf("cannot read the mirrored offerings: %w", err)
	}
	return latest, nil
}

// A LatestSubscription is the latest version of a Subscription. Empty
// strings and nil mean absent.
type LatestSubscription struct {
	ID                int64
	UID               string
	Namespace         string
	Name              string
	ContentHash       string
	OfferingNamespace string
	OfferingName      string
	OfferingUID       string
	ParentNamespace   string
	ParentName        string
	ParentUID         string
	CompatibilityRoot string
	ActivatedAt       *time.Time
	DeactivatedAt     *time.Time
	Labels            map[string]string
	HasNamespaceUID   bool // The uid of the object's namespace is known to be recorded.

	// DeletedAt is set on a tombstone: a deleted ancestor of an existing
	// Subscription, whose parent reference is needed to reach the topmost parent.
	DeletedAt *time.Time

	// A restore from backup gives an object a new uid, but it is still billed under
	// UID. RestoredUID is the new uid, and RestoredAt when the two were linked.
	// RestoreCompleted means that the object has since passed every activation check.
	RestoredUID      string
	RestoredAt       *time.Time
	RestoreCompleted bool
}

// LatestSubscriptions returns the cluster's existing Subscriptions and their deleted
// ancestors, ordered by UID. Other deleted Subscriptions are omitted because their
// number is unbounded.
func LatestSubscriptions(ctx context.Context, db DB, clusterID string) ([]LatestSubscription, error) {
	rows, err := db.Query(ctx, latestSubscriptionsSQL, pgx.StrictNamedArgs{"cluster_id": clusterID})
	if err != nil {
		return nil, fmt.Errorf("cannot read the mirrored subscriptions: %w", err)
	}
	latest, err := pgx.CollectRows(rows, pgx.RowToStructByName[LatestSubscription])
	if err != nil {
		return nil, fmt.Errorf("cannot read the mirrored subscriptions: %w", err)
	}
	return latest, nil
}

// A RecordedOffering is a mirrored version of an Offering, including its terms.
type RecordedOffering struct {
	ID              int64
	UID             string
	Namespace       string
	Name            string
	Spec            json.RawMessage
	ResolvedPricing json.RawMessage // Nil if it was never resolved.
	DeletedAt       *time.Time
}

// An OfferingKey selects an Offering by UID or, if UID is empty, the most recent
// Offering with the name.
type OfferingKey struct {
	UID       string
	Namespace string
	Name      string
}

// RecordedOfferings returns the latest version for each key that has one,
// deduplicated and ordered by ID. It supplies the terms of an Offering that was
// deleted or whose name was reused.
func RecordedOfferings(ctx context.Context, db DB, clusterID string, keys ...OfferingKey) ([]RecordedOffering, error) {
	if len(keys) == 0 {
		return nil, nil
	}
	var uids, namespaces, names []string
	for _, k := range keys {
		if k.UID != "" {
			uids = append(uids, k.UID)
			continue
		}
		namespaces = append(namespaces, k.Namespace)
		names = append(names, k.Name)
	}
	rows, err := db.Query(ctx, recordedOfferingsSQL, pgx.StrictNamedArgs{
		"cluster_id": clusterID, "uids": uids, "namespaces": namespaces, "names": names,
	})
	if err != nil {
		return nil, fmt.Errorf("cannot read %d recorded offerings: %w", len(keys), err)
	}
	recorded, err := pgx.CollectRows(rows, pgx.RowToStructByName[RecordedOffering])
	if err != nil {
		return nil, fmt.Errorf("cannot read %d recorded offerings: %w", len(keys), err)
	}
	return recorded, nil
}
