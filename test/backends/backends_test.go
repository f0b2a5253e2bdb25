// Package backends_test measures one table of test cases on each backend that can run locally.
package backends_test

import (
	"errors"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

// backends start a server with the series, and return its URL.
var backends = map[string]func(*testing.T, []promtest.Series) string{
	"Prometheus2": func(t *testing.T, all []promtest.Series) string { t.Helper(); return load(t, promtest.Start(t), all) },
	"Prometheus3": func(t *testing.T, all []promtest.Series) string { t.Helper(); return load(t, promtest.Start3(t), all) },
	"VictoriaMetrics": func(t *testing.T, all []promtest.Series) string {
		t.Helper()
		return promtest.VictoriaMetrics(t, all...)
	},
	"Thanos": func(t *testing.T, all []promtest.Series) string {
		t.Helper()
		return promtest.Thanos(t, ofReplica(all, "a"), ofReplica(all, "b"))
	},
}

func load(t *testing.T, s *promtest.Server, all []promtest.Series) string {
	t.Helper()
	s.Load(t, all...)
	return s.URL
}

// ofReplica returns what one replica has scraped: the series without prometheus_replica, and its own.
func ofReplica(all []promtest.Series, name string) []promtest.Series {
	var own []promtest.Series
	for _, s := range all {
		if replica := s.Labels["prometheus_replica"]; replica == "" || replica == name {
			own = append(own, with(s, "prometheus_replica", ""))
		}
	}
	return own
}

// hourOf keeps the test cases further apart than a meter looks back.
func hourOf(i int) time.Time {
	return time.Date(2025, 1, 1, 9, 0, 0, 0, time.UTC).Add(time.Duration(i) * 2 * series.Lookback)
}

func TestConformanceBackends(t *testing.T) {
	cases := slices.Concat(cleanCases(), fallCases(), churnCases(), copyCases(), tenantCases())
	all := []promtest.Series{promtest.Up("oldest", hourOf(-1), hourOf(-1))}
	for i, tc := range cases {
		for _, s := range tc.series {
			all = append(all, shifted(s, hourOf(i).Sub(origin)))
		}
	}
	outageHour := hourOf(len(cases) + 1)
	for _, s := range outageSeries() {
		all = append(all, shifted(s, outageHour.Sub(origin)))
	}
	for _, name := range slices.Sorted(maps.Keys(backends)) {
		t.Run(name, func(t *testing.T) {
			client, err := prometheus.New(prometheus.Config{URL: backends[name](t, all)})
			if err != nil {
				t.Fatal(err)
			}
			for i, tc := range cases {
				t.Run(tc.name, func(t *testing.T) { tc.check(t, client, hourOf(i)) })
			}
			t.Run("Outages", func(t *testing.T) { checkOutages(t, client, outageHour) })
			if name == "Thanos" {
				t.Run("Unmerged", func(t *testing.T) { checkUnmerged(t, client) })
			}
			t.Run("SyntaxError", func(t *testing.T) {
				q := prometheus.Query{Expr: "sum(" + strings.Repeat("held + ", 100), End: hourOf(0)}
				if err := client.Each(t.Context(), q, func(*series.Series) error { return nil }); !errors.Is(err, prometheus.ErrQuery) {
					t.Errorf("got %v, want a rejected query", err)
				}
			})
		})
	}
}

// checkUnmerged is needed because the rules for counters also repair most merged series.
func checkUnmerged(t *testing.T, source measure.Source) {
	t.Helper()
	var got []string
	err := source.Each(t.Context(), prometheus.Query{Expr: "up[1m]", End: hourOf(-1), Raw: true}, func(s *series.Series) error {
		got = append(got, s.Labels.String())
		return nil
	})
	slices.Sort(got)
	want := []string{`up{__replica__="ha_member=m0,replica=r0", job="oldest"}`, `up{__replica__="ha_member=m1,replica=r1", job="oldest"}`}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

// A testCase has series around the hour that starts at origin. An increase belongs to the hour of
// its later sample, so with a scrape at origin the hour has the usage from second -30 to 3570.
type testCase struct {
	name   string
	meter  series.Definition
	series []promtest.Series

	// used is what each namespace consumed, in the meter's unit. No more may be billed.
	used map[string]float64

	// slack is how much less may be billed without a doubt.
	slack float64

	// doubtful namespaces may be billed any lower amount if they have a doubt. Others must have none.
	doubtful []string
}

func (tc *testCase) check(t *testing.T, source measure.Source, hour time.Time) {
	t.Helper()
	const rounding = 1e-6
	billed := map[string]float64{}
	m := measure.Meter{Definition: &tc.meter, Source: source, Timeout: time.Minute}
	summary, err := m.Usage(t.Context(), series.Elapsed(hour, hour.Add(2*time.Hour)), nil, func(r *series.Row) error {
		billed[r.Namespace] += r.Total.Float64() / tc.meter.SumPerUnit().Float64()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	held := map[string]bool{}
	for _, d := range summary.Doubts {
		held[d.Namespace] = true
		if !slices.Contains(tc.doubtful, d.Namespace) {
			t.Errorf("unexpected doubt: %+v", d)
		}
	}
	t.Logf("billed %v, held %v", billed, held)
	for namespace, amount := range billed {
		if amount > tc.used[namespace]+rounding || math.IsNaN(amount) {
			t.Errorf("%s is billed %v, but used only %v", namespace, amount, tc.used[namespace])
		}
	}
	for namespace, used := range tc.used {
		if billed[namespace] < used-tc.slack-rounding && !held[namespace] {
			t.Errorf("%s is billed %v without a doubt, but used %v", namespace, billed[namespace], used)
		}
	}
}
