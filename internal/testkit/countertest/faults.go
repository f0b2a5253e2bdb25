package countertest

import (
	"maps"
	"math/rand/v2"
	"slices"
	"time"
)

// A Fault is a way in which monitoring misrepresents a counter.
type Fault string

// The faults that [Workload.Spoil] adds.
const (
	Dip            Fault = "dip"             // A sample is slightly below the one before.
	Zeros          Fault = "zeros"           // Up to 30 samples in a row are zero.
	Spike          Fault = "spike"           // Up to two samples in a row are far too high.
	MergedReplicas Fault = "merged replicas" // Samples of a lagging replica are mixed in.
	Copy           Fault = "copy"            // A series arrives again under another label.
	StaleMarkers   Fault = "stale markers"   // Single scrapes fail.
	LateShard      Fault = "late shard"      // The samples of 25 minutes arrive together.
)

// Faults lists every Fault.
var Faults = []Fault{Dip, Zeros, Spike, MergedReplicas, Copy, StaleMarkers, LateShard}

// settled is the number of clean samples that a fault needs before it, from one run of the
// process. Without them, a counter has no rate by which to judge the fault.
const settled = 12

// Spoil adds a fault to one of the workload's series, half of the time next to a full hour. The
// consumption stays the same. It returns false if no series is long enough.
func (w *Workload) Spoil(seed uint64, fault Fault) bool {
	random := rand.New(rand.NewPCG(seed, 2))
	s := &w.Series[random.IntN(len(w.Series))]
	if len(s.Samples) == 0 {
		s = &w.Series[0]
	}
	var anywhere, atBoundary []int
	for i := settled; i < len(s.Samples)-1; i++ {
		if !s.Samples[i-settled].Started.Equal(s.Samples[i].Started) {
			continue
		}
		anywhere = append(anywhere, i)
		if s.Samples[i-1].Time.Hour() != s.Samples[i+1].Time.Hour() {
			atBoundary = append(atBoundary, i)
		}
	}
	if len(atBoundary) > 0 && random.IntN(2) == 0 {
		anywhere = atBoundary
	}
	if len(anywhere) == 0 {
		return false
	}
	w.Faults = append(w.Faults, fault)
	w.apply(fault, s, anywhere[random.IntN(len(anywhere))], random)
	return true
}

func (w *Workload) apply(fault Fault, s *Series, at int, random *rand.Rand) {
	span := func(most int) []Sample { return s.Samples[at:min(at+1+random.IntN(most), len(s.Samples)-1)] }
	switch fault {
	case Dip:
		s.Samples[at].Milli = max(s.Samples[at-1].Milli-1, 0)
	case Zeros:
		zeros := span(30)
		for i := range zeros {
			zeros[i].Milli = 0
		}
	case Spike:
		spike := span(2)
		for i := range spike {
			spike[i].Milli = 1_730_000_000_000
		}
	case MergedReplicas:
		mixed := span(40)
		for i := 0; i < len(mixed); i += 3 {
			if earlier := s.Samples[at+i-2]; earlier.Started.Equal(mixed[i].Started) {
				mixed[i].Milli = earlier.Milli
			}
		}
	case Copy:
		copied := Series{Labels: maps.Clone(s.Labels), Samples: slices.Clone(s.Samples)}
		copied.Labels["cluster"] = "hub"
		w.Series = append(w.Series, copied)
	case StaleMarkers:
		s.Samples[at].Stale = true
	case LateShard:
		arrival := s.Samples[at].Time.Add(25 * time.Minute)
		for i := at; i < len(s.Samples) && s.Samples[i].Arrival.Before(arrival); i++ {
			s.Samples[i].Arrival = arrival
		}
	}
}

// Shown returns the consumption up to the last intact sample of each run of the process.
func (w *Workload) Shown() (milli int64) {
	highest := map[time.Time]int64{}
	for _, s := range w.Series {
		for _, sample := range s.Samples {
			if !sample.Stale && sample.Milli <= w.Consumed {
				highest[sample.Started] = max(highest[sample.Started], sample.Milli)
			}
		}
	}
	for _, run := range highest {
		milli += run
	}
	return milli
}
