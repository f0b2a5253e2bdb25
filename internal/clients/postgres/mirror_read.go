package postgres

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// A LatestOffering is the latest version of an existing Offering in the mirror.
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
	return All[LatestOffering](ctx, db, NewQuery("read the mirrored offerings", sqlFile("latest_offerings"), pgx.StrictNamedArgs{"cluster_id": clusterID}))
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

	// RestoreLacksEvidence means that the restored object is in a recreated namespace,
	// and has no evidence of its own that it comes from a backup.
	RestoreLacksEvidence bool
}

// LatestSubscriptions returns the cluster's existing Subscriptions and their deleted
// ancestors, ordered by UID. Other deleted Subscriptions are omitted because their
// number is unbounded.
func LatestSubscriptions(ctx context.Context, db DB, clusterID string) ([]LatestSubscription, error) {
	return All[LatestSubscription](ctx, db, latestSubscriptions(clusterID))
}

// EachLatestSubscription visits the rows of [LatestSubscriptions] without collecting them.
func EachLatestSubscription(ctx context.Context, db DB, clusterID string, visit func(LatestSubscription)) error {
	return Each(ctx, db, latestSubscriptions(clusterID), func(s *LatestSubscription) error {
		visit(*s)
		return nil
	})
}

func latestSubscriptions(clusterID string) Query {
	return NewQuery("read the mirrored subscriptions", sqlFile("latest_subscriptions"), pgx.StrictNamedArgs{"cluster_id": clusterID})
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
	return All[RecordedOffering](ctx, db, NewQuery(fmt.Sprintf("read %d recorded offerings", len(keys)), sqlFile("recorded_offerings"), pgx.StrictNamedArgs{
		"cluster_id": clusterID, "uids": uids, "namespaces": namespaces, "names": names,
	}))
}
