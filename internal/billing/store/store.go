// Package store reads the billing data of one cluster from PostgreSQL, in a consistent
// snapshot that is limited to what the caller may see: Subscriptions, accounts, sums of
// charges, re-ratings, closes, and what retention has dropped. It computes no amount that is due.
package store

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// ErrNotFound is returned for an object that does not exist or is out of scope.
var ErrNotFound = errors.New("not found")

// A Store is the billing data of one cluster.
type Store struct {
	Pool        *pgxpool.Pool
	ClusterID   string
	Aggregation string // OPENCOST_AGGREGATE.

	// Foreign means that the tables are those of postgres_fdw. It can send a sum to the server
	// only if the query's filter and grouping have no COALESCE, NULLIF, date arithmetic or JSON key.
	Foreign bool
}

// A Scope limits what a Snapshot returns. The zero Scope is the whole cluster.
type Scope struct {
	Namespaces []string
	// NamespaceUIDs, if set, are the current uids of Namespaces. They exclude earlier
	// namespaces of the same names, unless a restore shows that they had the same owner.
	NamespaceUIDs []string

	// AccountUID, if set, is the only BillingAccount that [Snapshot.Account] finds, and only
	// until it is deleted.
	AccountUID string

	// NoAccounts means that the caller may read all namespaces, but not the BillingAccounts.
	// See [Snapshot.WithoutAccounts].
	NoAccounts bool

	// Readable, if set, decides in which namespaces a bill may name workloads. It returns nil
	// for a namespace that the caller may not read.
	Readable func(ctx context.Context, namespace string) (*Namespace, error)
}

// A Namespace is the current holder of a namespace's name. The zero Namespace stands for all
// that have had the name.
type Namespace struct {
	UID     string
	Created time.Time
}

// All reports whether the scope is the whole cluster.
func (s Scope) All() bool { return s.Namespaces == nil }

// Contains reports whether a namespace is in scope.
func (s Scope) Contains(namespace string) bool {
	return s.All() || slices.Contains(s.Namespaces, namespace)
}

// A Snapshot runs queries in one transaction and scope.
type Snapshot struct {
	Tx          pgx.Tx
	ClusterID   string
	Aggregation string
	Scope       Scope

	owned  []string    // The uids of the Subscriptions in Scope.NamespaceUIDs.
	pooled PooledMonth // See WithPooled.
}

// settingsSQL prepares a transaction for large aggregations. Custom plans let the planner
// remove the conditions of unset parameters.
const settingsSQL = `SET LOCAL jit = off; SET LOCAL work_mem = '64MB'; SET LOCAL timezone = 'UTC'; SET LOCAL plan_cache_mode = force_custom_plan`

// These keep retention from dropping a partition between RequireRetained and the query.
// They do not block writes. A foreign table cannot be locked, but reading it takes the same
// lock on its server.
const (
	lockSQL        = "LOCK TABLE ONLY subscription_charges IN ACCESS SHARE MODE;"
	foreignLockSQL = "SELECT FROM subscription_charges WHERE window_start = '-infinity';"
)

// Read calls read with a consistent, read-only Snapshot. It works on a hot standby.
func (s *Store) Read(ctx context.Context, scope Scope, read func(*Snapshot) error) error {
	return pgx.BeginTxFunc(ctx, s.Pool, pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}, func(tx pgx.Tx) error {
		snapshot, err := s.Within(ctx, tx, scope)
		if err != nil {
			return err
		}
		return read(snapshot)
	})
}

// Within returns a Snapshot on the caller's transaction, for commands that also write.
func (s *Store) Within(ctx context.Context, tx pgx.Tx, scope Scope) (*Snapshot, error) {
	lock := lockSQL
	if s.Foreign {
		lock = foreignLockSQL
	}
	if _, err := tx.Exec(ctx, lock+settingsSQL); err != nil {
		return nil, fmt.Errorf("cannot read the charges: %w", err)
	}
	snapshot := &Snapshot{Tx: tx, ClusterID: s.ClusterID, Aggregation: s.Aggregation, Scope: scope}
	if scope.NamespaceUIDs == nil {
		return snapshot, nil
	}
	var err error // All does not return nil, which would select all Subscriptions.
	snapshot.owned, err = postgres.All[string](ctx, tx, snapshot.Query("the namespaces' Subscriptions", sqlFile("owned"), pgx.NamedArgs{"namespace_uids": scope.NamespaceUIDs}))
	return snapshot, err
}

// Check returns an error unless the schema has this release's version and contains
// the cluster. An empty name means the search path. It never migrates.
func (s *Store) Check(ctx context.Context, schema string) error {
	if err := postgres.RequireCurrentSchema(ctx, s.Pool, schema); err != nil {
		return err
	}
	return postgres.RequireCluster(ctx, s.Pool, s.ClusterID)
}

// Cluster returns a Snapshot of the same transaction that is not limited to a scope.
func (s *Snapshot) Cluster() *Snapshot {
	cluster := *s
	cluster.Scope = Scope{}
	cluster.owned = nil
	return &cluster
}

// Owns is the filter by @owned, for a Subscription that does not come from a query.
func (s *Snapshot) Owns(uid string) bool { return s.owned == nil || slices.Contains(s.owned, uid) }

// Args returns the parameters @cluster_id, @namespaces and @owned, a list of Subscription
// uids. A query must filter by both lists. Each is NULL if the scope does not limit it.
func (s *Snapshot) Args() pgx.NamedArgs {
	return pgx.NamedArgs{"cluster_id": s.ClusterID, "namespaces": s.Scope.Namespaces, "owned": s.owned}
}

// Query returns a query with the parameters of Args in addition to args. what names the
// rows in errors.
func (s *Snapshot) Query(what, sql string, args pgx.NamedArgs) postgres.Query {
	all := s.Args()
	maps.Copy(all, args)
	return postgres.NewQuery("read "+what, sql, all)
}
