package contract

import (
	"errors"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

// allowance returns a pricing that includes a quantity of one meter.
func allowance(t *testing.T, name meter.Name, included, scope string) Pricing {
	t.Helper()
	return decode[Pricing](t, fmt.Sprintf(`{"resourcePricing": [{"name": %q, "monthly": {"included": %q, "scope": %q}}]}`, name, included, scope))
}

func covering(id string, uids ...string) *rerating.Layer {
	l := &rerating.Layer{ID: id, Covered: map[string]rerating.Coverage{}}
	for _, uid := range uids {
		l.Covered[uid] = rerating.Coverage{}
	}
	return l
}

func TestReplacedTerms(t *testing.T) {
	// a1 and a2 belong to one account, n1 and n2 to one namespace without an account.
	uids := []string{"a1", "a2", "n1", "n2"}
	parties := partiesOf(version("a1", "shop", day(january, 1), "a"), version("a2", "lab", day(january, 1), "a"),
		version("n1", "solo", day(january, 1), ""), version("n2", "solo", day(january, 1), ""))
	onlyMemory := covering("own20", "a1")
	onlyMemory.Named = []meter.Name{"ramGbHour"}

	for name, tc := range map[string]struct {
		reason string
		scope  string // Of the Offering's allowance of 10.
		layers []*rerating.Layer
		want   []string // The allowance of each of uids.
	}{
		"None":       {"The Offering's terms apply.", "", nil, []string{"10", "10", "10", "10"}},
		"Covered":    {"Terms of a Subscription change only where the layer applies.", "", []*rerating.Layer{covering("own20", "a1")}, []string{"20", "10", "10", "10"}},
		"Everything": {"A layer without Covered applies to all.", "", []*rerating.Layer{{ID: "own20"}}, []string{"20", "20", "20", "20"}},
		"Account":    {"Two allowances for one account would be one too many.", "Account", []*rerating.Layer{covering("pooled30", "a1")}, []string{"30", "30", "10", "10"}},
		"Namespace":  {"A namespace stands for the missing account.", "Account", []*rerating.Layer{covering("pooled30", "n2")}, []string{"10", "10", "30", "30"}},
		"NowPooled":  {"The new terms are those of the account.", "", []*rerating.Layer{covering("pooled30", "a1")}, []string{"30", "30", "10", "10"}},
		"WasPooled":  {"The old terms were those of the account.", "Account", []*rerating.Layer{covering("own20", "a1")}, []string{"20", "20", "10", "10"}},
		"OtherMeter": {"--meter limits the re-rating.", "", []*rerating.Layer{onlyMemory}, []string{"10", "10", "10", "10"}},
		"Omitted":    {"A re-rating keeps what it does not name.", "", []*rerating.Layer{covering("memory", "a1")}, []string{"10", "10", "10", "10"}},
		"Complete":   {"A complete layer removes what it omits.", "", []*rerating.Layer{{ID: "memory", Complete: true}}, []string{"-", "-", "-", "-"}},
		"NoTerms":    {"The re-rating has no terms for the Offering.", "", []*rerating.Layer{{ID: "rates", Complete: true}}, []string{"10", "10", "10", "10"}},
		"Later": {
			"The newer layer wins where both apply.", "",
			[]*rerating.Layer{covering("pooled30", "a1"), covering("own20", "a2", "n1")},
			[]string{"20", "20", "20", "10"},
		},
	} {
		catalog := NewCatalog()
		err := errors.Join(
			catalog.AddOffering("web", allowance(t, "cpuHour", "10", tc.scope)),
			catalog.AddRerating("own20", "plans/web", allowance(t, "cpuHour", "20", "")),
			catalog.AddRerating("pooled30", "plans/web", allowance(t, "cpuHour", "30", "Account")),
			catalog.AddRerating("memory", "plans/web", allowance(t, "ramGbHour", "5", "")))
		if err != nil {
			t.Fatal(err)
		}
		m := OpenMembership(january, unedited(accountFor("acme", "a")), parties)
		for _, uid := range uids {
			m.AccountOf(uid)
		}
		terms := catalog.Terms(m, tc.layers)
		got := make([]string, len(uids))
		for i, uid := range uids {
			got[i] = "-"
			if monthly := terms.Of(uid, "cpuHour").Monthly; monthly != nil {
				got[i] = monthly.Included.String()
			}
		}
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: %s -want, +got:\n%s", name, tc.reason, diff)
		}
	}
}

func TestProposedTerms(t *testing.T) {
	catalog := NewCatalog()
	err := errors.Join(
		catalog.AddOffering("web", allowance(t, "cpuHour", "10", "")),
		catalog.AddOffering("restored", allowance(t, "cpuHour", "10", "")),
		catalog.AddProposal("plans/web", allowance(t, "ramGbHour", "5", "")))
	if err != nil {
		t.Fatal(err)
	}
	restored := version("r", "n", day(january, 1), "")
	restored.OfferingUID = "restored"
	stored := catalog.Terms(OpenMembership(january, nil, partiesOf(version("s", "n", day(january, 1), ""), restored)), nil)
	proposed := stored.WithProposal(&rerating.Layer{})

	if stored.Of("s", "ramGbHour").Monthly != nil || proposed.Of("s", "ramGbHour").Monthly == nil {
		t.Error("the proposal must change the copy, and only that")
	}
	if stored.Of("s", "cpuHour").Monthly != stored.Of("r", "cpuHour").Monthly {
		t.Error("the equal terms of a restored Offering would get a pool of their own")
	}
	got := []bool{catalog.Weighs("cpuHour"), catalog.Weighs("ramGbHour"), catalog.Weighs("gpuHour")}
	if diff := cmp.Diff([]bool{true, true, false}, got); diff != "" {
		t.Errorf("the meters whose quantities are needed: -want, +got:\n%s", diff)
	}
}
