package offer

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

var errTimeout = errors.New("request timed out")

func key(name string) ref.Key { return ref.Key{Namespace: "ns", Name: name} }

func keys(names ...string) []ref.Key {
	list := make([]ref.Key, 0, len(names))
	for _, n := range names {
		list = append(list, key(n))
	}
	return list
}

func offering(name string, requires ...string) Offering {
	return Offering{Key: key(name), Requires: keys(requires...), Ready: true}
}

func unready(o Offering) Offering  { o.Ready = false; return o }
func deleting(o Offering) Offering { o.Deleting = true; return o }

func lookupIn(offerings ...Offering) Lookup {
	return func(k ref.Key) (*Offering, error) {
		for _, o := range offerings {
			if o.Key == k {
				return &o, nil
			}
		}
		return nil, nil
	}
}

func failingLookup(ref.Key) (*Offering, error) { return nil, errTimeout }

// TestRequirements checks an Offering's requiredOfferings for cycles and for
// missing or unready entries. offering("a", "b") is a ready Offering a that
// requires b.
func TestRequirements(t *testing.T) {
	cases := map[string]struct {
		reason string
		self   Offering
		lookup Lookup
		want   Verdict
		err    error
	}{
		"None": {
			reason: "Without requirements nothing is looked up.",
			self:   offering("a"),
			lookup: failingLookup,
		},
		"Met": {
			reason: "All required Offerings exist and are ready.",
			self:   offering("a", "b", "c"),
			lookup: lookupIn(offering("b", "c"), offering("c")),
		},
		"Itself": {
			reason: "The shortest cycle, found even if the Offering does not exist yet.",
			self:   offering("a", "a"),
			lookup: lookupIn(),
			want:   Verdict{CircularDependencyDetected, "circular dependency: ns/a -> ns/a"},
		},
		"Path": {
			reason: "The message contains the path of the cycle.",
			self:   offering("a", "x", "b"),
			lookup: lookupIn(offering("b", "c"), offering("c", "a"), offering("x")),
			want:   Verdict{CircularDependencyDetected, "circular dependency: ns/a -> ns/b -> ns/c -> ns/a"},
		},
		"CycleElsewhere": {
			reason: "A cycle that is only reachable is reported too.",
			self:   offering("a", "b"),
			lookup: lookupIn(offering("b", "c"), offering("c", "b")),
			want:   Verdict{CircularDependencyDetected, "circular dependency: ns/a -> ns/b -> ns/c -> ns/b"},
		},
		"Diamond": {
			reason: "Two paths to one Offering are not a cycle.",
			self:   offering("a", "b", "c"),
			lookup: lookupIn(offering("b", "d"), offering("c", "d"), offering("d")),
		},
		"CycleBeforeMissing": {
			reason: "A cycle is reported before anything else.",
			self:   offering("a", "missing", "b"),
			lookup: lookupIn(unready(offering("b", "a"))),
			want:   Verdict{CircularDependencyDetected, "circular dependency: ns/a -> ns/b -> ns/a"},
		},
		"MissingBeforeNotReady": {
			reason: "A missing Offering is reported before an unready one.",
			self:   offering("a", "b", "missing"),
			lookup: lookupIn(unready(offering("b"))),
			want:   Verdict{RequiredOfferingNotFound, "required offering ns/missing does not exist"},
		},
		"FirstMissing": {
			reason: "The first failure in list order is reported.",
			self:   offering("a", "z", "y"),
			lookup: lookupIn(),
			want:   Verdict{RequiredOfferingNotFound, "required offering ns/z does not exist"},
		},
		"FirstNotReady": {
			reason: "The first failure in list order is reported.",
			self:   offering("a", "z", "y"),
			lookup: lookupIn(unready(offering("y")), unready(offering("z"))),
			want:   Verdict{RequiredOfferingNotReady, "required offering ns/z is not ready"},
		},
		"TransitiveMissing": {
			reason: "Only direct requirements are checked for existence.",
			self:   offering("a", "b"),
			lookup: lookupIn(offering("b", "missing")),
		},
		"ReadError": {
			reason: "A failed lookup is an error.",
			self:   offering("a", "b"),
			lookup: failingLookup,
			err:    errTimeout,
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := requirements(tc.self, tc.lookup)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nrequirements(...): -want +got:\n%s", tc.reason, diff)
			}
			if diff := cmp.Diff(tc.err, err, cmpopts.EquateErrors()); diff != "" {
				t.Errorf("%s\nrequirements(...): -want error +got error:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestAcyclicAgainstReachability compares Acyclic with the transitive closure of
// random graphs: it must fail exactly if a reachable Offering reaches itself.
func TestAcyclicAgainstReachability(t *testing.T) {
	rng := rand.New(rand.NewPCG(30, 4))

	for range 3000 {
		n := 1 + rng.IntN(7)
		graph := make([]Offering, 0, n)
		for i := range n {
			o := offering(fmt.Sprint(i))
			for range rng.IntN(3) {
				o.Requires = append(o.Requires, key(fmt.Sprint(rng.IntN(n+1)))) // Offering n does not exist.
			}
			graph = append(graph, o)
		}

		v, err := Acyclic(graph[0], lookupIn(graph...))
		if err != nil {
			t.Fatal(err)
		}
		if want := reachesACycle(graph); v.Passes() == want {
			t.Fatalf("Acyclic(%v): got %v, want a cycle: %t", graph, v, want)
		}
	}
}

// TestAcyclicDeep checks a very long chain, with and without a cycle at its end.
// Acyclic runs during admission, so it must not copy the path at each level.
func TestAcyclicDeep(t *testing.T) {
	const length = 20_000
	chain := map[ref.Key]*Offering{}
	for i := range length {
		o := offering(fmt.Sprint(i), fmt.Sprint(i+1), fmt.Sprint(length+i)) // The second is missing.
		chain[o.Key] = &o
	}
	find := func(k ref.Key) (*Offering, error) { return chain[k], nil }

	if v, err := Acyclic(offering("new", "0"), find); err != nil || !v.Passes() {
		t.Errorf("Acyclic(chain) = %.80v, %v, want a pass", v, err)
	}
	last := offering(fmt.Sprint(length), fmt.Sprint(length-1))
	chain[last.Key] = &last
	v, err := Acyclic(offering("new", "0"), find)
	if err != nil || v.Reason != CircularDependencyDetected {
		t.Errorf("Acyclic(chain with cycle) = %.80v, %v, want %s", v, err, CircularDependencyDetected)
	}
}

func reachesACycle(graph []Offering) bool {
	reach := map[ref.Key]map[ref.Key]bool{}
	for _, o := range graph {
		reach[o.Key] = map[ref.Key]bool{}
		for _, r := range o.Requires {
			reach[o.Key][r] = true
		}
	}
	for range graph {
		for from := range reach {
			for via := range reach[from] {
				for to := range reach[via] {
					reach[from][to] = true
				}
			}
		}
	}
	first := graph[0].Key
	for k := range reach {
		if reach[k][k] && (k == first || reach[first][k]) {
			return true
		}
	}
	return false
}

func TestDecide(t *testing.T) {
	book := func(cpu string) []pricing.PriceBook {
		return []pricing.PriceBook{{
			Key: ref.Key{Namespace: "finance", Name: "tariff"}, Generation: 2, Active: true, Mode: pricing.Currency, Rates: pricing.Rates{pricing.FieldCPUHour: cpu},
		}}
	}
	metered := pricing.Terms{Offering: key("a"), Items: []pricing.Item{{Meter: meter.CPUHour}}}
	units := []pricing.UnitPrice{{Meter: meter.CPUHour, Micros: 25000}}
	const from = "resolved from pricebook finance/tariff generation 2"
	const noBook = "offering ns/a: no active pricebook to resolve metered pricing"

	cases := map[string]struct {
		reason string
		in     Input
		want   Decision
	}{
		"Publish": {
			reason: "The price is published with its origin.",
			in:     Input{Self: offering("a"), Terms: metered, Books: book("0.025")},
			want:   Decision{Pricing: from, Publish: &pricing.Price{Units: units, Origin: from}},
		},
		"NoBook": {
			reason: "A pricing failure is reported on both conditions.",
			in:     Input{Self: offering("a"), Terms: metered},
			want:   Decision{Blocked: Verdict{NoActivePricebook, noBook}, Pricing: noBook},
		},
		"BooksReadError": {
			reason: "A failed list is not reported as a missing PriceBook.",
			in:     Input{Self: offering("a"), Terms: metered, BooksErr: errTimeout},
			want:   Decision{Blocked: Verdict{ValidationError, "request timed out"}, Pricing: "request timed out", Retry: errTimeout},
		},
		"RequirementsBeforePrice": {
			reason: "The requirement graph is tested before the price.",
			in:     Input{Self: offering("a", "b"), Terms: metered},
			want: Decision{
				Blocked: Verdict{RequiredOfferingNotFound, "required offering ns/b does not exist"}, Pricing: "required offering ns/b does not exist",
			},
		},
		"StaysPublishedWithoutBook": {
			reason: "An Offering that has resolved never returns to NoActivePricebook.",
			in:     Input{Self: offering("a"), Terms: metered, Published: &Published{Units: units, Message: from}},
			want:   Decision{Pricing: from},
		},
		"RatesChanged": {
			reason: "Charges use newer rates than the published ones.",
			in:     Input{Self: offering("a"), Terms: metered, Books: book("0.03"), Published: &Published{Units: units, Message: from}},
			want:   Decision{Pricing: from + " (charges now use newer rates)"},
		},
		"RatesReverted": {
			reason: "The note is removed when the rates match again.",
			in:     Input{Self: offering("a"), Terms: metered, Books: book("0.025"), Published: &Published{Units: units, Message: from + " (charges now use newer rates)"}},
			want:   Decision{Pricing: from},
		},
		"BlockedAfterPublishing": {
			reason: "A missing requirement blocks the Offering, and the message keeps the origin.",
			in:     Input{Self: offering("a", "b"), Terms: metered, Published: &Published{Units: units, Message: from}},
			want: Decision{
				Blocked: Verdict{RequiredOfferingNotFound, "required offering ns/b does not exist"},
				Pricing: "required offering ns/b does not exist; the published price was " + from,
			},
		},
		"Recovered": {
			reason: "The origin is restored from the previous message.",
			in: Input{Self: offering("a"), Terms: metered, Books: book("0.025"), Published: &Published{
				Units: units, Message: "required offering ns/b does not exist; the published price was " + from,
			}},
			want: Decision{Pricing: from},
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			tc.in.Lookup = lookupIn()
			if diff := cmp.Diff(tc.want, Decide(tc.in), cmpopts.EquateErrors()); diff != "" {
				t.Errorf("%s\nDecide(...): -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestDeletable(t *testing.T) {
	bound := func(names ...string) []Subscriber {
		list := make([]Subscriber, 0, len(names))
		for _, n := range names {
			list = append(list, Subscriber{Key: key(n), Offering: key("a")})
		}
		return list
	}

	cases := map[string]struct {
		reason      string
		subscribers []Subscriber
		offerings   []Offering
		want        Verdict
	}{
		"NoDependents": {
			reason:      "References to other Offerings are ignored.",
			subscribers: []Subscriber{{Key: key("s"), Offering: key("b")}},
			offerings:   []Offering{offering("b", "c")},
		},
		"Subscriptions": {
			reason:      "Referencing Subscriptions block deletion and are listed in order.",
			subscribers: bound("t", "s"),
			want:        Verdict{DependentSubscriptionsExist, "offering ns/a is still referenced by subscriptions ns/s, ns/t"},
		},
		"Many": {
			reason:      "A long list is truncated.",
			subscribers: bound("1", "2", "3", "4", "5", "6", "7"),
			want:        Verdict{DependentSubscriptionsExist, "offering ns/a is still referenced by subscriptions ns/1, ns/2, ns/3, ns/4, ns/5 and 2 more"},
		},
		"Offerings": {
			reason:    "A requiring Offering blocks deletion even if it is not ready.",
			offerings: []Offering{unready(offering("b", "a"))},
			want:      Verdict{DependentOfferingsExist, "offering ns/a is still required by dependent resources ns/b"},
		},
		"Both": {
			reason:      "Subscriptions are named first.",
			subscribers: bound("s"),
			offerings:   []Offering{offering("b", "a")},
			want:        Verdict{DependentSubscriptionsExist, "offering ns/a is still referenced by subscriptions ns/s"},
		},
		"DeletedTogether": {
			reason:    "An Offering that is being deleted does not block deletion.",
			offerings: []Offering{deleting(offering("b", "a"))},
		},
		"Itself": {
			reason:    "A self-reference does not block deletion.",
			offerings: []Offering{offering("a", "a")},
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, Deletable(key("a"), tc.subscribers, tc.offerings)); diff != "" {
				t.Errorf("%s\nDeletable(...): -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}
