package promtest

import (
	"math"
	"time"
)

// Series is a time series to load.
type Series struct {
	Name    string
	Labels  map[string]string
	Samples []Sample
}

// Sample is a value at a time, which is stored to the millisecond.
type Sample struct {
	Time  time.Time
	Value float64
}

// Stale returns the marker that a scrape writes when a series has disappeared.
// Without it, a query finds the last sample for another five minutes.
func Stale(at time.Time) Sample {
	return Sample{Time: at, Value: math.Float64frombits(0x7ff0000000000002)}
}

// Constant returns a sample every step in the closed interval [from, to].
func Constant(from, to time.Time, step time.Duration, value float64) []Sample {
	return Linear(from, to, step, value, 0)
}

// Linear is like [Constant] for a value that starts at first and grows by
// increment with each sample.
func Linear(from, to time.Time, step time.Duration, first, increment float64) []Sample {
	var samples []Sample
	for at := from; !at.After(to); at = at.Add(step) {
		samples = append(samples, Sample{Time: at, Value: first + increment*float64(len(samples))})
	}
	return samples
}

// Up returns the series of a target of job that is healthy throughout [from, to].
func Up(job string, from, to time.Time) Series {
	return Series{Name: "up", Labels: map[string]string{"job": job}, Samples: Constant(from, to, time.Minute, 1)}
}
