// Package bench runs benchmarks and reports their results.
//
// Absolute timings vary between machines, so each goal is a ratio: a measured
// value divided by a fixed budget or by a baseline from the same run. Subpackages
// define the goals, and cmd/bench runs them.
package bench

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"time"
)

// A Goal is a benchmark with a target.
type Goal struct {
	ID    string // As in docs/performance.md, such as "P1".
	Title string

	// Ratio describes the numerator and the denominator.
	Ratio string

	// Target is the minimum ratio, or the maximum if AtMost is set.
	Target float64
	AtMost bool

	// Run takes the measurement and logs progress to env.Progress.
	Run func(ctx context.Context, env *Env) (Measurement, error)
}

// Env is the configuration shared by all goals.
type Env struct {
	// PostgresDSN is the server on which goals create their databases.
	PostgresDSN string

	// Scale multiplies the workload sizes.
	Scale float64

	// ProfileDir receives a CPU profile of each provider process, unless it is empty.
	ProfileDir string

	Progress io.Writer

	cleanups []func()
	dir      string
}

// Cleanup registers a function that [Run] calls after the last goal, to release
// what several goals share.
func (e *Env) Cleanup(f func()) { e.cleanups = append(e.cleanups, f) }

// TempDir returns a directory that all goals share. [Run] removes it.
func (e *Env) TempDir() (string, error) {
	if e.dir != "" {
		return e.dir, nil
	}
	dir, err := os.MkdirTemp("", "bench-")
	if err != nil {
		return "", fmt.Errorf("cannot create a temporary directory: %w", err)
	}
	e.dir = dir
	e.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			e.Logf("cannot remove %s: %v", dir, err)
		}
		e.dir = ""
	})
	return dir, nil
}

// Shared lets several goals report one measurement. The first call runs measure.
func Shared[T any](measure func(context.Context, *Env) (T, error)) func(context.Context, *Env) (T, error) {
	var (
		once   sync.Once
		result T
		err    error
	)
	return func(ctx context.Context, env *Env) (T, error) {
		once.Do(func() { result, err = measure(ctx, env) })
		return result, err
	}
}

// From returns a Goal.Run that reads its measurement from a [Shared] result.
func From[T any](shared func(context.Context, *Env) (T, error), read func(T) Measurement) func(context.Context, *Env) (Measurement, error) {
	return func(ctx context.Context, env *Env) (Measurement, error) {
		result, err := shared(ctx, env)
		if err != nil {
			return Measurement{}, err
		}
		return read(result), nil
	}
}

// Scaled returns size multiplied by the scale, and at least 1.
func (e *Env) Scaled(size int) int { return max(1, int(float64(size)*e.Scale)) }

// Sizes scales a list of ascending sizes and removes duplicates.
func (e *Env) Sizes(sizes []int) []int {
	scaled := make([]int, 0, len(sizes))
	for _, size := range sizes {
		scaled = append(scaled, e.Scaled(size))
	}
	return slices.Compact(scaled)
}

// Logf reports progress.
func (e *Env) Logf(format string, args ...any) { fmt.Fprintf(e.Progress, "   "+format+"\n", args...) }

// A Measurement is the outcome of running a goal.
type Measurement struct {
	Value    float64 `json:"value"`
	Baseline float64 `json:"limit"` // A reference measurement or a fixed budget.
	Unit     string  `json:"unit"`

	// Notes are additional lines for the report.
	Notes []string `json:"notes,omitempty"`

	// Curve is set by goals that measure scaling.
	Curve *Curve `json:"curve,omitempty"`

	// Related are further rows of the [SizingTable], which have no target.
	Related []Curve `json:"related,omitempty"`
}

// Ratio returns the value divided by the baseline.
func (m Measurement) Ratio() float64 { return m.Value / m.Baseline }

// A Result is a goal's entry in the report.
type Result struct {
	ID          string        `json:"id"`
	Title       string        `json:"title"`
	Definition  string        `json:"means"` // Copied from Goal.Ratio.
	Measurement Measurement   `json:"measure"`
	Ratio       float64       `json:"ratio"`
	Target      float64       `json:"must"`
	AtMost      bool          `json:"atMost"`
	Pass        bool          `json:"pass"`
	Took        time.Duration `json:"tookNanoseconds"`
	Err         string        `json:"error,omitempty"`
}

// Meets reports whether ratio meets the target.
func (g Goal) Meets(ratio float64) bool {
	if g.AtMost {
		return ratio <= g.Target
	}
	return ratio >= g.Target
}

// Run runs the goals sequentially, so that they do not compete for resources. A
// goal that returns an error does not pass.
func Run(ctx context.Context, env *Env, goals []Goal, now func() time.Time) []Result {
	results := make([]Result, 0, len(goals))
	for _, g := range goals {
		fmt.Fprintf(env.Progress, "== %s %s\n", g.ID, g.Title)
		start := now()
		m, err := g.Run(ctx, env)
		r := Result{ID: g.ID, Title: g.Title, Definition: g.Ratio, Measurement: m, Target: g.Target, AtMost: g.AtMost, Took: now().Sub(start)}
		if err != nil {
			r.Err = err.Error()
		} else {
			r.Ratio = m.Ratio()
			r.Pass = g.Meets(r.Ratio)
		}
		fmt.Fprintf(env.Progress, "   %s\n", &r)
		results = append(results, r)
	}
	for _, cleanup := range slices.Backward(env.cleanups) {
		cleanup()
	}
	env.cleanups = nil
	return results
}

// String formats the result on one line.
func (r *Result) String() string {
	if r.Err != "" {
		return fmt.Sprintf("%s: could not be measured: %s", r.ID, r.Err)
	}
	return fmt.Sprintf("%s: %s / %s %s = %s (target %s): %s",
		r.ID, formatNumber(r.Measurement.Value), formatNumber(r.Measurement.Baseline), r.Measurement.Unit, formatNumber(r.Ratio), r.bound(), r.verdict())
}
