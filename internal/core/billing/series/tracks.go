package series

import (
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// minRepeatedFalls is the number of falls around an hour, other than resets and zeros, from
// which a series is not taken for a single counter.
const minRepeatedFalls = 4

func (s *screen) sinceLead() []Sample {
	return between(s.samples, s.start-leadMillis, s.end+trailMillis+1)
}

func (s *screen) fallsRepeatedly() bool {
	samples := s.sinceLead()
	falls := 0
	inHour := false
	for i, sample := range samples {
		if fallsAt(samples, i) && sample.Value.Sign() > 0 {
			falls++
			inHour = inHour || s.inHour(sample.At)
		}
	}
	return inHour && falls-s.resets >= minRepeatedFalls
}

// keepHighestTrack replaces the result for a series that mixes several counters. Only the one
// with the highest values is billed, and the increases of the others are at stake.
func (s *screen) keepHighestTrack() {
	tracks := tracksOf(s.sinceLead())
	usual := medianPace(tracks)
	s.kept = between(s.kept, 0, s.start-leadMillis)
	maps.DeleteFunc(s.rebased, func(at int64, _ bool) bool { return at >= s.start-leadMillis })
	if first := tracks[0][0]; len(s.kept) > 0 && (first.Value.Cmp(s.top().Value) < 0 || usual.jumps(s.top(), first)) {
		s.rebase(first.At)
	}
	s.kept = append(s.kept, tracks[0]...)
	s.uncounted = decimal.Decimal{}
	s.dropped = decimal.Decimal{}
	s.excess = excess{}
	s.doubt = Doubt{Cause: RepeatedFalls, Detail: "falls repeatedly; give each process its own series, and let only one scraper write it"}
	for n, track := range tracks {
		for i := 1; i < len(track); i++ {
			jumps := usual.jumps(track[i-1], track[i])
			switch {
			case n == 0 && jumps:
				s.rebase(track[i].At)
			case n > 0 && !jumps && s.inHour(track[i].At):
				s.doubt.AtStake = s.doubt.AtStake.Add(track[i].Value.Sub(track[i-1].Value))
			}
		}
	}
	if runs := s.endedRuns(); runs.Cmp(s.doubt.AtStake) > 0 {
		s.doubt.AtStake = runs
		s.doubt.Detail = "falls repeatedly; set startTimeQuery if its process restarts, or else give each process its own series"
	}
}

// endedRuns returns what the series has counted before its falls in the hour, if these are the
// restarts of a crash loop. Tracks do not show that usage, because each run repeats the same values.
func (s *screen) endedRuns() (sum decimal.Decimal) {
	samples := s.sinceLead()
	for i, low := range samples {
		if s.inHour(low.At) && fallsAt(samples, i) && !fallsAt(samples, i-1) && atMostHalf(low.Value, samples[i-1].Value) {
			sum = sum.Add(samples[i-1].Value)
		}
	}
	return sum
}

// tracksOf splits samples into the fewest rising sequences, the highest first.
func tracksOf(samples []Sample) [][]Sample {
	var tracks [][]Sample
	for _, s := range samples {
		n := slices.IndexFunc(tracks, func(track []Sample) bool { return track[len(track)-1].Value.Cmp(s.Value) <= 0 })
		if n < 0 {
			tracks = append(tracks, []Sample{s})
			continue
		}
		tracks[n] = append(tracks[n], s)
	}
	return tracks
}

// medianPace returns the median rate of the tracks' steps. Some steps lead from one counter to another.
func medianPace(tracks [][]Sample) pace {
	p := pace{known: true, events: countsEvents(tracks[0])}
	var rates []float64
	for _, track := range tracks {
		for i := 1; i < len(track); i++ {
			rates = append(rates, rateOf(track[i-1], track[i]))
		}
	}
	if len(rates) > 0 {
		slices.Sort(rates)
		p.rate = rates[(len(rates)-1)/2]
	}
	return p
}
