package billing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/billing/audit"
	queries "github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/aggregationtest"
	"github.com/provider-finops/provider-finops/test/bench"
)

const (
	apiNamespace = "team-0"
	apiSamples   = 21
	// apiAllowance covers what does not grow with the bill: proxying and authorization.
	apiAllowance = 50 * time.Millisecond
)

// apiDuration times one namespace's bill through a real kube-apiserver.
func apiDuration(ctx context.Context, f *fixture) (_ bench.Measurement, err error) {
	cluster, err := aggregationtest.Start(ctx, f.Dir, audit.Settings{Database: postgres.Config{DSN: f.pool.Config().ConnString()}, ClusterID: "bench"})
	if err != nil {
		return bench.Measurement{}, err
	}
	defer func() { err = errors.Join(err, cluster.Stop()) }()
	uids, want, err := f.bindNamespaces(ctx, cluster.Client)
	if err != nil {
		return bench.Measurement{}, err
	}
	api, err := api.NewClient(cluster.Config, []string{apiNamespace})
	if err != nil {
		return bench.Measurement{}, err
	}
	bareSum := strings.Replace(sumsSQL, " GROUP BY", " AND subscription_uid = ANY ('"+uids+"') GROUP BY", 1)
	requests := make([]time.Duration, apiSamples)
	sums := make([]time.Duration, apiSamples)
	for i := range apiSamples {
		if sums[i], err = f.baseline(ctx, io.Discard, bareSum); err != nil {
			return bench.Measurement{}, err
		}
		start := time.Now()
		got, err := api.Bill(ctx, queries.Query{Period: bill.MonthOf(monthStart).Period()})
		requests[i] = time.Since(start)
		if err := cmp.Or(err, checkTotal(int64(got.Total["EUR"]), want)); err != nil {
			return bench.Measurement{}, err
		}
	}
	slices.Sort(requests)
	slices.Sort(sums)
	sum := sums[apiSamples/2]
	return bench.Measurement{
		Value: requests[apiSamples/2].Seconds() * 1000, Baseline: (2*sum + apiAllowance).Seconds() * 1000, Unit: "ms",
		Notes: []string{fmt.Sprintf("%s, ten per namespace; medians of %d requests; the bare sum took %s", f.workload(), apiSamples, sum.Round(time.Millisecond))},
	}, nil
}

// bindNamespaces records every Subscription's namespace uid, as the controller does. It
// returns the uids in apiNamespace as an array literal, and their charges in micros.
func (f *fixture) bindNamespaces(ctx context.Context, c client.Client) (uids string, total int64, err error) {
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: apiNamespace}}
	if err := c.Create(ctx, namespace); err != nil {
		return "", 0, err
	}
	err = f.pool.QueryRow(ctx, `
		WITH bound AS (
		    INSERT INTO subscription_namespaces (cluster_id, subscription_uid, namespace_uid)
		    SELECT cluster_id, uid, CASE WHEN namespace = $1 THEN $2 ELSE md5(namespace) END::uuid FROM subscriptions
		)
		SELECT uids::text, (SELECT sum(amount_micros) FROM subscription_charges WHERE cluster_id = 'bench' AND subscription_uid = ANY (uids))
		  FROM (SELECT array_agg(uid) AS uids FROM subscriptions WHERE namespace = $1) AS selected`,
		apiNamespace, string(namespace.UID)).Scan(&uids, &total)
	return uids, total, err
}
