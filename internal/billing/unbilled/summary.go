package unbilled

import (
	"context"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A Kind groups the reasons for which usage leaks.
type Kind string

// The kinds.
const (
	Unclaimed Kind = "is billed to no Subscription"
	Unrated   Kind = "has no rate"
	Doubled   Kind = "is billed twice"
)

func kindOf(reason charge.LeakReason) Kind {
	switch {
	case reason.Unclaimed():
		return Unclaimed
	case reason == charge.NoRate:
		return Unrated
	}
	return Doubled
}

// maxSummaryRows bounds the allocations that Summarize reads for hours without
// totals, and the series of custom meters, because close holds the billing lock meanwhile.
// The last hour read may exceed it.
const maxSummaryRows = 1_000_000

// A Summary has the totals of a Report, but only examples of its items.
type Summary struct {
	Hours     int // The number of hours covered.
	Unchecked int // Hours left out: they exceed maxSummaryRows or were dropped.
	Findings  []Finding
	Cloud     []CloudItem // As in a Report.
}

// A Finding is the usage of one meter that leaks in one way.
type Finding struct {
	Amount

	Meter meter.Name // With its class.
	Unit  string
	Kind  Kind

	// Parts of the measured usage, for Unclaimed: all of it, and what a Subscription
	// selects without paying for it.
	Share, SelectedShare float64

	Examples []Item // The largest first.
}

// String describes the finding and its first examples.
func (f Finding) String() string {
	const shown = 3
	var text strings.Builder
	fmt.Fprintf(&text, "%s %s: ", f.Meter, f.Kind)
	if f.Kind == Unclaimed {
		fmt.Fprintf(&text, "%.3g%%, ", 100*f.Share)
	}
	text.WriteString(strings.TrimSpace(Round(f.Quantity) + " " + f.Unit))
	for _, currency := range bill.Currencies(f.Cost) {
		fmt.Fprintf(&text, ", %s %s", Round(f.Cost[currency].Decimal()), currency)
	}
	examples := make([]string, min(len(f.Examples), shown))
	for i := range examples {
		e := f.Examples[i]
		examples[i] = fmt.Sprintf("%s (%s)", e.Where(), strings.TrimSuffix(string(e.Reason)+": "+e.Names(shown), ": "))
	}
	if len(examples) > 0 {
		text.WriteString(", such as in " + strings.Join(examples, ", "))
	}
	return text.String()
}

// Round shortens a decimal to two places, unless that would show it as zero.
func Round(decimal string) string {
	if q := parse(decimal); q.Cmp(big.NewRat(1, 100)) >= 0 {
		return q.FloatString(2)
	}
	return decimal
}

func parse(decimal string) *big.Rat {
	q, _ := new(big.Rat).SetString(decimal) // This package has formatted it.
	return q
}

// recordedClaim is a row of recorded.sql.
type recordedClaim struct {
	Hour        time.Time
	Aggregation string
	Meter       meter.Name
	Measured    *big.Rat
	Unbilled    charge.Leaks
}

// Summarize covers the whole cluster. It takes the totals that the charge runs recorded,
// which outlive retention. It reads allocations only for the newest hours whose totals are
// missing, and for the last hour of each finding, which supplies the examples.
// The totals of custom meters have no class or cost, so it reads their newest series.
func Summarize(ctx context.Context, snap *store.Snapshot, period bill.Period, now time.Time) (Summary, error) {
	hours, err := readHours(ctx, snap, period, now)
	if err != nil {
		return Summary{}, err
	}
	recorded := map[time.Time][]recordedClaim{}
	q := snap.Query("the recorded totals", sqlFile("recorded"), pgx.NamedArgs{"from": period.From, "to": period.To})
	err = postgres.Each(ctx, snap.Tx, q, func(c *recordedClaim) error {
		recorded[c.Hour] = append(recorded[c.Hour], *c)
		return nil
	})
	if err != nil {
		return Summary{}, err
	}
	t, err := newTally(ctx, snap, store.Scope{})
	if err != nil {
		return Summary{}, err
	}
	l, err := t.readLedger(ctx, period)
	if err != nil {
		return Summary{}, err
	}
	if err := t.readPools(ctx, period, now); err != nil {
		return Summary{}, err
	}
	covered := coverage{}
	if err := t.addAllocations(ctx, t.addRecorded(hours, recorded, covered)); err != nil {
		return Summary{}, err
	}
	if err := t.addCustom(ctx, l, hours, maxSummaryRows, covered); err != nil {
		return Summary{}, err
	}
	// t.err is ignored: a cost that overflows is reported at its cap, so that the other findings are not lost.
	summary := Summary{Findings: t.findings(), Cloud: t.pools.platforms.monthly(period, store.Scope{}).Cloud}
	_, summary.Unchecked = covered.count()
	summary.Hours = len(covered) - summary.Unchecked
	return summary, nil
}

// addRecorded adds the totals that charge runs recorded. It skips and returns the hours whose
// allocations must be read instead: the newest hour of each finding, for its examples, and the
// newest hours without totals, up to maxSummaryRows.
func (t *tally) addRecorded(hours []storedHour, recorded map[time.Time][]recordedClaim, covered coverage) (toRead []storedHour) {
	var rows int64
	hasExample := findingSet{}
	for _, h := range slices.Backward(hours) {
		claims := slices.DeleteFunc(recorded[h.Hour], func(c recordedClaim) bool { return c.Aggregation != h.Aggregation })
		for i, c := range claims {
			claims[i].Unbilled = WithoutPooled(c.Unbilled, c.Meter, t.pools.unclaimed[h.Hour.Unix()])
		}
		counted := len(claims) > 0
		read := false
		switch {
		case h.Final && counted:
			read = hasExample.add(claims)
		case h.Final:
			read = rows < maxSummaryRows
		}
		switch {
		case read:
			toRead = append(toRead, h)
			rows += h.CollectedRows
			covered.add(h.Hour, true)
		case counted:
			for _, c := range claims {
				t.claims.Merge(charge.Claims{c.Meter: {Measured: c.Measured, Unclaimed: new(big.Rat), Unrated: new(big.Rat), Unbilled: c.Unbilled}})
			}
			covered.add(h.Hour, true)
		case h.Final:
			covered.add(h.Hour, false)
		}
	}
	slices.Reverse(toRead)
	return toRead
}

type findingKey struct {
	meter meter.Name
	kind  Kind
}

// A findingSet holds the findings that have an example.
type findingSet map[findingKey]bool

// add adds the findings of an hour and reports whether any is new.
func (e findingSet) add(claims []recordedClaim) bool {
	before := len(e)
	for _, c := range claims {
		for _, l := range c.Unbilled {
			e[findingKey{meter: c.Meter, kind: kindOf(l.Reason)}] = true
		}
	}
	return len(e) > before
}

func (t *tally) findings() []Finding {
	items := t.sorted(t.items)
	quantities := make(map[string]*big.Rat, len(items))
	for _, i := range items {
		quantities[i.Quantity] = parse(i.Quantity)
	}
	slices.SortStableFunc(items, func(a, b Item) int { return quantities[b.Quantity].Cmp(quantities[a.Quantity]) })

	var findings []Finding
	for _, m := range t.meters() {
		c := t.claims[m]
		for _, kind := range []Kind{Unclaimed, Unrated, Doubled} {
			leaks := c.Unbilled.Where(func(r charge.LeakReason) bool { return kindOf(r) == kind })
			if len(leaks) == 0 {
				continue
			}
			f := Finding{Amount: t.amount(m, leaks), Meter: m, Unit: t.catalog.Lookup(m).DisplayUnit, Kind: kind}
			if kind == Unclaimed {
				f.Share = c.Share(leaks.Quantity())
				f.SelectedShare = c.Share(leaks.Of(charge.NoMeter, charge.NoRequest).Quantity())
			}
			f.Examples = slices.DeleteFunc(slices.Clone(items), func(i Item) bool { return i.Source() != m || kindOf(i.Reason) != kind })
			findings = append(findings, f)
		}
	}
	return findings
}

// Free reports whether the usage is unclaimed and would cost nothing anyway, as with a
// meter that the operator does not sell.
func (f Finding) Free() bool { return f.Kind == Unclaimed && len(f.Cost) == 0 }
