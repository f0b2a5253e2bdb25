package doctor

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

func TestMismeasuredRowsOfTheLastDayWarn(t *testing.T) {
	db, hour := billingtest.New(t), billingtest.At("2027-01-10")
	db.Charge(db.Subscription(billingtest.Subscription{Namespace: "a", Name: "web"}), billingtest.Charge{Hour: hour, Hours: 48, Meter: "cpuHour"})
	db.Exec(`INSERT INTO allocation_hours (cluster_id, aggregation, hour, state, updated_at, row_count, no_cpu_rows)
		VALUES ('default', $1, $2, 'final', $2, 20, 12)`, db.Store.Aggregation, hour)
	for now, want := range map[string]string{
		"2027-01-11T00": "warn: in the last 24 hours, OpenCost reported memory but no CPU usage (allocations: 12)",
		"2027-01-11T01": "ok: no usage is missing",
	} {
		c := checker{Installation: Installation{Store: db.Store, Now: billingtest.At(now)}, findings: func() ([]audit.Finding, error) { return nil, nil }}
		if check := c.missingHours(t.Context()); !strings.HasPrefix(string(check.Status)+": "+check.Message, want) {
			t.Errorf("at %s: got %+v, want %s", now, check, want)
		}
	}
}

func TestLastMonthIsHeldByItsCostJob(t *testing.T) {
	db := billingtest.New(t)
	const held = "warn: 2027-01 is held by CostJob system/close "
	for name, tc := range map[string]struct{ now, status, want string }{
		"Held":         {"2027-02-03", "nextMonth: 2027-01, review: {heldTotals: 2}", held + "(NeedsReview, totals: 2)"},
		"HeldInGrace":  {"2027-02-01", "nextMonth: 2027-01, review: {heldTotals: 2}", held + "(NeedsReview, totals: 2)"},
		"CloseMissing": {"2027-02-03", "nextMonth: 2027-01, blockers: {CloseMissing: 1}", held + "(CloseMissing)"},
		"Approved":     {"2027-02-03", "nextMonth: 2027-01, review: {heldTotals: 2, approved: true}", "ok: 2027-01 is open and can be closed"},
		"OtherMonth":   {"2027-02-01", "nextMonth: 2026-12, review: {heldTotals: 2}", "ok: 2027-01 can be closed from 2027-02-02T00:00:00Z"},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := clusterWith(t, "CostJob system/close {status: {monthClose: {"+tc.status+"}}}")
			c := checker{Installation: Installation{Store: db.Store, Cluster: cluster, Now: billingtest.At(tc.now)}}
			wantCheck(t, c.lastMonth(t.Context()), tc.want)
		})
	}
}
