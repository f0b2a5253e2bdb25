package audit

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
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
	c.current, c.err, c.ended = row, err, !more || err != nil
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
	differ("price book", strconv.FormatInt(want.BookID, 10), strconv.FormatInt(got.BookID, 10))
	if want.Source != meter.Subscription || want.Currency != "" { // A fee's currency is known only if its Offering sets one.
		differ("currency", strconv.Quote(want.Currency), strconv.Quote(got.Currency))
	}

	details, err := detailsOf(got)
	if err != nil {
		return nil, err
	}
	want.Details.CloseOut = details.CloseOut // CloseOut depends on when the row was written and does not affect the amount.
	if !recordsUsed(details) {               // Earlier releases did not record it.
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
	d.Used, d.Books = "", slices.Clone(d.Books)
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
		measured = usage.Take(t.usage, window)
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
	if len(bySource) == 0 {
		return nil
	}
	slices.SortFunc(stored, func(a, b postgres.RecordedCharge) int { return meter.Compare(a.Source, b.Source) })
	for _, row := range stored {
		if _, left := bySource[row.Source]; left {
			v.result.Rows++
			v.reportDifference(t, window, row.Source, fmt.Sprintf("has a row of %d micros, should have none", row.Amount))
		}
	}
	return nil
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
	v.result.Differences++
	if v.result.Differences > maxShown {
		return
	}
	v.out.linef("%s (%s) %s %s: %s", t.name, t.uid, window.UTC().Format(time.RFC3339), source, what)
}
