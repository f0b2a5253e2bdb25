package store

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// A ChargeSum adds up the charge rows of one month that have the same version, meter, currency and
// finality and, if it was requested, the same unit price. Several sums can have the same values.
type ChargeSum struct {
	UID       string
	VersionID int64
	Meter     meter.Name
	Currency  string // Empty if unknown.
	Final     bool

	UnitPrice decimal.Decimal // In micros, with the margin.
	HasPrice  bool            // False if it was not requested, or if several PriceBooks priced each row.

	Amount      money.Micros
	Quantity    decimal.Decimal // Zero unless it was requested.
	First, Last time.Time
	Rows        int
}

// Line converts the sum into the input of a settlement. Without a currency it gets
// assumedCurrency, or bill.UnknownCurrency.
func (c *ChargeSum) Line(assumedCurrency string) settlement.Line {
	l := settlement.Line{
		Kind: bill.KindCharge, UID: c.UID, VersionID: c.VersionID, Period: bill.MonthOf(c.First), Meter: c.Meter,
		Currency: c.Currency, Amount: c.Amount, Quantity: c.Quantity,
	}
	if l.Currency == "" || l.Currency == bill.UnknownCurrency { // A PriceBook or Offering can name this code.
		l.Currency = cmp.Or(assumedCurrency, bill.UnknownCurrency)
	}
	return l
}

// Lines converts each sum with [ChargeSum.Line].
func Lines(sums []ChargeSum, assumedCurrency string) []settlement.Line {
	lines := make([]settlement.Line, len(sums))
	for i := range sums {
		lines[i] = sums[i].Line(assumedCurrency)
	}
	return lines
}

// A ChargeReader adds up charges regardless of the Snapshot's scope.
type ChargeReader struct {
	Snapshot *Snapshot

	// Unweighed are the sources whose quantities are not needed. Nil means all.
	Unweighed []meter.Name

	// Priced requests one sum per unit price, and all quantities.
	Priced bool

	checked bool
}

func (r ChargeReader) args(args pgx.NamedArgs) pgx.NamedArgs {
	args["priced"] = r.Priced
	args["unweighed"] = r.Unweighed
	if r.Priced {
		args["unweighed"] = []meter.Name{}
	}
	return args
}

// Month returns a month's final and provisional charges. Nil uids select all Subscriptions.
func (r ChargeReader) Month(ctx context.Context, month bill.Month, uids []string) ([]ChargeSum, error) {
	sums, err := r.month(ctx, month, uids)
	if err != nil {
		return nil, err
	}
	// Usage has no currency only if PriceBooks of several currencies priced it.
	mixed := func(c ChargeSum) bool { return c.Currency == "" && c.Meter != meter.Subscription }
	whole := map[string]postgres.Cutoff{}
	for _, c := range sums {
		if mixed(c) {
			whole[c.UID] = postgres.Cutoff{UID: c.UID, FirstHour: month.Start(), LastHour: month.End().Add(-time.Hour)}
		}
	}
	split, err := r.hours(ctx, slices.Collect(maps.Values(whole)), mixedCurrencies)
	if err != nil {
		return nil, err
	}
	return append(slices.DeleteFunc(sums, mixed), split...), nil
}

func (r ChargeReader) month(ctx context.Context, month bill.Month, uids []string) ([]ChargeSum, error) {
	s := r.Snapshot
	args := r.args(pgx.NamedArgs{"from": month.Start(), "to": month.End(), "uids": uids})
	if r.checked {
		covered, err := postgres.One[bool](ctx, s.Tx, s.Query("the number of charges", sqlFile("sums_cover_rows"), args))
		if err != nil {
			return nil, err
		}
		if !covered {
			return postgres.All[ChargeSum](ctx, s.Tx, s.Query("the charges", sqlFile("sum_month"), args))
		}
	}
	type row struct {
		ChargeSum
		MonthHours
	}
	sums := []ChargeSum{}
	err := postgres.Each(ctx, s.Tx, s.Query("the charges", sqlFile("stored_month"), args), func(c *row) error {
		c.Month = month.Start()
		c.First = c.firstHour()
		c.Last = c.LastHour()
		c.Rows = c.count()
		sums = append(sums, c.ChargeSum)
		return nil
	})
	return sums, err
}

// Checked returns a reader for a result that is permanent. Its Month reads the rows if their
// number differs from that of the stored sums, as after a write that bypassed the triggers.
func (r ChargeReader) Checked() ChargeReader {
	r.checked = true
	return r
}

// Hours returns the charges in one range of hours per Subscription. Per row it is much
// slower than Month.
func (r ChargeReader) Hours(ctx context.Context, within []postgres.Cutoff) ([]ChargeSum, error) {
	return r.hours(ctx, within, allRows)
}

// SplitPrices returns final sums of a Priced reader with those that have several prices split by
// PriceBook. The quantities of the parts are rounded separately, so they are no input for a settlement.
func (r ChargeReader) SplitPrices(ctx context.Context, sums []ChargeSum) ([]ChargeSum, error) {
	mixed := func(c ChargeSum) bool { return !c.HasPrice && c.Currency != "" }
	hours := map[string]postgres.Cutoff{}
	for _, c := range sums {
		if !mixed(c) {
			continue
		}
		h, seen := hours[c.UID]
		if !seen || c.First.Before(h.FirstHour) {
			h.UID = c.UID
			h.FirstHour = c.First
		}
		if c.Last.After(h.LastHour) {
			h.LastHour = c.Last
		}
		hours[c.UID] = h
	}
	if len(hours) == 0 {
		return sums, nil
	}
	split, err := r.hours(ctx, slices.Collect(maps.Values(hours)), mixedPrices)
	if err != nil {
		return nil, err
	}
	return append(slices.DeleteFunc(slices.Clone(sums), mixed), split...), nil
}

// The values of @only in sum_hours.sql.
const (
	allRows         = ""
	mixedCurrencies = "currencies"
	mixedPrices     = "prices"
)

// hours sums the rows within the ranges; only can limit it to the rows that need splitting. A row
// with several currencies, or with mixedPrices one with several prices, is split by PriceBook.
func (r ChargeReader) hours(ctx context.Context, within []postgres.Cutoff, only string) ([]ChargeSum, error) {
	if len(within) == 0 {
		return nil, nil
	}
	uids := make([]string, len(within))
	first := make([]time.Time, len(within))
	last := make([]time.Time, len(within))
	for i, h := range within {
		uids[i] = h.UID
		first[i] = h.FirstHour
		last[i] = h.LastHour
	}
	return postgres.All[ChargeSum](ctx, r.Snapshot.Tx, r.Snapshot.Query("the charges", sqlFile("sum_hours"),
		r.args(pgx.NamedArgs{"uids": uids, "first": first, "last": last, "only": only})))
}

// Through is like Month, but ends with each Subscription's hour in last.
func (r ChargeReader) Through(ctx context.Context, month bill.Month, uids []string, last map[string]time.Time) ([]ChargeSum, error) {
	sums, err := r.Month(ctx, month, uids)
	if err != nil {
		return nil, err
	}
	shortened := map[string]postgres.Cutoff{}
	for _, c := range sums {
		if c.Last.After(last[c.UID]) {
			shortened[c.UID] = postgres.Cutoff{UID: c.UID, FirstHour: month.Start(), LastHour: last[c.UID]}
		}
	}
	rest, err := r.Hours(ctx, slices.Collect(maps.Values(shortened)))
	if err != nil {
		return nil, err
	}
	return append(slices.DeleteFunc(sums, func(c ChargeSum) bool { return shortened[c.UID].UID != "" }), rest...), nil
}
