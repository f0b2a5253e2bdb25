package settlement

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

func TestEveryComputedKindHasItsStep(t *testing.T) {
	var want []bill.Kind
	for _, d := range bill.Kinds() {
		if d.Cause != bill.Recorded {
			want = append(want, d.Kind)
		}
	}
	got := make([]bill.Kind, len(steps))
	for i, step := range steps {
		got[i] = step.kind
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-kinds, +steps:\n%s", diff)
	}
}

func decode[T any](t *testing.T, text string) (value T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

// contractOf returns a month in which a and b belong to the account acme, and c and d share a
// namespace without one. terms are the fields of acme, and monthly those of the Offering's CPU.
func contractOf(t *testing.T, month bill.Month, terms, monthly string, base ...Line) *Contract {
	t.Helper()
	accounts := []contract.History{{decode[contract.Version](t,
		`{"uid": "acme", "createdAt": "2026-06-01T00:00:00Z", "namespaceSelector": {"matchLabels": {"customer": "acme"}}`+terms+`}`)}}
	parties := &contract.Parties{}
	for uid, customer := range map[string]string{"a": "acme", "b": "acme", "c": "none", "d": "none"} {
		parties.Add(contract.PartyVersion{
			UID: uid, Namespace: customer, NamespaceUID: "1", Offering: "plans/web", OfferingUID: "web", Labels: map[string]string{"customer": customer},
		})
	}
	catalog := contract.NewCatalog()
	if monthly != "" {
		if err := catalog.AddOffering("web", decode[contract.Pricing](t, `{"resourcePricing": [{"name": "cpuHour", "monthly": {`+monthly+`}}]}`)); err != nil {
			t.Fatal(err)
		}
	}
	membership := contract.OpenMembership(month, accounts, parties)
	for i := range base {
		base[i].Period = month
		membership.AccountOf(base[i].UID)
	}
	return &Contract{Record: membership.Record(), Terms: catalog.Terms(membership, nil), Base: base, Credits: &OtherDraws{}}
}

// cpu returns a charge of one euro per core-hour.
func cpu(uid string, hours int64) Line {
	return Line{Kind: bill.KindCharge, UID: uid, Meter: meter.CPUHour, Currency: "EUR", Amount: money.Micros(hours * 1e6), Quantity: decimal.FromInt(hours)}
}

func prepaid(month bill.Month, euros money.Micros) Line {
	return Line{Kind: bill.KindPrepaid, Period: month, Currency: "EUR", Amount: euros * 1e6, AccountUID: "acme", TermID: "launch"}
}

func describe(lines []Line) (all []string) {
	for _, l := range lines {
		all = append(all, strings.Join(strings.Fields(fmt.Sprintln(l.Period, l.Kind, l.UID, l.TermID, bill.Micros(l.Amount).Decimal())), " "))
	}
	return all
}

const (
	tenPercent = `, "discounts": [{"id": "ten", "percent": "10"}]`
	minimum100 = `, "minimum": {"amount": "100", "currency": "EUR"}`
	credit150  = `, "credits": [{"id": "launch", "amount": "150", "currency": "EUR"}]`
)

func TestSteps(t *testing.T) {
	dollars := cpu("a", 500)
	dollars.Currency = "USD"
	correction := Line{Kind: bill.KindCorrection, UID: "a", AdjustmentID: "outage", Currency: "EUR", Amount: -20e6}
	for name, tc := range map[string]struct {
		reason         string
		terms, monthly string
		base           []Line
		want           []string
	}{
		"AllSteps": {
			"120 less 40 included is 80, and 72 after the discount. The credit pays that and the shortfall.",
			tenPercent + minimum100 + credit150, `"included": "40"`,
			[]Line{cpu("a", 120)},
			[]string{"2027-01 terms a -40.000000", "2027-01 discount a ten -8.000000", "2027-01 shortfall 28.000000", "2027-01 prepaid launch -100.000000"},
		},
		"OwnAllowances": {
			"Each Subscription has its own.", "", `"included": "40"`,
			[]Line{cpu("a", 30), cpu("b", 90)},
			[]string{"2027-01 terms a -30.000000", "2027-01 terms b -40.000000"},
		},
		"PooledAllowances": {
			"The account and the namespace each have one, which their Subscriptions share by cost.", "", `"included": "40", "scope": "Account"`,
			[]Line{cpu("a", 30), cpu("b", 90), cpu("c", 50), cpu("d", 50)},
			[]string{"2027-01 terms a -10.000000", "2027-01 terms b -30.000000", "2027-01 terms c -20.000000", "2027-01 terms d -20.000000"},
		},
		"NoCharges":        {"The minimum is due all the same.", minimum100, "", nil, []string{"2027-01 shortfall 100.000000"}},
		"OthersDoNotCount": {"c has no account.", tenPercent + minimum100, "", []Line{cpu("c", 500)}, []string{"2027-01 shortfall 100.000000"}},
		"OtherCurrency": {
			"Dollars get the discount, but neither meet the minimum nor use the credit.", tenPercent + minimum100 + credit150, "",
			[]Line{dollars},
			[]string{"2027-01 discount a ten -50.000000", "2027-01 shortfall 100.000000", "2027-01 prepaid launch -100.000000"},
		},
		"Correction": {
			"It lowers the base of the discount.", tenPercent, "",
			[]Line{cpu("a", 120), correction},
			[]string{"2027-01 discount a ten 2.000000", "2027-01 discount a ten -12.000000"},
		},
		"DeletedInTheMonth": {
			"Without charges, it owes no minimum for the month of its deletion.", minimum100 + `, "deletedAt": "2027-01-20T00:00:00Z"`, "", nil, nil,
		},
	} {
		month := Month{Month: january, Contract: contractOf(t, january, tc.terms, tc.monthly, tc.base...)}
		for range 2 { // Settle must not change its input.
			result, err := Settle(nil, month)
			if diff := cmp.Diff(tc.want, describe(result.Lines)); err != nil || diff != "" {
				t.Errorf("%s: %s Error %v; -want, +got:\n%s", name, tc.reason, err, diff)
			}
		}
	}
}

func TestADiscountAppliesToIdleShares(t *testing.T) {
	result, err := Settle(nil, Month{Month: january, Idle: twoHours(), Contract: contractOf(t, january, tenPercent, "", cpu("a", 1))})
	want := []string{"2027-01 idle a 0.000050", "2027-01 idle b 0.000050", "2027-01 discount a ten -0.100005"}
	if diff := cmp.Diff(want, describe(result.Lines)); err != nil || diff != "" {
		t.Errorf("error %v; -want, +got:\n%s", err, diff)
	}
}

func TestTheRecordNamesPooledNamespaces(t *testing.T) {
	c := contractOf(t, january, "", `"included": "40", "scope": "Account"`, cpu("a", 50), cpu("c", 50))
	result, err := Settle(nil, Month{Month: january, Contract: c})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(map[string]string{"c": "none/1"}, result.Contracts[0].Record.Namespaces); diff != "" || len(c.Namespaces) > 0 {
		t.Errorf("the input has %v; -want, +got:\n%s", c.Namespaces, diff)
	}
}

func TestMonthsShareACredit(t *testing.T) {
	february := january.Next()
	for name, tc := range map[string]struct {
		reason  string
		january int64        // Its charges.
		booked  money.Micros // What its close drew.
		want    []string
	}{
		"BothOpen": {"February gets the rest of 150.", 100, 0, []string{"2027-01 prepaid launch -100.000000", "2027-02 prepaid launch -50.000000"}},
		"Closed":   {"January is not drawn twice.", 100, 100, []string{"2027-02 prepaid launch -50.000000"}},
		"Lowered":  {"February gets what January returns.", 60, 100, []string{"2027-01 prepaid launch 40.000000", "2027-02 prepaid launch -90.000000"}},
		"Raised":   {"January draws first.", 170, 100, []string{"2027-01 prepaid launch -50.000000"}},
	} {
		first := contractOf(t, january, credit150, "", cpu("a", tc.january))
		second := contractOf(t, february, credit150, "", cpu("a", 100))
		first.Booked = []Line{prepaid(january, -tc.booked)}
		second.Credits.Earlier = Draws(first.Booked)
		result, err := Settle(nil, Month{Month: january, Contract: first}, Month{Month: february, Contract: second})
		if diff := cmp.Diff(tc.want, describe(result.Lines)); err != nil || diff != "" {
			t.Errorf("%s: %s Error %v; -want, +got:\n%s", name, tc.reason, err, diff)
		}
	}
}

func TestLimitDraws(t *testing.T) {
	for name, tc := range map[string]struct {
		difference, unbooked []Line
		want                 []string
	}{
		"Fits":     {[]Line{prepaid(january, -30)}, []Line{prepaid(january, -50)}, []string{"2027-01 prepaid launch -30.000000"}},
		"TooMuch":  {[]Line{prepaid(january, -30)}, []Line{prepaid(january, -10)}, []string{"2027-01 prepaid launch -10.000000"}},
		"NoneDue":  {[]Line{prepaid(january, -30)}, nil, nil},
		"Returned": {[]Line{prepaid(january, -30)}, []Line{prepaid(january, 5)}, nil},
		"Refund":   {[]Line{prepaid(january, 30)}, nil, []string{"2027-01 prepaid launch 30.000000"}},
	} {
		if diff := cmp.Diff(tc.want, describe(LimitDraws(tc.difference, tc.unbooked))); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestProject(t *testing.T) {
	// a has paid 40 for 20 core-hours, of which 10 for 5 are provisional.
	final := Line{UID: "a", Meter: meter.CPUHour, Amount: 30, Quantity: decimal.FromInt(15)}
	provisional := Line{UID: "a", Meter: meter.CPUHour, Amount: 10, Quantity: decimal.FromInt(5)}
	unselected := Line{UID: "b", Meter: meter.CPUHour, Amount: 7, Quantity: decimal.FromInt(7)}
	charges := func(yield func(Line, bool) bool) {
		_ = yield(final, true) && yield(provisional, false) && yield(unselected, false)
	}

	lines := Project(charges, []Line{{UID: "a", Meter: meter.CPUHour, Amount: 60}}, bill.Select([]string{"a"}))
	got := make([]string, len(lines))
	for i, l := range lines {
		got[i] = fmt.Sprint(l.UID, " ", l.Amount, " for ", l.Quantity)
	}
	if diff := cmp.Diff([]string{"a -10 for -5", "a 60 for 30"}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
