package billing

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

//go:embed sql/sums.sql
var sumsSQL string

// A billQuery is the arguments of "kubectl finops bill" and the shape of its result.
type billQuery struct {
	args  []string
	days  int64 // Each has the same charges.
	items int   // Per namespace, or 0 for one per Subscription.
}

var (
	monthAsTree      = billQuery{days: 31}
	monthByAccount   = billQuery{args: []string{"--by", "account,meter"}, days: 31, items: 3}
	monthByDay       = billQuery{args: []string{"--by", "namespace,day"}, days: 31, items: 31}
	monthByNamespace = billQuery{args: []string{"--by", "namespace"}, days: 31, items: 1}
	yearByAccount    = billQuery{args: []string{"--by", "account", "--months", "12"}, days: 365, items: 12}
)

type billResult struct {
	Total euros `json:"total"`
	Items []struct {
		Keys  map[string]string `json:"keys"`
		Total euros             `json:"total"`
	} `json:"items"`
}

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

// bill returns the faster of two runs of "kubectl finops bill". It checks the total and the number of items.
func (f *fixture) bill(ctx context.Context, q billQuery) (best runner.Stats, result billResult, _ error) {
	for range 2 {
		stats, err := f.runJSON(ctx, &result, append([]string{"bill", "-A", "--period", month}, q.args...)...)
		if err := cmp.Or(err, checkTotal(result.Total.Micros, f.total/31*q.days)); err != nil {
			return best, result, err
		}
		if best.Wall == 0 || stats.Wall < best.Wall {
			best = stats
		}
	}
	if want := cmp.Or(q.items*f.namespaces(), f.size); len(result.Items) != want {
		return best, result, fmt.Errorf("the bill has %d items, want %d", len(result.Items), want)
	}
	return best, result, nil
}

func billDuration(q billQuery) measure {
	return func(ctx context.Context, f *fixture) (bench.Measurement, error) {
		baseline, err := f.sumsBaseline(ctx)
		if err != nil {
			return bench.Measurement{}, err
		}
		stats, _, err := f.bill(ctx, q)
		if err != nil {
			return bench.Measurement{}, err
		}
		return duration(stats, baseline), nil
	}
}

// closeMonth times "kubectl finops close", which issues the month's invoices
// (statements), and checks their total.
func (f *fixture) closeMonth(ctx context.Context) (runner.Stats, error) {
	return f.closed.get(func() (runner.Stats, error) { return f.runClose(ctx) })
}

func (f *fixture) runClose(ctx context.Context) (runner.Stats, error) {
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
	return stats, checkTotal(total, f.total)
}

func closeDuration(ctx context.Context, f *fixture) (bench.Measurement, error) {
	baseline, err := f.sumsBaseline(ctx)
	if err != nil {
		return bench.Measurement{}, err
	}
	stats, err := f.closeMonth(ctx)
	if err != nil {
		return bench.Measurement{}, err
	}
	return duration(stats, baseline), nil
}
