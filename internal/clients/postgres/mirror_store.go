package postgres

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// A Version identifies an object's latest row in the mirror. New charges reference it.
type Version struct {
	UID         string
	ID          int64
	ContentHash string
	New         bool // Written by the call that returned it.

	// The recorded active period of a Subscription. Each time is nil until it is
	// first stored, and StoreSubscriptions never changes it afterwards.
	ActivatedAt   *time.Time
	DeactivatedAt *time.Time
}

// StoreOfferings adds a version, valid from at, for each Offering whose content
// hash changed. It returns the latest version of all given Offerings, ordered by UID.
func StoreOfferings(ctx context.Context, db DB, clusterID string, at time.Time, offerings ...Offering) ([]Version, error) {
	return storeOfferings(ctx, db, clusterID, at, false, offerings)
}

// StoreMissingOfferings writes a row only for Offerings that have none.
func StoreMissingOfferings(ctx context.Context, db DB, clusterID string, at time.Time, offerings ...Offering) ([]Version, error) {
	return storeOfferings(ctx, db, clusterID, at, true, offerings)
}

// StoreSubscriptions is StoreOfferings for Subscriptions. It also adds a version if
// the labels changed, and records the namespace uid unless one is recorded.
func StoreSubscriptions(ctx context.Context, db DB, clusterID string, at time.Time, subscriptions ...Subscription) ([]Version, error) {
	return storeSubscriptions(ctx, db, clusterID, at, subscriptions)
}

// MarkOfferingsDeleted sets deleted_at on the latest version of each Offering,
// unless it is already set. It returns the number of rows changed.
func MarkOfferingsDeleted(ctx context.Context, db DB, clusterID string, at time.Time, uids ...string) (int64, error) {
	return markDeleted(ctx, db, sqlFile("mark_offerings_deleted"), clusterID, at, uids)
}

// MarkSubscriptionsDeleted is MarkOfferingsDeleted for Subscriptions.
func MarkSubscriptionsDeleted(ctx context.Context, db DB, clusterID string, at time.Time, uids ...string) (int64, error) {
	return markDeleted(ctx, db, sqlFile("mark_subscriptions_deleted"), clusterID, at, uids)
}

func markDeleted(ctx context.Context, db DB, sql, clusterID string, at time.Time, uids []string) (int64, error) {
	if len(uids) == 0 {
		return 0, nil
	}
	tag, err := db.Exec(ctx, sql, pgx.StrictNamedArgs{"cluster_id": clusterID, "deleted_at": at, "uids": uids})
	if err != nil {
		return 0, fmt.Errorf("cannot mark %d mirrored objects as deleted: %w", len(uids), err)
	}
	return tag.RowsAffected(), nil
}

// mirrorRow holds the columns common to both mirror tables. Rows are sent as one
// JSON parameter, so the tags must match the column names.
type mirrorRow struct {
	UID         string            `json:"uid"`
	Namespace   string            `json:"namespace"`
	Name        string            `json:"name"`
	Generation  int64             `json:"generation"`
	ContentHash string            `json:"content_hash"`
	Spec        json.RawMessage   `json:"spec"`
	Labels      map[string]string `json:"labels,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
}

func (o Object) mirrorRow(contentHash string) mirrorRow {
	return mirrorRow{
		UID: o.UID, Namespace: o.Namespace, Name: o.Name, Generation: o.Generation,
		ContentHash: contentHash, Spec: o.Spec, Labels: o.Labels, Annotations: o.Annotations,
	}
}

type mirroredOffering struct {
	mirrorRow

	ResolvedPricing json.RawMessage `json:"resolved_pricing,omitempty"`
}

type mirroredSubscription struct {
	mirrorRow

	OfferingNamespace string            `json:"offering_namespace"`
	OfferingName      string            `json:"offering_name"`
	OfferingUID       *string           `json:"offering_uid"`
	ParentNamespace   *string           `json:"parent_namespace"`
	ParentName        *string           `json:"parent_name"`
	ParentUID         *string           `json:"parent_uid"`
	CompatibilityRoot *string           `json:"compatibility_root"`
	ActivatedAt       *time.Time        `json:"activated_at"`
	DeactivatedAt     *time.Time        `json:"deactivated_at"`
	NamespaceLabels   map[string]string `json:"namespace_labels,omitempty"`
	NamespaceUID      string            `json:"namespace_uid,omitempty"`
	ObjectUID         string            `json:"object_uid,omitempty"`
}

func storeOfferings(ctx context.Context, db DB, clusterID string, at time.Time, onlyMissing bool, items []Offering) ([]Version, error) {
	rows := make([]mirroredOffering, 0, len(items))
	for _, o := range items {
		sum, err := o.Hash()
		if err != nil {
			return nil, err
		}
		rows = append(rows, mirroredOffering{mirrorRow: o.mirrorRow(sum), ResolvedPricing: o.ResolvedPricing})
	}
	return store(ctx, db, sqlFile("store_offerings"), clusterID, at, onlyMissing, rows)
}

func storeSubscriptions(ctx context.Context, db DB, clusterID string, at time.Time, items []Subscription) ([]Version, error) {
	rows := make([]mirroredSubscription, 0, len(items))
	for _, s := range items {
		row, err := s.row()
		if err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
	return store(ctx, db, sqlFile("store_subscriptions"), clusterID, at, false, rows)
}

func (s Subscription) row() (mirroredSubscription, error) {
	sum, err := s.Hash()
	if err != nil {
		return mirroredSubscription{}, err
	}
	return mirroredSubscription{
		mirrorRow:         s.mirrorRow(sum),
		OfferingNamespace: s.OfferingNamespace,
		OfferingName:      s.OfferingName,
		OfferingUID:       nullIfEmpty(s.OfferingUID),
		ParentNamespace:   s.parentNamespace(),
		ParentName:        nullIfEmpty(s.ParentName),
		ParentUID:         nullIfEmpty(s.ParentUID),
		CompatibilityRoot: nullIfEmpty(s.CompatibilityRoot),
		ActivatedAt:       apiTime(s.ActivatedAt),
		DeactivatedAt:     apiTime(s.DeactivatedAt),
		NamespaceLabels:   s.NamespaceLabels,
		NamespaceUID:      s.NamespaceUID,
		ObjectUID:         s.ObjectUID,
	}, nil
}

// parentNamespace returns "" rather than NULL for a parent reference without a
// namespace, which an older release accepted.
func (s Subscription) parentNamespace() *string {
	if s.ParentName == "" {
		return nil
	}
	return &s.ParentNamespace
}

func store[T any](ctx context.Context, db DB, sql, clusterID string, at time.Time, onlyMissing bool, items []T) ([]Version, error) {
	if len(items) == 0 {
		return nil, nil
	}
	objects, err := json.Marshal(items)
	if err != nil {
		return nil, fmt.Errorf("cannot encode %d objects for the mirror: %w", len(items), err)
	}
	if objects, err = replaceNULsInJSON(objects); err != nil {
		return nil, fmt.Errorf("cannot encode %d objects for the mirror: %w", len(items), err)
	}
	return All[Version](ctx, db, NewQuery(fmt.Sprintf("mirror %d objects", len(items)), sql, pgx.StrictNamedArgs{
		"cluster_id": clusterID, "objects": objects, "valid_from": at, "only_missing": onlyMissing,
	}))
}
