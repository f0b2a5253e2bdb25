package statements_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

type (
	charges      = billingtest.Charge
	subscription = billingtest.Subscription
)

var at, period = billingtest.At, billingtest.Period

// A fixture is a database with helpers that stop the test on an error.
type fixture struct {
	*billingtest.DB

	t *testing.T
}

func newFixture(t *testing.T) fixture { return fixture{billingtest.New(t), t} }

// released has the charges that the previous release wrote from 15 January to 1 February.
func released(t *testing.T) fixture { return fixture{billingtest.Released(t), t} }

func (f fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// subscribe stores a Subscription with its charges.
func (f fixture) subscribe(namespace, name string, rows ...charges) subscription {
	f.t.Helper()
	s := f.Subscription(subscription{Namespace: namespace, Name: name})
	f.Charge(s, rows...)
	return s
}

// closeRequest closes a month at the earliest time that the default grace permits.
func closeRequest(month string, allow ...string) statements.CloseRequest {
	return statements.CloseRequest{Month: bill.MonthNamed(month), Now: period(month).To.Add(24 * time.Hour), Grace: statements.DefaultGrace, Allow: allow}
}

func (f fixture) close(q statements.CloseRequest) statements.CloseResult {
	f.t.Helper()
	result, err := statements.Close(f.t.Context(), f.Store, q)
	f.must(err)
	return result
}

func booking(id string) statements.Booking {
	return statements.Booking{ID: id, Reason: "Outage", Now: at("2027-06")}
}

func credit(id, reference, month string, micros bill.Micros) statements.AdjustRequest {
	return statements.AdjustRequest{Booking: booking(id), Subscription: reference, Month: bill.MonthNamed(month), Kind: bill.KindCredit, Amount: micros, Currency: "EUR"}
}

func (f fixture) adjust(q statements.AdjustRequest) statements.BookingResult {
	f.t.Helper()
	result, err := statements.Adjust(f.t.Context(), f.Store, q)
	f.must(err)
	return result
}

func (f fixture) column(sql string) []string {
	f.t.Helper()
	rows, _ := f.Pool.Query(f.t.Context(), sql)
	values, err := pgx.CollectRows(rows, pgx.RowTo[string])
	f.must(err)
	return values
}

// rowCounts changes with any write, because the billing tables are append-only.
func (f fixture) rowCounts() []string {
	f.t.Helper()
	var counts []string
	for _, table := range []string{"billing_periods", "billing_cutoffs", "statements", "statement_lines", "adjustments", "reratings"} {
		counts = append(counts, table+" "+f.column("SELECT count(*)::text FROM " + table)[0])
	}
	return counts
}

func (f fixture) differences() []string {
	f.t.Helper()
	v, err := statements.Verify(f.t.Context(), f.Store, audit.Request{})
	f.must(err)
	return v.Differences
}

func (f fixture) want(got []string, want ...string) {
	f.t.Helper()
	if diff := cmp.Diff(want, append([]string(nil), got...)); diff != "" {
		f.t.Errorf("-want, +got:\n%s", diff)
	}
}

func (f fixture) wantRefusal(err error, want ...string) {
	f.t.Helper()
	refusal, ok := errors.AsType[*bill.RefusalError](err)
	if !ok {
		f.t.Fatalf("got %v, want a refusal for %q", err, want)
	}
	f.want(reasons(refusal.Blockers), want...)
}

func reasons(blockers []bill.Blocker) (all []string) {
	for _, b := range blockers {
		all = append(all, b.Reason+" "+b.Subject)
	}
	return all
}

// lines formats each line as serial, Subscription, month, meter or adjustment id, and exact micros.
func lines(result statements.CloseResult) (all []string) {
	for _, s := range result.Statements {
		for _, l := range s.Lines {
			all = append(all, fmt.Sprintf("%d %s/%s %s %s%s %d %s", s.Serial, s.Namespace, l.Name, l.Period, l.Meter, l.AdjustmentID, l.Exact, s.Currency))
		}
	}
	return all
}
