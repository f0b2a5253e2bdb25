package bill

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

func TestParsePeriod(t *testing.T) {
	now := time.Date(2027, time.April, 1, 1, 0, 0, 0, time.FixedZone("", 2*60*60)) // March 31 in UTC.
	for text, want := range map[string]string{
		"2027-12":       "2027-12-01T00 2028-01-01T00",
		"2028-02-29":    "2028-02-29T00 2028-03-01T00",
		"2027-01-15T23": "2027-01-15T23 2027-01-16T00",
		"last-month":    "2027-02-01T00 2027-03-01T00",
	} {
		p, err := ParsePeriod(text, now)
		if got := p.From.Format(hourLayout) + " " + p.To.Format(hourLayout); err != nil || got != want {
			t.Errorf("ParsePeriod(%q) = %s, %v; want %s", text, got, err, want)
		}
	}
	for _, text := range []string{"", "2027", "2027-1", "2027-13", "2027-02-29", "2027-01-15T24", "2027-01-15T09:30", "0000-01", "9999-12"} {
		if _, err := ParsePeriod(text, now); !errors.As(err, new(*InputError)) {
			t.Errorf("ParsePeriod(%q) returned %v, want an InputError", text, err)
		}
	}
	if _, err := ParseMonth("2027-01-01", now); err == nil {
		t.Error("ParseMonth accepted a day")
	}
}

func TestSafeCell(t *testing.T) {
	for prefix, texts := range map[string][]string{"'": {"=1+1", "-x", "+1", "@a", "  =1", "\u00a0=1", "\tx", " \rx", "\nx"}, "": {"", " ", "a=1", "1-1"}} {
		for _, text := range texts {
			if got := SafeCell(text); got != prefix+text {
				t.Errorf("SafeCell(%q) = %q", text, got)
			}
		}
	}
}

func TestDecimal(t *testing.T) {
	for micros, want := range map[Micros]string{0: "0.000000", -1: "-0.000001", -1500000: "-1.500000", math.MinInt64: "-9223372036854.775808"} {
		if got := micros.Decimal(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestSumsRejectOverflowAndDropZero(t *testing.T) {
	for _, sign := range []Micros{1, -1} {
		s := Sums{"EUR": sign * math.MaxInt64}
		if err := s.Add("EUR", sign); !errors.Is(err, money.ErrOverflow) {
			t.Errorf("got %v, want an overflow", err)
		}
		if err := s.Add("EUR", -sign*math.MaxInt64); err != nil || len(s) > 0 {
			t.Errorf("got %v, %v; want no entry", s, err)
		}
	}
}

// b and c are each other's parent, d is its own, and the parent of e is absent. Each
// expected value is a uid and its depth in the tree.
func TestArrangeKeepsMembersOfCycles(t *testing.T) {
	var in []Subscription
	for uid, parent := range map[string]string{"a": "b", "b": "c", "c": "b", "d": "d", "e": "absent"} {
		in = append(in, Subscription{UID: uid, ParentUID: &parent})
	}
	var got []string
	for _, s := range Arrange(in) {
		got = append(got, fmt.Sprint(s.UID, s.Depth))
	}
	if want := []string{"c0", "b1", "a2", "d0", "e0"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestGroupingMergesManyEntries(t *testing.T) {
	g, versions := NewGrouping([]Key{ByTenant}), []*Version{{Tenant: "a"}, {Tenant: "B"}, {Tenant: "a"}}
	for i := range 6 * minMerge { // Each version in each currency, minMerge times.
		if err := g.Add(Entry{Version: versions[i%3], Currency: []string{"EUR", "USD"}[i%2], Amount: 1}); err != nil {
			t.Fatal(err)
		}
	}
	want := []Group{
		{Keys: map[Key]string{ByTenant: "B"}, Total: Sums{"EUR": minMerge, "USD": minMerge}},
		{Keys: map[Key]string{ByTenant: "a"}, Total: Sums{"EUR": 2 * minMerge, "USD": 2 * minMerge}},
	}
	if diff := cmp.Diff(want, slices.Collect(g.Groups())); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
