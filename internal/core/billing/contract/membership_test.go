package contract

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

var (
	january  = bill.MonthNamed("2027-01")
	february = bill.MonthNamed("2027-02")
)

func day(month bill.Month, n int) time.Time { return month.Start().AddDate(0, 0, n-1) }

// accountFor returns an account of 2026 that selects the label customer.
func accountFor(name, customer string) Account {
	return Account{
		UID: name, Name: name, CreatedAt: day(bill.MonthNamed("2026-06"), 1),
		Selector: Selector{MatchLabels: map[string]string{"customer": customer}},
	}
}

func unedited(accounts ...Account) (all []History) {
	for _, a := range accounts {
		all = append(all, History{{Account: a}})
	}
	return all
}

// version returns a Subscription of the Offering plans/web. An empty customer leaves out the labels.
func version(uid, namespace string, from time.Time, customer string) PartyVersion {
	v := PartyVersion{UID: uid, Namespace: namespace, NamespaceUID: "1", Offering: "plans/web", OfferingUID: "web", ValidFrom: from}
	if customer != "" {
		v.Labels = map[string]string{"customer": customer}
	}
	return v
}

func partiesOf(versions ...PartyVersion) *Parties {
	parties := &Parties{}
	for _, v := range versions {
		parties.Add(v)
	}
	return parties
}

func TestAccountOf(t *testing.T) {
	accounts := []Account{accountFor("acme", "a"), accountFor("bolt", "b")}
	for name, tc := range map[string]struct {
		reason   string
		versions []PartyVersion
		want     string
	}{
		"Selected": {"The labels of the month decide.", []PartyVersion{version("s", "n", day(january, 1), "a")}, "acme"},
		"None":     {"No selector matches.", []PartyVersion{version("s", "n", day(january, 1), "c")}, ""},
		"Unknown":  {"A Subscription out of scope has no account.", nil, ""},
		"MovedInTheMonth": {
			"The last labels of the month decide.",
			[]PartyVersion{version("s", "n", day(january, 1), "a"), version("s", "n", day(january, 31), "b")},
			"bolt",
		},
		"MovedAtItsEnd": {
			"The first instant of February is not in January.",
			[]PartyVersion{version("s", "n", day(january, 1), "a"), version("s", "n", day(february, 1), "b")},
			"acme",
		},
		"NamespaceDeleted": {
			"A version without labels does not end the membership.",
			[]PartyVersion{version("s", "n", day(january, 1), "a"), version("s", "n", day(january, 20), "")},
			"acme",
		},
		"RecordedByACollector": {
			"Without labels of its own, it has the latest ones of its namespace.",
			[]PartyVersion{version("s", "n", day(january, 1), ""), version("other", "n", day(february, 3), "b")},
			"bolt",
		},
	} {
		if got := OpenMembership(january, unedited(accounts...), partiesOf(tc.versions...)).AccountOf("s"); got != tc.want {
			t.Errorf("%s: got %q, want %q. %s", name, got, tc.want, tc.reason)
		}
	}
}

func TestARecordHasOnlyTheSubscriptionsAskedFor(t *testing.T) {
	parties := partiesOf(version("s", "n", day(january, 1), "a"), version("free", "o", day(january, 1), "c"), version("unused", "p", day(january, 1), "a"))
	m := OpenMembership(january, unedited(accountFor("acme", "a")), parties)
	record := m.Record()
	m.AccountOf("s")
	m.AccountOf("free")
	if diff := cmp.Diff(map[string]string{"s": "acme", "free": ""}, record.Members); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestAddressee(t *testing.T) {
	// The namespace was acme's until 10 February.
	parties := partiesOf(version("s", "n", day(january, 1), "a"), version("s", "n", day(february, 10), "b"))
	accounts := []Account{accountFor("acme", "a"), accountFor("bolt", "b")}
	for name, tc := range map[string]struct {
		reason  string
		members map[string]string // As January's close recorded them.
		want    string
	}{
		"Recorded":    {"A correction goes to the account that paid the month.", map[string]string{"s": "acme"}, "acme"},
		"NoAccount":   {"Nobody but the present account gets a statement.", map[string]string{"s": ""}, "bolt"},
		"NotRecorded": {"No close would record a decision about January.", map[string]string{}, "bolt"},
	} {
		concerned := RecordedMembership(january, Record{Accounts: accounts, Members: tc.members}, parties)
		if got := OpenMembership(february, unedited(accounts...), parties).Addressee("s", concerned); got != tc.want {
			t.Errorf("%s: got %q, want %q. %s", name, got, tc.want, tc.reason)
		}
	}
}

func TestConflicts(t *testing.T) {
	older := accountFor("old", "a")
	older.CreatedAt = older.CreatedAt.Add(-time.Hour)
	accounts := []Account{accountFor("acme", "a"), older}
	parties := partiesOf(version("s", "shop", day(january, 1), "a"), version("unbilled", "lab", day(january, 1), "a"))

	open := OpenMembership(january, unedited(accounts...), parties)
	if got := open.AccountOf("s"); got != "old" {
		t.Errorf("got account %q, want the older one", got)
	}
	if diff := cmp.Diff(map[string][]string{"shop": {"acme", "old"}}, Conflicts(open)); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}

	closed := RecordedMembership(january, Record{Accounts: accounts}, parties)
	closed.AccountOf("s")
	if got := Conflicts(closed); len(got) > 0 {
		t.Errorf("a closed month has the conflicts %v, which nobody can resolve", got)
	}
}

func TestUnderContractAndNeighbors(t *testing.T) {
	discounted := accountFor("acme", "a")
	discounted.Discounts = []Discount{{ID: "january", Months: Months{Until: january}}}
	accounts := []Account{discounted, accountFor("bolt", "b")}
	parties := partiesOf(version("a1", "shop", day(january, 1), "a"), version("a2", "shop", day(january, 1), "a"), version("b", "lab", day(january, 1), "b"))
	sorted := func(uids []string) []string {
		slices.Sort(uids)
		return uids
	}
	got := map[string][]string{
		"with a discount": sorted(OpenMembership(january, unedited(accounts...), parties).UnderContract(nil)),
		"selected":        OpenMembership(january, unedited(accounts...), parties).UnderContract(bill.Select([]string{"a2", "b"})),
		"after it":        OpenMembership(february, unedited(accounts...), parties).UnderContract(nil),
		"neighbors":       sorted(parties.Neighbors([]string{"a1"})),
		"of none":         parties.Neighbors([]string{}),
		"of all":          parties.Neighbors(nil),
	}
	// An empty list selects no Subscription, and nil selects all.
	want := map[string][]string{"with a discount": {"a1", "a2"}, "selected": {"a2"}, "after it": {}, "neighbors": {"a1", "a2"}, "of none": {}, "of all": nil}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestWhichMonthsHaveAMinimum(t *testing.T) {
	a := accountFor("acme", "a")
	a.CreatedAt = day(january, 15)
	a.DeletedAt = day(bill.MonthNamed("2027-04"), 10)
	a.Minimum = &Minimum{}
	accounts := []Account{a, a}
	december := bill.MonthNamed("2027-12")

	got := [][]bill.Month{MinimumMonths(unedited(accounts...), 0, december), MinimumMonths(unedited(accounts...), february, february.Next())}
	want := [][]bill.Month{{january, february, bill.MonthNamed("2027-03")}, {february}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}

	open := OpenMembership(february, unedited(accounts...), &Parties{}).Record()
	for name, tc := range map[string]struct {
		record Record
		want   bool
	}{
		"Future":      {open.At(day(january, 31)), false},
		"Begun":       {open.At(day(february, 1)), true},
		"UnknownTime": {open.At(time.Time{}), true},
		"Skipped":     {SkippedMembership(february, unedited(accounts...), &Parties{}).Record(), false},
	} {
		if got := tc.record.Accounts[0].Minimum != nil; got != tc.want {
			t.Errorf("%s: has a minimum: %t, want %t", name, got, tc.want)
		}
	}
}
