package series

import "slices"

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

	minutes  []int // Those that the window reports.
	from, to int   // The series between these minutes show whose usage it was.
	observed bool  // The exporter was healthy before or after it.

	absence *gap // Not nil if a new target of the same name may have ended it.
}

// outage reports the minutes before the window too, if hidden says that their own hour could
// not know of the outage, or if they were too few.
func (e *Exporters) outage(x *exporter, g gap, hidden bool) outage {
	const margin = graceMinutes + 1
	earlier, within := e.split(g.minutes)
	o := outage{exporter: x, minutes: within, from: g.minutes[0] - margin, to: g.minutes[len(g.minutes)-1] + margin, observed: g.wasHealthy || g.ended}
	if hidden || len(earlier) <= graceMinutes {
		o.minutes = slices.Concat(earlier, within)
	}
	if !g.wasHealthy {
		o.from = max(o.from, -margin)
	}
	return o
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
	return slices.DeleteFunc(all, func(o outage) bool { return len(o.minutes) == 0 })
}

func (e *Exporters) targetOutages(x *exporter) []outage {
	var (
		outages []outage
		short   []int
	)
	for _, g := range e.gaps(&x.timeline) {
		earlier, within := e.split(g.minutes)
		down := g.with(&x.timeline, stateDown)
		switch {
		case !g.ended && x.at(g.minutes[len(g.minutes)-1]) == stateAbsent:
			// It was removed, unless another took over after a long failure.
			if len(down) > removalMinutes && down[len(down)-1] > 0 && e.replaced(x, down[len(down)-1]) {
				g.minutes = down
				outages = append(outages, e.outage(x, g, true))
			}
		case g.ended && !g.wasHealthy && len(g.minutes) <= startMinutes && !e.blank(g.minutes[0]-1):
			// It is new.
		case len(g.minutes) <= graceMinutes:
			short = append(short, within...)
		default:
			// While it was absent, it looked removed.
			_, downWithin := e.split(down)
			returns := g.ended && g.back <= e.window.Minutes || len(downWithin) > 0
			o := e.outage(x, g, returns && len(earlier) > 0 && x.at(earlier[len(earlier)-1]) == stateAbsent)
			o.absence = g.removal(len(down))
			outages = append(outages, o)
		}
	}
	if len(short) > flappingMinutes {
		outages = append(outages, e.outage(x, gap{minutes: short, wasHealthy: true}, false))
	}
	return outages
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
// exporter that is replaced while it is down. A job without targets may have been scaled to zero.
func (e *Exporters) jobOutages(job *exporter) []outage {
	var outages []outage
	for _, g := range e.gaps(&job.timeline) {
		for _, run := range runs(g.with(&job.timeline, stateDown)) {
			_, within := e.split(run)
			last := run[len(run)-1]
			resumed := g.ended && g.back <= last+graceMinutes+1
			removed := !resumed && last != g.minutes[len(g.minutes)-1]
			if len(run) > graceMinutes && len(within) > 0 && (!removed || e.def.HealthQuery != "") {
				outages = append(outages, e.outage(job, gap{minutes: run, wasHealthy: g.wasHealthy, ended: g.ended}, false))
			}
		}
	}
	return outages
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
