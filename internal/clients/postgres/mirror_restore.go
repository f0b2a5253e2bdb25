package postgres

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// A RestoreCandidate is a Subscription object whose uid was never stored as activated.
// It is either new or restored from a backup, which changes the uid. To avoid billing a
// restored object twice, it is linked to its record, the versions and charges stored
// under the earlier uid, and continues that record.
//
// The times come from the object's status. Zero values mean absent.
type RestoreCandidate struct {
	UID               string    `json:"uid"`
	Namespace         string    `json:"namespace"`
	Name              string    `json:"name"`
	OfferingNamespace string    `json:"offering_namespace"`
	OfferingName      string    `json:"offering_name"`
	ParentNamespace   string    `json:"parent_namespace"`
	ParentName        string    `json:"parent_name"`
	ActivatedAt       time.Time `json:"activated_at,omitzero"`
	DeactivatedAt     time.Time `json:"deactivated_at,omitzero"`

	// Labelled (the object or its namespace is marked as restored), the uids in their
	// annotations and a recorded ActivatedAt are evidence of a restore. Only the platform may
	// set them. NamespaceRestoredFrom requires NamespaceUID.
	Labelled              bool   `json:"labelled"`
	RestoredFrom          string `json:"restored_from"`
	NamespaceRestoredFrom string `json:"namespace_restored_from"`

	// The object's namespace, if the caller can read it. Its creation is on the billing clock.
	NamespaceUID       string    `json:"namespace_uid,omitempty"`
	NamespaceCreatedAt time.Time `json:"namespace_created_at,omitzero"`
}

// An Ownership tells whether a candidate and the record with its name belong to one account.
type Ownership string

// The account is the same if the namespace is, or if there is evidence of a restore.
// Otherwise the namespace's name may have a new owner.
const (
	SameAccount    Ownership = "Same"
	OtherAccount   Ownership = "Other"
	UnknownAccount Ownership = "Unknown" // The candidate's namespace uid is neither given nor recorded.
)

// An Adoption is the result of matching a candidate.
type Adoption struct {
	// LatestSubscription is the newest version of the record that the candidate continues,
	// or zero. Earlier releases also linked candidates to records of another account.
	LatestSubscription

	// Ownership is empty if no record matches.
	Ownership Ownership

	// UndecidedUID is the matching record if the ownership is unknown.
	UndecidedUID string

	// UnknownOrigin means that RestoredFrom names no other Subscription of the namespace, or
	// NamespaceRestoredFrom no earlier namespace of its name.
	UnknownOrigin bool
}

// Linked reports whether the candidate continues a record.
func (a Adoption) Linked() bool { return a.RestoredAt != nil }

func (a Adoption) needsLink() bool { return !a.Linked() && a.Ownership == SameAccount }

// AdoptSubscriptions links each candidate that was restored under a new uid to the
// record it continues, and returns the results by the candidate's uid. A record matches
// if it has the same name, Offering and parent, and either has the candidate's activation
// time, or has no deactivation and the same account.
//
// It also stores evidence of a restore, which joins the accounts of the two namespaces
// even if it comes too late for a link.
//
// It is idempotent. If there is no new link it costs at most two statements, and none
// without candidates.
func AdoptSubscriptions(
	ctx context.Context, pool *pgxpool.Pool, clusterID string, at time.Time, candidates []RestoreCandidate,
) (map[string]Adoption, error) {
	failed := func(err error) error {
		return fmt.Errorf("cannot check whether %d subscriptions were restored: %w", len(candidates), err)
	}
	unknown, err := queryCandidates[string](ctx, pool, sqlFile("add_restore_evidence"), clusterID, withEvidence(candidates))
	if err != nil {
		return nil, failed(err)
	}
	matches, err := matchRestores(ctx, pool, clusterID, candidates)
	if err != nil {
		return nil, failed(err)
	}
	if slices.ContainsFunc(matches, Adoption.needsLink) {
		// Read committed, so that the second match sees what the lock's previous holder wrote.
		err = pgx.BeginTxFunc(ctx, pool, pgx.TxOptions{IsoLevel: pgx.ReadCommitted}, func(tx pgx.Tx) error {
			matches, err = addRestores(ctx, tx, clusterID, at, candidates)
			return err
		})
		if err != nil {
			return nil, failed(err)
		}
	}
	results := make(map[string]Adoption, len(matches))
	for _, m := range matches {
		switch {
		case m.Linked():
			results[m.RestoredUID] = m
		case m.Ownership == UnknownAccount:
			results[m.RestoredUID] = Adoption{Ownership: m.Ownership, UndecidedUID: m.UID}
		default:
			results[m.RestoredUID] = Adoption{Ownership: m.Ownership}
		}
	}
	for _, uid := range unknown {
		result := results[uid]
		result.UnknownOrigin = true
		results[uid] = result
	}
	return results, nil
}

func withEvidence(candidates []RestoreCandidate) []RestoreCandidate {
	return slices.DeleteFunc(slices.Clone(candidates), func(c RestoreCandidate) bool {
		return !c.Labelled && c.RestoredFrom == "" && c.NamespaceRestoredFrom == "" && c.ActivatedAt.IsZero()
	})
}

func matchRestores(ctx context.Context, db DB, clusterID string, candidates []RestoreCandidate) ([]Adoption, error) {
	return queryCandidates[Adoption](ctx, db, sqlFile("match_restores"), clusterID, candidates)
}

func queryCandidates[T any](ctx context.Context, db DB, sql, clusterID string, candidates []RestoreCandidate) ([]T, error) {
	if len(candidates) == 0 {
		return nil, nil
	}
	document, err := json.Marshal(candidates)
	if err != nil {
		return nil, err
	}
	if document, err = replaceNULsInJSON(document); err != nil {
		return nil, err
	}
	return All[T](ctx, db, NewQuery("", sql, pgx.StrictNamedArgs{"cluster_id": clusterID, "candidates": document}))
}

// addRestores matches the candidates under the lock and stores the new links.
func addRestores(ctx context.Context, tx DB, clusterID string, at time.Time, candidates []RestoreCandidate) ([]Adoption, error) {
	if err := LockRestores(ctx, tx, clusterID); err != nil {
		return nil, err
	}
	matches, err := matchRestores(ctx, tx, clusterID, candidates)
	if err != nil {
		return nil, err
	}
	activatedAt := make(map[string]*time.Time, len(candidates))
	for i := range candidates {
		activatedAt[candidates[i].UID] = apiTime(candidates[i].ActivatedAt)
	}
	var uids, originals []string
	var activations []*time.Time
	for i := range matches {
		if m := &matches[i]; m.needsLink() {
			m.RestoredAt = &at
			uids = append(uids, m.RestoredUID)
			originals = append(originals, m.UID)
			activations = append(activations, activatedAt[m.RestoredUID])
		}
	}
	if _, err := tx.Exec(ctx, sqlFile("add_restores"), pgx.StrictNamedArgs{
		"cluster_id": clusterID, "restored_at": at, "uids": uids, "original_uids": originals, "activated_ats": activations,
	}); err != nil {
		return nil, err
	}
	// An object may have been recorded as pending before its status was restored.
	_, err = MarkSubscriptionsDeleted(ctx, tx, clusterID, at, uids...)
	return matches, err
}

// LockRestores blocks new links in the cluster until the transaction ends. Take it
// before deactivating a record whose object is missing, and check
// subscription_restores in a later statement.
func LockRestores(ctx context.Context, tx DB, clusterID string) error {
	work, scope := LockKey{Work: "subscription-restore", Scope: clusterID}.advisoryKeys()
	return exec(ctx, tx, NewQuery("take the subscription-restore lock", "SELECT pg_advisory_xact_lock($1, $2)", work, scope))
}

// CompleteRestores records that the restored objects with these uids no longer wait for
// their dependencies, such as the Offering or parent, to be restored too. An earlier
// completion time is kept.
func CompleteRestores(ctx context.Context, db DB, clusterID string, at time.Time, uids ...string) error {
	return exec(ctx, db, NewQuery(fmt.Sprintf("complete the restore of %d subscriptions", len(uids)), sqlFile("complete_restores"), pgx.StrictNamedArgs{"cluster_id": clusterID, "completed_at": at, "uids": uids}))
}

// OriginalUID returns the uid under which a restored Subscription is billed. Any
// other text is returned unchanged.
func OriginalUID(ctx context.Context, db DB, clusterID, uid string) (string, error) {
	if uid == "" {
		return "", nil
	}
	original, err := One[string](ctx, db, NewQuery("", "SELECT original_uid::text FROM subscription_restores WHERE cluster_id = $1 AND uid::text = lower($2)", clusterID, uid))
	if errors.Is(err, pgx.ErrNoRows) {
		return uid, nil
	}
	if err != nil {
		return "", fmt.Errorf("cannot check whether subscription %q was restored: %w", uid, err)
	}
	return original, nil
}
