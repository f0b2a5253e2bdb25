// Package countertest derives the samples of counters from known consumption.
package countertest

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"time"
)

// A Sample is a counter's value in thousandths, which floats print exactly.
type Sample struct {
	Time    time.Time
	Arrival time.Time // When Prometheus has it.
	Milli   int64
	Started time.Time // Of the process.
	Stale   bool      // The scrape failed, so there is a staleness marker instead.
}

// A Series is what one scraper saw of a workload.
type Series struct {
	Labels  map[string]string
	Samples []Sample
}

// A Workload is one process, with restarts, in a namespace of its own.
type Workload struct {
	Namespace string
	Series    []Series

	// Observed is the consumption up to the last sample of each run of the process, in
	// thousandths. No sample shows more.
	Observed int64

	// Interval is the consumption in a minute, the longest scrape interval, and Consumed the total.
	Interval, Consumed int64

	Faults []Fault

	// HasStart says that the start times are exported. Replicas differ in the label "replica".
	HasStart, Resets, Gaps, Replicas, Relabelled, Late bool
}

// Certain reports whether the samples leave no doubt about the consumption.
func (w *Workload) Certain() bool { return w.HasStart && !w.Relabelled && (!w.Resets || !w.Gaps) }

func (w *Workload) String() string {
	return fmt.Sprintf("%s (start times %t, resets %t, gaps %t, replicas %t, relabelled %t, late %t, faults %q)",
		w.Namespace, w.HasStart, w.Resets, w.Gaps, w.Replicas, w.Relabelled, w.Late, w.Faults)
}

type generator struct {
	*rand.Rand

	born, died time.Time
	starts     []time.Time
	rate       int64 // Thousandths per second.
	observed   map[time.Time]int64
}

func (g *generator) between(from, to time.Duration) time.Duration {
	return (from + time.Duration(g.Int64N(int64(to-from)))).Truncate(time.Second)
}

// New returns a workload that lives within the hours from first on.
func New(seed uint64, first time.Time, hours int) *Workload {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 1)), observed: map[time.Time]int64{}}
	chance := func(n int) bool { return g.IntN(n) == 0 }
	w := &Workload{
		Namespace: fmt.Sprintf("seed-%d", seed),
		HasStart:  !chance(4), Resets: chance(2), Replicas: chance(2), Relabelled: chance(4), Late: chance(2),
	}
	// Without start times, a gap or new labels can hide a reset completely.
	w.Gaps = chance(2) && (w.HasStart || !w.Resets)
	w.Relabelled = w.Relabelled && (w.HasStart || !w.Resets)

	span := time.Duration(hours) * time.Hour
	g.born = first.Add(g.between(0, span/2))
	g.rate = 1 + g.Int64N(5000)
	if chance(3) {
		g.born = g.born.Truncate(time.Hour).Add(time.Hour - g.between(0, 90*time.Second))
	}
	g.died = g.born.Add(g.between(time.Minute, first.Add(span-10*time.Second).Sub(g.born)))
	for t := g.born; t.Before(g.died) && (w.Resets || t.Equal(g.born)); t = t.Add(g.between(10*time.Minute, time.Hour)) {
		g.starts = append(g.starts, t)
	}

	relabelAt := g.died.Add(time.Hour)
	if w.Relabelled {
		relabelAt = g.born.Add(g.between(0, min(g.died.Sub(g.born), []time.Duration{3 * time.Minute, span}[g.IntN(2)])))
	}
	g.scrape(w, "a", 0, relabelAt)
	if w.Replicas {
		g.scrape(w, "b", g.between(0, 6*time.Second)-3*time.Second, relabelAt)
	}
	w.Interval = 60 * g.rate
	w.Consumed = g.rate * int64(g.died.Sub(g.born)/time.Second)
	for _, milli := range g.observed {
		w.Observed += milli
	}
	return w
}

// scrape adds the series of one replica, whose clock is off by skew.
func (g *generator) scrape(w *Workload, replica string, skew time.Duration, relabelAt time.Time) {
	before := Series{Labels: map[string]string{"namespace": w.Namespace, "pod": "web", "replica": replica, "zone": "old"}}
	after := Series{Labels: maps.Clone(before.Labels)}
	after.Labels["zone"] = "new"

	interval := []time.Duration{15 * time.Second, 30 * time.Second, time.Minute}[g.IntN(3)]
	for t := g.born.Add(4*time.Second + g.between(0, interval)); t.Before(g.died); t = t.Add(interval) {
		if w.Gaps && t.Sub(g.born) > 2*interval && g.Int64N(int64(40*time.Minute/interval)) == 0 {
			t = t.Add(g.between(0, []time.Duration{10 * time.Minute, 100 * time.Minute}[g.IntN(2)]))
			continue
		}
		s := Sample{Time: t.Add(skew), Arrival: t.Add(skew)}
		for _, start := range g.starts {
			if !start.After(t) {
				s.Started = start
			}
		}
		if t.Sub(s.Started) < 4*time.Second {
			continue // Not listening yet.
		}
		if w.Late {
			s.Arrival = s.Time.Add(3 * time.Minute)
		}
		s.Milli = g.rate * int64(t.Sub(s.Started)/time.Second)
		g.observed[s.Started] = max(g.observed[s.Started], s.Milli)
		if t.Before(relabelAt) {
			before.Samples = append(before.Samples, s)
		} else {
			after.Samples = append(after.Samples, s)
		}
	}
	w.Series = append(w.Series, before, after)
}
