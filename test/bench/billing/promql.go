package billing

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"time"

	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
	"github.com/provider-finops/provider-finops/test/bench"
)

// costQuery prices a month of one sample per minute at the rates of objects.sql.
const costQuery = `(sum_over_time(namespace:cpu_cores:sum[31d]) * 0.031 + sum_over_time(namespace:memory_bytes:sum[31d]) / 2^30 * 0.0042) / 60`

// promQLDuration compares the bill by namespace with the faster of two runs of costQuery.
func promQLDuration(ctx context.Context, f *fixture) (m bench.Measurement, _ error) {
	if err := f.backfill(ctx); err != nil {
		return m, fmt.Errorf("cannot backfill Prometheus: %w", err)
	}
	server, err := f.startPrometheus(ctx)
	if err != nil {
		return m, err
	}
	defer server.Stop()
	var costs map[string]float64
	baseline := time.Duration(math.MaxInt64)
	for range 2 {
		start := time.Now()
		if costs, err = queryCosts(ctx, server.URL); err != nil {
			return m, err
		}
		baseline = min(baseline, time.Since(start))
	}
	stats, result, err := f.bill(ctx, monthByNamespace)
	if err != nil {
		return m, err
	}
	return duration(stats, baseline), f.compareCosts(result, costs)
}

// compareCosts allows for the rounding of each charge, which loses less than a micro.
func (f *fixture) compareCosts(bill billResult, costs map[string]float64) error {
	members := map[string]int64{}
	for n := range f.size {
		members[fmt.Sprint("team-", n/10)]++
	}
	for _, item := range bill.Items {
		namespace := item.Keys["namespace"]
		usage := item.Total.Micros - members[namespace]*hours*feeMicros
		if math.Abs(costs[namespace]*1e6-float64(usage)) > float64(members[namespace]*chargesEach) {
			return fmt.Errorf("the plugin bills %d micros for the usage of namespace %s, but Prometheus gives %f EUR", usage, namespace, costs[namespace])
		}
	}
	return nil
}

// queryCosts returns the month's cost in euros by namespace.
func queryCosts(ctx context.Context, server string) (map[string]float64, error) {
	form := url.Values{"query": {costQuery}, "time": {monthStart.AddDate(0, 1, 0).Format(time.RFC3339)}}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, server+"/api/v1/query?"+form.Encode(), nil)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	var body struct {
		Error string `json:"error"`
		Data  struct {
			Result []struct {
				Metric map[string]string `json:"metric"`
				Value  [2]json.Number    `json:"value"`
			} `json:"result"`
		} `json:"data"`
	}
	if err := errors.Join(json.NewDecoder(response.Body).Decode(&body), response.Body.Close()); err != nil {
		return nil, fmt.Errorf("cannot read the response of Prometheus: %w", err)
	}
	if body.Error != "" {
		return nil, fmt.Errorf("cannot query Prometheus: %s", body.Error)
	}
	costs := map[string]float64{}
	for _, sample := range body.Data.Result {
		if costs[sample.Metric["namespace"]], err = sample.Value[1].Float64(); err != nil {
			return nil, err
		}
	}
	return costs, nil
}

func (f *fixture) startPrometheus(ctx context.Context) (server *promtest.Server, _ error) {
	err := f.WithPromtest(ctx, func(t promtest.T) {
		server = promtest.Start(t, "--storage.tsdb.retention.time=10y", "--query.timeout=10m")
	})
	return server, err
}
