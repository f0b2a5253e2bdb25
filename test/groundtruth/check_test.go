package groundtruth

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
)

// check compares the stored charges with what the simulated pods consumed, and the
// hours reported as incomplete with the injected faults.
func (r *run) check() {
	reported := r.readReports()
	// A report excuses missing usage, so it is allowed only for hours that could not be collected.
	for h := range r.hours {
		if reported.eventHours[h] != reported.verifyHours[h] || reported.eventHours[h] && r.collectable(h) {
			r.t.Errorf("hour %d (%s): collectable: %t, named by an event: %t, named by verify: %t",
				h, at(h, 0), r.collectable(h), reported.eventHours[h], reported.verifyHours[h])
		}
	}
	for _, s := range r.subscriptions {
		if wrong := r.wrongLines(s, reported.eventHours); len(wrong) > 0 {
			r.t.Errorf("%s (fee %v, %s to %s, ending %q) has %d wrong lines:\n%s",
				s, s.fee, s.activated, s.ended, s.ending, len(wrong), strings.Join(wrong[:min(len(wrong), 8)], "\n"))
		}
		if s.ending == vanished && !reported.vanished[s.String()] {
			r.t.Errorf("%s vanished without an event", s)
		}
		if s.ending == deleted && !kerrors.IsNotFound(r.get(s.object())) {
			r.t.Errorf("%s was deleted but not released", s)
		}
	}
}

// wrongLines compares each line of a Subscription's bill, the final charge for one
// hour and meter, with the least and the most it may owe. The two differ only for
// hours that the provider reported as incomplete, and if the object vanished: it was
// force-deleted while the controller was down.
func (r *run) wrongLines(s *subscription, reportedHours map[int]bool) []string {
	most := s.owed(s.ended)
	if s.ending == staysActive {
		most = s.owed(at(r.hours, 0))
		maps.DeleteFunc(most, func(l line, _ int64) bool { return l.hour >= r.hours })
	}
	least := maps.Clone(most)
	if s.ending == vanished { // The provider cannot know when it disappeared.
		least = s.owed(s.lastSeen)
	}
	maps.DeleteFunc(least, func(l line, _ int64) bool { return l.source != feeSource && reportedHours[l.hour] })

	billed := r.billed(s)
	lines := maps.Clone(most)
	maps.Copy(lines, billed)
	var wrong []string
	exact := 0
	for l := range lines {
		if billed[l] < least[l] || billed[l] > most[l] {
			wrong = append(wrong, fmt.Sprintf("hour %02d %s: billed %d micros, want %d to %d", l.hour, l.source, billed[l], least[l], most[l]))
		}
		if least[l] > 0 && least[l] == most[l] {
			exact++
		}
	}
	r.t.Logf("%s: %d nonzero lines compared exactly", s, exact)
	slices.Sort(wrong)
	return wrong
}

// billed sums the final charges of every UID that has had the Subscription's name.
func (r *run) billed(s *subscription) bill {
	rows, err := r.DB.Query(r.t.Context(), `SELECT window_start, charge_source, amount_micros, finalized FROM subscription_charges
		WHERE subscription_uid IN (SELECT uid FROM subscriptions WHERE namespace = $1 AND name = $2)`, s.namespace, s.name)
	r.must(err)
	var (
		hour   time.Time
		source string
		micros int64
		final  bool
		stale  int
	)
	b := bill{}
	_, err = pgx.ForEachRow(rows, []any{&hour, &source, &micros, &final}, func() error {
		if final {
			b[line{hourOf(hour), source}] += micros
		} else if hourOf(hour) < r.hours || s.ending != staysActive {
			stale++
		}
		return nil
	})
	r.must(err)
	if stale > 0 {
		r.t.Errorf("%s has %d stale provisional charges", s, stale)
	}
	return b
}
