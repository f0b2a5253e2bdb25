package chargerun_test

import (
	"context"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
)

// A statementFailer fails statements that contain text, the given number of times.
type statementFailer struct {
	text  string
	times int
}

func (s *statementFailer) TraceQueryStart(ctx context.Context, _ *pgx.Conn, data pgx.TraceQueryStartData) context.Context {
	if s.times == 0 || !strings.Contains(data.SQL, s.text) {
		return ctx
	}
	s.times--
	canceled, cancel := context.WithCancel(ctx)
	cancel()
	return canceled
}

func (*statementFailer) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

// firstOfBatch identifies the first statement of a batch's transaction.
const firstOfBatch = "SELECT EXISTS (\n    SELECT\n      FROM subscription_charges"

// TestFailedBatch fails the transaction for the first 24 hours. Subscriptions with hours
// in it keep their finalizer and the next run charges them without a gap. Others are
// unaffected. A charge is shown as "name day hour source micros"; closeOut marks a last
// fee written in advance.
func TestFailedBatch(t *testing.T) {
	s := newScenario(t)
	s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "12h", 40000000))
	s.createSubscription("old", "hourly", "2026-03-30T09:00:00Z")
	s.createSubscription("young", "hourly", "2026-04-01T08:00:00Z")
	s.deleteAndDeactivate("old", "2026-04-01T08:30:00Z")
	s.deleteAndDeactivate("young", "2026-04-01T08:30:00Z")

	broken := s.settings
	broken.Database.Tracer = &statementFailer{text: firstOfBatch, times: 1}
	err := s.runWith(broken, "2026-04-01T10:00:00Z")
	if err == nil || !strings.Contains(err.Error(), "old") || !strings.Contains(err.Error(), "1 of 2") {
		t.Errorf("Run() = %v, want an error for Subscription old only", err)
	}
	want := []string{
		"young 01 08 subscription 0", "young 01 09 subscription 0", `young 01 19 subscription 40000000 {"closeOut": true}`,
	}
	if diff := cmp.Diff(want, s.charges()); diff != "" {
		t.Errorf("Rows after the failure: -want, +got:\n%s", diff)
	}
	if s.gone("old") || !s.gone("young") {
		t.Errorf("released: old %t, young %t, want only young", s.gone("old"), s.gone("young"))
	}

	before := invariants.Snapshot(t, s.invariantTarget())
	s.mustRun("2026-04-01T10:00:00Z")
	hours := s.queryStrings(`
		SELECT count(*)::text || ' ' || sum(amount_micros)::text FROM subscription_charges AS c
		  JOIN subscriptions AS v ON v.uid = c.subscription_uid WHERE v.name = 'old' AND c.finalized`)
	// Two days, with fees at 21:00, 09:00, 21:00 and 09:00.
	if diff := cmp.Diff([]string{"48 160000000"}, hours); diff != "" {
		t.Errorf("row count and total of Subscription old: -want, +got:\n%s", diff)
	}
	if !s.gone("old") {
		t.Error("the second run did not release Subscription old")
	}
	s.checkInvariants(before, "2026-04-01T10:00:00Z")
}

// TestSumsUnavailable checks the fallback to calculated costs when the stored totals
// cannot be read. The hourly fee of 40 EUR has been due 4 times, and is due 15 times
// that day and 711 times in April. Usage adds 2 cores x 20,000 micros.
func TestSumsUnavailable(t *testing.T) {
	s := newScenario(t)
	s.createActivePriceBook()
	priceBook := s.storeRates("EUR", 20000)
	s.createOffering("both", withMeters(fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000), v1alpha1.MeterCPUHour))
	s.createSubscription("sub", "both", "2026-04-01T09:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
	s.storeAllocation("2026-04-01T12:00:00Z", "api-1", "2", priceBook, true)

	broken := s.settings
	broken.Database.Tracer = &statementFailer{text: "AS some_without_currency", times: 1}
	if err := s.runWith(broken, "2026-04-01T13:00:00Z"); err == nil {
		t.Error("Run() = nil, want an error for the failed query")
	}
	status := s.get("sub").Status
	want := []v1alpha1.CostBucket{
		bucket("hour", "2026-04-01T13:00:00Z", "2026-04-01T14:00:00Z", 0, 40000000, v1alpha1.CostMetric{Name: "subscription", Projected: 40000000}),
		bucket("day", "2026-04-01T00:00:00Z", "2026-04-02T00:00:00Z", 160000000, 600000000, v1alpha1.CostMetric{Name: "subscription", Current: 160000000, Projected: 600000000}),
		bucket("month", "2026-04-01T00:00:00Z", "2026-05-01T00:00:00Z", 160000000, 28440000000, v1alpha1.CostMetric{Name: "subscription", Current: 160000000, Projected: 28440000000}),
	}
	if diff := cmp.Diff(want, status.Costs, sameInstant); diff != "" {
		t.Errorf("calculated costs, which exclude usage: -want, +got:\n%s", diff)
	}
	c := meta.FindStatusCondition(status.Conditions, v1alpha1.TypeCostsResolved)
	if c == nil || c.Reason != v1alpha1.ReasonFromCalculator || c.Message != "Status.Costs resolved from calculator" {
		t.Errorf("CostsResolved = %v, want reason FromCalculator", c)
	}

	s.mustRun("2026-04-01T13:00:00Z")
	status = s.get("sub").Status
	c = meta.FindStatusCondition(status.Conditions, v1alpha1.TypeCostsResolved)
	if c.Reason != v1alpha1.ReasonFromDB || status.Costs[1].Current != 160040000 {
		t.Errorf("CostsResolved = %v, day = %v, want reason FromDB and 160040000 micros", c, status.Costs[1])
	}
	if got := c.LastTransitionTime; !got.Time.Equal(at("2026-04-01T13:00:07Z")) {
		t.Errorf("lastTransitionTime = %s, want it unchanged", got)
	}
	s.checkInvariants(nil, "2026-04-01T13:00:00Z")
}
