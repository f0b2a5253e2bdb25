package meters

import (
	"context"
	"fmt"
	"math/rand/v2"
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
	nodes          = 500

	// loadBatch is the number of pods whose series are held in memory at once.
	loadBatch = 5000
)

// A fixture has one past hour of cAdvisor's series in Prometheus, one for each pod.
type fixture struct {
	*runner.Runner

	prometheus *promtest.Server
	kubeconfig string
	hour       time.Time
	pods       int
}

func newFixture(ctx context.Context, env *bench.Env) (*fixture, error) {
	r, err := runner.New(ctx, env, "meters")
	if err != nil {
		return nil, err
	}
	env.Cleanup(r.Close)
	f := &fixture{Runner: r, hour: time.Now().UTC().Truncate(time.Hour).Add(-3 * time.Hour), pods: env.Scaled(pods)}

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
	return f, f.WithPromtest(ctx, func(t promtest.T) {
		f.prometheus = promtest.Start(t, "--query.timeout=10m")
		f.load(t)
	})
}

// load stores the series, with a margin on both sides of the hour, in which the collector looks
// for evidence. The values have nine decimals, as cAdvisor's do.
func (f *fixture) load(t promtest.T) {
	from := f.hour.Add(-series.Lead)
	to := f.hour.Add(time.Hour + series.Lead)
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
	healthy := promtest.Constant(from, to, scrapeInterval, 1)

	f.Env.Logf("loading the series of %d pods", f.pods)
	var batch []promtest.Series
	for i := range f.pods {
		node := fmt.Sprintf("node-%03d", i%nodes)
		if i < nodes {
			batch = append(batch, promtest.Series{Name: "up", Labels: map[string]string{"job": "kubelet", "instance": node}, Samples: healthy})
		}
		labels := map[string]string{
			"job": "kubelet", "instance": node,
			"namespace": fmt.Sprintf("tenant-%04d", i/50), "pod": fmt.Sprintf("service-%04d-7d9c8b6f5-%05d", i/10, i),
			"id": fmt.Sprintf("/kubepods/burstable/pod%016x%016x", random.Uint64(), i),
		}
		batch = append(batch,
			promtest.Series{Name: metric, Labels: labels, Samples: patterns[random.IntN(len(patterns))]},
			promtest.Series{Name: "container_start_time_seconds", Labels: labels, Samples: started})
		if (i+1)%loadBatch == 0 || i+1 == f.pods {
			f.prometheus.Load(t, batch...)
			batch = nil
		}
	}
}
