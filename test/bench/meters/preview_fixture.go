package meters

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

const (
	gib = 1 << 30

	// podHourMicros is the example price of a pod's requests, which exceed its use: one core,
	// 2 GiB of memory and 10 GiB of storage.
	podHourMicros = 31_000 + 2*4_200 + 10*150

	podsPerNode, podsPerNamespace = 50, 10
)

// A cluster has the series of cAdvisor and kube-state-metrics that the starter meters read,
// scraped every minute.
type cluster struct {
	*runner.Runner

	prometheus  *promtest.Server
	period      bill.Period
	pods, hours int
}

func newCluster(ctx context.Context, env *bench.Env, pods, hours int) (*cluster, error) {
	r, err := runner.NewPlugin(ctx, env, "preview")
	if err != nil {
		return nil, err
	}
	env.Cleanup(r.Close)
	end := time.Now().UTC().Truncate(time.Hour).Add(-2 * time.Hour)
	c := &cluster{Runner: r, pods: pods, hours: hours, period: bill.Period{From: end.Add(-time.Duration(hours) * time.Hour), To: end}}
	return c, r.WithPromtest(ctx, func(t promtest.T) {
		c.prometheus = promtest.Start(t, "--query.timeout=10m")
		c.load(t)
	})
}

func (c *cluster) load(t promtest.T) {
	c.Env.Logf("loading %d hours of %d pods", c.hours, c.pods)
	from := c.period.From.Add(-2*series.Lead + 17*time.Second)
	constant := func(value float64) []promtest.Sample {
		return promtest.Constant(from, c.period.To.Add(2*series.Trail), time.Minute, value)
	}
	one := constant(1)
	started := constant(float64(from.Unix() - 86400))
	memory := constant(2 * gib)
	storage := constant(10 * gib)
	random := rand.New(rand.NewPCG(1, 1))

	var batch []promtest.Series
	add := func(name string, samples []promtest.Sample, common map[string]string, more ...string) {
		labels := maps.Clone(common)
		for i := 0; i+1 < len(more); i += 2 {
			labels[more[i]] = more[i+1]
		}
		batch = append(batch, promtest.Series{Name: name, Labels: labels, Samples: samples})
	}
	add("up", one, map[string]string{"job": "kube-state-metrics", "instance": "state"})
	for i := range c.pods {
		node := fmt.Sprintf("node-%03d", i/podsPerNode)
		namespace := fmt.Sprintf("tenant-%04d", i/podsPerNamespace)
		pod := fmt.Sprintf("service-7d9c8b6f5-%05d", i)
		if i%podsPerNode == 0 {
			add("up", one, map[string]string{"job": "kubelet", "instance": node})
		}
		cpu, workingSet := usage(random, one)
		cgroup := map[string]string{"job": "kubelet", "instance": node, "namespace": namespace, "pod": pod, "id": fmt.Sprintf("/kubepods/burstable/pod%032x", i)}
		add(metric, cpu, cgroup)
		add("container_memory_working_set_bytes", workingSet, cgroup)
		add("container_start_time_seconds", started, cgroup)

		state := map[string]string{"job": "kube-state-metrics", "instance": "state", "namespace": namespace}
		add("kube_pod_status_phase", one, state, "pod", pod, "uid", pod, "phase", "Running")
		add("kube_pod_container_resource_requests", one, state, "pod", pod, "uid", pod, "container", "main", "resource", "cpu")
		add("kube_pod_container_resource_requests", memory, state, "pod", pod, "uid", pod, "container", "main", "resource", "memory")
		add("kube_persistentvolumeclaim_resource_requests_storage_bytes", storage, state, "persistentvolumeclaim", pod)
		add("kube_persistentvolumeclaim_status_phase", one, state, "persistentvolumeclaim", pod, "phase", "Bound")
		add("kube_persistentvolumeclaim_info", one, state, "persistentvolumeclaim", pod, "storageclass", "ssd")
		if (i+1)%podsPerNamespace == 0 || i+1 == c.pods {
			c.prometheus.Load(t, batch...)
			batch = nil
		}
	}
}

// usage returns a pod's CPU time, with nine decimals, and its working set, at the times of like.
func usage(random *rand.Rand, like []promtest.Sample) (cpu, workingSet []promtest.Sample) {
	nanoseconds := random.Int64N(1e13)
	for _, s := range like {
		nanoseconds += 1e10 + random.Int64N(1e10)
		cpu = append(cpu, promtest.Sample{Time: s.Time, Value: float64(nanoseconds) / 1e9})
		workingSet = append(workingSet, promtest.Sample{Time: s.Time, Value: float64(gib + 4096*random.Int64N(1e4))})
	}
	return cpu, workingSet
}
