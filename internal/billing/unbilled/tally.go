package unbilled

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"math"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// maxBatchHours bounds the allocations that one statement matches.
const maxBatchHours = 24

// A tally adds up leaks, the usage that is not billed exactly once. It has totals for each
// meter, and items for the hours whose allocations or series were read.
type tally struct {
	snap  *store.Snapshot
	scope store.Scope // Of the workloads.
	books charge.PriceBooks

	catalog    meter.Catalog // Not set by Recount.
	onlyCustom bool          // The cluster has custom meters, and no Subscription pays for a built-in one.

	pools pooling // Not set by Recount.

	claims     charge.Claims
	items      map[itemKey]*itemSum
	namespaces map[string]bool // Those with a workload.

	err error // The first overflow of a cost.
}

type itemKey struct {
	namespace  string
	meter      meter.Name
	reason     charge.LeakReason
	payers     string // The sorted uids, only for BilledTwice.
	sharedCost string
}

type itemSum struct {
	leaks         charge.Leaks
	period        bill.Period
	subscriptions map[Subscription]bool
}

func newTally(ctx context.Context, snap *store.Snapshot, scope store.Scope) (*tally, error) {
	books, err := postgres.RecordedPriceBooks(ctx, snap.Tx, snap.ClusterID)
	if err != nil {
		return nil, err
	}
	return &tally{snap: snap, scope: scope, books: books, claims: charge.Claims{}, items: map[itemKey]*itemSum{}, namespaces: map[string]bool{}}, nil
}

// readLedger reads the custom meters and the state of their hours.
func (t *tally) readLedger(ctx context.Context, p bill.Period) (*ledger, error) {
	l, err := readLedger(ctx, t.snap, p)
	if err != nil {
		return nil, err
	}
	t.catalog = l.catalog
	return l, nil
}

// addAllocations matches the allocations of sorted hours with the usage sources.
func (t *tally) addAllocations(ctx context.Context, hours []storedHour) error {
	if len(hours) == 0 {
		return nil
	}
	spans, err := readSpans(ctx, t.snap, hours)
	if err != nil {
		return err
	}
	for q := range allocationBatches(t.snap, spans, hours) {
		if err := postgres.ReadNamespaceTotals(ctx, t.snap.Tx, q, func(total postgres.Usage) { t.add(total, spans) }); err != nil {
			return err
		}
	}
	return nil
}

// allocationBatches yields the queries that cover sorted hours. None spans two months, which can have
// different pools.
func allocationBatches(snap *store.Snapshot, spans []span, hours []storedHour) iter.Seq[postgres.UsageQuery] {
	return func(yield func(postgres.UsageQuery) bool) {
		for rest := hours; len(rest) > 0; {
			q := postgres.UsageQuery{ClusterID: snap.ClusterID, Aggregation: rest[0].Aggregation, First: rest[0].Hour, End: rest[0].Hour}
			limit := hour.Earlier(q.First.Add(maxBatchHours*hour.Length), bill.MonthOf(q.First).End())
			for q.End.Before(limit) && len(rest) > 0 && rest[0].Hour.Equal(q.End) && rest[0].Aggregation == q.Aggregation {
				q.End = q.End.Add(hour.Length)
				rest = rest[1:]
			}
			q.Inline = during(spans, q.First, q.End)
			if !yield(q) {
				return
			}
		}
	}
}

func (t *tally) add(total postgres.Usage, spans []span) {
	if !t.scope.Contains(total.Namespace) {
		return
	}
	t.namespaces[total.Namespace] = true
	for s := range total.Selections(func(payer int32) charge.Meters { return spans[payer].Meters }) {
		if t.addPooled(total.Namespace, total.Hour, s) {
			continue
		}
		t.claims.Add(s, total.SubscriptionIndex == postgres.Claimed, t.books)
		leak, involved, found := s.Leak(t.books)
		if !found {
			continue
		}
		subscriptions := make([]Subscription, len(involved))
		for n, i := range involved {
			subscriptions[n] = spans[total.Payers[i]].Subscription
		}
		t.item(keyOf(total.Namespace, s.Meter, leak.Reason, subscriptions)).
			add(leak, bill.Period{From: total.Hour, To: total.LastHour.Add(hour.Length)}, subscriptions)
	}
}

// addPooled adds measured usage, unless a Subscription pays it or no pool selects its namespace.
func (t *tally) addPooled(namespace string, h time.Time, s charge.Selection) (added bool) {
	if !t.pools.has(namespace, h) {
		return false
	}
	if leak, _, found := s.Leak(t.books); !found || !leak.Reason.Unclaimed() {
		return false
	}
	t.namespaces[namespace] = true
	t.claims.AddPooled(s)
	return true
}

func keyOf(namespace string, m meter.Name, reason charge.LeakReason, subscriptions []Subscription) itemKey {
	var uids []string
	if reason == charge.BilledTwice {
		for _, s := range subscriptions {
			uids = append(uids, s.UID)
		}
		slices.Sort(uids)
	}
	return itemKey{namespace: namespace, meter: m, reason: reason, payers: strings.Join(uids, ",")}
}

func (t *tally) item(key itemKey) *itemSum {
	if t.items[key] == nil {
		t.items[key] = &itemSum{subscriptions: map[Subscription]bool{}}
	}
	return t.items[key]
}

func (sum *itemSum) add(leak charge.Leak, p bill.Period, subscriptions []Subscription) {
	sum.leaks = sum.leaks.With(leak)
	if sum.period.From.IsZero() || p.From.Before(sum.period.From) {
		sum.period.From = p.From
	}
	if p.To.After(sum.period.To) {
		sum.period.To = p.To
	}
	for _, s := range subscriptions {
		sum.subscriptions[s] = true
	}
}

// meters returns the meters that have usage or a leak, in their usual order.
func (t *tally) meters() []meter.Name {
	return slices.DeleteFunc(slices.SortedFunc(maps.Keys(t.claims), meter.Compare), func(m meter.Name) bool {
		return t.claims[m].Measured.Sign() == 0 && len(t.claims[m].Unbilled) == 0
	})
}

// amount prices leaks, rounding down once per currency. A cost that overflows is capped
// and sets t.err.
func (t *tally) amount(m meter.Name, leaks charge.Leaks) Amount {
	exact := map[string]*big.Rat{}
	for _, l := range leaks {
		book := t.books[l.BookID]
		cost := big.NewRat(int64(book.Rates[m]), 1)
		if rate, rated := book.Custom.Lookup(m); rated {
			cost = rate.UnitPrice(money.Margin{}, l.Month)
		}
		cost.Mul(cost, l.Quantity)
		exact[book.Currency] = cost.Add(cost, cmp.Or(exact[book.Currency], new(big.Rat)))
	}
	a := Amount{Quantity: charge.FormatQuantity(leaks.Quantity())}
	for currency, cost := range exact {
		micros, err := money.Floor(cost)
		if err != nil {
			micros = math.MaxInt64
			t.err = cmp.Or(t.err, err)
		}
		if err := a.Cost.Add(currency, bill.Micros(micros)); err != nil {
			t.err = cmp.Or(t.err, err)
		}
	}
	return a
}
