package delivery

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

func TestRoute(t *testing.T) {
	// Lists are separated by spaces, and "-" is the empty destination.
	list := func(text string) (all []string) {
		for word := range strings.FieldsSeq(text) {
			all = append(all, strings.Trim(word, "-"))
		}
		return all
	}
	for name, tc := range map[string]struct {
		existing                      map[string]State
		to, fallback, add, superseded string
	}{
		"New":                   {existing: map[string]State{"": Pending}, to: "b a b", fallback: "f", add: "a b", superseded: "-"},
		"DomainCase":            {existing: map[string]State{"": Pending}, to: "ap@x.test ap@X.test AP@x.test", add: "AP@x.test ap@x.test", superseded: "-"},
		"DomainCaseEdited":      {existing: map[string]State{"ap@x.test": Delivered, "b@x.test": Pending}, to: "ap@X.test b@X.test"},
		"NoRecipient":           {existing: map[string]State{"": Failed}},
		"Fallback":              {existing: map[string]State{"": Failed}, fallback: "f", add: "f", superseded: "-"},
		"Corrected":             {existing: map[string]State{"a": Delivered, "typo": Failed}, to: "a b", add: "b", superseded: "typo"},
		"CorrectedAfterABounce": {existing: map[string]State{"typo": Delivered}, to: "a"},
		"ResentAfterABounce":    {existing: map[string]State{"typo": Pending, "a": Delivered}, to: "a b", add: "b", superseded: "typo"},
		"AddedAfterSuccess":     {existing: map[string]State{"a": Delivered, "b": Failed}, to: "a b c"},
		"RemovedBeforeSuccess":  {existing: map[string]State{"a": Failed}, add: "-", superseded: "a"},
		"RemovedAfterSuccess":   {existing: map[string]State{"a": Delivered}, fallback: "f"},
		"ChangedBack":           {existing: map[string]State{"a": Superseded, "b": Failed}, to: "a", add: "a", superseded: "b"},
		"Canceled":              {existing: map[string]State{"": Canceled}, to: "a"},
		"OneOfTwoCanceled":      {existing: map[string]State{"a": Canceled, "b": Failed}, to: "a b"},
	} {
		var existing []Delivery
		for to, state := range tc.existing {
			existing = append(existing, Delivery{Destination: to, State: state})
		}
		add, superseded := Route(existing, list(tc.to), list(tc.fallback))
		if diff := cmp.Diff([][]string{list(tc.add), list(tc.superseded)}, [][]string{add, superseded}); diff != "" {
			t.Errorf("%s: added and superseded: -want, +got:\n%s", name, diff)
		}
	}
}

func TestRouteSupersedesAQueuedSpelling(t *testing.T) {
	existing := []Delivery{{Destination: "ap@X.test", State: Pending}, {Destination: "ap@x.test", State: Failed}}
	add, superseded := Route(existing, []string{"ap@x.test", "ap@X.test"}, nil)
	if diff := cmp.Diff([][]string{nil, {"ap@x.test"}}, [][]string{add, superseded}); diff != "" {
		t.Errorf("added and superseded: -want, +got:\n%s", diff)
	}
}

func TestKey(t *testing.T) {
	statement, export := Item{Period: bill.MonthNamed("2027-01"), Number: "1"}, Item{Period: bill.MonthNamed("2027-01")}
	for want, got := range map[string]string{
		"eu.1/2027-01/focus.csv":                        Key("", "eu.1", export, "focus.csv"),
		"a/b/eu/2027-01/statements/INV-1.pdf":           Key("a/b", "eu", statement, "INV-1.pdf"),
		"a/!2E./2027-01/statements/!2E.!2F..!2Fx!0A!21": Key("a/", "..", statement, "../../x\n!"),
		"a/!2Fx!3F!C3!A4/2027-01/focus.csv":             Key("a", "/x?ä", export, "focus.csv"),
	} {
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestMessageID(t *testing.T) {
	closed := time.Unix(1, 0)
	id := func(cluster, number, to string, resends, attempts int, at time.Time) string {
		return MessageID(cluster, Delivery{Item: Item{Number: number}, Destination: to, Resends: resends, Attempts: attempts}, at, "b@platform.example")
	}
	first := id("c", "1", "a", 0, 0, closed)
	if retry := id("c", "1", "a", 0, 5, closed); retry != first || !strings.HasSuffix(first, "@platform.example") {
		t.Errorf("%s became %s", first, retry)
	}
	for i, other := range []string{
		id("d", "1", "a", 0, 0, closed), id("c", "2", "a", 0, 0, closed), id("c", "1", "b", 0, 0, closed),
		id("c", "1", "a", 1, 0, closed), id("c", "1", "a", 0, 0, closed.Add(time.Hour)),
	} {
		if other == first {
			t.Errorf("message %d has the same id", i)
		}
	}
}

func TestRecipients(t *testing.T) {
	book := AddressBook{
		Accounts: map[string][]string{"u1": {"account"}},
		Namespaces: []NamespaceRecipients{
			{Name: "acme", To: []string{"namespace"}},
			{Name: "shop", To: []string{"anyone"}},
			{Name: "shop", UID: "n2", To: []string{"second"}},
			{Name: "left", To: []string{"former"}},
			{Name: "labs", To: []string{"next"}},
			{Name: "labs", UID: "n4", To: []string{"corrected"}},
		},
		History: map[string]NamespaceHistory{
			"shop": {Reused: true}, "left": {Vacated: true, Addresses: []string{"former"}}, "labs": {Vacated: true, Addresses: []string{"former"}},
		},
	}
	for want, d := range map[string]Delivery{
		"account":               {Account: "acme", AccountUID: "u1"},
		"BillingAccount acme":   {Account: "acme", AccountUID: "u2"}, // Another account of the same name.
		"namespace":             {Namespace: "acme", NamespaceUID: "n0"},
		"second":                {Namespace: "shop", NamespaceUID: "n2"},
		"add it with uid n1":    {Namespace: "shop", NamespaceUID: "n1"},
		"former":                {Namespace: "left", NamespaceUID: "n3"},
		"corrected":             {Namespace: "labs", NamespaceUID: "n4"},
		"next owner's":          {Namespace: "labs", NamespaceUID: "n5"},
		"uid is unknown":        {Namespace: "shop"},
		"add namespace other t": {Namespace: "other", NamespaceUID: "n2"},
	} {
		got, err := book.Recipients(d)
		if err != nil && !strings.Contains(err.Error(), want) || err == nil && !cmp.Equal(got, []string{want}) {
			t.Errorf("%+v: got %q, %v, want %q", d, got, err, want)
		}
	}
}

func TestRetryAt(t *testing.T) {
	last := time.Unix(1, 0)
	for failures, hours := range map[int]float64{2: 1, 3: 2, 6: 16, 7: 24, 1000: 24} {
		if got := (Delivery{Failures: failures, AttemptedAt: last}).RetryAt().Sub(last); got.Hours() != hours {
			t.Errorf("after %d failures: got %s, want %g hours", failures, got, hours)
		}
	}
}
