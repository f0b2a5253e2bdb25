package margin

import (
	"cmp"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cost"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// The values of the keys account, tenant and namespace for cost that is no customer's.
const (
	idleCapacity   = "(idle)"
	noSubscription = "(no subscription)"
	notAttributed  = "(not attributed)"
	sharedCosts    = "(shared costs)"
	ownCluster     = "(cluster)" // Also a value of the key meter.
)

// kindLabels are the values of the key meter for the kinds of cost without one.
var kindLabels = map[meter.Name]string{cost.LoadBalancers: "(load balancers)", cost.Other: "(other costs)"}

var gapMessages = map[GapReason]string{
	NoCost:        "no cost is stored",
	PartialCost:   "only a part of the cost is stored",
	NoIdleCost:    "no idle cost is stored",
	NotAttributed: "retention has dropped the usage, so a part of the cost is neither a customer's nor counted as unbilled",
	NoRevenue:     "some Subscriptions are not charged yet",
	OwnPrices:     "OpenCost used its own prices, whose currency it does not report; they are shown in the PriceBook's, and give a margin only if that is USD",
}

// cloudCurrency is the currency of OpenCost's own prices, unless it is configured otherwise.
const cloudCurrency = "USD"

// A table adds up amounts by keys, and records which hours they cover.
type table struct {
	keys        []bill.Key
	rows        map[string]*row
	total       row
	provisional bill.Sums
	prepaid     bill.Sums

	months map[bill.Month]*knowledge // The zero Month is the whole period.
	gaps   []Gap

	clusterBills []ClusterBill
}

type row struct {
	keys                          map[bill.Key]string
	revenue, cost, unbilled, idle bill.Sums
	cloud, cloudUnbilled          bill.Sums
}

// A column selects one of a row's sums.
type column func(*row) *bill.Sums

// knowledge is the Coverage of some hours, and whether any has a cost or an idle cost.
type knowledge struct {
	Coverage

	cost, idle bool
	cloud      bool // A cloud's bill counts in them.

	otherCurrency bool // OpenCost's own prices are recorded in a currency that they are unlikely to have.
}

func newTable(keys []bill.Key) *table {
	return &table{keys: keys, rows: map[string]*row{}, months: map[bill.Month]*knowledge{0: {}}, gaps: []Gap{}}
}

// add adds an entry to a column of its row and of the total. customer replaces the values
// of a missing Version.
func (t *table) add(month bill.Month, e bill.Entry, customer string, column column) error {
	if e.Amount == 0 {
		return nil
	}
	values := make([]string, len(t.keys))
	for i, key := range t.keys {
		switch {
		case key == bill.ByMonth:
			values[i] = month.String()
		case key == bill.ByMeter:
			values[i] = cmp.Or(kindLabels[meter.Name(e.Meter)], e.Value(key), e.AdjustmentOrigin().Workload)
		case e.Version == nil:
			values[i] = customer
		default:
			values[i] = e.Value(key)
		}
	}
	id := strings.Join(values, "\x00")
	if t.rows[id] == nil {
		t.rows[id] = &row{keys: map[bill.Key]string{}}
		for i, key := range t.keys {
			t.rows[id].keys[key] = values[i]
		}
	}
	if err := column(t.rows[id]).Add(e.Currency, e.Amount); err != nil {
		return err
	}
	return column(&t.total).Add(e.Currency, e.Amount)
}

func (t *table) addRevenue(month bill.Month, e bill.Entry, provisional bill.Micros) error {
	switch e.Definition().Income {
	case bill.Payment:
		return t.prepaid.Add(e.Currency, -e.Amount)
	case bill.Revenue:
		if err := t.provisional.Add(e.Currency, provisional); err != nil {
			return err
		}
		return t.add(month, e, "", func(r *row) *bill.Sums { return &r.revenue })
	}
	return fmt.Errorf("cannot count an amount of the unknown kind %q", e.Kind)
}

func (t *table) addCost(month bill.Month, owner unbilled.CostOwner, version *bill.Version, amount bill.Micros) error {
	e := bill.Entry{Version: version, Meter: string(owner.Kind), Currency: owner.Currency, Amount: amount}
	customer := noSubscription
	switch {
	case owner.Unknown:
		customer = notAttributed
	case owner.Pooled:
		customer = sharedCosts
		e.Version = nil
	}
	if err := t.add(month, e, customer, func(r *row) *bill.Sums { return &r.cost }); err != nil {
		return err
	}
	if owner.Metered || owner.Unknown || owner.Pooled {
		return nil
	}
	return t.add(month, e, customer, func(r *row) *bill.Sums { return &r.unbilled })
}

func (t *table) addIdle(month bill.Month, e bill.Entry) error {
	return t.add(month, e, idleCapacity, func(r *row) *bill.Sums { return &r.idle })
}

// An hourState is what is known about an hour.
type hourState struct {
	unbilled.CostHour

	hasIdle, uncharged, ended bool

	billed bool // Its cost, including the idle cost, is on the cloud's bill.
}

func (h hourState) lacksCost() bool { return !h.Whole && !h.billed }
func (h hourState) lacksIdle() bool { return !h.hasIdle && !h.billed }

// add counts an hour. One that has not ended cannot be complete, and lacks nothing.
func (k *knowledge) add(h hourState) {
	k.cost = k.cost || h.Stored
	k.idle = k.idle || h.hasIdle
	k.otherCurrency = k.otherCurrency || h.AssumedCurrency != "" && h.AssumedCurrency != cloudCurrency
	if !h.ended {
		return
	}
	k.Hours++
	if h.lacksCost() {
		k.HoursWithoutCost++
	}
	if h.lacksIdle() {
		k.HoursWithoutIdle++
	}
	if h.uncharged {
		k.HoursWithoutRevenue++
	}
}

func (t *table) month(month bill.Month) *knowledge {
	if t.months[month] == nil {
		t.months[month] = &knowledge{}
	}
	return t.months[month]
}

// noteCloud records that a month has a cloud's bill.
func (t *table) noteCloud(month bill.Month) {
	t.months[0].cloud = true
	t.month(month).cloud = true
}

// addHour records what is known about an hour. Call it in their order.
func (t *table) addHour(h hourState) {
	t.months[0].add(h)
	t.month(bill.MonthOf(h.Start)).add(h)
	for reason, applies := range map[GapReason]bool{
		NoCost: !h.Stored && h.lacksCost(), PartialCost: h.Stored && h.lacksCost(), NoIdleCost: h.lacksIdle(), NotAttributed: h.Unattributed,
		NoRevenue: h.uncharged, OwnPrices: h.AssumedCurrency != "",
	} {
		if !applies || !h.ended && reason != OwnPrices {
			continue
		}
		i := slices.IndexFunc(t.gaps, func(g Gap) bool { return g.Reason == reason && g.To.Equal(h.Start) })
		if i < 0 {
			i = len(t.gaps)
			t.gaps = append(t.gaps, Gap{Period: bill.Period{From: h.Start}, Reason: reason, Message: gapMessages[reason]})
		}
		t.gaps[i].To = h.Start.Add(hour.Length)
	}
}

// report returns the figures, or money.ErrOverflow.
func (t *table) report() (Report, error) {
	slices.SortFunc(t.gaps, func(a, b Gap) int { return cmp.Or(a.From.Compare(b.From), cmp.Compare(a.Reason, b.Reason)) })
	r := Report{By: t.keys, Items: make([]Item, 0, len(t.rows)), Provisional: t.provisional, Prepaid: t.prepaid, Gaps: t.gaps, ClusterBills: t.clusterBills}
	var err error
	r.Total, err = t.total.figures(*t.months[0])
	if err != nil {
		return Report{}, err
	}
	for _, row := range slices.SortedFunc(maps.Values(t.rows), t.compare) {
		month := bill.MonthNamed(row.keys[bill.ByMonth]) // Zero unless the report is by month.
		figures, err := row.figures(*cmp.Or(t.months[month], &knowledge{}))
		if err != nil {
			return Report{}, err
		}
		r.Items = append(r.Items, Item{Figures: figures, Keys: row.keys})
	}
	return r, nil
}

// compare puts meters in their usual order, and placeholders last.
func (t *table) compare(a, b *row) int {
	for _, key := range t.keys {
		x := a.keys[key]
		y := b.keys[key]
		switch {
		case x == y:
			continue
		case bill.IsPlaceholder(x) && !bill.IsPlaceholder(y):
			return 1
		case bill.IsPlaceholder(y) && !bill.IsPlaceholder(x):
			return -1
		case key == bill.ByMeter:
			return meter.Compare(meter.Name(x), meter.Name(y))
		}
		return cmp.Compare(x, y)
	}
	return 0
}

// applies reports whether the row's keys allow a cost and an idle cost.
func (r *row) applies() (hasCost, hasIdle bool) {
	hasCost = true
	hasIdle = true
	for key, value := range r.keys {
		if ofCustomer(key) {
			hasCost = hasCost && value != idleCapacity
			hasIdle = hasIdle && value == idleCapacity
		} else if key == bill.ByMeter {
			name := meter.Name(value)
			hasCost = hasCost && (slices.Contains(cost.Kinds(), name) || slices.Contains(slices.Collect(maps.Values(kindLabels)), value))
			hasIdle = hasIdle && meter.Lookup(name).Requestable
		}
	}
	return hasCost, hasIdle
}

func (r *row) figures(k knowledge) (Figures, error) {
	f := Figures{Revenue: r.revenue, Coverage: k.Coverage}
	hasCost, hasIdle := r.applies()
	known := k.cost || k.cloud
	if !hasCost && known {
		f.HoursWithoutCost = 0
	}
	if !hasIdle {
		f.HoursWithoutIdle = 0
	}
	if hasCost && k.cost {
		f.Cost = &r.cost
		f.Unbilled = &r.unbilled
	}
	if hasIdle && k.idle {
		f.Idle = &r.idle
	}
	if k.cloud {
		f.Cloud = &r.cloud
		f.CloudUnbilled = &r.cloudUnbilled
	}
	if !known || k.otherCurrency && (hasCost || hasIdle) {
		return f, nil
	}
	margin, percent, err := r.margin()
	if err != nil {
		return Figures{}, err
	}
	f.Margin = &margin
	f.Percent = percent
	return f, nil
}

func (r *row) margin() (margin bill.Sums, percent string, err error) {
	margin = r.revenue
	for _, spent := range []bill.Sums{r.cost, r.idle, r.cloud} {
		if margin, err = margin.Minus(spent); err != nil {
			return nil, "", err
		}
	}
	if all := bill.Currencies(r.revenue, r.cost, r.idle, r.cloud); len(all) == 1 && r.revenue[all[0]] > 0 {
		share := big.NewRat(int64(margin[all[0]]), int64(r.revenue[all[0]]))
		percent = share.Mul(share, big.NewRat(100, 1)).FloatString(1)
	}
	return margin, percent, nil
}
