package postgres

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// An Owner identifies a cluster. ClusterID scopes its rows, and Identity is the UID
// of its kube-system namespace.
type Owner struct {
	ClusterID string
	Identity  string // Empty if unknown, which skips the claim.
}

// ClaimCluster reserves a cluster ID for the first cluster that uses it and fails
// for any other, so that two clusters never share rows. Repeating a claim costs
// one query and writes nothing.
func ClaimCluster(ctx context.Context, db DB, o Owner) error {
	if o.Identity == "" {
		return nil
	}
	holder, err := clusterHolder(ctx, db, o.ClusterID)
	if errors.Is(err, pgx.ErrNoRows) {
		if _, err := db.Exec(ctx, sqlFile("claim_cluster"), pgx.StrictNamedArgs{"cluster_id": o.ClusterID, "identity": o.Identity}); err != nil {
			return fmt.Errorf("cannot claim cluster id %q: %w", o.ClusterID, err)
		}
		holder, err = clusterHolder(ctx, db, o.ClusterID)
	}
	if err != nil {
		return fmt.Errorf("cannot claim cluster id %q: %w", o.ClusterID, err)
	}
	if holder != o.Identity {
		return fmt.Errorf("cannot use cluster id %q: it belongs to another cluster, whose kube-system namespace has UID %q and not %q; set a unique CLUSTER_ID for each cluster"+
			", or, if this cluster replaces that one, keep the id and delete its row from the table cluster_ids",
			o.ClusterID, holder, o.Identity)
	}
	return nil
}

func clusterHolder(ctx context.Context, db DB, clusterID string) (string, error) {
	return One[string](ctx, db, NewQuery("", "SELECT identity FROM cluster_ids WHERE cluster_id = $1", clusterID))
}

// FormerClusterIDs returns the other IDs that the cluster has claimed. Its
// Subscriptions were also charged under each of them.
func FormerClusterIDs(ctx context.Context, db DB, o Owner) ([]string, error) {
	return clusterIDs(ctx, db, "SELECT cluster_id FROM cluster_ids WHERE identity = $1 AND cluster_id <> $2 ORDER BY cluster_id", o.Identity, o.ClusterID)
}

// RequireCluster returns an error that lists the claimed IDs if clusterID has no
// claim, Subscription, charge or collected hour.
func RequireCluster(ctx context.Context, db DB, clusterID string) error {
	found, err := clusterIDs(ctx, db, sqlFile("known_cluster"), clusterID)
	if err != nil {
		return err
	}
	if len(found) > 0 {
		return nil
	}
	others, err := clusterIDs(ctx, db, "SELECT cluster_id FROM cluster_ids ORDER BY cluster_id")
	if err != nil {
		return err
	}
	return fmt.Errorf("cluster %q not found; known clusters: %q", clusterID, others)
}

func clusterIDs(ctx context.Context, db DB, sql string, args ...any) ([]string, error) {
	return All[string](ctx, db, NewQuery("list cluster IDs", sql, args...))
}
