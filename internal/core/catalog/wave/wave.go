// Package wave decides how far a rollout may proceed. A rollout brings a new version of
// a Release to the Targets of a Profile. A wave is a group of those Targets;
// it starts when all earlier waves are done.
package wave

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Mode says what completes a wave after all its Targets are updated.
type Mode string

const (
	// None requires nothing more.
	None Mode = "None"
	// Manual requires that a user promotes the next wave.
	Manual Mode = "Manual"
	// Timer requires that the soak time has passed.
	Timer Mode = "Timer"
	// Reported requires healthy reports for the whole soak time.
	Reported Mode = "Reported"
)

// State is the progress of a wave.
type State string

const (
	// Pending means that an earlier wave is not done. The Targets keep their version.
	Pending State = "Pending"
	// Rolling means that some Targets are not updated yet.
	Rolling State = "Rolling"
	// Soaking means that all Targets are updated and the Mode is not satisfied yet.
	Soaking State = "Soaking"
	// Done means that the next wave may start.
	Done State = "Done"
)

// maxNamed limits the Targets that a message names.
const maxNamed = 10

// A Rollout is the input of Evaluate.
type Rollout struct {
	Waves []Wave
	Mode  Mode
	Soak  time.Duration
	// LockDigest identifies the dependency versions that are rolled out.
	LockDigest string
	// Promotion has the form <wave>@<lock digest>. It approves all waves up to that one.
	Promotion string
}

// A Wave is a named group of Targets.
type Wave struct {
	Name    string
	Targets []Target
	// Previous is the wave's last Status in the same rollout, or zero.
	Previous Status
}

func (w Wave) outdated() bool {
	return slices.ContainsFunc(w.Targets, func(t Target) bool { return t.UpdatedAt.IsZero() })
}

// A Target is the state of one cluster.
type Target struct {
	Name string
	// UpdatedAt is when the new version was first published for it, or zero.
	UpdatedAt time.Time
	// IndexDigest identifies the published index, which lists what the cluster should run.
	IndexDigest string
	// Report is nil if the cluster has never reported.
	Report *Report
}

// Status is the progress of one wave.
type Status struct {
	State State
	// Healthy counts the updated Targets that have a valid healthy report.
	Updated, Healthy int
	// HealthySince is when all Targets were first seen healthy without a later
	// interruption. HealthDigest identifies the Targets and indexes that this covers.
	HealthySince time.Time
	HealthDigest string
}

// Progress is the result of Evaluate.
type Progress struct {
	// Waves corresponds to Rollout.Waves.
	Waves []Status
	// Waiting explains the first wave that is not done. It is empty if all are done.
	Waiting string
	// Promotion is the value that would start the next wave, if one is awaited.
	Promotion string
	// RecheckAt is when time alone changes the result, or zero.
	RecheckAt time.Time
}

// Evaluate returns the state of each wave. A wave that turns unhealthy stops the later
// ones again, unless the whole rollout was already complete.
func Evaluate(r Rollout, now time.Time) Progress {
	complete := !slices.ContainsFunc(r.Waves, func(w Wave) bool { return w.Previous.State != Done || w.outdated() })
	var p Progress
	for i, w := range r.Waves {
		o := p.observe(w, now)
		switch {
		case p.Waiting != "":
			o.State = Pending
		case complete || len(w.Targets) == 0:
			o.State = Done
		case len(o.outdated) > 0:
			o.State = Rolling
			p.Waiting = fmt.Sprintf("wave %s is not yet published for %s", w.Name, list(o.outdated))
		default:
			o.State = Done
			if why := p.unmet(r, i, o, now); why != "" {
				o.State = Soaking
				p.Waiting = "wave " + w.Name + " " + why
			}
		}
		p.Waves = append(p.Waves, o.Status)
	}
	return p
}

// observation summarizes the Targets of a wave.
type observation struct {
	Status

	outdated, unhealthy []string
	lastUpdate          time.Time
}

func (p *Progress) observe(w Wave, now time.Time) observation {
	var o observation
	hash := sha256.New()
	for _, t := range slices.SortedFunc(slices.Values(w.Targets), func(a, b Target) int { return cmp.Compare(a.Name, b.Name) }) {
		if t.UpdatedAt.IsZero() {
			o.outdated = append(o.outdated, t.Name)
			continue
		}
		o.Updated++
		if t.UpdatedAt.After(o.lastUpdate) {
			o.lastUpdate = t.UpdatedAt
		}
		if why := t.Report.Problem(t.IndexDigest, now); why != "" {
			o.unhealthy = append(o.unhealthy, t.Name+" "+why)
			continue
		}
		o.Healthy++
		p.recheck(t.Report.Expiry())
		fmt.Fprintln(hash, t.Name, t.IndexDigest)
	}
	if o.Healthy > 0 && o.Healthy == len(w.Targets) {
		o.HealthySince = now
		o.HealthDigest = hex.EncodeToString(hash.Sum(nil)[:8])
		if w.Previous.HealthDigest == o.HealthDigest && !w.Previous.HealthySince.IsZero() {
			o.HealthySince = w.Previous.HealthySince
		}
	}
	return o
}

// unmet returns why the fully updated wave i is not done, or "".
func (p *Progress) unmet(r Rollout, i int, o observation, now time.Time) string {
	switch r.Mode {
	case Timer:
		return p.soak(o.lastUpdate.Add(r.Soak), now)
	case Reported:
		if len(o.unhealthy) > 0 {
			return "is not healthy: " + list(o.unhealthy)
		}
		return p.soak(o.HealthySince.Add(r.Soak), now)
	case Manual:
		later := r.Waves[i+1:]
		next := slices.IndexFunc(later, func(w Wave) bool { return len(w.Targets) > 0 })
		if next >= 0 && later[next].outdated() && !slices.ContainsFunc(later[next:], func(w Wave) bool { return r.Promotion == w.Name+"@"+r.LockDigest }) {
			p.Promotion = later[next].Name + "@" + r.LockDigest
			return "is published; to continue, set the annotation solar.opendefense.cloud/promote-wave=" + p.Promotion
		}
	case None:
	}
	return ""
}

func (p *Progress) soak(until, now time.Time) string {
	if !now.Before(until) {
		return ""
	}
	p.recheck(until)
	return "soaks until " + until.UTC().Format(time.RFC3339)
}

func (p *Progress) recheck(at time.Time) {
	if p.RecheckAt.IsZero() || at.Before(p.RecheckAt) {
		p.RecheckAt = at
	}
}

func list(items []string) string {
	if len(items) > maxNamed {
		return fmt.Sprintf("%s and %d more", strings.Join(items[:maxNamed], ", "), len(items)-maxNamed)
	}
	return strings.Join(items, ", ")
}
