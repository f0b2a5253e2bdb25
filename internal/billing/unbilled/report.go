// Package unbilled finds the usage and cloud costs that no Subscription pays for, the usage that
// several do, and whose usage OpenCost's cost is for. It also counts the usage that SharedCosts
// pool. It always reads the whole cluster and names the Subscriptions of all tenants, so the
// billing API must not serve it to tenants.
package unbilled

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A Report covers the hours of a period whose usage is final and still stored. Its costs
// are at the rates of each hour's PriceBook, without margins.
type Report struct {
	bill.Period
	Monthly

	Hours  int     `json:"hours"` // The number of hours covered.
	Gaps   []Gap   `json:"gaps"`
	Meters []Total `json:"meters"`
	Items  []Item  `json:"items"`

	// Pooled is the unclaimed usage that the recipients of SharedCosts pay. Items and Meters do
	// not count it as unclaimed.
	Pooled []Item `json:"pooled,omitempty"`

	// Unused lists the selected namespaces that had no workload.
	Unused []string `json:"-"`
}

// An Amount is a decimal quantity in a meter's unit, and the cost of the part that has a rate.
type Amount struct {
	Quantity string    `json:"quantity"`
	Cost     bill.Sums `json:"cost"`
}

// A Total sums the items of a meter, or of one class of a custom meter.
type Total struct {
	Meter       meter.Name `json:"meter"`
	Class       string     `json:"class,omitempty"`
	Unit        string     `json:"-"`
	Measured    string     `json:"measured"`
	Unclaimed   Amount     `json:"unclaimed"`
	Unrated     Amount     `json:"unrated"`
	BilledTwice Amount     `json:"billedTwice"`
}

// An Item is the usage of one namespace, meter and class that leaks for one reason. Usage
// that is billed twice has an Item for each set of Subscriptions.
type Item struct {
	Amount
	bill.Period // From its first to its last hour.

	Namespace string            `json:"namespace"` // Of the workloads, or of the declaring Subscription.
	Meter     meter.Name        `json:"meter"`
	Class     string            `json:"class,omitempty"`
	Reason    charge.LeakReason `json:"reason"`

	Subscriptions []Subscription `json:"subscriptions"`

	// SharedCost names the one that pools the usage. With BilledTwice, its month was closed before
	// a Subscription turned out to pay the usage too.
	SharedCost string `json:"sharedCost,omitempty"`
}

// A Subscription selects the usage of an Item.
type Subscription struct {
	UID  string `json:"uid"`
	Name string `json:"name"` // NAMESPACE/NAME.
}

// Source returns the meter with its class.
func (i Item) Source() meter.Name { return i.Meter.WithClass(i.Class) }

// Where returns the namespace, or a placeholder for series without one.
func (i Item) Where() string { return cmp.Or(i.Namespace, "<none>") }

// Names lists the Subscriptions of the item, or its SharedCost. It counts those beyond limit.
func (i Item) Names(limit int) string {
	if i.SharedCost != "" {
		return "SharedCost " + i.SharedCost
	}
	names := make([]string, len(i.Subscriptions))
	for n, s := range i.Subscriptions {
		names[n] = s.Name
	}
	return Abridge(names, limit)
}

// Build computes the report from the stored usage. The scope of the snapshot
// selects the namespaces of the workloads. Hours after now are left out.
func Build(ctx context.Context, snap *store.Snapshot, period bill.Period, now time.Time) (Report, error) {
	if period.From.After(now) {
		return Report{}, bill.Invalidf("the period %s has not started: choose an earlier one, such as last-month", period)
	}
	hours, err := readHours(ctx, snap, period, now)
	if err != nil {
		return Report{}, err
	}
	t, err := newTally(ctx, snap, snap.Scope)
	if err != nil {
		return Report{}, err
	}
	l, err := t.readLedger(ctx, period)
	if err != nil {
		return Report{}, err
	}
	if err := t.readPools(ctx, period, now); err != nil {
		return Report{}, err
	}
	covered := coverage{}
	if err := t.addCustom(ctx, l, hours, math.MaxInt64, covered); err != nil {
		return Report{}, err
	}
	r := Report{Period: period, Gaps: gapsOf(hours, storedHour.verdict), Meters: []Total{}}
	if t.onlyCustom && !slices.ContainsFunc(hours, func(h storedHour) bool { return h.State != "" }) {
		r.Gaps = r.Gaps[:0] // The cluster runs without OpenCost.
	}
	r.Gaps = append(r.Gaps, l.gaps(hours)...)
	hours = slices.DeleteFunc(hours, func(h storedHour) bool { return !h.Final })
	if err := t.addAllocations(ctx, hours); err != nil {
		return Report{}, err
	}
	for _, h := range hours {
		covered.add(h.Hour, true)
	}
	r.Hours, _ = covered.count()
	r.Unused = slices.DeleteFunc(slices.Clone(snap.Scope.Namespaces), func(namespace string) bool { return t.namespaces[namespace] })
	for _, m := range t.meters() {
		c := t.claims[m]
		r.Meters = append(r.Meters, Total{
			Meter: m.Meter(), Class: m.Class(), Unit: t.catalog.Lookup(m).DisplayUnit,
			Measured: charge.FormatQuantity(c.Measured), Unclaimed: t.amount(m, c.Unbilled.Where(charge.LeakReason.Unclaimed)),
			Unrated: t.amount(m, c.Unbilled.Of(charge.NoRate)), BilledTwice: t.amount(m, c.Unbilled.Of(charge.BilledTwice)),
		})
	}
	r.Items = t.sorted(t.items)
	if pooled := t.pooledItems(l); len(pooled) > 0 {
		r.Pooled = pooled
	}
	r.Monthly = t.pools.platforms.monthly(period, snap.Scope)
	if t.err != nil {
		return Report{}, t.err
	}
	return r, nil
}

// sorted returns items by namespace, meter and reason.
func (t *tally) sorted(sums map[itemKey]*itemSum) []Item {
	keys := slices.SortedFunc(maps.Keys(sums), func(a, b itemKey) int {
		return cmp.Or(cmp.Compare(a.namespace, b.namespace), meter.Compare(a.meter, b.meter), cmp.Compare(a.reason, b.reason),
			cmp.Compare(a.payers, b.payers), cmp.Compare(a.sharedCost, b.sharedCost))
	})
	items := make([]Item, len(keys))
	for i, k := range keys {
		sum := sums[k]
		subscriptions := slices.AppendSeq([]Subscription{}, maps.Keys(sum.subscriptions))
		slices.SortFunc(subscriptions, func(a, b Subscription) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.UID, b.UID)) })
		items[i] = Item{
			Namespace: k.namespace, Meter: k.meter.Meter(), Class: k.meter.Class(), Reason: k.reason,
			Amount: t.amount(k.meter, sum.leaks), Period: sum.period, Subscriptions: subscriptions, SharedCost: k.sharedCost,
		}
	}
	return items
}

// Abridge joins up to limit words and counts the rest.
func Abridge(words []string, limit int) string {
	if len(words) > limit {
		return fmt.Sprintf("%s and %d more", strings.Join(words[:limit], ", "), len(words)-limit)
	}
	return strings.Join(words, ", ")
}
