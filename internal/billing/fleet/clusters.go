package fleet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// Reasons for refusing a report.
const (
	// ReasonDuplicateCluster means that two selected clusters may hold the same charges.
	ReasonDuplicateCluster = "DuplicateCluster"

	// ReasonAmbiguousCluster means that two selected clusters have the same ID, which their
	// account IDs and statement numbers start with.
	ReasonAmbiguousCluster = "AmbiguousCluster"
)

// A cluster has no row in cluster_ids if its identity is unknown.
const clustersSQL = `
SELECT cluster_id AS id, cluster_id AS name, $1::text AS server, coalesce(identity, '') AS identity
  FROM cluster_ids
  FULL JOIN (SELECT cluster_id FROM subscriptions GROUP BY cluster_id) AS charged USING (cluster_id)`

// A copy of a database has the same Subscription uids. A status that was restored into
// an empty database has the uid of its original's root.
const lineageSQL = `
SELECT uid::text AS uid FROM (SELECT uid FROM subscriptions WHERE cluster_id = $1 GROUP BY uid) AS uids
 UNION
SELECT compatibility_root FROM subscriptions WHERE cluster_id = $1 AND compatibility_root <> '' GROUP BY compatibility_root`

// A Cluster is the data of one CLUSTER_ID on one server.
type Cluster struct {
	Name     string `json:"name"` // The ID, or ID@SERVER if several servers have that ID.
	ID       string `json:"id"`
	Server   string `json:"server"`
	Identity string `json:"identity"` // The uid of its namespace kube-system, or empty if unknown.
}

func (c Cluster) qualifiedName() string { return c.ID + "@" + c.Server }

// Clusters lists the clusters of all servers by name.
func (h Hub) Clusters(ctx context.Context) (clusters []Cluster, err error) {
	err = h.read(ctx, func(tx pgx.Tx) (err error) {
		clusters, err = readClusters(ctx, tx)
		return err
	})
	return clusters, err
}

// read runs one transaction, in which postgres_fdw keeps one snapshot of each server.
func (h Hub) read(ctx context.Context, read func(pgx.Tx) error) error {
	return pgx.BeginTxFunc(ctx, h.Pool, pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}, read)
}

func readClusters(ctx context.Context, tx pgx.Tx) ([]Cluster, error) {
	servers, err := postgres.All[server](ctx, tx, postgres.NewQuery("", "SELECT name, schema_version FROM finops_hub.servers ORDER BY name"))
	if err != nil && !isUndefined(err) {
		return nil, fmt.Errorf("cannot list the hub's servers: %w", err)
	}
	if len(servers) == 0 {
		return nil, errors.New(`the database is not a hub, or has no servers: check POSTGRES_CONNECTION_STRING, or run "kubectl finops fleet add"`)
	}
	clusters := []Cluster{}
	uses := map[string]int{}
	for _, s := range servers {
		found, err := s.clusters(ctx, tx)
		if err != nil {
			return nil, fmt.Errorf("cannot read server %q: %w", s.Name, withDetail(err))
		}
		for _, c := range found {
			clusters = append(clusters, c)
			uses[c.ID]++
		}
	}
	for i, c := range clusters {
		if uses[c.ID] > 1 {
			clusters[i].Name = c.qualifiedName()
		}
	}
	slices.SortFunc(clusters, func(a, b Cluster) int { return cmp.Compare(a.Name, b.Name) })
	return clusters, nil
}

// use makes the server's tables the ones that unqualified names refer to.
func (s server) use(ctx context.Context, tx pgx.Tx) error {
	_, err := tx.Exec(ctx, "SET LOCAL search_path = "+s.schema())
	return err
}

func (s server) clusters(ctx context.Context, tx pgx.Tx) ([]Cluster, error) {
	if err := s.use(ctx, tx); err != nil {
		return nil, err
	}
	if err := s.checkVersion(ctx, tx); err != nil {
		return nil, err
	}
	return postgres.All[Cluster](ctx, tx, postgres.NewQuery("", clustersSQL, s.Name))
}

// choose returns the clusters with the given IDs or ID@SERVER names, or all without names.
// It returns store.ErrNotFound for an unknown name, and a *bill.RefusalError if two of the
// clusters may hold the same charges.
func choose(ctx context.Context, tx pgx.Tx, all []Cluster, names []string) ([]Cluster, error) {
	for _, name := range names {
		if !slices.ContainsFunc(all, func(c Cluster) bool { return name == c.ID || name == c.qualifiedName() }) {
			return nil, fmt.Errorf(`cluster %q %w; "kubectl finops fleet list" shows the names`, name, store.ErrNotFound)
		}
	}
	chosen := slices.DeleteFunc(slices.Clone(all), func(c Cluster) bool {
		return len(names) > 0 && !slices.Contains(names, c.ID) && !slices.Contains(names, c.qualifiedName())
	})
	related, err := shareSubscriptions(ctx, tx, chosen)
	if err != nil {
		return nil, err
	}
	// A standby or a restored copy has the same identity. So has an earlier CLUSTER_ID. A
	// rebuilt cluster has a new one.
	return chosen, refusePairs(chosen, ReasonDuplicateCluster, "may hold the same charges as %s; leave one of them out of --fleet", func(a, b Cluster) bool {
		if a.Identity == "" || b.Identity == "" {
			return a.ID == b.ID
		}
		return a.Identity == b.Identity || related[clusterPair{a, b}]
	})
}

type clusterPair struct{ earlier, later Cluster }

// shareSubscriptions returns the pairs of clusters, in their given order, that have the
// same ID and a Subscription in common.
func shareSubscriptions(ctx context.Context, tx pgx.Tx, clusters []Cluster) (map[clusterPair]bool, error) {
	related := map[clusterPair]bool{}
	type subscriptionKey struct{ clusterID, uid string }
	holders := map[subscriptionKey]Cluster{}
	for _, c := range clusters {
		if !slices.ContainsFunc(clusters, func(other Cluster) bool { return other.ID == c.ID && other != c }) {
			continue
		}
		uids, err := c.lineage(ctx, tx)
		if err != nil {
			return nil, fmt.Errorf("cannot read server %q: %w", c.Server, withDetail(err))
		}
		for _, uid := range uids {
			key := subscriptionKey{c.ID, uid}
			if earlier, found := holders[key]; found {
				related[clusterPair{earlier, c}] = true
			}
			holders[key] = c
		}
	}
	return related, nil
}

// lineage returns the uids of the cluster's Subscriptions and of their roots.
func (c Cluster) lineage(ctx context.Context, tx pgx.Tx) ([]string, error) {
	if err := (server{Name: c.Server}).use(ctx, tx); err != nil {
		return nil, err
	}
	return postgres.All[string](ctx, tx, postgres.NewQuery("", lineageSQL, c.ID))
}

// refusePairs returns a *bill.RefusalError for each cluster that conflicts with an earlier
// one, whose name goes into format.
func refusePairs(clusters []Cluster, reason, format string, conflict func(a, b Cluster) bool) error {
	var blockers []bill.Blocker
	for i, c := range clusters {
		if first := slices.IndexFunc(clusters[:i], func(earlier Cluster) bool { return conflict(earlier, c) }); first >= 0 {
			blockers = append(blockers, bill.Blocker{Reason: reason, Subject: c.Name, Message: fmt.Sprintf(format, clusters[first].Name)})
		}
	}
	return bill.Refuse(blockers...)
}
