package postgres

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/pool"
)

// A PooledKey identifies a [PooledHour].
type PooledKey struct {
	Hour      time.Time // In UTC.
	Namespace string
}

// A PooledHour is the unbilled usage of one namespace in a final hour.
type PooledHour struct {
	PooledKey

	Digest int64 // Of what the usage was counted from.
	Usage  []pool.Usage
}

// PooledRows are the rows of pooled_hours and pooled_usage that either the charge runs or the
// closes of a cluster have stored.
type PooledRows struct {
	ClusterID string
	Closed    bool
}

func (r PooledRows) query(purpose, sql string, hours Hours, namespaces []string) Query {
	return NewQuery(purpose, sql, pgx.StrictNamedArgs{
		"cluster_id": r.ClusterID, "closed": r.Closed, "first_hour": hours.First, "end_hour": hours.End, "namespaces": namespaces,
	})
}

// Digests returns the counted hours of some namespaces, without their usage.
func (r PooledRows) Digests(ctx context.Context, db DB, hours Hours, namespaces []string) (map[PooledKey]PooledHour, error) {
	all := map[PooledKey]PooledHour{}
	q := r.query("read the counted hours of pools", "SELECT hour, namespace, digest FROM pooled_hours"+sqlFile("pooled_rows"), hours, namespaces)
	return all, Each(ctx, db, q, func(h *PooledHour) error {
		h.Hour = h.Hour.UTC()
		all[h.PooledKey] = *h
		return nil
	})
}

// Hours is Digests with the usage.
func (r PooledRows) Hours(ctx context.Context, db DB, hours Hours, namespaces []string) (map[PooledKey]PooledHour, error) {
	all, err := r.Digests(ctx, db, hours, namespaces)
	if err != nil {
		return nil, err
	}
	const sql = "SELECT hour, namespace, source, reason, pricebook_id AS book_id, quantity FROM pooled_usage"
	usage, err := All[pool.Usage](ctx, db, r.query("read the usage of pools", sql+sqlFile("pooled_rows"), hours, namespaces))
	if err != nil {
		return nil, err
	}
	for _, u := range usage {
		u.Hour = u.Hour.UTC()
		key := PooledKey{Hour: u.Hour, Namespace: u.Namespace}
		h := all[key]
		h.Usage = append(h.Usage, u)
		all[key] = h
	}
	return all, nil
}

// Sums returns the usage of some namespaces by source, reason and PriceBook, each with its first hour. With
// hourly, no sum spans several hours.
func (r PooledRows) Sums(ctx context.Context, db DB, hours Hours, namespaces []string, hourly bool) ([]pool.Usage, error) {
	sql := "SELECT min(hour) AS hour, source, reason, pricebook_id AS book_id, sum(quantity) AS quantity FROM pooled_usage" +
		sqlFile("pooled_rows") + " GROUP BY source, reason, pricebook_id"
	if hourly {
		sql += ", pooled_usage.hour"
	}
	return All[pool.Usage](ctx, db, r.query("add up the usage of a pool", sql, hours, namespaces))
}

// Span returns the first and the last counted hour of some namespaces, or zero times.
func (r PooledRows) Span(ctx context.Context, db DB, hours Hours, namespaces []string) (first, last time.Time, err error) {
	const sql = "SELECT min(hour) AS first, max(hour) AS last FROM pooled_hours"
	span, err := One[struct{ First, Last time.Time }](ctx, db, r.query("read the counted hours of a pool", sql+sqlFile("pooled_rows"), hours, namespaces))
	return span.First, span.Last, err
}

// Store adds hours, or replaces them. The caller must exclude concurrent calls.
func (r PooledRows) Store(ctx context.Context, tx pgx.Tx, counted []PooledHour) error {
	if len(counted) == 0 {
		return nil
	}
	var (
		starts       []time.Time
		namespaces   []string
		hours, usage [][]any
	)
	for _, h := range counted {
		starts = append(starts, h.Hour)
		namespaces = append(namespaces, h.Namespace)
		hours = append(hours, []any{r.ClusterID, r.Closed, h.Hour, h.Namespace, h.Digest})
		for _, u := range h.Usage {
			usage = append(usage, []any{r.ClusterID, r.Closed, h.Hour, h.Namespace, string(u.Source), string(u.Reason), u.BookID, truncatedNumeric(u.Quantity)})
		}
	}
	args := pgx.StrictNamedArgs{"cluster_id": r.ClusterID, "closed": r.Closed, "hours": starts, "namespaces": namespaces}
	if err := exec(ctx, tx, NewQuery("replace the usage of pools", sqlFile("replace_pooled_hours"), args)); err != nil {
		return err
	}
	if err := insert(ctx, tx, "pooled_hours", "cluster_id closed hour namespace digest", hours...); err != nil {
		return err
	}
	return insert(ctx, tx, "pooled_usage", "cluster_id closed hour namespace source reason pricebook_id quantity", usage...)
}

// DeleteOpenPooledHours deletes what charge runs have stored for the hours before end.
func DeleteOpenPooledHours(ctx context.Context, db DB, clusterID string, end time.Time) error {
	return exec(ctx, db, NewQuery("delete the usage of closed pools", sqlFile("delete_open_pooled_hours"), pgx.StrictNamedArgs{"cluster_id": clusterID, "end_hour": end}))
}

// ExpirePooledHours deletes the hours that nothing can use after retention has dropped their month.
func ExpirePooledHours(ctx context.Context, db DB, clusterID string) error {
	return exec(ctx, db, NewQuery("delete the expired usage of pools", sqlFile("expire_pooled_hours"), pgx.StrictNamedArgs{"cluster_id": clusterID}))
}

// ReadNamespaceHours is [ReadNamespaceTotals] for some namespaces, with separate totals for each hour.
func ReadNamespaceHours(ctx context.Context, tx pgx.Tx, q UsageQuery, namespaces []string, visit func(Usage)) error {
	q.TotalsFor = Hours{First: q.First, End: q.End}
	args := SourceFilter{Namespaces: namespaces}.addTo(q.args(true), q.TotalsFor)
	args["by_hour"] = true
	return eachUsage(ctx, tx, NewQuery("read usage", sqlFile("namespace_hours"), args), visit)
}
