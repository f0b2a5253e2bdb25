package statements_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/explain"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/whatif"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

type (
	sharedCost = billingtest.SharedCost
	cloudCost  = billingtest.CloudCost
)

// spender stores a Subscription of its own tenant that is charged an amount on 10 January.
func (f fixture) spender(namespace string, units int64) subscription {
	f.t.Helper()
	return f.member(namespace, namespace, "", charges{Hour: at("2027-01-10"), Meter: "cpuHour", Quantity: fmt.Sprint(units), Micros: units * unit})
}

// cloudTenant stores a Subscription that pays the cloud costs of its namespace, plus 10%.
func (f fixture) cloudTenant(s subscription) subscription {
	f.t.Helper()
	s.Offering = "catalogue/cloud"
	s.Pricing = `{"cloudCosts": {"factorMilli": 1100}}`
	s.Source = s.Namespace
	s.NamespaceLabels = billingtest.Tenant(s.Namespace)
	return f.Subscription(s)
}

// exactOf returns the lines of one kind on a month's statements, with their exact amounts.
func (f fixture) exactOf(kind bill.Kind, month string) (all []string) {
	f.t.Helper()
	for _, s := range f.close(closeRequest(month, statements.Waivable...)).Statements {
		for _, l := range s.Lines {
			if l.Kind == kind {
				all = append(all, s.Addressee()+" "+l.Description+" "+l.Exact.Decimal())
			}
		}
	}
	return all
}

func (f fixture) warningsOf(month string, reason string) (all []string) {
	f.t.Helper()
	q := closeRequest(month, statements.Waivable...)
	q.DryRun = true
	return slices.DeleteFunc(reasons(f.close(q).Warnings), func(w string) bool { return !strings.HasPrefix(w, reason+" ") })
}

// The figures are those of OpenCost's allocation tests and of koku's documentation.
func TestPoolsAreDividedToTheMicro(t *testing.T) {
	for name, tt := range map[string]struct {
		spec  string
		costs []int64
		want  []string
	}{
		"evenly":       {`"amount": "18", "split": "Even"`, []int64{28, 36}, []string{"9.000000", "9.000000"}},
		"by cost":      {`"amount": "18", "split": "Cost"`, []int64{28, 36}, []string{"7.875000", "10.125000"}},
		"by remainder": {`"amount": "168"`, []int64{28, 36, 18}, []string{"57.365854", "73.756097", "36.878049"}},
		"by meter":     {`"amount": "100", "split": "Meter", "meter": "cpuHour"`, []int64{25, 75}, []string{"25.000000", "75.000000"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.SharedCost(sharedCost{Name: "team", Spec: `"displayName": "Platform team", "currency": "EUR", ` + tt.spec})
			var want []string
			for i, cost := range tt.costs {
				f.spender(fmt.Sprint("team-", i), cost)
				want = append(want, fmt.Sprint("team-", i, " Shared cost: Platform team ", tt.want[i]))
			}
			f.closeAndCompare("2027-01")
			f.want(f.exactOf(bill.KindShared, "2027-01"), want...)
		})
	}
}

func TestAnEvenSplitWeighsTheActiveHoursOfANamespaceOnce(t *testing.T) {
	f := newFixture(t)
	f.SharedCost(sharedCost{Name: "team", Spec: `"amount": "41", "currency": "EUR", "split": "Even", "recipients": {"matchLabels": {"stage": "prod"}}`})
	prod := map[string]string{"stage": "prod"}
	f.Subscription(subscription{Namespace: "a", Name: "one", NamespaceLabels: prod})
	f.Subscription(subscription{Namespace: "a", Name: "two", NamespaceLabels: prod})
	f.Subscription(subscription{Namespace: "b", Name: "late", NamespaceLabels: prod, ActivatedAt: at("2027-01-22")})
	f.Subscription(subscription{Namespace: "c", Name: "test", NamespaceLabels: map[string]string{"stage": "test"}})

	// January has shares and no charges, so February must wait for it.
	_, err := statements.Close(t.Context(), f.Store, closeRequest("2027-02", statements.Waivable...))
	f.wantRefusal(err, "EarlierMonthOpen 2027-01")
	f.want(f.closeAndCompare("2027-01"),
		"one 2027-01 shared team 15.50", "two 2027-01 shared team 15.50", "= a 31.00", "late 2027-01 shared team 10.00", "= b 10.00")
}

func TestAFilterChangesNoShare(t *testing.T) {
	f := newFixture(t)
	f.SharedCost(sharedCost{Name: "team", Spec: `"amount": "310", "currency": "EUR"`})
	f.Account(account{Name: "a"})
	a := f.spender("a", 10)
	f.spender("b", 90)
	january := period("2027-01")
	tenant := store.Scope{Namespaces: []string{"a"}}
	totals := func() []string {
		return []string{
			f.total(tenant, report.Query{Period: january}), f.total(store.Scope{}, report.Query{Period: january, Subscription: a.UID}),
			f.total(store.Scope{}, report.Query{Period: january, Account: "a"}),
		}
	}
	f.want(totals(), "41.000000", "41.000000", "41.000000")
	// After 10 of 31 days, 100 of the pool have accrued.
	f.want([]string{f.total(tenant, report.Query{Period: january, Accrued: true, Now: at("2027-01-10T23")})}, "20.000000")
	f.closeAndCompare("2027-01")
	f.want(totals(), "41.000000", "41.000000", "41.000000")

	for scope, seesPool := range map[*store.Scope]bool{&tenant: false, {}: true} {
		f.must(f.Store.Read(t.Context(), *scope, func(s *store.Snapshot) error {
			r, err := explain.Build(t.Context(), s, explain.Request{Subscription: a.UID, Period: january})
			if len(r.SharedCosts) != 1 || r.SharedCosts[0].Amount != 31*unit || (r.SharedCosts[0].Division != nil) != seesPool {
				t.Errorf("scope %v: got the shares %+v", scope.Namespaces, r.SharedCosts)
			}
			return err
		}))
	}
}

func TestLateChargesAndReratingsMoveNoShare(t *testing.T) {
	f := newFixture(t)
	f.SharedCost(sharedCost{Name: "team", Spec: `"amount": "100", "currency": "EUR", "until": "2027-01"`})
	a := f.spender("a", 10)
	f.spender("b", 30)
	f.closeAndCompare("2027-01")
	f.Charge(a, charges{Hour: at("2027-01-20"), Meter: "cpuHour", Micros: 50 * unit})
	f.Correction(a, "2027-01", "2027-02", "EUR", 7*unit)
	f.want(slices.DeleteFunc(f.closeAndCompare("2027-02"), func(l string) bool { return !strings.Contains(l, "shared") && l[0] != '=' }), "= a 57.00")
}

func TestAMonthHasTheSharedCostOfItsEnd(t *testing.T) {
	const original = `"amount": "10", "currency": "EUR"`
	const edited = `"amount": "20", "currency": "EUR"`
	after := at("2027-02-01T05")
	for name, tt := range map[string]struct {
		change       func(fixture, sharedCost)
		want, warned []string
	}{
		"an edit within it": {
			func(f fixture, c sharedCost) {
				f.SharedCost(sharedCost{UID: c.UID, Name: c.Name, Spec: edited, At: at("2027-01-31T23")})
			}, []string{"a Shared cost: team 20.000000"}, nil,
		},
		"a later edit": {
			func(f fixture, c sharedCost) {
				f.SharedCost(sharedCost{UID: c.UID, Name: c.Name, Spec: edited, At: after})
			},
			[]string{"a Shared cost: team 10.000000"},
			[]string{"TermsChanged team"},
		},
		"a later edit that names it": {
			func(f fixture, c sharedCost) {
				f.SharedCost(sharedCost{UID: c.UID, Name: c.Name, Spec: edited + `, "appliesFrom": "2027-01"`, At: after})
			}, []string{"a Shared cost: team 20.000000"}, nil,
		},
		"a deletion within it": {func(f fixture, c sharedCost) { f.DeleteSharedCost(c, at("2027-01-20")) }, nil, nil},
		"a later deletion": {
			func(f fixture, c sharedCost) { f.DeleteSharedCost(c, after) }, []string{"a Shared cost: team 10.000000"}, []string{"TermsChanged team"},
		},
		"a restore under a new uid": {
			func(f fixture, c sharedCost) {
				f.SharedCost(sharedCost{Name: c.Name, Spec: original, At: at("2027-01-15")})
			},
			[]string{"a Shared cost: team 10.000000"},
			nil,
		},
		"another that is created later": {
			func(f fixture, _ sharedCost) { f.SharedCost(sharedCost{Name: "new", Spec: edited, At: after}) }, []string{"a Shared cost: team 10.000000"}, nil,
		},
		"another that names it": {
			func(f fixture, _ sharedCost) {
				f.SharedCost(sharedCost{Name: "new", Spec: edited + `, "from": "2027-01"`, At: after})
			},
			[]string{"a Shared cost: new 20.000000", "a Shared cost: team 10.000000"},
			nil,
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.spender("a", 1)
			tt.change(f, f.SharedCost(sharedCost{Name: "team", Spec: original}))
			f.want(f.warningsOf("2027-01", statements.ReasonTermsChanged), tt.warned...)
			f.want(f.exactOf(bill.KindShared, "2027-01"), tt.want...)
		})
	}
}

func TestPoolsThatCannotBeDividedAreReported(t *testing.T) {
	f := newFixture(t)
	f.SharedCost(sharedCost{Name: "gpus", Spec: `"amount": "5", "currency": "EUR", "split": "Meter", "meter": "gpuHour"`})
	f.SharedCost(sharedCost{Name: "team", Spec: `"amount": "5", "currency": "EUR"`})
	f.spender("a", 1)
	f.subscribe("b", "app", charges{Hour: at("2027-01-10"), Micros: 900 * unit, Currency: "JPY"})
	f.want(f.warningsOf("2027-01", statements.ReasonSharedCostNotRecovered), "SharedCostNotRecovered gpus")
	f.want(f.warningsOf("2027-01", statements.ReasonMixedCurrencies), "MixedCurrencies team", "MixedCurrencies b")
}

func TestCloudAndSharedCostsMeetTheTermsOfAnAccount(t *testing.T) {
	f := newFixture(t)
	f.Account(account{Name: "acme", Terms: `"discounts": [{"id": "all", "percent": "50"}], "minimum": {"amount": "200", "currency": "EUR"},
		"credits": [{"id": "any", "amount": "150", "currency": "EUR"}, {"id": "cpu", "amount": "99", "currency": "EUR", "meters": ["cpuHour"]}]`})
	f.SharedCost(sharedCost{Name: "team", Spec: `"amount": "30", "currency": "EUR"`})
	f.Charge(f.cloudTenant(subscription{Namespace: "acme", Name: "app"}), cpu("2027-01-10", 2))
	f.CloudBill("2027-01", `{"USD": "0.5"}`,
		cloudCost{Day: "2027-01-03", Namespace: "acme", Service: "RDS", Amount: "220", Currency: "USD"},
		cloudCost{Day: "2027-01-04", Namespace: "acme", Service: "RDS", Amount: "-20", Currency: "USD"},
		cloudCost{Day: "2027-01-04", Namespace: "acme", Service: "EC2", Amount: "999", Currency: "USD", Excluded: true})
	f.want(f.closeAndCompare("2027-01"),
		"acme/app 2027-01 charge cpuHour 20.00", "acme/app 2027-01 cloud RDS 110.00", "acme/app 2027-01 shared team 30.00",
		"2027-01 discount all -10.00", "2027-01 shortfall 50.00", "2027-01 prepaid any -150.00", "2027-01 prepaid cpu -10.00", "= acme 40.00")
}

func TestALaterDeliveryIsBilledOnTheNextStatement(t *testing.T) {
	f := newFixture(t)
	f.SharedCost(sharedCost{Name: "rest", Spec: `"cloudCosts": {}, "until": "2027-01"`})
	a := f.cloudTenant(subscription{Namespace: "a", Name: "app"})
	f.Charge(a, cpu("2027-01-10", 1))
	f.spender("b", 30)
	deliver := func(tagged, untagged string) {
		f.CloudBill("2027-01", "", cloudCost{Day: "2027-01-03", Namespace: "a", Service: "RDS", Amount: tagged},
			cloudCost{Day: "2027-01-03", Service: "Support", Amount: untagged}, cloudCost{Day: "2027-01-03", Namespace: "b", Service: "S3", Amount: "4"})
	}
	deliver("100", "36")
	f.want(f.closeAndCompare("2027-01"),
		"app 2027-01 charge cpuHour 10.00", "app 2027-01 cloud RDS 110.00", "app 2027-01 shared rest 10.00", "= a 130.00",
		"app 2027-01 charge cpuHour 30.00", "app 2027-01 shared rest 30.00", "= b 60.00")

	deliver("90", "44")
	f.Charge(a, cpu("2027-01-20", 50)) // It changes no weight.
	f.want(f.closeAndCompare("2027-02"),
		"app 2027-01 charge cpuHour 500.00", "app 2027-01 cloud RDS -11.00", "app 2027-01 shared rest 2.00", "= a 491.00",
		"app 2027-01 shared rest 6.00", "= b 6.00")
	f.want(f.closeAndCompare("2027-03"))
}

func TestAnotherDeliveryAloneSettlesAClosedMonthAgain(t *testing.T) {
	f := newFixture(t)
	f.cloudTenant(subscription{Namespace: "a", Name: "app"})
	f.CloudBill("2027-01", "", cloudCost{Day: "2027-01-03", Namespace: "a", Service: "RDS", Amount: "100"})
	f.want(f.totals("2027-01"), "= a 110.00")
	f.CloudBill("2027-01", "", cloudCost{Day: "2027-01-03", Namespace: "a", Service: "RDS", Amount: "120"})
	f.want(f.totals("2027-02"), "= a 22.00")
}

func TestCloudCostsFollowTheSubscriptionOfTheirDay(t *testing.T) {
	f := newFixture(t)
	f.cloudTenant(subscription{Namespace: "a", Name: "first", ActivatedAt: at("2027-01-05"), DeactivatedAt: at("2027-01-15T20")})
	f.cloudTenant(subscription{Namespace: "a", Name: "second", ActivatedAt: at("2027-01-15T20")})
	f.Subscription(subscription{
		Namespace: "a", Name: "narrow", Offering: "catalogue/cloud", Pricing: `{"cloudCosts": {"factorMilli": 1100}}`,
		Sources: `[{"namespace": "a", "resourceType": "Deployment"}]`,
	})
	var costs []cloudCost
	for day, amount := range map[string]string{"04": "1000", "05": "10", "15": "20", "16": "100"} {
		costs = append(costs, cloudCost{Day: "2027-01-" + day, Namespace: "a", Service: "RDS", Amount: amount})
	}
	f.CloudBill("2027-01", "", costs...)
	f.want(f.warningsOf("2027-01", statements.ReasonCloudCostsContested))
	f.want(f.closeAndCompare("2027-01"), "first 2027-01 cloud RDS 33.00", "second 2027-01 cloud RDS 110.00", "= a 143.00")

	f.cloudTenant(subscription{Namespace: "a", Name: "another", ActivatedAt: at("2027-02")})
	f.CloudBill("2027-02", "", cloudCost{Day: "2027-02-03", Namespace: "a", Service: "RDS", Amount: "10"})
	f.want(f.warningsOf("2027-02", statements.ReasonCloudCostsContested), "CloudCostsContested a")
	f.want(f.closeAndCompare("2027-02"), "second 2027-02 cloud RDS 11.00", "= a 11.00")
}

func TestACurrencyWithoutARateBlocksTheClose(t *testing.T) {
	f := newFixture(t)
	f.Charge(f.cloudTenant(subscription{Namespace: "a", Name: "app"}), cpu("2027-01-10", 1))
	f.CloudBill("2027-01", `{"GBP": "1.2"}`, cloudCost{Day: "2027-01-03", Namespace: "a", Service: "RDS", Amount: "100", Currency: "USD"})
	_, err := statements.Close(t.Context(), f.Store, closeRequest("2027-01", statements.Waivable...))
	f.wantRefusal(err, "ExchangeRateMissing USD")
}

func TestAForecastExtendsCloudUsage(t *testing.T) {
	f := newFixture(t)
	f.SharedCost(sharedCost{Name: "rest", Spec: `"cloudCosts": {}, "split": "Even"`})
	f.cloudTenant(subscription{Namespace: "a", Name: "app"})
	f.CloudBill("2027-01", "", cloudCost{Day: "2027-01-10", Namespace: "a", Service: "RDS", Amount: "100"}, cloudCost{Day: "2027-01-10", Service: "S3", Amount: "10"})
	b := f.bill(store.Scope{}, report.Query{Period: period("2027-01"), Forecast: true, Now: at("2027-01-11")})
	// Ten of 31 days cost 110 with the markup, and 10 in the pool.
	f.want([]string{b.Total["EUR"].Decimal(), (*b.Forecast)["EUR"].Decimal()}, "120.000000", "372.000000")
}

// Both pay a fee of 100. Re-rating one to 300 gives it three quarters of the pool, but only before the close.
func TestOtherPricesDivideAnOpenMonthAgain(t *testing.T) {
	f := newFixture(t)
	f.SharedCost(sharedCost{Name: "team", Spec: `"amount": "40", "currency": "EUR", "until": "2027-01"`})
	a := f.Subscription(subscription{
		Namespace: "a", Name: "app", Offering: "catalogue/plan", ActivatedAt: at("2026-12"), Pricing: fmt.Sprintf("{"+monthlyFee+"}", 100*unit),
	})
	f.Charge(a, fee("2027-01", 100*unit))
	f.spender("b", 100)
	whatIf := func(scope store.Scope) (totals []string) {
		f.must(f.Store.Read(t.Context(), scope, func(s *store.Snapshot) error {
			result, err := whatif.Compute(t.Context(), s, whatif.Request{Period: period("2027-01"), Prices: f.feePrices(300 * unit), By: []bill.Key{bill.ByNamespace}})
			for _, item := range result.Items {
				totals = append(totals, item.Keys[bill.ByNamespace]+" "+item.After["EUR"].Decimal())
			}
			return err
		}))
		slices.Sort(totals)
		return totals
	}
	f.want(whatIf(store.Scope{}), "a 330.000000", "b 110.000000")
	f.want(whatIf(store.Scope{Namespaces: []string{"a"}}), "a 320.000000")

	f.rerateFee(a, "2027-01", 300*unit, false)
	f.want(f.totals("2027-01"), "= a 330.00", "= b 110.00")
	rows, _ := f.rerateFee(a, "2027-01", 100*unit, false)
	f.want(rows, "2027-01 rerate -200.000000")
	f.want(f.totals("2027-02"), "= a -200.00")
}

func TestWhatIfAppliesAnotherFactorToCloudCosts(t *testing.T) {
	f := newFixture(t)
	f.cloudTenant(subscription{Namespace: "a", Name: "app"})
	f.CloudBill("2027-01", "", cloudCost{Day: "2027-01-10", Namespace: "a", Service: "RDS", Amount: "100"})
	prices, err := whatif.ParsePrices([]byte(`{"apiVersion": "finops.stakater.com/v1alpha1", "kind": "Offering",
		"metadata": {"namespace": "catalogue", "name": "cloud"}, "spec": {"pricing": {"cloudCosts": {"factorMilli": 1250}}}}`))
	f.must(err)
	f.must(f.Store.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) error {
		result, err := whatif.Compute(t.Context(), s, whatif.Request{Period: period("2027-01"), Prices: prices})
		f.want([]string{result.Before["EUR"].Decimal(), result.After["EUR"].Decimal()}, "110.000000", "125.000000")
		return err
	}))
}
