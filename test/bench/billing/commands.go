package billing

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

var (
	//go:embed sql/sums.sql
	sumsSQL string

	//go:embed sql/daily_sums.sql
	dailySumsSQL string

	//go:embed sql/reprice.sql
	repriceSQL string

	//go:embed prices.yaml
	prices []byte
)

// Values of bill --by.
const (
	asTree = ""
	byKeys = "tenant,meter"
	byDay  = "namespace,day"
)

// euros is a sum in the kubectl plugin's JSON output, in micros (millionths).
type euros struct {
	Micros int64 `json:"EUR,string"`
}

func (f *fixture) runJSON(ctx context.Context, result any, args ...string) (runner.Stats, error) {
	var out bytes.Buffer
	stats, err := f.run(ctx, &out, append(args, "-o", "json")...)
	if err != nil {
		return stats, err
	}
	return stats, json.Unmarshal(out.Bytes(), result)
}

func checkTotal(got, want int64) error {
	if got != want {
		return fmt.Errorf("the plugin reports a total of %d micros, but SQL gives %d", got, want)
	}
	return nil
}

// sumsBaseline times a plain SQL sum of the month, with which commands are compared.
func (f *fixture) sumsBaseline(ctx context.Context) (time.Duration, error) {
	return f.sums.get(func() (time.Duration, error) { return f.bestBaseline(ctx, sumsSQL) })
}

// bill times "kubectl finops bill" once per grouping and checks its total.
func (f *fixture) bill(ctx context.Context, by string) (runner.Stats, error) {
	return f.bills[by].get(func() (runner.Stats, error) {
		args := []string{"bill", "-A", "--period", month}
		if by != asTree {
			args = append(args, "--by", by)
		}
		var bill struct {
			Total euros `json:"total"`
		}
		stats, err := f.runJSON(ctx, &bill, args...)
		if err != nil {
			return stats, err
		}
		return stats, checkTotal(bill.Total.Micros, f.total)
	})
}

func billDuration(by string) measure {
	return func(ctx context.Context, f *fixture) (bench.Measurement, error) {
		stats, err := f.bill(ctx, by)
		if err != nil {
			return bench.Measurement{}, err
		}
		var baseline time.Duration
		if by == byDay {
			baseline, err = f.baseline(ctx, io.Discard, dailySumsSQL)
		} else {
			baseline, err = f.sumsBaseline(ctx)
		}
		return duration(stats, baseline, f.workload()), err
	}
}

// billMemory compares the highest peak memory of the bills with a budget of 128 MiB.
func billMemory(ctx context.Context, f *fixture) (bench.Measurement, error) {
	m := bench.Measurement{Baseline: 128, Unit: "MiB"}
	for by := range f.bills {
		stats, err := f.bill(ctx, by)
		if err != nil {
			return m, err
		}
		m.Value = max(m.Value, stats.Memory.MiB())
	}
	return m, nil
}

// closeMonth times "kubectl finops close", which issues the month's invoices
// (statements), and checks their total.
func (f *fixture) closeMonth(ctx context.Context) (runner.Stats, error) {
	return f.closed.get(func() (runner.Stats, error) { return f.runClose(ctx, f.total) })
}

func (f *fixture) runClose(ctx context.Context, want int64) (runner.Stats, error) {
	var result struct {
		Statements []struct {
			Micros int64 `json:"exactMicros,string"`
		} `json:"statements"`
	}
	stats, err := f.runJSON(ctx, &result, "close", "--period", month)
	if err != nil {
		return stats, err
	}
	var total int64
	for _, s := range result.Statements {
		total += s.Micros
	}
	return stats, checkTotal(total, want)
}

func closeDuration(ctx context.Context, f *fixture) (bench.Measurement, error) {
	baseline, err := f.sumsBaseline(ctx)
	if err != nil {
		return bench.Measurement{}, err
	}
	stats, err := f.closeMonth(ctx)
	return duration(stats, baseline, f.workload()), err
}

// whatIfDuration compares "kubectl finops what-if", which recomputes the month at
// other prices, with one SQL query that prices the same usage.
func whatIfDuration(ctx context.Context, f *fixture) (bench.Measurement, error) {
	file := filepath.Join(f.Dir, "prices.yaml")
	if err := os.WriteFile(file, prices, 0o600); err != nil {
		return bench.Measurement{}, err
	}
	var total bytes.Buffer
	baseline, err := f.baseline(ctx, &total, "SELECT sum(cpu + ram) FROM ("+repriceSQL+") AS priced")
	if err != nil {
		return bench.Measurement{}, err
	}
	var want int64
	if _, err := fmt.Fscan(&total, &want); err != nil {
		return bench.Measurement{}, fmt.Errorf("cannot read the baseline's total: %w", err)
	}
	want += int64(f.size) * hours * 400_000 // The hourly fee of 0.40 is unchanged.
	var result struct {
		After euros `json:"after"`
	}
	stats, err := f.runJSON(ctx, &result, "what-if", "--period", month, "-f", file)
	if err != nil {
		return bench.Measurement{}, err
	}
	workload := fmt.Sprintf("%d Subscriptions with %d allocations", f.size, hours*f.size)
	return duration(stats, baseline, workload), checkTotal(result.After.Micros, want)
}
