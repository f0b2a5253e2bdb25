package series

import (
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
)

// The durations, in minutes, that tell an outage from ordinary churn.
const (
	graceMinutes    = 5  // An exporter may be down for this long.
	flappingMinutes = 15 // The most that such short gaps may add up to in an hour.
	startMinutes    = 15 // A new target may be down for this long before its first scrape.
	removalMinutes  = 30 // A target may be down for this long before another replaces it.
)

// A gap is a run of minutes in which an exporter was not healthy.
type gap struct {
	minutes    []int // Ascending, without blank ones.
	wasHealthy bool  // Before it.
	ended      bool
	back       int // The first healthy minute after it, if it ended.
}

func (g gap) with(t *timeline, s state) []int {
	return slices.DeleteFunc(slices.Clone(g.minutes), func(minute int) bool { return t.at(minute) != s })
}

// removal returns g if its exporter was unlisted, and down for no longer than a removed one may be.
func (g gap) removal(down int) *gap {
	if g.wasHealthy && g.ended && down < len(g.minutes) && down <= removalMinutes {
		return &g
	}
	return nil
}

// gaps returns those that overlap the window, or end with its start.
func (e *Exporters) gaps(t *timeline) []gap {
	if !e.has(t, stateDown) && !e.has(t, stateAbsent) {
		return nil
	}
	var (
		gaps []gap
		g    gap
	)
	for minute := t.first; minute <= e.horizon; minute++ {
		switch {
		case e.blank(minute):
		case t.at(minute) != stateHealthy:
			g.minutes = append(g.minutes, minute)
		default:
			g.ended = true
			g.back = minute
			if len(g.minutes) > 0 && minute > 0 {
				gaps = append(gaps, g)
			}
			g = gap{wasHealthy: true}
		}
	}
	return slices.DeleteFunc(append(gaps, g), func(g gap) bool { return len(g.minutes) == 0 || g.minutes[0] > e.window.Minutes })
}

// split returns the minutes before the window and those in it.
func (e *Exporters) split(minutes []int) (earlier, within []int) {
	start, _ := slices.BinarySearch(minutes, 1)
	end, _ := slices.BinarySearch(minutes, e.window.Minutes+1)
	return minutes[:start], minutes[start:end]
}

// An outage is a time in which an exporter's usage is unknown.
type outage struct {
	*exporter

	minutes  []int // Those that the window reports. There are none if a later hour reports them.
	began    int   // Its first minute.
	from, to int   // The series between these minutes show whose usage it was.
	observed bool  // The exporter was healthy before or after it.

	absence *gap // Not nil if a new target of the same name may have ended it.

	related   bool     // The exporter had series of the meter, though not next to the outage.
	scheduled []string // The namespaces of the pods that came to its node meanwhile.
}

// ownerMargin is for how many minutes around an outage series show whose usage it was.
const ownerMargin = graceMinutes + 1

func newOutage(x *exporter, g gap, reported []int) outage {
	o := outage{
		exporter: x, minutes: reported, began: g.minutes[0], observed: g.wasHealthy || g.ended,
		from: g.minutes[0] - ownerMargin, to: g.minutes[len(g.minutes)-1] + ownerMargin,
	}
	if !g.wasHealthy {
		o.from = max(o.from, -ownerMargin)
	}
	return o
}

// upTo returns the ascending minutes that are not after last.
func upTo(minutes []int, last int) []int {
	n, _ := slices.BinarySearch(minutes, last+1)
	return minutes[:n]
}

// settles reports whether the hour that ends with a minute reports a gap up to there, whenever
// it is measured. It cannot if the gap is still short, or if the target looks removed while the
// hour is held. A later hour reports those minutes, so that each counts once.
func (g gap) settles(t *timeline, end int) bool {
	n := len(upTo(g.minutes, end))
	return n > graceMinutes && !slices.ContainsFunc(upTo(g.minutes[n-1:], end+lookaheadMinutes), func(minute int) bool { return t.at(minute) == stateAbsent })
}

// unsettled returns the minutes of a gap that the hours until the minute last leave to a later one.
func (g gap) unsettled(t *timeline, last int) []int {
	for end := last; end >= g.minutes[0]; end -= charge.MinutesPerHour {
		if g.settles(t, end) {
			return g.minutes[len(upTo(g.minutes, end)):]
		}
	}
	return g.minutes
}

func (e *Exporters) outages() []outage {
	var all []outage
	for _, target := range sortedExporters(e.targets) {
		all = append(all, e.targetOutages(target)...)
	}
	for _, job := range sortedExporters(e.jobs) {
		all = append(all, e.jobOutages(job)...)
	}
	if e.def.HealthQuery == "" {
		all = append(all, e.jobOutages(&exporter{timeline: e.listed})...)
	}
	return all
}

func (e *Exporters) targetOutages(x *exporter) []outage {
	var (
		outages []outage
		short   []int
	)
	for _, g := range e.gaps(&x.timeline) {
		_, within := e.split(g.minutes)
		down := g.with(&x.timeline, stateDown)
		switch {
		case !g.ended && x.at(g.minutes[len(g.minutes)-1]) == stateAbsent:
			// It was removed, unless another took over after a long failure.
			if len(down) > removalMinutes && down[len(down)-1] > graceMinutes && e.replaced(x, down[len(down)-1]) {
				outages = append(outages, e.failure(x, g, down))
			}
		case g.ended && !g.wasHealthy && len(g.minutes) <= startMinutes && !e.blank(g.minutes[0]-1):
			// It is new.
		case len(g.minutes) <= graceMinutes:
			short = append(short, within...)
		default:
			o := newOutage(x, g, e.reported(x, g))
			o.absence = g.removal(len(down))
			if len(within)+len(o.minutes) > 0 {
				outages = append(outages, o)
			}
		}
	}
	if len(short) > flappingMinutes {
		outages = append(outages, newOutage(x, gap{minutes: short, wasHealthy: true}, short))
	}
	return outages
}

// reported returns the minutes of a target's gap that the window reports.
func (e *Exporters) reported(x *exporter, g gap) []int {
	end := e.window.Minutes
	if (!g.ended || g.back > end) && !g.settles(&x.timeline, end) {
		return nil
	}
	return e.withoutJobOutages(x, upTo(g.unsettled(&x.timeline, 0), end))
}

// failure returns the outage of a target that was down and then replaced. The hour in which its
// successor can first have appeared reports it.
func (e *Exporters) failure(x *exporter, g gap, down []int) outage {
	last := down[len(down)-1]
	var reported []int
	if last-graceMinutes <= e.window.Minutes {
		reported = e.withoutJobOutages(x, upTo(g.unsettled(&x.timeline, 0), last))
	}
	g.minutes = down
	return newOutage(x, g, reported)
}

// withoutJobOutages removes the minutes that other hours report as an outage of x's job.
func (e *Exporters) withoutJobOutages(x *exporter, minutes []int) []int {
	minutes = slices.Clone(minutes)
	for _, run := range e.failedRuns(e.jobs[exporterKey{job: x.job, path: x.path}]) {
		if e.def.HealthQuery == "" && run.minutes[len(run.minutes)-1] <= 0 {
			continue // To its own hours, the job may have looked removed.
		}
		minutes = slices.DeleteFunc(minutes, func(minute int) bool {
			_, found := slices.BinarySearch(run.minutes, minute)
			return found && (minute <= 0 || minute > e.window.Minutes)
		})
	}
	return minutes
}

// replaced reports whether another target of x's job appeared at about a minute.
func (e *Exporters) replaced(x *exporter, minute int) bool {
	for _, other := range e.targets {
		appeared := other.first > 0 && other.first >= minute-graceMinutes && other.first <= minute+graceMinutes
		if appeared && other != x && other.job == x.job && other.path == x.path {
			return true
		}
	}
	return false
}

// jobOutages returns the times in which a job had targets, but no healthy one. They cover an
// exporter that is replaced while it is down.
func (e *Exporters) jobOutages(job *exporter) []outage {
	var outages []outage
	for _, run := range e.failedRuns(job) {
		earlier, within := e.split(run.minutes)
		switch {
		case len(within) == 0:
		case len(earlier)+len(within) <= graceMinutes:
			outages = append(outages, newOutage(job, run, nil))
		case len(earlier) <= graceMinutes:
			outages = append(outages, newOutage(job, run, slices.Concat(earlier, within)))
		default:
			outages = append(outages, newOutage(job, run, within))
		}
	}
	return outages
}

// failedRuns returns the long runs of minutes in which all targets of a job were down. A job
// without targets may have been scaled to zero.
func (e *Exporters) failedRuns(job *exporter) []gap {
	var failed []gap
	for _, g := range e.gaps(&job.timeline) {
		for _, run := range runs(g.with(&job.timeline, stateDown)) {
			last := run[len(run)-1]
			resumed := g.ended && g.back <= last+graceMinutes+1
			removed := !resumed && last != g.minutes[len(g.minutes)-1]
			if len(run) > graceMinutes && (!removed || e.def.HealthQuery != "") {
				failed = append(failed, gap{minutes: run, wasHealthy: g.wasHealthy, ended: g.ended})
			}
		}
	}
	return failed
}

// runs splits ascending minutes where more than graceMinutes lie between them.
func runs(minutes []int) [][]int {
	var all [][]int
	for i, minute := range minutes {
		if i == 0 || minute > minutes[i-1]+graceMinutes+1 {
			all = append(all, nil)
		}
		all[len(all)-1] = append(all[len(all)-1], minute)
	}
	return all
}
