package statements_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/whatif"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

var trialHours = bill.Period{From: at("2027-01-20T00"), To: at("2027-01-20T02")}

func (f fixture) cpuPrice(price string, example bool) whatif.Prices {
	f.t.Helper()
	prices, err := whatif.ParsePrices(fmt.Appendf(nil, `{"apiVersion": "finops.stakater.com/v1alpha1", "kind": "PriceBook", "metadata": {"name": "p"},
		"spec": {"example": %t, "currency": "EUR", "valuationMode": "currency", "customRates": [{"meter": "cpu", "price": %q}]}}`, example, price))
	f.must(err)
	return prices
}

// trial has a Subscription that uses two cores for three hours at 1.00. The price is an
// example in the first two, after which the PriceBook loses only that mark.
func trial(t *testing.T) fixture {
	f := newFixture(t)
	data := billingtest.MeterData{T: t, Pool: f.Pool, Cluster: f.Store.ClusterID}
	data.Meter("cpu", meter.Gauge, at("2027-01-20"))
	s := f.Subscription(subscription{
		Namespace: "a", Name: "web", CustomMeters: []string{"cpu"}, Source: "a", ActivatedAt: at("2027-01-20"), DeactivatedAt: at("2027-01-20T03"),
	})
	for i, example := range []bool{true, true, false} {
		hour := at(fmt.Sprintf("2027-01-20T%02d", i))
		book, err := postgres.StorePriceBook(t.Context(), f.Pool, f.Store.ClusterID, postgres.PriceBook{
			Prices: *f.cpuPrice("1", example).PriceBook, Namespace: "prices", Name: "p", UID: s.UID, Example: example,
		}, hour)
		f.must(err)
		data.Hour("cpu", hour, collection.Final, book.ID, billingtest.GaugeSeries{Namespace: "a", Pod: "web", Minutes: charge.Minutes("2*60")})
		f.Charge(s, charges{Hour: hour, Meter: "cpu", Micros: 2e6, Quantity: "2", ExactPrice: "1000000", BookID: book.ID})
	}
	f.Watermark(s, at("2027-01-20T03"))
	return f
}

func (f fixture) replaceExamples(id string, hours bill.Period, prices whatif.Prices) error {
	_, err := statements.Rerate(f.t.Context(), f.Store, statements.RerateRequest{
		Booking: booking(id), Month: bill.MonthNamed("2027-01"), Hours: hours, Prices: prices, MaxAmount: 1000 * unit,
	})
	return err
}

func (f fixture) wantExampleBlocker(hours bill.Period) (message string) {
	f.t.Helper()
	_, err := statements.Close(f.t.Context(), f.Store, closeRequest("2027-01", statements.Waivable...))
	f.wantRefusal(err, "ExamplePrices "+hours.String())
	return err.Error()
}

func (f fixture) showsExamples() (shown bool) {
	f.t.Helper()
	f.must(f.Store.Read(f.t.Context(), store.Scope{}, func(s *store.Snapshot) (err error) {
		shown, err = s.ShowsExamplePrices(f.t.Context(), period("2027-01"))
		return err
	}))
	return shown
}

func TestExamplePricesBlockTheCloseUntilRerated(t *testing.T) {
	for name, tc := range map[string]struct{ reason, price, total string }{
		"Own":  {"Four core-hours at 3.00 and two at 1.00.", "3", "14.00"},
		"Same": {"Confirming the example changes no amount.", "1", "6.00"},
		"Free": {"Only the hour after the trial is billed.", "0", "2.00"},
	} {
		t.Run(name, func(t *testing.T) {
			f := trial(t)
			const wayOut = "--period 2027-01 --from 2027-01-20T00 --to 2027-01-20T02 -f FILE"
			if message := f.wantExampleBlocker(trialHours); !strings.Contains(message, wayOut) || !f.showsExamples() {
				t.Errorf("want a marked bill, and %q in %q", wayOut, message)
			}
			f.must(f.replaceExamples("own", trialHours, f.cpuPrice(tc.price, false)))
			if f.showsExamples() {
				t.Error("the re-rated bill is still marked")
			}
			if got := f.close(closeRequest("2027-01")).Statements[0].Total; got != tc.total {
				t.Errorf("%s: got %s, want %s", tc.reason, got, tc.total)
			}
		})
	}
}

func TestExamplePricesThatRemain(t *testing.T) {
	f := trial(t)
	if err := f.replaceExamples("example", trialHours, f.cpuPrice("3", true)); err == nil || !strings.Contains(err.Error(), "spec.example") {
		t.Errorf("re-rating with example prices: got %v", err)
	}
	f.must(f.replaceExamples("half", period("2027-01-20T00"), f.cpuPrice("3", false)))
	f.wantExampleBlocker(period("2027-01-20T01"))
	f.booked(f.reverse("undo", "half"))
	f.wantExampleBlocker(trialHours)

	// Without the usage there is no way to re-rate, so the blocker can be waived.
	f.tampered("DROP TABLE custom_usage_2027_01", func(snap *store.Snapshot) {
		blockers, err := statements.Blockers(t.Context(), snap, closeRequest("2027-01"))
		f.must(err)
		f.want(reasons(blockers), "DataDropped "+trialHours.String())
	})
}

// A charge that several PriceBooks priced names them only in its details.
func TestExamplePricesOfBuiltInMeters(t *testing.T) {
	released(t).tampered(`
		ALTER TABLE pricebooks DISABLE TRIGGER USER;
		UPDATE pricebooks SET example = true;
		UPDATE subscription_charges SET pricebook_id = NULL WHERE window_start <> '2027-01-20 10:00Z';
		UPDATE subscription_charges SET details = jsonb_build_object('books', jsonb_build_array(jsonb_build_object(
			'pricebookId', (SELECT min(id) FROM pricebooks), 'currency', currency, 'quantity', quantity, 'unitPriceMicros', unit_price_micros)))
		 WHERE window_start = '2027-01-20 12:00Z' AND charge_source = 'cpuHour'`, func(snap *store.Snapshot) {
		f := fixture{t: t}
		blockers, err := statements.Blockers(t.Context(), snap, closeRequest("2027-01"))
		f.must(err)
		f.want(reasons(blockers), "ExamplePrices "+bill.Period{From: at("2027-01-20T10"), To: at("2027-01-20T13")}.String())
	})
}

func TestDraftsOfTheRunningMonth(t *testing.T) {
	f := newFixture(t)
	f.subscribe("a", "web", charges{Hour: at("2027-01-10T00"), Micros: 3e6}, charges{Hour: at("2027-01-10T01"), Micros: 2e6, Provisional: true})
	f.must(f.Store.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) error {
		drafts, err := statements.Drafts(t.Context(), s, statements.Filter{Month: bill.MonthNamed("2027-01"), Provisional: true}, at("2027-01-10T02"))
		f.want(lines(statements.CloseResult{Statements: drafts}), "0 a/web 2027-01 subscription 5000000 EUR")
		return err
	}))
}

func TestDraftsAreMarkedUntilRerated(t *testing.T) {
	f := trial(t)
	marks := func() (all []string) {
		f.must(f.Store.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) error {
			drafts, err := statements.Drafts(t.Context(), s, statements.Filter{Month: bill.MonthNamed("2027-01")}, at("2027-02-02"))
			for _, d := range drafts {
				all = append(all, fmt.Sprint(d.Namespace, " ", d.ExamplePrices))
			}
			return err
		}))
		return all
	}
	f.want(marks(), "a true")
	f.must(f.replaceExamples("prices", trialHours, f.cpuPrice("3", false)))
	f.want(marks(), "a false")
}
