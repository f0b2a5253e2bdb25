package audit

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"math/big"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A chargeCursor streams stored charges, ordered by UID and hour.
type chargeCursor struct {
	next func() (postgres.RecordedCharge, error, bool)
	stop func()

	current postgres.RecordedCharge
	ended   bool
	err     error
}

func openCharges(ctx context.Context, db postgres.DB, q postgres.ChargeQuery) *chargeCursor {
	c := &chargeCursor{}
	c.next, c.stop = iter.Pull2(postgres.RecordedCharges(ctx, db, q))
	c.advance()
	return c
}

func (c *chargeCursor) advance() {
	row, err, more := c.next()
	c.current = row
	c.err = err
	c.ended = !more || err != nil
}

// take returns the rows of one Subscription and hour. It skips earlier rows, which belong
// to Subscriptions first charged after the verification started.
func (c *chargeCursor) take(uid string, window time.Time) []postgres.RecordedCharge {
	var taken []postgres.RecordedCharge
	for !c.ended && (c.current.UID < uid || c.current.UID == uid && c.current.Window.Before(window)) {
		c.advance()
	}
	for !c.ended && c.current.UID == uid && c.current.Window.Equal(window) {
		taken = append(taken, c.current)
		c.advance()
	}
	return taken
}

// differences describes each field in which a stored row differs from the recomputed
// one.
func differences(want charge.Row, got postgres.RecordedCharge) ([]string, error) {
	var different []string
	differ := func(what, want, got string) {
		if want != got {
			different = append(different, fmt.Sprintf("%s is %s, should be %s", what, got, want))
		}
	}
	differ("amount", strconv.FormatInt(int64(want.Amount), 10), strconv.FormatInt(int64(got.Amount), 10))
	differ("quantity", decimal(recordedQuantity(want)), decimal(got.Quantity))
	differ("unit price", price(want.UnitPrice), price(got.UnitPrice))
	differ("exact unit price", exactPrice(want.ExactPrice), exactPrice(got.ExactPrice))
	differ("price book", strconv.FormatInt(want.BookID, 10), strconv.FormatInt(got.BookID, 10))
	if want.Source != meter.Subscription || want.Currency != "" { // A fee's currency is known only if its Offering sets one.
		differ("currency", strconv.Quote(want.Currency), strconv.Quote(got.Currency))
	}

	details, err := detailsOf(got)
	if err != nil {
		return nil, err
	}
	// CloseOut depends on when the row was written and does not affect the amount.
	want.Details.CloseOut = details.CloseOut
	// Rows from earlier releases lack the field Used.
	if !recordsUsed(details) {
		want.Details = withoutUsed(want.Details)
	}
	if !reflect.DeepEqual(want.Details, details) {
		wanted, err := json.Marshal(want.Details)
		if err != nil {
			return nil, fmt.Errorf("cannot encode the details of a charge for %s: %w", got.Source, err)
		}
		differ("details", string(wanted), strings.Join(strings.Fields(string(got.Details)), ""))
	}
	return different, nil
}

func recordsUsed(d charge.Details) bool {
	return d.Used != "" || slices.ContainsFunc(d.Books, func(b charge.BookShare) bool { return b.Used != "" })
}

func withoutUsed(d charge.Details) charge.Details {
	d.Used = ""
	d.Books = slices.Clone(d.Books)
	for i := range d.Books {
		d.Books[i].Used = ""
	}
	return d
}

func detailsOf(row postgres.RecordedCharge) (charge.Details, error) {
	var details charge.Details
	if row.Details == nil {
		return details, nil
	}
	if err := json.Unmarshal(row.Details, &details); err != nil {
		return details, fmt.Errorf("cannot read the details of a charge for %s: %w", row.Source, err)
	}
	return details, nil
}

// recordedQuantity returns the quantity at the precision of the database column.
func recordedQuantity(row charge.Row) *big.Rat {
	if row.Source == meter.Subscription {
		return row.Quantity
	}
	return truncateQuantity(row.Quantity)
}

func truncateQuantity(q *big.Rat) *big.Rat {
	scale := new(big.Int).Exp(big.NewInt(10), big.NewInt(charge.QuantityDigits), nil)
	return new(big.Rat).SetFrac(charge.DecimalQuantity(q), scale)
}

func price(p *money.Micros) string {
	if p == nil {
		return "several"
	}
	return strconv.FormatInt(int64(*p), 10)
}

// exactPrice formats a custom meter's price as it is stored. NULL is read as zero.
func exactPrice(micros *big.Rat) string {
	if micros == nil || micros.Sign() == 0 {
		return "0"
	}
	return decimal(truncateQuantity(micros))
}

// checkHour compares a Subscription's stored charges for the hour that starts at window
// with recomputed ones. t holds the prices that applied then. Rows are required only
// within finalized, the hours whose charges can no longer change.
func (v *verification) checkHour(ctx context.Context, t *versionSpan, window time.Time, finalized charge.Windows, usage *objects.UsageStream, rows []postgres.RecordedCharge) error {
	if t.versionID == 0 {
		v.reportUnrecorded(t, window, rows)
		return nil
	}
	expected := !window.Before(finalized.First) && window.Before(finalized.End)
	if len(rows) == 0 && !expected {
		return nil
	}
	if skip, err := v.finalizedDuringCheck(ctx, t, window, rows); err != nil || skip {
		return err
	}
	var measured []charge.Usage
	if expected {
		custom, err := v.custom.take(t, window, rows)
		if err != nil {
			v.reportDifference(t, window, "", fmt.Sprintf("cannot be recomputed: %v", err))
			return nil
		}
		measured = append(usage.Take(t.usage, window), custom...)
	}
	if len(rows) == 0 && len(measured) > 0 {
		if skip, err := v.sourcesUncertain(ctx, t, window); err != nil || skip {
			return err
		}
	}
	return v.compare(t, window, expected, measured, rows)
}

// compare recomputes one hour and reports differences. If expected is false, the hour is
// outside the finalized range. The only row allowed there is a close-out row: the last
// fee of a deleted Subscription, written in advance.
func (v *verification) compare(t *versionSpan, window time.Time, expected bool, usage []charge.Usage, stored []postgres.RecordedCharge) error {
	run := charge.Run{Hour: window.Add(hour.Length), FinalBefore: window.Add(hour.Length)}
	computed, err := t.calculator.ClosedRows(run, window, usage, v.books, "")
	if err != nil {
		v.reportDifference(t, window, "", fmt.Sprintf("cannot be recomputed: %v", err))
		return nil
	}

	bySource := make(map[meter.Name]postgres.RecordedCharge, len(stored))
	for _, row := range stored {
		bySource[row.Source] = row
	}
	for _, want := range computed {
		got, found := bySource[want.Source]
		if !expected && (!found || want.Source != meter.Subscription) {
			continue
		}
		delete(bySource, want.Source)
		if found && v.custom.dropped.Has(want.Source.Meter(), window) {
			want.Amount = nearestAmount(want, got)
			v.result.WithoutUsage++
		}
		if err := v.result.add(want, got.Currency); err != nil {
			return err
		}
		if !found {
			v.reportDifference(t, window, want.Source, fmt.Sprintf("has no final row, should be %d micros", want.Amount))
			continue
		}
		v.result.Rows++
		different, err := differences(want, got)
		if err != nil {
			return err
		}
		for _, d := range different {
			v.reportDifference(t, window, got.Source, d)
		}
	}
	v.reportSurplus(t, window, bySource)
	return nil
}

func (v *verification) reportSurplus(t *versionSpan, window time.Time, rows map[meter.Name]postgres.RecordedCharge) {
	if len(rows) == 0 {
		return
	}
	for _, source := range slices.SortedFunc(maps.Keys(rows), meter.Compare) {
		v.result.Rows++
		v.reportDifference(t, window, source, fmt.Sprintf("has a row of %d micros, should have none", rows[source].Amount))
	}
}

// reportUnrecorded reports rows that cannot be recomputed because their Subscription
// has no recorded version.
func (v *verification) reportUnrecorded(t *versionSpan, window time.Time, stored []postgres.RecordedCharge) {
	for _, row := range stored {
		v.result.Rows++
		v.reportDifference(t, window, row.Source, fmt.Sprintf("has a row of %d micros, and no version of such a Subscription is recorded", row.Amount))
	}
}

func (v *verification) reportDifference(t *versionSpan, window time.Time, source meter.Name, what string) {
	v.reportf("%s (%s) %s %s: %s", t.name, t.uid, instant(window), source, what)
}

// reportf counts a difference, and prints the first maxShown.
func (v *verification) reportf(format string, args ...any) {
	v.result.Differences++
	if v.result.Differences <= maxShown {
		v.out.linef(format, args...)
	}
}
