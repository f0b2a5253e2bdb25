package meters

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/memapi"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

const (
	metric         = "container_cpu_usage_seconds_total"
	scrapeInterval = 30 * time.Second
)

// A fixture has one past hour of cAdvisor's series in Prometheus, one for each pod.
type fixture struct {
	*runner.Runner

	prometheus *promtest.Server
	kubeconfig string
	hour       time.Time
	loaded     int // Shards.
}

// host lets promtest run outside a test. A failure is a panic, which try recovers.
type host struct {
	*runner.Runner

	context func() context.Context
}

type fatal struct{ err error }

func (h host) Cleanup(f func())                { h.Env.Cleanup(f) }
func (h host) Context() context.Context        { return h.context() }
func (h host) TempDir() string                 { return h.Dir }
func (host) Helper()                           {}
func (host) Fatalf(format string, args ...any) { panic(fatal{fmt.Errorf(format, args...)}) }

func (f *fixture) try(ctx context.Context, do func(promtest.T)) (err error) {
	defer func() {
		switch failure := recover().(type) {
		case nil:
		case fatal:
			err = failure.err
		default:
			panic(failure)
		}
	}()
	do(host{f.Runner, func() context.Context { return ctx }})
	return nil
}

func newFixture(ctx context.Context, env *bench.Env) (*fixture, error) {
	r, err := runner.New(ctx, env, "meters")
	if err != nil {
		return nil, err
	}
	env.Cleanup(r.Close)
	f := &fixture{Runner: r, hour: time.Now().UTC().Truncate(time.Hour).Add(-2 * time.Hour)}

	api := memapi.Start(memapi.ProviderResources...)
	env.Cleanup(api.Close)
	job := &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Namespace: "finops", Name: "meters"}}
	job.SetGroupVersionKind(v1alpha1.CostJobGroupVersionKind)
	if err := api.Add("costjobs", job); err != nil {
		return nil, err
	}
	if f.kubeconfig, err = r.Kubeconfig(api.URL()); err != nil {
		return nil, err
	}
	return f, f.try(ctx, func(t promtest.T) {
		f.prometheus = promtest.Start(t, "--query.timeout=10m")
		f.prometheus.Load(t, promtest.Up("kubelet", f.hour, f.hour.Add(time.Hour)))
	})
}

func (f *fixture) series(shards int) int { return shards * f.Env.Scaled(shardSeries) }

// load adds the shards up to n. The values have nine decimals, as cAdvisor's do.
func (f *fixture) load(ctx context.Context, n int) error {
	from, to := f.hour.Add(-series.Lead), f.hour.Add(time.Hour)
	random := rand.New(rand.NewPCG(1, 1))
	patterns := make([][]promtest.Sample, 1000)
	for i := range patterns {
		patterns[i] = promtest.Constant(from.Add(time.Duration(random.Int64N(int64(scrapeInterval)))), to, scrapeInterval, 0)
		nanoseconds := random.Int64N(1e14)
		for j := range patterns[i] {
			nanoseconds += random.Int64N(1e10)
			patterns[i][j].Value = float64(nanoseconds) / 1e9
		}
	}
	started := promtest.Constant(from, to, scrapeInterval, float64(from.Unix()-86400))

	return f.try(ctx, func(t promtest.T) {
		for ; f.loaded < n; f.loaded++ {
			f.Env.Logf("loading series %d to %d", f.series(f.loaded)+1, f.series(f.loaded+1))
			var all []promtest.Series
			for i := f.series(f.loaded); i < f.series(f.loaded+1); i++ {
				labels := map[string]string{
					"job": "kubelet", "instance": fmt.Sprintf("node-%03d", i%500), "name": strconv.Itoa(f.loaded),
					"namespace": fmt.Sprintf("tenant-%04d", i/50), "pod": fmt.Sprintf("service-%04d-7d9c8b6f5-%05d", i/10, i),
					"id": fmt.Sprintf("/kubepods/burstable/pod%016x%016x", random.Uint64(), i),
				}
				all = append(all,
					promtest.Series{Name: metric, Labels: labels, Samples: patterns[random.IntN(len(patterns))]},
					promtest.Series{Name: "container_start_time_seconds", Labels: labels, Samples: started})
			}
			f.prometheus.Load(t, all...)
		}
	})
}

// selector returns the query for the first n shards. The label name holds the shard, because
// the default query for start times keeps its matcher.
func selector(n int) string { return fmt.Sprintf(`%s{name=~"[0-%d]"}`, metric, n-1) }
