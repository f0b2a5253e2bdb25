package chargerun_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A run may finalize hours of a Subscription that is deactivated just after the run
// listed it. The controller reads charge_runs to avoid dating the deactivation into
// those hours, so the row must exist before the list.
func TestRunRecordsItsHourBeforeListing(t *testing.T) {
	s := newScenario(t)
	var got []string
	listed := false
	s.requests.onRead = func(r *http.Request) error {
		if !listed && strings.HasSuffix(r.URL.Path, "/subscriptions") {
			listed, got = true, s.queryStrings(`SELECT to_char(hour AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24') FROM charge_runs`)
		}
		return nil
	}
	s.mustRun("2026-04-01T10:00:00Z")
	if diff := cmp.Diff([]string{"2026-04-01 10"}, got); diff != "" {
		t.Errorf("charge_runs at the first list: -want, +got:\n%s", diff)
	}
}
