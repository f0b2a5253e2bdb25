package wave

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func afterNoon(minutes int) time.Time { return noon.Add(time.Duration(minutes) * time.Minute) }

// updated returns a Target that received the index "new" some minutes before noon.
func updated(minutes int, report *Report) Target {
	return Target{Name: "edge", UpdatedAt: afterNoon(-minutes), IndexDigest: "new", Report: report}
}

// rollout returns waves a, b and so on with a soak time of 10 minutes.
func rollout(mode Mode, waves ...[]Target) Rollout {
	r := Rollout{Mode: mode, Soak: 10 * time.Minute, LockDigest: "lock"}
	for i, targets := range waves {
		r.Waves = append(r.Waves, Wave{Name: string(rune('a' + i)), Targets: targets})
	}
	return r
}

func states(p Progress) string {
	var all []string
	for _, w := range p.Waves {
		all = append(all, string(w.State))
	}
	return strings.Join(all, ",")
}

// step evaluates r some minutes after noon and stores the result as Previous.
func step(r Rollout, minutes int) Progress {
	p := Evaluate(r, afterNoon(minutes))
	for i := range r.Waves {
		r.Waves[i].Previous = p.Waves[i]
	}
	return p
}

var outdated = []Target{{Name: "later"}}

func TestModes(t *testing.T) {
	const rolling, held, open = "Rolling,Pending", "Soaking,Pending", "Done,Rolling"
	for name, c := range map[string]struct {
		first Target
		want  [4]string // None, Manual, Timer, Reported without a soak time.
		why   string    // In mode Reported.
	}{
		"not updated":      {Target{Name: "edge", IndexDigest: "old", Report: &Report{"old", true, noon}}, [4]string{rolling, rolling, rolling, rolling}, "wave a is not yet published for edge"},
		"within soak":      {updated(9, nil), [4]string{open, held, held, held}, "edge has no TargetReport"},
		"end of soak":      {updated(10, nil), [4]string{open, held, open, held}, "edge has no TargetReport"},
		"healthy":          {updated(1, &Report{"new", true, noon}), [4]string{open, held, held, open}, "wave b"},
		"unhealthy":        {updated(60, &Report{"new", false, noon}), [4]string{open, held, open, held}, "edge reports healthy: false"},
		"old index":        {updated(60, &Report{"old", true, noon}), [4]string{open, held, open, held}, "edge has not applied"},
		"nearly expired":   {updated(60, &Report{"new", true, noon.Add(-15*time.Minute + time.Second)}), [4]string{open, held, open, open}, "wave b"},
		"expired":          {updated(60, &Report{"new", true, noon.Add(-15 * time.Minute)}), [4]string{open, held, open, held}, "edge has not reported"},
		"small clock skew": {updated(60, &Report{"new", true, noon.Add(time.Minute)}), [4]string{open, held, open, open}, "wave b"},
		"large clock skew": {updated(60, &Report{"new", true, noon.Add(time.Hour)}), [4]string{open, held, open, held}, "in the future"},
	} {
		for i, mode := range []Mode{None, Manual, Timer, Reported} {
			// The second Target satisfies every mode, so the first one decides.
			other := updated(60, &Report{"new", true, noon})
			other.Name = "other"
			r := rollout(mode, []Target{c.first, other}, outdated)
			if mode == Reported {
				r.Soak = 0
			}
			if p := step(r, 0); states(p) != c.want[i] || mode == Reported && !strings.Contains(p.Waiting, c.why) {
				t.Errorf("%s, %s: got %s (%s), want %s", name, mode, states(p), p.Waiting, c.want[i])
			}
		}
	}
}

func TestPromotion(t *testing.T) {
	done := []Target{updated(1, nil)}
	for _, c := range []struct {
		b, c                  []Target
		promotion, want, next string
	}{
		{outdated, outdated, "", "Soaking,Pending,Pending", "b@lock"},
		{outdated, outdated, "b", "Soaking,Pending,Pending", "b@lock"},
		{outdated, outdated, "b@older", "Soaking,Pending,Pending", "b@lock"},
		{outdated, outdated, "a@lock", "Soaking,Pending,Pending", "b@lock"},
		{outdated, outdated, "b@lock", "Done,Rolling,Pending", ""},
		{outdated, outdated, "c@lock", "Done,Rolling,Pending", ""},
		{done, outdated, "b@lock", "Done,Soaking,Pending", "c@lock"},
		{done, done, "c@lock", "Done,Done,Done", ""},
		{nil, outdated, "b@lock", "Soaking,Pending,Pending", "c@lock"},
		{nil, nil, "", "Done,Done,Done", ""},
		// A first installation reaches all waves at once, so nothing is left to approve.
		{done, done, "", "Done,Done,Done", ""},
	} {
		r := rollout(Manual, done, c.b, c.c)
		r.Promotion = c.promotion
		if p := step(r, 0); states(p) != c.want || p.Promotion != c.next {
			t.Errorf("%+v: got %s, promotion %q", c, states(p), p.Promotion)
		}
	}
}

func TestHealthMustBeUnbroken(t *testing.T) {
	r := rollout(Reported, []Target{updated(60, nil)}, outdated)
	for _, c := range []struct {
		minute  int
		index   string
		healthy bool
		want    State
	}{
		{0, "new", true, Soaking},
		{5, "new", false, Soaking},
		{6, "new", true, Soaking},
		{15, "new", true, Soaking},
		{16, "new", true, Done},
		{17, "newer", true, Soaking},
		{27, "newer", true, Done},
		{28, "newer", false, Soaking},
	} {
		target := &r.Waves[0].Targets[0]
		target.IndexDigest, target.Report = c.index, &Report{c.index, c.healthy, afterNoon(c.minute)}
		if got := step(r, c.minute).Waves[0].State; got != c.want {
			t.Errorf("minute %d: got %s, want %s", c.minute, got, c.want)
		}
	}
}

func TestCompleteRolloutStaysComplete(t *testing.T) {
	r := rollout(Reported, []Target{updated(1, &Report{"new", true, noon})})
	if got := step(r, 0).RecheckAt.Sub(noon); got != 10*time.Minute {
		t.Errorf("recheck after %s, want the end of the soak time", got)
	}
	if got := step(r, 10).RecheckAt.Sub(noon); got != 15*time.Minute {
		t.Errorf("recheck after %s, want the report's expiry", got)
	}
	if p := step(r, 60); states(p) != "Done" || p.Waves[0].Healthy != 0 {
		t.Errorf("after the report expired: %+v", p)
	}
}

func TestMessageNamesTenTargets(t *testing.T) {
	var targets []Target
	for i := range 12 {
		targets = append(targets, Target{Name: fmt.Sprintf("t%02d", 12-i)})
	}
	if got := step(rollout(None, targets), 0).Waiting; !strings.HasSuffix(got, "t09, t10 and 2 more") {
		t.Error(got)
	}
}
