package meters

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/preview"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

const (
	previewPods   = 1000 // At scale 1, like previewHours.
	previewHours  = 7 * 24
	scalingHours  = 6
	previewMemory = 256 // MiB.
)

// PreviewGoals returns the benchmarks of kubectl finops preview.
func PreviewGoals() []bench.Goal {
	week := bench.Shared(previewWeek)
	return []bench.Goal{
		{
			ID: "P20", Title: "preview of seven days", Target: 1.3, AtMost: true,
			Ratio: "time for seven days of 1,000 pods / time to download the same queries, as many at once",
			Run:   bench.From(week, previewResult.speed),
		},
		{
			ID: "P21", Title: "memory of the preview", Target: 1, AtMost: true,
			Ratio: "peak anonymous memory for seven days of 1,000 pods / 256 MiB",
			Run:   bench.From(week, previewResult.memory),
		},
		{
			ID: "P22", Title: "scaling of the preview", Target: 1.2, AtMost: true,
			Ratio: "time for six hours of 10,000 pods / ten times that of 1,000 pods",
			Run:   previewScaling,
		},
	}
}

type previewResult struct {
	run      runner.Stats
	fetch    time.Duration
	requests int
}

func (r previewResult) speed() bench.Measurement {
	note := fmt.Sprintf("%d requests; the plugin used %.1f s of CPU", r.requests, r.run.CPU.Seconds())
	return bench.Measurement{Value: r.run.Wall.Seconds(), Baseline: r.fetch.Seconds(), Unit: "s", Notes: []string{note}}
}

func (r previewResult) memory() bench.Measurement {
	return bench.Measurement{Value: r.run.Memory.MiB(), Baseline: previewMemory, Unit: "MiB"}
}

// previewWeek records the queries, which also warms the server, and then times each side once.
func previewWeek(ctx context.Context, env *bench.Env) (r previewResult, _ error) {
	c, err := newCluster(ctx, env, env.Scaled(previewPods), min(max(env.Scaled(previewHours), scalingHours), previewHours))
	if err != nil {
		return r, err
	}
	defer c.prometheus.Stop()
	requests, err := record(c.prometheus.URL, func(proxy string) error {
		_, err := c.preview(ctx, proxy)
		return err
	})
	if err != nil {
		return r, err
	}
	r.requests = len(requests)
	if r.run, err = c.preview(ctx, c.prometheus.URL); err != nil {
		return r, err
	}
	r.fetch, err = download(ctx, c.prometheus.URL, requests, preview.InFlight)
	return r, err
}

func previewScaling(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
	const factor = 10
	small, err := fasterPreview(ctx, env, env.Scaled(previewPods))
	if err != nil {
		return bench.Measurement{}, err
	}
	large, err := fasterPreview(ctx, env, factor*env.Scaled(previewPods))
	if err != nil {
		return bench.Measurement{}, err
	}
	note := fmt.Sprintf("the plugin used %.1f s of CPU and %.0f MiB, and with a tenth of the pods %.1f s and %.0f MiB",
		large.CPU.Seconds(), large.Memory.MiB(), small.CPU.Seconds(), small.Memory.MiB())
	return bench.Measurement{Value: large.Wall.Seconds(), Baseline: factor * small.Wall.Seconds(), Unit: "s", Notes: []string{note}}, nil
}

// fasterPreview returns the faster of two runs.
func fasterPreview(ctx context.Context, env *bench.Env, pods int) (runner.Stats, error) {
	c, err := newCluster(ctx, env, pods, scalingHours)
	if err != nil {
		return runner.Stats{}, err
	}
	defer c.prometheus.Stop()
	best := runner.Stats{Wall: math.MaxInt64}
	for range 2 {
		stats, err := c.preview(ctx, c.prometheus.URL)
		if err != nil {
			return runner.Stats{}, err
		}
		if stats.Wall < best.Wall {
			best = stats
		}
	}
	return best, nil
}

// preview runs the plugin with its default meters and prices, and checks the total.
func (c *cluster) preview(ctx context.Context, prometheus string) (runner.Stats, error) {
	c.Env.Logf("previewing %d hours of %d pods", c.hours, c.pods)
	var out bytes.Buffer
	stats, err := c.Stream(ctx, &out, []string{"preview", "--period", c.period.Range(), "--prometheus-url", prometheus, "--prometheus-timeout=10m", "-o", "json"})
	if err != nil {
		return stats, err
	}
	var result struct {
		Total    bill.Sums `json:"total"`
		Warnings []string  `json:"warnings"`
	}
	if err := json.Unmarshal(out.Bytes(), &result); err != nil {
		return stats, fmt.Errorf("cannot read the preview: %w", err)
	}
	if want := bill.Micros(c.pods * c.hours * podHourMicros); result.Total["EUR"] != want {
		return stats, fmt.Errorf("the preview has a total of %d micros, want %d; warnings: %q", result.Total["EUR"], want, result.Warnings)
	}
	return stats, nil
}
