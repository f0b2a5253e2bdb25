package statements

import (
	"cmp"
	"context"
	"errors"
	"math/big"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// checkSettlements settles each month again from the inputs that the close stored. Nothing
// may remain to be booked. It skips a month whose charges retention has dropped.
func (c closeCheck) checkSettlements(ctx context.Context, snap *store.Snapshot, d directory, adjustments []statement.Adjustment) error {
	const sql = "SELECT settlements FROM billing_periods WHERE cluster_id = @cluster_id AND period = @period"
	records, err := postgres.One[[]settlement.Record](ctx, snap.Tx, snap.Query("the settlements", sql, pgx.NamedArgs{"period": c.Period.Start()}))
	if err != nil {
		return err
	}
	for _, a := range adjustments {
		month := a.Period
		if a.ID == idle.ID(c.Period) && !slices.ContainsFunc(records, func(r settlement.Record) bool { return r.Period.From.Equal(month.Start()) }) {
			records = append(records, settlement.Record{Period: month.Period()})
		}
	}
	if len(records) == 0 {
		return nil
	}
	var uids []string
	if c.uid != "" {
		uids = []string{c.uid}
	}
	settler, err := report.NewSettler(ctx, snap, uids, d.versions)
	if settler == nil {
		return err
	}
	for _, record := range records {
		month, err := settler.Recorded(ctx, record, c.Period)
		if _, dropped := errors.AsType[*bill.RefusalError](err); dropped {
			continue
		}
		if err == nil {
			err = c.checkSettlement(month)
		}
		if err == nil {
			err = c.checkHours(ctx, snap, record)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c closeCheck) checkSettlement(month settlement.Month) error {
	settled, err := settlement.Settle(nil, month)
	for _, l := range settled.Lines {
		var booked int64
		for _, b := range month.Booked {
			if b.UID == l.UID && b.Meter == l.Meter && b.Currency == l.Currency {
				booked += int64(b.Amount)
			}
		}
		c.reportf("idle share of %s, %s of %s in %s: booked %d micros, should be %d", l.UID, l.Meter, l.Period, l.Currency, booked, booked+int64(l.Amount))
	}
	return err
}

// checkHours compares the stored inputs with their sources. Charges can become final after
// the close, so the billed quantity may have grown.
func (c closeCheck) checkHours(ctx context.Context, snap *store.Snapshot, record settlement.Record) error {
	current, err := idleMonth(snap, record.Period.Month()).Hours(ctx)
	if err != nil {
		return err
	}
	exceeds := func(a, b *big.Int) bool { return a.Cmp(b) > 0 }
	for _, h := range record.Hours {
		start := h.Start.UTC().Format(time.RFC3339)
		i, found := slices.BinarySearchFunc(current, h, func(a, b idle.Hour) int { return cmp.Or(a.Start.Compare(b.Start), cmp.Compare(a.Meter, b.Meter)) })
		switch {
		case !found || h.Cost != current[i].Cost || h.Currency != current[i].Currency:
			c.reportf("idle cost of %s at %s: %d micros were divided, which is not what is recorded", h.Meter, start, h.Cost)
		case exceeds(h.Measured, current[i].Measured) || exceeds(h.Billed, current[i].Billed):
			c.reportf("idle cost of %s at %s: divided by a larger quantity than is recorded", h.Meter, start)
		}
	}
	return nil
}
