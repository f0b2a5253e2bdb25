package contract

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

func dayOf2027(t *testing.T, monthAndDay string) time.Time {
	t.Helper()
	at, err := time.Parse(time.DateOnly, "2027-"+monthAndDay)
	if err != nil {
		t.Fatal(err)
	}
	return at
}

// poolVersions parses versions of the form "UID DAY AMOUNT KEY=VALUE...", separated by semicolons.
func poolVersions(t *testing.T, text string) (h SharedCostHistory) {
	t.Helper()
	created := map[string]time.Time{}
	for version := range strings.SplitSeq(text, ";") {
		words := strings.Fields(version)
		c := SharedCost{UID: words[0], ValidFrom: dayOf2027(t, words[1])}
		if created[c.UID].IsZero() {
			created[c.UID] = c.ValidFrom
		}
		c.CreatedAt = created[c.UID]
		var err error
		if c.Amount, err = decimal.Parse(words[2]); err != nil {
			t.Fatal(err)
		}
		for _, word := range words[3:] {
			switch key, value, _ := strings.Cut(word, "="); key {
			case "from":
				c.From = bill.MonthNamed(value)
			case "until":
				c.Until = bill.MonthNamed(value)
			case "applies":
				c.AppliesFrom = value
			case "deleted":
				c.DeletedAt = dayOf2027(t, value)
			case "selected":
				c.Selected = []SelectedNamespace{{Name: value}}
			}
		}
		h = append(h, c)
	}
	return h
}

func TestSharedCostInMonths(t *testing.T) {
	for name, tc := range map[string]struct {
		versions string
		want     string // The amounts of January to March.
	}{
		"Edited":                      {"a 01-10 1; a 02-01 2", "1 2 2"},
		"Backdated":                   {"a 01-10 1; a 02-02 2 applies=2027-01; a 02-03 3 applies=2027-01", "2 3 3"},
		"CreatedLater":                {"a 02-02 1", "- 1 1"},
		"CreatedWithFrom":             {"a 02-02 1 from=2027-01", "1 1 1"},
		"Deleted":                     {"a 01-10 1 deleted=02-10", "1 - -"},
		"Recreated":                   {"a 01-10 1 deleted=01-20; b 01-21 2", "2 2 2"},
		"RecreatedWithFrom":           {"a 01-10 1 deleted=01-31; b 02-02 2 from=2027-01", "2 2 2"},
		"RestoredWithFrom":            {"a 01-10 1 from=2027-01; a 01-20 2 from=2027-01; b 02-02 1 from=2027-01", "2 1 1"},
		"RestoredWithIneffectiveFrom": {"a 02-01 1; a 02-02 1 from=2027-01; b 02-03 1 from=2027-01", "- 1 1"},
		"RestoredWithOlderDecision":   {"a 01-10 1; a 02-01 2 applies=2027-01; a 02-02 3 applies=2027-01/2; b 02-03 2 applies=2027-01", "3 2 2"},
		"RestoredAndDeleted":          {"a 01-10 1; b 02-02 1 deleted=02-10", "1 - -"},
		"EtcdRestoredAfterDeletion":   {"a 01-10 1 deleted=01-20; a 02-02 1", "- 1 1"},
		"EtcdRestoredOverSuccessor":   {"a 01-10 1; b 01-20 2; a 02-02 1", "2 1 1"},
		"ScheduledThenSelected":       {"a 01-10 1; a 01-11 2 applies=2027-03; a 01-12 2 applies=2027-03 selected=x", "1 1 2"},
		"ScheduledThenRestored":       {"a 01-10 1; a 01-11 2 applies=2027-03 deleted=01-20; b 01-21 2 applies=2027-03", "1 1 2"},
		"ScheduledThenDeleted":        {"a 01-10 1; b 01-11 2 applies=2027-03 deleted=02-10", "1 - -"},
	} {
		t.Run(name, func(t *testing.T) {
			h := poolVersions(t, tc.versions)
			got := []string{"-", "-", "-"}
			for i := range got {
				if in := h.In(bill.MonthNamed("2027-01") + bill.Month(i)); in != nil {
					got[i] = in.Amount.String()
				}
			}
			if diff := cmp.Diff(tc.want, strings.Join(got, " ")); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestScheduledSharedCostKeepsNamespacesCurrent(t *testing.T) {
	h := poolVersions(t, "a 01-10 1 selected=old; a 01-11 2 applies=2027-03 selected=new; a 02-02 2 applies=2027-03 selected=late")
	if diff := cmp.Diff([]SelectedNamespace{{Name: "new"}}, h.In(bill.MonthNamed("2027-01")).Selected); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestSharedCostMisses(t *testing.T) {
	january := bill.MonthNamed("2027-01")
	for name, tc := range map[string]struct {
		versions string // The last is the request.
		want     string // The value of the annotation that applies it to January.
	}{
		"New":               {versions: "a 02-02 1"},
		"Edited":            {"a 01-10 1; a 02-02 2", "2027-01"},
		"EndDated":          {versions: "a 01-10 1; a 02-02 1 until=2027-01"},
		"Backdated":         {versions: "a 01-10 1; a 02-02 2 applies=2027-01"},
		"DecidedAgainst":    {versions: "a 01-10 1; a 02-02 2 applies=2027-02"},
		"EditedAgain":       {"a 01-10 1; a 02-02 2 applies=2027-01; a 02-03 3 applies=2027-01", "2027-01/2"},
		"UsedDecision":      {"a 01-10 1; a 02-02 2 applies=2027-01; a 02-03 3; a 02-04 3 applies=2027-01", "2027-01/2"},
		"Restored":          {versions: "a 01-10 1; b 02-02 1"},
		"RestoredAfterAGap": {"a 01-10 1 deleted=01-31; b 02-02 1", "2027-01"},
	} {
		t.Run(name, func(t *testing.T) {
			h := poolVersions(t, tc.versions)
			standing := SharedCostStanding{History: h[:len(h)-1], Ended: []bill.Month{january}}
			got := ""
			if month := standing.Misses(h[len(h)-1]); !month.IsZero() {
				got = h.NewDecision(month)
			}
			if got != tc.want {
				t.Errorf("the annotation = %q, want %q", got, tc.want)
			}
		})
	}
}

func TestSharedCostDeletion(t *testing.T) {
	january := bill.MonthNamed("2027-01")
	for versions, want := range map[string][2]bill.Month{
		"a 01-10 1":               {january, january.Next()},
		"a 01-10 1 until=2027-01": {},
		"a 02-01 1":               {0, january.Next()},
		"a 01-10 1 from=2027-03":  {},
	} {
		standing := SharedCostStanding{History: poolVersions(t, versions), Ended: []bill.Month{january}}
		if kept, dropped := standing.Deletion(dayOf2027(t, "02-02")); [2]bill.Month{kept, dropped} != want {
			t.Errorf("%s: Deletion() = %v, %v, want %v", versions, kept, dropped, want)
		}
	}
}

func TestSelect(t *testing.T) {
	now := dayOf2027(t, "05-10")
	system := map[string]string{"purpose": "system"}
	namespaces := []Namespace{{"restored", "2", system}, {"new", "1", system}, {"relabelled", "1", nil}, {"replaced", "2", nil}, {"tenant", "1", nil}}
	previous := []SelectedNamespace{
		{Name: "deleted", UID: "1"},
		{"old", "1", dayOf2027(t, "02-09")},
		{"recent", "1", dayOf2027(t, "02-11")},
		{Name: "relabelled", UID: "1"},
		{Name: "replaced", UID: "1"},
		{"restored", "1", dayOf2027(t, "05-01")},
	}
	want := []SelectedNamespace{
		{"deleted", "1", now}, {Name: "new", UID: "1"}, {"recent", "1", dayOf2027(t, "02-11")}, {"replaced", "1", now}, {Name: "restored", UID: "2"},
	}
	selector := Selector{MatchLabels: system}
	got := selector.Select(namespaces, previous, now)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	if diff := cmp.Diff(want, selector.Select(namespaces, got, now.Add(time.Hour))); diff != "" {
		t.Errorf("a second call: -want, +got:\n%s", diff)
	}
}
