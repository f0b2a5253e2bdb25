package statements_test

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/export"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
)

// booked formats whether a result was created, then each row's kind, months and micros.
func (f fixture) booked(result statements.BookingResult, err error) []string {
	f.t.Helper()
	f.must(err)
	all := []string{fmt.Sprint("created ", result.Created)}
	for _, a := range result.Adjustments {
		all = append(all, fmt.Sprintf("%s %s in %s %d", a.Kind, a.Period, a.BillingPeriod, a.Amount))
	}
	return all
}

func (f fixture) reverse(id, target string) (statements.BookingResult, error) {
	return statements.Reverse(f.t.Context(), f.Store, statements.ReverseRequest{Booking: booking(id), Reverses: target})
}

// A credit for January is billed in January while that month is open, and in February
// afterwards. Repeating a request is a no-op, but reusing its id with other arguments is
// an error. Amounts are micros, millionths of the currency.
func TestAdjustAndReverse(t *testing.T) {
	f := newFixture(t)
	web := f.subscribe("a", "web", charges{Hour: at("2027-01-10"), Micros: 3100000})
	f.subscribe("a", "db")
	f.want(f.booked(f.adjust(credit("c0", "a/web", "2027-01", -1)), nil), "created true", "credit 2027-01 in 2027-01 -1")
	f.close(closeRequest("2027-01"))

	web = f.Subscription(web)
	c1 := credit("c1", "a/web", "2027-01", -1500000)
	f.want(f.booked(f.adjust(c1), nil), "created true", "credit 2027-01 in 2027-02 -1500000")
	f.want(f.booked(f.adjust(c1), nil), "created false", "credit 2027-01 in 2027-02 -1500000")
	f.want(f.column("SELECT subscription_version_id::text FROM adjustments WHERE id = 'c1'"), fmt.Sprint(web.VersionID))
	for _, change := range []func(*statements.AdjustRequest){
		func(q *statements.AdjustRequest) { q.Amount = -2000000 },
		func(q *statements.AdjustRequest) { q.Reason = "Other" },
		func(q *statements.AdjustRequest) { q.Kind = bill.KindCorrection },
		func(q *statements.AdjustRequest) { q.Month = bill.MonthNamed("2027-02") },
		func(q *statements.AdjustRequest) { q.Currency = "USD" },
		func(q *statements.AdjustRequest) { q.Meter = "cpuHour" },
		func(q *statements.AdjustRequest) { q.Subscription = "a/db" },
	} {
		q := c1
		change(&q)
		_, err := statements.Adjust(t.Context(), f.Store, q)
		f.wantRefusal(err, "IdConflict c1")
	}

	f.want(f.booked(f.reverse("c2", "c1")), "created true", "credit 2027-01 in 2027-02 1500000")
	f.want(f.booked(f.reverse("c2", "c1")), "created false", "credit 2027-01 in 2027-02 1500000")
	_, err := f.reverse("c2", "c0")
	f.wantRefusal(err, "IdConflict c2")
	_, err = f.reverse("c3", "c1")
	f.wantRefusal(err, "AlreadyReversed c1")
	if refusal, ok := errors.AsType[*bill.RefusalError](err); !ok || refusal.Blockers[0].Message != "Adjustment c2 has already reversed it." {
		t.Errorf("got %v, want a refusal that names adjustment c2", err)
	}
	f.want(lines(f.close(closeRequest("2027-02"))), "2 a/web 2027-01 c1 -1500000 EUR", "2 a/web 2027-01 c2 1500000 EUR")
	f.want(f.differences())
}

// After a Subscription's name is reused, a retry still succeeds, but a new credit needs
// a uid and a currency in which that Subscription was charged.
func TestAdjustChecksTheSubscription(t *testing.T) {
	f := newFixture(t)
	first := f.subscribe("a", "web", charges{Hour: at("2027-01-10"), Micros: 1})
	c1 := credit("c1", "a/web", "2027-01", -1)
	f.adjust(c1)
	second := f.subscribe("a", "web", charges{Hour: at("2027-01-20"), Micros: 1, Currency: "USD"})

	f.want(f.booked(f.adjust(c1), nil), "created false", "credit 2027-01 in 2027-01 -1")
	_, err := statements.Adjust(t.Context(), f.Store, credit("c2", "a/web", "2027-01", -1))
	f.wantRefusal(err, "AmbiguousName a/web")
	_, err = statements.Adjust(t.Context(), f.Store, credit("c2", second.UID, "2027-01", -1))
	f.wantRefusal(err, "CurrencyMismatch "+second.UID)
	f.want(f.booked(f.adjust(credit("c2", first.UID, "2027-01", -2)), nil), "created true", "credit 2027-01 in 2027-01 -2")
}

// The Subscription was activated on 2027-01-01 at 00:00, and charged 600 in January and
// 200 in February.
func TestAdjustNeedsConfirmationOfLikelyTypos(t *testing.T) {
	const unit = 1000000
	f := newFixture(t)
	f.subscribe("a", "web", charges{Hour: at("2027-01-10"), Hours: 2, Micros: 300 * unit}, charges{Hour: at("2027-02-10"), Micros: 200 * unit})
	f.subscribe("a", "new", charges{Hour: at("2027-01-10"), Micros: 1})
	f.adjust(credit("tenfold", "a/web", "2027-02", -6000*unit))
	f.adjust(credit("goodwill", "a/new", "2027-01", -10*unit))
	correction := credit("correction", "a/web", "2027-01", 6000*unit+1)
	correction.Kind = bill.KindCorrection
	for reason, requests := range map[string][]statements.AdjustRequest{
		"BeforeActivation": {credit("early", "a/web", "2026-12", -1)},
		"LargeAmount":      {credit("large", "a/web", "2027-01", -6000*unit-1), credit("new", "a/new", "2027-01", -10*unit-1), correction},
	} {
		for _, q := range requests {
			var warned []string
			q.Warn = func(w string) { warned = append(warned, strings.Fields(w)[0]) }
			_, err := statements.Adjust(t.Context(), f.Store, q)
			f.wantRefusal(err, reason+" "+q.Subscription)
			confirmed := q
			confirmed.Allow = []string{reason}
			f.want(f.booked(f.adjust(confirmed), nil)[:1], "created true")
			f.want(f.booked(f.adjust(q), nil)[:1], "created false") // A repetition needs no confirmation.
			f.want(warned, reason)
		}
	}
}

func TestAdjustDefaultsToTheOnlyCurrency(t *testing.T) {
	f := newFixture(t)
	web := f.subscribe("a", "web", charges{Hour: at("2027-01-10"), Micros: 1, Currency: "USD"})
	q := credit("c1", "a/web", "2027-01", -1)
	q.Currency = ""
	f.want([]string{f.adjust(q).Adjustments[0].Currency}, "USD")
	f.Charge(web, charges{Hour: at("2027-01-11"), Micros: 1})
	f.want(f.booked(f.adjust(q), nil)[:1], "created false")
	q.ID = "c2"
	_, err := statements.Adjust(t.Context(), f.Store, q)
	f.wantRefusal(err, "CurrencyMismatch a/web")
}

// A credit for a mistyped year holds up later months until it is reversed. It then gets
// no statement, whether or not its own month is closed.
func TestReversedTypoGetsNoStatement(t *testing.T) {
	f := newFixture(t)
	f.subscribe("a", "web", charges{Hour: at("2027-01-10"), Micros: 5})
	for _, month := range []string{"2025-01", "2026-01"} {
		typo := credit(month, "a/web", month, -1)
		typo.Allow = []string{statements.ReasonBeforeActivation}
		f.adjust(typo)
		_, err := statements.Close(t.Context(), f.Store, closeRequest("2027-01"))
		f.wantRefusal(err, "EarlierMonthOpen "+month)
		f.booked(f.reverse("undo-"+month, month))
	}
	f.want(lines(f.close(closeRequest("2025-01"))))
	f.want(lines(f.close(closeRequest("2027-01"))), "1 a/web 2027-01 subscription 5 EUR")
	f.want(f.differences())
	f.must(f.Store.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) error {
		rows, err := export.Write(t.Context(), s, export.Request{Month: bill.MonthNamed("2025-01"), Format: export.CSV, Granularity: focus.Day, Version: focus.V12}, io.Discard)
		f.want([]string{strconv.Itoa(rows)}, "0")
		return err
	}))
}

// Earlier releases issued a statement for a reversed typo. Moving the activation after the
// close gives the same rows.
func TestStatementOfAReversedTypoStillVerifies(t *testing.T) {
	f := newFixture(t)
	f.subscribe("a", "web", charges{Hour: at("2027-02-10"), Micros: 5})
	f.adjust(credit("typo", "a/web", "2027-01", -1))
	f.booked(f.reverse("undo", "typo"))
	f.want(lines(f.close(closeRequest("2027-01"))), "1 a/web 2027-01 typo -1 EUR", "1 a/web 2027-01 undo 1 EUR")
	f.Exec("ALTER TABLE subscriptions DISABLE TRIGGER USER; UPDATE subscriptions SET activated_at = '2027-02-01Z'")
	f.want(f.differences())
}
