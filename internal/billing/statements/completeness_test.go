package statements_test

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
)

// Each case edits the allocation ledger of a complete January. want is the start of the
// only blocker's message, or empty if the month can be closed.
func TestAllocationLedgerBlockers(t *testing.T) {
	const (
		set          = "UPDATE allocation_hours SET "
		oneHour      = " WHERE hour = '2027-01-20 10:00Z';"
		thatHour     = ": 2027-01-20T10:00:00Z to 2027-01-20T11:00:00Z (1 h)"
		notCollected = "Missing hours, not collected"
		changed      = set + "aggregation = 'namespace' WHERE hour < '2027-01-21Z';"
		addOther     = "INSERT INTO allocation_hours (cluster_id, aggregation, updated_at, hour, state) SELECT min(cluster_id), 'namespace', now(), "
	)
	db := released(t).DB
	for name, tc := range map[string]struct{ reason, sql, want string }{
		"Failed":  {"A failed hour is retried.", set + "state = 'failed'" + oneHour, notCollected + thatHour},
		"GivenUp": {"The remedy differs from that of a retried hour.", set + "state = 'failed', last_error = 'given up: 503'" + oneHour, "Missing hours, given up" + thatHour},
		"Open":    {"The close allows no grace.", set + "state = 'open'" + oneHour, "Stale provisional allocations" + thatHour},
		"Doubt":   {"Usage arrived after the charges were final.", set + "doubt = 'late'" + oneHour, "Hours finalized with partial usage" + thatHour},

		"FormerAggregation":       {"Hours from before a change of OPENCOST_AGGREGATE were collected.", changed, ""},
		"FormerAggregationFailed": {"No aggregation has the hour's usage.", changed + set + "state = 'failed'" + oneHour, notCollected + thatHour},
		"OtherAggregationInGap":   {"After its first hour, only the current aggregation counts.", set + "aggregation = 'namespace'" + oneHour, notCollected + thatHour},
		"OtherAggregationEmpty":   {"An empty hour is only a warning.", set + "aggregation = 'namespace', state = 'empty', row_count = 0" + oneHour, ""},
		"BothAggregations":        {"The entry of the current aggregation applies.", addOther + "'2027-01-20 10:00Z', 'failed' FROM allocation_hours", ""},
		"StartedUnderFormerAggregation": {
			"Collection began before the month, so its first days are missing.",
			"DELETE FROM allocation_hours WHERE hour < '2027-01-20Z';" + addOther + "'2026-12-01Z', 'final' FROM allocation_hours",
			notCollected + ": 2027-01-01T00:00:00Z to 2027-01-20T00:00:00Z",
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := fixture{db, t}
			f.tampered(tc.sql, func(snap *store.Snapshot) {
				blockers, err := statements.Blockers(t.Context(), snap, closeRequest("2027-01"))
				f.must(err)
				if tc.want == "" {
					f.want(reasons(blockers))
					return
				}
				if len(blockers) != 1 || blockers[0].Reason != statements.ReasonHoursMissing || !strings.HasPrefix(blockers[0].Message, tc.want) {
					t.Errorf("%s\nwant one HoursMissing blocker that starts with %q, got %v", tc.reason, tc.want, blockers)
				}
			})
		})
	}
}
