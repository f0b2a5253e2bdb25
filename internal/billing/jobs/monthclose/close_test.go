package monthclose

import (
	"fmt"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/deliveries"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/whatif"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/delivery"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

func TestClosesMonthsThatAreDue(t *testing.T) {
	f := newFixture(t)
	f.now = at("2027-01-15")
	f.run()
	f.wantClosed() // A new installation has nothing to bill for December.
	f.wantCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonNoMonthDue)

	f.charge("a", "2027-01", "2027-02", "2027-04")
	f.now = at("2027-02-01T23")
	f.run()
	f.wantClosed()

	f.now = at("2027-05-01T23") // After an outage.
	f.run()
	f.wantClosed("2027-01 Platform", "2027-02 Platform", "2027-03 Platform")
	f.want("status", []string{string(f.job.Status.MonthClose.LastClosed), string(f.job.Status.MonthClose.NextMonth)}, "2027-03", "2027-04")
}

func TestOldOpenMonthsNeedFirstMonth(t *testing.T) {
	f := newFixture(t)
	f.charge("a", "2026-11", "2026-12", "2027-01")
	servers := f.deliverTo()
	f.spec().Delivery.Mail.FallbackTo = []v1alpha1.EmailAddress{"finance@platform.example"}
	f.run()
	f.wantClosed()
	f.wantCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonCloseBlocked, "cannot close 2027-01: EarlierMonthOpen (2026-11, 2026-12)", "firstMonth")

	f.closeByHand("2026-11")
	f.spec().FirstMonth = "2026-12"
	f.run()
	f.wantClosed("2026-11 Person", "2026-12 Platform", "2027-01 Platform")
	f.wantMail(servers.mail(), "finance@platform.example INV-000002.pdf", "finance@platform.example INV-000003.pdf")
}

func TestBlockedUntilAPersonAllows(t *testing.T) {
	f := newFixture(t)
	s := f.charge("a", "2027-01")
	f.address(billingtest.Account{Name: "a"}, "a@a.example")
	f.Charge(s, billingtest.Charge{Hour: at("2027-01-31T23"), Micros: 1e6, Provisional: true}, billingtest.Charge{Hour: at("2027-01-02"), Micros: 1e6, Currency: "USD"})
	servers := f.deliverTo()
	f.run()
	f.wantClosed()
	f.wantCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonCloseBlocked, "ChargesNotFinal (a/app)", "MixedCurrencies (a)", "run kubectl finops close with --allow ChargesNotFinal")
	f.want("blockers", []string{fmt.Sprint(f.job.Status.MonthClose.Blockers)}, "map[ChargesNotFinal:1 MixedCurrencies:1]")

	f.closeByHand("2027-01", statements.ReasonChargesNotFinal, statements.ReasonMixedCurrencies)
	f.run()
	f.wantCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonNoMonthDue)
	f.wantCondition(v1alpha1.TypeCloseWarnings, v1alpha1.ReasonClosedWithWarnings, "ChargesNotFinal (a/app)")
	f.want("blockers", []string{fmt.Sprint(f.job.Status.MonthClose.Blockers)}, "map[]")
	f.wantMail(servers.mail(), "a@a.example INV-000001.pdf Customer-a", "a@a.example INV-000002.pdf Customer-a")
}

func TestClosedMonthsAreNotDeliveredUnasked(t *testing.T) {
	f := newFixture(t)
	f.charge("a", "2026-12", "2027-01", "2027-02", "2027-03", "2027-04")
	f.closeByHand("2026-12")
	f.closeByHand("2027-01")
	servers := f.deliverTo()
	f.spec().FirstMonth, f.spec().Delivery.S3 = "2020-01", nil
	f.spec().Delivery.Mail.Namespaces = []v1alpha1.NamespaceRecipients{{Name: "a", To: []string{"a@a.example"}}}
	f.run()
	f.wantMail(servers.mail())

	_, err := f.queue.Resend(t.Context(), deliveries.Filter{Month: bill.MonthNamed("2026-12"), Channel: delivery.Mail})
	f.must(err)
	f.run()
	f.wantMail(servers.mail(), "a@a.example INV-000001.pdf")

	// A CostJob that returns after months starts with the previous one.
	f.must(f.kube.Delete(t.Context(), f.job))
	f.now = at("2027-05-02")
	for _, month := range []string{"2027-02", "2027-03", "2027-04"} {
		f.closeByHand(month)
	}
	f.create("again")
	f.run()
	f.wantMail(servers.mail(), "a@a.example INV-000005.pdf")
}

func TestRestoredDatabaseIsNotClosedAgain(t *testing.T) {
	f := newFixture(t)
	f.charge("a", "2027-01")
	f.job.Status.MonthClose = &v1alpha1.MonthCloseStatus{LastClosed: "2027-01"}
	f.must(f.kube.Status().Update(t.Context(), f.job))
	for range 2 {
		f.run()
		f.wantCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonCloseBlocked, "CloseMissing (2027-01)")
	}
	f.closeByHand("2027-01")
	f.run()
	f.wantCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonNoMonthDue)
	f.wantClosed("2027-01 Person")
}

// The database's backup precedes the close, and the CostJob comes back without its status.
func TestRestoredCostJobDoesNotCloseAgain(t *testing.T) {
	f := newFixture(t)
	f.charge("a", "2027-01", "2027-02")
	f.now = at("2027-02-01")
	f.run()
	f.must(f.kube.Delete(t.Context(), f.job))
	f.now = at("2027-02-03")
	f.create("restored")
	for range 2 {
		f.run()
		f.wantCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonCloseBlocked, "CloseMissing (2027-01)")
	}
	const advice = "kubectl finops close --database --period 2027-01 --grace 24h0m0s --issuer='Platform' --number-prefix='INV'"
	if c := meta.FindStatusCondition(f.job.Status.Conditions, v1alpha1.TypeMonthClosed); !strings.HasSuffix(c.Message, advice) {
		t.Errorf("want %q at the end of %q", advice, c.Message)
	}
	f.closeByHand("2027-01")
	f.now = at("2027-03-02")
	f.run()
	f.wantClosed("2027-01 Person", "2027-02 Platform")
}

func TestCommandQuotesText(t *testing.T) {
	got := command(statements.CloseRequest{Month: bill.MonthNamed("2027-01"), Issuer: "L'équipe $HOME"})
	if want := `kubectl finops close --database --period 2027-01 --grace 0s --issuer='L'\''équipe $HOME'`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestConcurrentRuns(t *testing.T) {
	f := newFixture(t)
	f.customer("a", "a@a.example")
	servers := f.deliverTo()
	pods := []*Job{f.pod(), f.pod(), f.pod()}

	f.now = f.now.AddDate(0, 0, 1)
	f.create("another")
	f.spec().Issuer.Name = "Other"
	if err := f.pod().Run(t.Context()); err == nil {
		t.Error("a second CostJob succeeded")
	}
	f.refresh()
	f.wantCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonDuplicateCostJob, "finops/close")

	var runs errgroup.Group
	for _, pod := range pods {
		runs.Go(func() error { return pod.Run(t.Context()) })
	}
	f.must(runs.Wait())
	f.wantClosed("2027-01 Platform")
	f.wantMail(servers.mail(), "a@a.example INV-000001.pdf Customer-a")
}

func TestValidate(t *testing.T) {
	for want, edit := range map[string]func(*v1alpha1.MonthClose){
		"spec.monthClose.issuer.name":    func(s *v1alpha1.MonthClose) { s.Issuer.Name = " " },
		"spec.monthClose.issuer.address": func(s *v1alpha1.MonthClose) { s.Issuer.Address = []v1alpha1.TextLine{""} },
		"spec.monthClose.issuer.email":   func(s *v1alpha1.MonthClose) { s.Issuer.Email = "a..b@a.example" },
		"U+682A":                         func(s *v1alpha1.MonthClose) { s.Issuer.TaxID = "\u682a" },
		"spec.monthClose.numberPrefix":   func(s *v1alpha1.MonthClose) { s.NumberPrefix = "../x" },
		"delivery.s3.endpoint":           func(s *v1alpha1.MonthClose) { s.Delivery.S3 = &v1alpha1.S3Delivery{Endpoint: "https://s3.example:x"} },
		"one of credentialsSecret":       func(s *v1alpha1.MonthClose) { s.Delivery.S3 = &v1alpha1.S3Delivery{Endpoint: "https://s3.example"} },
		"and useDefaultCredentials": func(s *v1alpha1.MonthClose) {
			s.Delivery.S3 = &v1alpha1.S3Delivery{Endpoint: "https://s3.example", CredentialsSecret: "s3", UseDefaultCredentials: true}
		},
		"mail.namespaces[0].to[1]": func(s *v1alpha1.MonthClose) {
			s.Delivery.Mail = &v1alpha1.MailDelivery{From: "a@a.example", Namespaces: []v1alpha1.NamespaceRecipients{{To: []string{"a@a.example", "a@a.example\nBcc: b@b.example"}}}}
		},
	} {
		spec := &v1alpha1.MonthClose{Issuer: v1alpha1.Issuer{Name: "Platform"}}
		edit(spec)
		if err := Validate(spec); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// Two cores run for three hours. The PriceBook is corrected from 1.00 to 3.00 before the last.
func TestExamplePricesBlockUntilRerated(t *testing.T) {
	f := newFixture(t)
	data := billingtest.MeterData{T: t, Pool: f.Pool, Cluster: billingtest.Cluster}
	data.Meter("cpu", meter.Gauge, at("2027-01-20"))
	s := f.Subscription(billingtest.Subscription{
		Namespace: "a", Name: "web", CustomMeters: []string{"cpu"}, Source: "a", ActivatedAt: at("2027-01-20"), DeactivatedAt: at("2027-01-20T03"),
	})
	var prices whatif.Prices
	for i, price := range []int64{1, 1, 3} {
		hour := at(fmt.Sprintf("2027-01-20T%02d", i))
		var err error
		prices, err = whatif.ParsePrices(fmt.Appendf(nil, `{"apiVersion": "finops.stakater.com/v1alpha1", "kind": "PriceBook", "metadata": {"name": "p"},
			"spec": {"example": %t, "currency": "EUR", "valuationMode": "currency", "customRates": [{"meter": "cpu", "price": "%d"}]}}`, price == 1, price))
		f.must(err)
		book, err := postgres.StorePriceBook(t.Context(), f.Pool, billingtest.Cluster,
			postgres.PriceBook{Prices: *prices.PriceBook, Namespace: "prices", Name: "p", UID: s.UID, Example: prices.Example}, hour)
		f.must(err)
		data.Hour("cpu", hour, collection.Final, book.ID, billingtest.GaugeSeries{Namespace: "a", Pod: "web", Minutes: "2*60"})
		f.Charge(s, billingtest.Charge{Hour: hour, Meter: "cpu", Micros: 2e6 * price, Quantity: "2", ExactPrice: fmt.Sprint(1e6 * price), BookID: book.ID})
	}
	f.Watermark(s, at("2027-01-20T03"))
	f.run()
	f.wantClosed()
	f.wantCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonCloseBlocked, "ExamplePrices", "--from 2027-01-20T00 --to 2027-01-20T02")

	_, err := statements.Rerate(t.Context(), f.Store, statements.RerateRequest{
		Booking: statements.Booking{ID: "prices", Reason: "Replace example prices", Now: f.now}, Month: bill.MonthNamed("2027-01"), Prices: prices, MaxAmount: 100e6,
	})
	f.must(err)
	f.run()
	f.wantCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonNoMonthDue)
	f.wantClosed("2027-01 Platform")
	totals, err := postgres.All[string](t.Context(), f.Pool, postgres.NewQuery("read the totals", "SELECT sum(amount_micros)::text FROM statement_lines"))
	f.must(err)
	f.want("micros", totals, "18000000")
}
