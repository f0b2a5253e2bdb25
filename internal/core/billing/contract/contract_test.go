package contract

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

func decode[T any](t *testing.T, text string) (value T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

func TestWeigh(t *testing.T) {
	const steps = `"steps": [{"upTo": "10", "factorMilli": 1000}, {"factorMilli": 500}]}}`
	for _, tc := range []struct{ terms, quantity, want string }{
		{`{}`, "15", "15"},
		{`{"included": "10"}`, "15", "5"},
		{`{"included": "10"}`, "9", "0"},
		{`{"roundUpTo": "10"}`, "12.1", "20"},
		{`{"roundUpTo": "0.5"}`, "12.5", "12.5"},
		{`{"tiers": {"mode": "Graduated", ` + steps, "21", "15.5"},
		{`{"tiers": {"mode": "Volume", ` + steps, "21", "10.5"},
		{`{"tiers": {"mode": "Volume", ` + steps, "10", "10"},
		{`{"roundUpTo": "1", "included": "5", "tiers": {"mode": "Graduated", ` + steps, "16.2", "11"},
	} {
		terms := decode[Monthly](t, tc.terms)
		if got := terms.Weigh(decode[decimal.Decimal](t, `"`+tc.quantity+`"`)).Weighted.String(); got != tc.want {
			t.Errorf("%s under %s weighs %s, want %s", tc.quantity, tc.terms, got, tc.want)
		}
	}
}

func TestDraw(t *testing.T) {
	owed := map[Item]money.Micros{{Source: "cpu"}: 60, {Source: "gpu"}: 40}
	onlyCPU := Limits{Meters: []meter.Name{"cpu"}}
	for name, tc := range map[string]struct {
		credits []Credit
		total   money.Micros
		want    []money.Micros
	}{
		"InOrder":          {[]Credit{{Available: 70}, {Available: 70}}, 100, []money.Micros{70, 30}},
		"OnlyItsMeters":    {[]Credit{{Available: 1000, Limits: onlyCPU}}, 100, []money.Micros{60}},
		"LeavesRoom":       {[]Credit{{Available: 50}, {Available: 70, Limits: onlyCPU}}, 100, []money.Micros{50, 50}},
		"NotBelowZero":     {[]Credit{{Available: 1000}}, 80, []money.Micros{80}},
		"NegativeSubtotal": {[]Credit{{Available: 1000}}, -5, []money.Micros{0}},
	} {
		if diff := cmp.Diff(tc.want, Draw(tc.credits, owed, tc.total)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestDuring(t *testing.T) {
	a := decode[Account](t, `{
		"discounts": [{"id": "b", "percent": "10"}, {"id": "a", "percent": "10"}, {"id": "past", "percent": "90", "until": "2027-01"},
			{"id": "disk", "percent": "20", "meters": ["storage"], "from": "2027-02", "until": "2027-02"}],
		"credits": [{"id": "a"}, {"id": "c", "until": "2027-03"}, {"id": "b", "until": "2027-03"}, {"id": "future", "from": "2027-03"}]}`)
	a = a.During(bill.MonthNamed("2027-02"))
	got := []string{a.Discount(Item{Source: "storage/ssd"}).ID, a.Discount(Item{}).ID}
	for _, c := range a.Credits {
		got = append(got, c.ID)
	}
	if diff := cmp.Diff([]string{"disk", "a", "b", "c", "a"}, got); diff != "" {
		t.Errorf("discounts and credits: -want, +got:\n%s", diff)
	}
}

func TestAccounts(t *testing.T) {
	day := func(month time.Month, day int) time.Time { return time.Date(2027, month, day, 0, 0, 0, 0, time.UTC) }
	tenant := func(name string) map[string]string { return map[string]string{"tenant": name} }
	account := func(name, selected string, created, deleted time.Time) Account {
		return Account{UID: name, Selector: Selector{MatchLabels: tenant(selected)}, CreatedAt: created, DeletedAt: deleted}
	}
	var never time.Time
	index := NewIndex([]Account{
		account("acme", "acme", day(1, 1), never),
		account("left", "reused", day(1, 1), day(2, 20)),
		account("successor", "reused", day(3, 1), never),
		account("mistake", "mistake", day(1, 1), day(2, 10)),
		account("late", "late", day(1, 1), day(3, 1)),
		account("recreated", "late", day(3, 1), never),
		account("one", "shared", day(1, 1), never),
		{UID: "other", CreatedAt: day(1, 2), Selector: Selector{MatchExpressions: []Requirement{{Key: "tenant", Operator: "In", Values: []string{"shared"}}}}},
		{UID: "empty"},
	})
	for name, tc := range map[string]struct {
		candidate Candidate
		want      []string
	}{
		"MonthWins":          {Candidate{InMonth: tenant("acme"), Latest: tenant("shared")}, []string{"acme"}},
		"LabeledLater":       {Candidate{InMonth: tenant("none"), Latest: tenant("acme")}, []string{"acme"}},
		"Conflict":           {Candidate{InMonth: tenant("shared")}, []string{"one", "other"}},
		"Offboarded":         {Candidate{InMonth: tenant("reused"), DeactivatedAt: day(2, 20).Add(time.Minute)}, []string{"left"}},
		"OutlivedItsAccount": {Candidate{InMonth: tenant("mistake"), Latest: tenant("mistake")}, nil},
		"DeletedAfterMonth":  {Candidate{InMonth: tenant("late")}, []string{"late"}},
		"CreatedAfterMonth":  {Candidate{InMonth: tenant("reused")}, []string{"successor"}},
	} {
		var got []string
		found, _ := index.Accounts(tc.candidate, bill.MonthNamed("2027-02"))
		for _, a := range found {
			got = append(got, a.UID)
		}
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestWeighPerMonth(t *testing.T) {
	terms := decode[Monthly](t, `{"per": "Month", "roundUpTo": "1", "included": "10", "tiers": {"steps": [{"upTo": "1", "factorMilli": 1000}, {"factorMilli": 500}]}}`)
	for _, tc := range []struct{ month, quantity, want string }{
		{"2027-04", "7200", "0"},
		{"2027-01", "7440", "0"},
		{"2027-04", "7201", "720"},
		{"2028-02", "8352", "1044"}, // 12 × 696 hours: one at the full price, and one at half.
	} {
		in, _ := terms.In(bill.MonthNamed(tc.month))
		if got := in.Weigh(decode[decimal.Decimal](t, `"`+tc.quantity+`"`)).Weighted.String(); got != tc.want {
			t.Errorf("%s in %s weighs %s, want %s", tc.quantity, tc.month, got, tc.want)
		}
	}
}

func TestDrawByClassAndOffering(t *testing.T) {
	owed := map[Item]money.Micros{
		{"storage/ssd", "plans/web"}: 60, {"storage/hdd", "plans/web"}: 20, {"", "plans/web"}: -30, {"storage/ssd", "plans/db"}: 40, {"", "plans/db"}: 10,
	}
	web := Limits{Offerings: []string{"plans/web"}}
	ssd := Limits{Meters: []meter.Name{"storage/ssd"}}
	for name, tc := range map[string]struct {
		credits []Credit
		want    []money.Micros
	}{
		"Class":        {[]Credit{{Available: 1000, Limits: Limits{Meters: []meter.Name{"storage/hdd"}}}}, []money.Micros{20}},
		"WithoutMeter": {[]Credit{{Available: 1000, Limits: Limits{Offerings: []string{"plans/db"}}}}, []money.Micros{50}},
		"LessARefund":  {[]Credit{{Available: 1000, Limits: web}, {Available: 1000, Limits: web}}, []money.Micros{50, 0}},
		"LeavesRoom":   {[]Credit{{Available: 40, Limits: ssd}, {Available: 1000, Limits: web}}, []money.Micros{40, 50}},
	} {
		if diff := cmp.Diff(tc.want, Draw(tc.credits, owed, 100)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
