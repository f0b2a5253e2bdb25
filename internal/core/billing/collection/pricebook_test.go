package collection

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// TestCandidatePriceBooks checks the order in which a collector in the namespace
// "own" considers PriceBooks for pricing usage.
func TestCandidatePriceBooks(t *testing.T) {
	book := func(namespace, name string) pricing.PriceBook {
		return pricing.PriceBook{Key: ref.Key{Namespace: namespace, Name: name}, Mode: pricing.Currency}
	}
	active := func(b pricing.PriceBook) pricing.PriceBook { b.Active = true; return b }
	percent := func(b pricing.PriceBook) pricing.PriceBook { b.Mode = "percent"; return b }

	cases := map[string]struct {
		reason      string
		all         []pricing.PriceBook
		activeFirst bool
		want        []string
	}{
		"FirstByName": {
			reason: "PriceBooks in the namespace are sorted by name and precede an active one elsewhere.",
			all:    []pricing.PriceBook{book("own", "b"), active(book("other", "a")), book("own", "a")},
			want:   []string{"own/a", "own/b", "other/a"},
		},
		"ActiveInTheNamespace": {
			reason: "Within the namespace, the active PriceBook comes first.",
			all:    []pricing.PriceBook{book("own", "a"), active(book("own", "b"))},
			want:   []string{"own/b", "own/a"},
		},
		"NoneInTheNamespace": {
			reason: "From other namespaces, only the active PriceBook is a candidate.",
			all:    []pricing.PriceBook{book("other", "a"), active(book("other", "b"))},
			want:   []string{"other/b"},
		},
		"ActiveFirst": {
			reason:      "PRICEBOOK_RESOLUTION=active.",
			all:         []pricing.PriceBook{book("own", "a"), active(book("other", "z"))},
			activeFirst: true,
			want:        []string{"other/z", "own/a"},
		},
		"Percent": {
			reason: "Percent-mode PriceBooks are excluded, even if active.",
			all:    []pricing.PriceBook{percent(book("own", "a")), percent(active(book("other", "b")))},
		},
		"None": {reason: "There may be no candidates; rows are then priced later."},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var got []string
			for _, b := range CandidatePriceBooks(tc.all, "own", tc.activeFirst) {
				got = append(got, b.Key.Namespace+"/"+b.Key.Name)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nCandidatePriceBooks(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestExampleDoesNotShadowTheActivePriceBook(t *testing.T) {
	example := pricing.PriceBook{Key: ref.Key{Namespace: "own", Name: "example"}, Mode: pricing.Currency, Example: true}
	active := pricing.PriceBook{Key: ref.Key{Namespace: "other", Name: "prices"}, Mode: pricing.Currency, Active: true}
	if got := CandidatePriceBooks([]pricing.PriceBook{example, active}, "own", false); got[0].Key != active.Key {
		t.Errorf("got %s first, want %s", got[0].Key, active.Key)
	}
}
