// Package meters benchmarks what reads custom meters from a real Prometheus: the collector, up
// to the commit in PostgreSQL, and kubectl finops preview.
package meters

import (
	"context"
	"fmt"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/test/bench"
)

const (
	pods        = 50_000 // At scale 1.
	memoryLimit = 128    // MiB.
)

// Goals returns the benchmarks, which share one measurement.
func Goals() []bench.Goal {
	shared := bench.Shared(measure)
	speed := func(id string, kind meter.Kind) bench.Goal {
		return bench.Goal{
			ID: id, Title: fmt.Sprintf("collection of a custom meter (%s)", kind), Target: 1.3, AtMost: true,
			Ratio: "time for an hour of 50,000 series / time to download the same queries, plus a plain COPY of the same rows",
			Run:   bench.From(shared, func(all results) bench.Measurement { return all[kind].speed() }),
		}
	}
	return []bench.Goal{
		speed("P16", meter.Gauge),
		speed("P17", meter.Counter),
		{
			ID: "P18", Title: "memory of the meter collector", Target: 1, AtMost: true,
			Ratio: "peak anonymous memory for an hour of 50,000 series, gauge or counter / 128 MiB",
			Run:   bench.From(shared, results.memory),
		},
	}
}

type results map[meter.Kind]*result

func measure(ctx context.Context, env *bench.Env) (results, error) {
	f, err := newFixture(ctx, env)
	if err != nil {
		return nil, err
	}
	defer f.prometheus.Stop() // Later goals need its memory.

	all := results{}
	for _, kind := range []meter.Kind{meter.Gauge, meter.Counter} {
		if all[kind], err = f.compare(ctx, kind); err != nil {
			return nil, err
		}
	}
	return all, nil
}

func (r *result) speed() bench.Measurement {
	note := fmt.Sprintf("download %.2f s, COPY %.2f s; the collector used %.2f s of CPU; a row takes %d bytes",
		r.fetch.Seconds(), r.copy.Seconds(), r.run.CPU.Seconds(), r.rowBytes)
	return bench.Measurement{Value: r.run.Wall.Seconds(), Baseline: (r.fetch + r.copy).Seconds(), Unit: "s", Notes: []string{note}}
}

func (all results) memory() bench.Measurement {
	gauge := all[meter.Gauge].run.Memory.MiB()
	counter := all[meter.Counter].run.Memory.MiB()
	return bench.Measurement{
		Value: max(gauge, counter), Baseline: memoryLimit, Unit: "MiB",
		Notes: []string{fmt.Sprintf("gauge %.0f MiB, counter %.0f MiB", gauge, counter)},
	}
}
