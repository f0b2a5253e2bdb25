package store

import (
	"context"
	"fmt"
	"unique"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A Match is the Subscription that a uid or name refers to.
type Match struct {
	UID, Namespace, Name string // UID is the one it is billed under.
	VersionID            int64  // Its newest version.
	Holders              int    // How many Subscriptions have had the name; 1 for a uid.
}

// Resolve finds a Subscription by uid, or the newest holder of NAMESPACE/NAME. The uid
// of an object that was restored from a backup resolves to the original uid. It
// returns a *bill.InputError or ErrNotFound.
func (s *Snapshot) Resolve(ctx context.Context, subscription string) (Match, error) {
	ref, err := bill.ParseReference(subscription)
	if err != nil {
		return Match{}, err
	}
	holders, err := postgres.All[Match](ctx, s.Tx, s.Query("the Subscription", sqlFile("holders"), pgx.NamedArgs{"uid": ref.UID, "namespace": ref.Namespace, "name": ref.Name}))
	if err != nil {
		return Match{}, err
	}
	if len(holders) == 0 {
		return Match{}, fmt.Errorf("subscription %q %w", subscription, ErrNotFound)
	}
	holders[0].Holders = len(holders)
	return holders[0], nil
}

// Subtree returns a Subscription and its descendants in the order of bill.Arrange, or
// every Subscription if the argument is empty. It includes deleted ones and does not
// descend through one that is out of scope. Its errors are those of Resolve.
func (s *Snapshot) Subtree(ctx context.Context, subscription string) ([]bill.Subscription, error) {
	all, err := postgres.All[bill.Subscription](ctx, s.Tx, s.Query("the Subscriptions", sqlFile("subscriptions"), nil))
	if err != nil {
		return nil, err
	}
	all = bill.Arrange(all)
	if subscription == "" {
		return all, nil
	}
	root, err := s.Resolve(ctx, subscription)
	if err != nil {
		return nil, err
	}
	return bill.Subtree(all, root.UID), nil
}

// UIDs returns the uids of Subtree. It returns nil if that is the whole cluster.
func (s *Snapshot) UIDs(ctx context.Context, subscription string) ([]string, error) {
	if subscription == "" && s.Scope.All() {
		return nil, nil
	}
	selected, err := s.Subtree(ctx, subscription)
	if err != nil {
		return nil, err
	}
	return UIDsOf(selected), nil
}

// UIDsOf returns the uids of the Subscriptions. It never returns nil, which would select all Subscriptions.
func UIDsOf(subscriptions []bill.Subscription) []string {
	uids := make([]string, len(subscriptions))
	for i := range subscriptions {
		uids[i] = subscriptions[i].UID
	}
	return uids
}

// intern returns a copy of s that equal strings share.
func intern(s string) string { return unique.Make(s).Value() }

// Versions returns the Subscription versions in scope by id, with the labels that
// keys refer to.
func (s *Snapshot) Versions(ctx context.Context, keys []bill.Key) (map[int64]*bill.Version, error) {
	type row struct {
		bill.Version

		ID int64
	}
	versions := map[int64]*bill.Version{}
	q := s.Query("the Subscription versions", sqlFile("versions"), pgx.NamedArgs{
		"labels": bill.LabelNames(keys, bill.ByLabel), "namespace_labels": bill.LabelNames(keys, bill.ByNamespaceLabel),
	})
	err := postgres.Each(ctx, s.Tx, q, func(r *row) error {
		r.Cluster = s.ClusterID
		r.Namespace = intern(r.Namespace)
		r.Offering = intern(r.Offering)
		versions[r.ID] = new(r.Version)
		return nil
	})
	return versions, err
}
