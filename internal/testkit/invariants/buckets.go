package invariants

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// buckets compares each entry of status.costs, the total of the current hour, day
// or month, with the sum of the charges in the database.
func (cfg Config) buckets(ctx context.Context) ([]string, error) {
	all, err := cfg.subscriptions(ctx)
	if err != nil {
		return nil, err
	}
	var found []string
	for i := range all {
		s := &all[i]
		// Skip costs that were not computed from the database.
		if c := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeCostsResolved); c == nil || c.Reason != v1alpha1.ReasonFromDB {
			continue
		}
		uid, err := postgres.OriginalUID(ctx, cfg.DB, cfg.Cluster, string(s.UID))
		if err != nil {
			return found, err
		}
		for _, b := range s.Status.Costs {
			want, err := cfg.sums(ctx, uid, b)
			if err != nil {
				return found, err
			}
			if got := formatBucket(b); got != want {
				found = append(found, fmt.Sprintf("ConsistentAmounts: the %s bucket of %s/%s starting at %s shows %s, but its rows sum to %s", b.Granularity, s.Namespace, s.Name, b.Start, got, want))
			}
		}
	}
	return found, nil
}

// sums returns the total and per-meter amounts of a bucket's rows, formatted like
// formatBucket.
func (cfg Config) sums(ctx context.Context, uid string, b v1alpha1.CostBucket) (string, error) {
	lines, err := cfg.queryStrings(ctx, `
SELECT coalesce(sum(amount), 0) || coalesce(string_agg(' ' || charge_source || '=' || amount, '' ORDER BY charge_source COLLATE "C"), '')
  FROM (SELECT split_part(charge_source, '/', 1) AS charge_source, sum(amount_micros) AS amount
          FROM subscription_charges
         WHERE cluster_id = $1 AND subscription_uid = $2 AND window_start >= $3 AND window_start < $4
         GROUP BY 1
        HAVING sum(amount_micros) > 0) AS by_source`, cfg.Cluster, uid, b.Start.Time, b.EndExclusive.Time)
	if err != nil {
		return "", err
	}
	return lines[0], nil
}

func formatBucket(b v1alpha1.CostBucket) string {
	parts := map[string]int64{}
	for _, m := range b.Breakdown {
		parts[string(m.Name)] += m.Current
	}
	words := []string{strconv.FormatInt(b.Current, 10)}
	for _, source := range slices.Sorted(maps.Keys(parts)) {
		if parts[source] != 0 {
			words = append(words, fmt.Sprintf("%s=%d", source, parts[source]))
		}
	}
	return strings.Join(words, " ")
}
