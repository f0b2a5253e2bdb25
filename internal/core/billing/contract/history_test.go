package contract

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A change is a version of the account acme. terms are members of its spec.
type change struct {
	at                         time.Time
	terms, selects, annotation string
}

func historyOf(t *testing.T, changes ...change) (h History) {
	t.Helper()
	for _, c := range changes {
		v := decode[Version](t, "{"+c.terms+"}")
		v.UID = "acme"
		v.Name = "acme"
		v.CreatedAt = changes[0].at
		v.ValidFrom = c.at
		v.AppliesFrom = c.annotation
		v.Selector = Selector{MatchLabels: map[string]string{"customer": "a" + c.selects}}
		h = append(h, v)
	}
	return h
}

func describeTerms(a Account) string {
	parts := []string{a.Selector.MatchLabels["customer"]}
	for _, d := range a.Discounts {
		parts = append(parts, d.ID+" "+d.Percent.String()+"%")
	}
	if a.Minimum != nil {
		parts = append(parts, "minimum "+a.Minimum.Amount.String())
	}
	for _, c := range a.Credits {
		parts = append(parts, c.ID+" "+c.Amount.String())
	}
	if a.CreatedLater {
		parts = append(parts, "later")
	}
	return strings.Join(parts, ", ")
}

func discount(percent, dates string) string {
	return `"discounts": [{"id": "contract", "percent": "` + percent + `"` + dates + `}]`
}

func minimum(amount, dates string) string {
	return `"minimum": {"amount": "` + amount + `", "currency": "EUR"` + dates + `}`
}

func credit(id, amount, dates string) string {
	return `"credits": [{"id": "` + id + `", "amount": "` + amount + `", "currency": "EUR"` + dates + `}]`
}

const (
	fromJanuary  = `, "from": "2027-01"`
	fromFebruary = `, "from": "2027-02"`
	untilJanuary = `, "until": "2027-01"`
)

var (
	inJanuary = day(january, 5)
	first     = february.Start()
	second    = day(february, 2)
)

func TestAMonthKeepsItsTerms(t *testing.T) {
	for name, tc := range map[string]struct {
		changes  []change
		want     string // January's selector and terms.
		outdated bool
	}{
		"EditedInTheMonth": {[]change{{at: inJanuary, terms: discount("10", "")}, {at: first.Add(-time.Second), terms: discount("25", "")}}, "a, contract 25%", false},
		"Changed":          {[]change{{at: inJanuary, terms: discount("10", "")}, {at: first, terms: discount("25", "")}}, "a, contract 10%", true},
		"ChangedAndDated":  {[]change{{at: inJanuary, terms: discount("10", "")}, {at: first, terms: discount("25", fromJanuary)}}, "a, contract 10%", true},
		"TidiedAway":       {[]change{{at: inJanuary, terms: credit("starter", "60", untilJanuary)}, {at: first}}, "a, starter 60", true},
		"Ended":            {[]change{{at: inJanuary, terms: discount("10", "")}, {at: first, terms: discount("10", untilJanuary)}}, "a, contract 10%", false},
		"MinimumMoved":     {[]change{{at: inJanuary, terms: minimum("150", "")}, {at: first, terms: minimum("400", fromFebruary)}}, "a, minimum 150", true},
		"AddedUndated":     {[]change{{at: inJanuary}, {at: first, terms: credit("gift", "500", "")}}, "a", true},
		"AddedForLater":    {[]change{{at: inJanuary}, {at: first, terms: credit("gift", "500", fromFebruary)}}, "a", false},
		"AddedDated":       {[]change{{at: inJanuary}, {at: first, terms: credit("gift", "500", fromJanuary)}}, "a, gift 500", false},
		"FirstMinimum":     {[]change{{at: inJanuary}, {at: first, terms: minimum("150", fromJanuary)}}, "a, minimum 150", false},
		"DatedAfterwards": {
			[]change{{at: inJanuary}, {at: first, terms: discount("10", "")}, {at: second, terms: discount("10", fromJanuary)}}, "a, contract 10%", false,
		},
		"Selector":     {[]change{{at: inJanuary}, {at: first, selects: "2"}}, "a", true},
		"Created":      {[]change{{at: first, terms: minimum("800", "") + "," + discount("10", fromJanuary)}}, "a, contract 10%, later", true},
		"CreatedForIt": {[]change{{at: first, terms: minimum("800", ""), annotation: "2027-01"}}, "a, minimum 800", false},
		"Annotated": {
			[]change{{at: inJanuary, terms: discount("10", "")}, {at: first, selects: "2", annotation: "2027-01"}}, "a2", false,
		},
		"AnnotationLeftInPlace": {
			[]change{{at: inJanuary}, {at: first, terms: discount("10", ""), annotation: "2027-01"}, {at: second, terms: discount("25", ""), annotation: "2027-01"}},
			"a, contract 10%", true,
		},
		"DecidedAgain": {
			[]change{{at: inJanuary}, {at: first, terms: discount("10", ""), annotation: "2027-01"}, {at: second, terms: discount("25", ""), annotation: "2027-01/2"}},
			"a, contract 25%", false,
		},
		"OnlyThatEdit": {
			[]change{{at: inJanuary}, {at: first, terms: minimum("400", "")}, {at: second, terms: minimum("400", "") + "," + discount("10", ""), annotation: "2027-01"}},
			"a, contract 10%", true,
		},
		"AnnotatedAfterwards": {
			[]change{{at: first, terms: minimum("400", "")}, {at: second, terms: minimum("400", ""), annotation: "2027-01"}}, "a, minimum 400", false,
		},
		"Scheduled": {
			[]change{{at: inJanuary, terms: discount("10", "")}, {at: day(january, 20), terms: discount("25", ""), annotation: "2027-02"}}, "a, contract 10%", true,
		},
	} {
		h := historyOf(t, tc.changes...)
		in := h.In(january)
		if got := describeTerms(in.During(january)); got != tc.want || h.Outdated(january) != tc.outdated {
			t.Errorf("%s: got %q and outdated: %t; want %q and %t", name, got, h.Outdated(january), tc.want, tc.outdated)
		}
		if h.Outdated(february) {
			t.Errorf("%s: February does not have the newest terms", name)
		}
	}
}

func TestCheckCredits(t *testing.T) {
	starter := credit("starter", "100", "")
	for name, tc := range map[string]struct {
		before string
		next   change
		drawn  bool // 60.50 of starter.
		ended  bool // January is not closed.
		want   string
	}{
		"NowRecurring":      {starter, change{terms: credit("starter", "10", recurring)}, true, false, "<nil>"},
		"RecurringLowered":  {credit("starter", "50", recurring), change{terms: credit("starter", "10", recurring)}, true, true, "<nil>"},
		"RecurringRenamed":  {credit("starter", "50", recurring), change{terms: credit("free", "50", recurring)}, true, true, "<nil>"},
		"RecurringTwice":    {credit("starter", "50", recurring), change{terms: credit("free", "50", recurring+`, "from": "2027-01"`)}, true, true, "free cannot replace credit starter"},
		"NoLongerRecurring": {credit("starter", "50", recurring), change{terms: credit("starter", "50", "")}, true, false, "recurring cannot be turned off: the 60.500000 EUR"},
		"OnceAboveTheDraws": {credit("starter", "50", recurring), change{terms: starter}, true, false, "<nil>"},
		"AtTheDraw":         {starter, change{terms: credit("starter", "60.5", "")}, true, false, "<nil>"},
		"BelowTheDraw":      {starter, change{terms: credit("starter", "60.499999", "")}, true, false, "spec.credits[0].amount is too low: 60.500000 EUR are drawn"},
		"OtherCurrency":     {starter, change{terms: strings.Replace(starter, "EUR", "USD", 1)}, true, false, "spec.credits[0].currency cannot be changed"},
		"Renamed":           {starter, change{terms: credit("starter-2027", "100", "")}, true, false, "credit starter cannot be removed"},
		"RemovedEarlier":    {"", change{terms: discount("10", "")}, true, false, "<nil>"},
		"LoweredEarlier":    {credit("starter", "40", ""), change{terms: credit("starter", "40", untilJanuary)}, true, false, "<nil>"},
		"RenamedUnused":     {starter, change{terms: credit("starter-2027", "100", "")}, false, false, "<nil>"},
		"RenamedInGrace":    {starter, change{terms: credit("starter-2027", "100", "")}, false, true, "starter-2027 cannot replace credit starter, which still pays for 2027-01"},
		"RenamedForIt":      {starter, change{terms: credit("starter-2027", "100", ""), annotation: "2027-01"}, false, true, "<nil>"},
		"TidiedAway":        {credit("starter", "60", untilJanuary), change{}, false, true, "<nil>"},
		"Rotated":           {credit("starter", "60", untilJanuary), change{terms: credit("february", "60", fromFebruary)}, false, true, "<nil>"},
	} {
		tc.next.at = first
		h := historyOf(t, change{at: inJanuary, terms: tc.before}, tc.next)
		s := Standing{History: h[:1]}
		if tc.drawn {
			s.Drawn = Balances{{AccountUID: "acme", ID: "starter", Currency: "EUR"}: 60_500_000}
		}
		if tc.ended {
			s.Ended = []bill.Month{january}
		}
		if got := fmt.Sprint(s.CheckCredits(h[1])); !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}

const recurring = `, "recurring": true`

func TestAMonthKeepsItsSurcharges(t *testing.T) {
	surcharge := func(percent, more string) string {
		return `"surcharges": [{"id": "support", "percent": "` + percent + `", "minimum": "800"` + more + `}]`
	}
	for name, tc := range map[string]struct {
		before string
		next   change
		want   string // The percentages, whether January is outdated, and whether it owes a minimum.
	}{
		"Changed":   {surcharge("15", ""), change{terms: surcharge("20", "")}, "[15] outdated=true owes=true"},
		"Removed":   {surcharge("15", ""), change{}, "[15] outdated=true owes=true"},
		"Added":     {"", change{terms: surcharge("20", "")}, "[] outdated=true owes=false"},
		"Dated":     {"", change{terms: surcharge("20", `, "from": "2027-01"`)}, "[20] outdated=false owes=true"},
		"Ended":     {surcharge("15", ""), change{terms: surcharge("15", untilJanuary)}, "[15] outdated=false owes=true"},
		"Annotated": {surcharge("15", ""), change{terms: surcharge("20", ""), annotation: "2027-01"}, "[20] outdated=false owes=true"},
	} {
		tc.next.at = january.End().Add(time.Hour)
		h := historyOf(t, change{at: inJanuary, terms: tc.before}, tc.next)
		var percents []string
		for _, s := range h.In(january).Surcharges {
			percents = append(percents, s.Percent.String())
		}
		owes := len(MinimumMonths([]History{h}, january, february)) > 0
		if got := fmt.Sprintf("%v outdated=%t owes=%t", percents, h.Outdated(january), owes); got != tc.want {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}

func TestClustersRepeatTheMinimumOfASurcharge(t *testing.T) {
	for terms, want := range map[string]int{`{"id": "a", "percent": "15"}`: 0, `{"id": "a", "percent": "15", "minimum": "800"}`: 1} {
		a := decode[Account](t, `{"name": "acme", "createdAt": "2027-01-01T00:00:00Z", "surcharges": [`+terms+`]}`)
		if got := Repetitions(append(a.Holdings("eu", nil), a.Holdings("us", nil)...), Months{}); len(got) != want {
			t.Errorf("%s: got %v, want %d", terms, got, want)
		}
	}
}

func TestMisses(t *testing.T) {
	ten := change{at: inJanuary, terms: discount("10", "")}
	raised := change{at: first, terms: discount("25", "")}
	for name, tc := range map[string]struct {
		changes []change
		want    bill.Month
	}{
		"Undated":     {[]change{ten, raised}, january},
		"Annotated":   {[]change{ten, {at: first, terms: raised.terms, annotation: "2027-01"}}, 0},
		"Created":     {[]change{raised}, january},
		"WithoutTerm": {[]change{{at: first}}, 0},
		"Unrelated":   {[]change{ten, raised, {at: second, terms: raised.terms + `, "billTo": {"name": "Acme"}`}}, 0},
	} {
		h := historyOf(t, tc.changes...)
		last := len(h) - 1
		if got := (Standing{History: h[:last], Ended: []bill.Month{january}}).Misses(h[last]); got != tc.want {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
	got := []string{NewDecision(january, ""), NewDecision(january, "2026-12/4"), NewDecision(january, "2027-01"), NewDecision(january, "2027-01/2")}
	if diff := cmp.Diff([]string{"2027-01", "2027-01", "2027-01/2", "2027-01/3"}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestMoves(t *testing.T) {
	start := january.Start()
	labelled := func(at time.Time, customer string) PartyVersion { return version("s", "shop", at, customer) }
	for name, tc := range map[string]struct {
		acme     []change
		versions []PartyVersion
		want     string
	}{
		"Stays":          {nil, []PartyVersion{labelled(start, "a")}, "[]"},
		"Relabelled":     {nil, []PartyVersion{labelled(start, "a"), labelled(inJanuary, "b")}, "[{shop acme bolt [s] false}]"},
		"Unlabelled":     {nil, []PartyVersion{labelled(start, "a"), labelled(inJanuary, "none")}, "[{shop acme  [s] false}]"},
		"AndBack":        {nil, []PartyVersion{labelled(start, "a"), labelled(inJanuary, "b"), labelled(day(january, 6), "a")}, "[{shop bolt acme [s] false}]"},
		"Onboarded":      {nil, []PartyVersion{labelled(start, "none"), labelled(inJanuary, "b")}, "[]"},
		"MovedAfterEnd":  {nil, []PartyVersion{labelled(start, "a"), labelled(first, "b")}, "[]"},
		"FirstAfterEnd":  {nil, []PartyVersion{labelled(start, "none"), labelled(first, "b")}, "[{shop  bolt [s] true}]"},
		"MovedLastYear":  {nil, []PartyVersion{labelled(start.AddDate(0, -2, 0), "a"), labelled(start, "b")}, "[]"},
		"SelectorEdited": {[]change{{at: start}, {at: inJanuary, selects: "2"}}, []PartyVersion{labelled(start, "a")}, "[{shop acme  [s] false}]"},
		"SelectorDated":  {[]change{{at: start}, {at: inJanuary, selects: "2", annotation: "2027-01"}}, []PartyVersion{labelled(start, "a")}, "[]"},
		"BeforeCreation": {[]change{{at: day(january, 9)}}, []PartyVersion{labelled(start, "a"), labelled(inJanuary, "b")}, "[]"},
	} {
		accounts := unedited(accountFor("acme", "a"), accountFor("bolt", "b"))
		if tc.acme != nil {
			accounts[0] = historyOf(t, tc.acme...)
		}
		m := OpenMembership(january, accounts, partiesOf(tc.versions...))
		m.AccountOf("s")
		if got := fmt.Sprint(m.Moves(accounts)); got != tc.want {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}

func TestSuccessors(t *testing.T) {
	active := func(uid, namespace string, from, until time.Time) PartyVersion {
		v := version(uid, namespace, from, "")
		v.ActivatedAt = from
		v.DeactivatedAt = until
		return v
	}
	var never time.Time
	otherOffering := active("other-offering", "shop", day(january, 12), never)
	otherOffering.Offering = "plans/db"
	parties := partiesOf(
		active("last-year", "shop", day(january, -40), day(january, 1)),
		active("first", "shop", day(january, 1), day(january, 10)),
		active("beside", "shop", day(january, 2), never),
		active("second", "shop", day(january, 10).Add(-time.Minute), day(january, 20)),
		active("third", "shop", day(january, 25), never),
		active("another", "shop", day(january, 26), never),
		active("elsewhere", "lab", day(january, 12), never),
		active("pending", "shop", never, never),
		otherOffering,
	)
	got := []map[string]string{parties.successors(january), parties.successors(february)}
	if diff := cmp.Diff([]map[string]string{{"second": "first", "third": "first"}, nil}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// An edit that is scheduled for March changes the minimum and a discount, and adds a credit.
func TestUndatedEditKeepsTheSchedule(t *testing.T) {
	january := bill.MonthNamed("2027-01")
	terms := func(dates string) string {
		return discount("20", dates) + ", " + minimum("400", dates) + ", " + credit("bonus", "50", dates)
	}
	h := historyOf(t,
		change{at: january.Start(), terms: discount("10", "") + ", " + minimum("150", "")},
		change{at: january.Start().AddDate(0, 0, 1), terms: terms(""), annotation: "2027-03"},
		change{at: january.Start().AddDate(0, 0, 2), terms: terms(`, "until": "2027-12"`), annotation: "2027-03"},
	)
	got := []string{describeTerms(h.In(january)), describeTerms(h.In(bill.MonthNamed("2027-03")))}
	if diff := cmp.Diff([]string{"a, contract 10%, minimum 150", "a, contract 20%, minimum 400, bonus 50"}, got); diff != "" {
		t.Errorf("January and March: -want, +got:\n%s", diff)
	}
}
