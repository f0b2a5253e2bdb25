package month

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A Closing describes the close of an open month, for the whole cluster.
type Closing struct {
	Month    bill.Month
	Versions map[int64]*bill.Version

	// Charges are those that the close bills, including late ones of earlier months, and
	// Adjustments those that are booked for it.
	Charges     []store.ChargeSum
	Adjustments []settlement.Line

	// Cutoffs has the last hour of Charges for each Subscription, by uid.
	Cutoffs map[string]time.Time

	AssumedCurrency string // For fees without a currency.
}

// Closed is the settlement of a close. Its Lines are all that the statements bill.
type Closed struct {
	settlement.Result

	// These closed months have changed, but their idle shares or contracts could not be settled
	// again, because retention has dropped their charges.
	DroppedIdle, DroppedContracts []bill.Month

	DroppedCloud []CloudChange // Those of such months that follow from a cloud's bill.

	// Moves are the changes of a namespace's account that change what the month costs.
	Moves []settlement.CostlyMove

	// Outdated are the names of the accounts that have other terms for the month now.
	Outdated []string
}

// Close settles the closed months that have changed and then the open one, each through the
// last hour that this close or an earlier one bills.
func (l *Loader) Close(ctx context.Context, c Closing) (Closed, error) {
	v := view{Subscriptions: Subscriptions{Versions: c.Versions}, assumedCurrency: c.AssumedCurrency}
	months, closed, err := l.loadClosing(ctx, c, v)
	if err != nil {
		return Closed{}, err
	}
	recorded := append(store.Lines(c.Charges, c.AssumedCurrency), c.Adjustments...)
	if closed.Result, err = settlement.Settle(recorded, months...); err != nil {
		return Closed{}, err
	}
	if closed.Lines, err = l.markLate(ctx, closed.Lines, c.Month, v); err != nil {
		return Closed{}, err
	}
	if len(l.histories) == 0 {
		return closed, nil
	}
	membership := l.memberships[c.Month]
	closed.Outdated = membership.Outdated(l.histories)
	closed.Moves, err = settlement.CostlyMoves(months[len(months)-1], closed.Result, membership.Moves(l.histories))
	return closed, err
}

// loadClosing returns the months to settle, and a Closed that has only the dropped ones.
func (l *Loader) loadClosing(ctx context.Context, c Closing, v view) (months []settlement.Month, closed Closed, err error) {
	sharesIdle, err := l.SharesIdle(ctx, v.Subscriptions)
	if err != nil {
		return nil, closed, err
	}
	if !sharesIdle && !l.hasContracts {
		return nil, closed, nil
	}
	if v.through, err = l.snapshot.Cutoffs(ctx, c.Month); err != nil {
		return nil, closed, err
	}
	maps.Copy(v.through, c.Cutoffs)

	own := make([]store.ChargeSum, 0, len(c.Charges))
	for i := range c.Charges {
		if bill.MonthOf(c.Charges[i].First) == c.Month {
			own = append(own, c.Charges[i])
		}
	}
	if months, err = l.loadWithChanged(ctx, request{month: c.Month, idle: true, contract: true, charges: own, closing: true}, v); err != nil {
		return nil, closed, err
	}
	for _, dropped := range l.changed.dropped {
		if sharesIdle && dropped.idle {
			closed.DroppedIdle = append(closed.DroppedIdle, dropped.month)
		}
		if l.hasContracts && dropped.others {
			closed.DroppedContracts = append(closed.DroppedContracts, dropped.month)
		}
	}
	closed.DroppedCloud, err = l.droppedCloudChanges(ctx)
	return months, closed, err
}

// Recorded settles again the months that the close of [Options.AsOf] settled, from the inputs
// that it stored. The result has no lines if the close booked what was due. billed are the
// adjustments on its statements. Months whose charges retention has dropped are left out.
func (l *Loader) Recorded(ctx context.Context, subs Subscriptions, billed []settlement.Line) (settlement.Result, error) {
	requests, err := l.recordedRequests(ctx, billed)
	if err != nil {
		return settlement.Result{}, err
	}
	if len(requests) == 0 {
		return settlement.Result{}, nil
	}
	v := view{Subscriptions: subs, history: asClosed, assumedCurrency: l.closes.Covering(l.options.AsOf).AssumedCurrency}
	if v.through, err = l.snapshot.Cutoffs(ctx, l.options.AsOf); err != nil {
		return settlement.Result{}, err
	}
	months, err := l.loadAll(ctx, requests, v)
	if err != nil {
		return settlement.Result{}, err
	}
	return settlement.Settle(nil, months...)
}

// recordedRequests returns the retained months for which the close stored a record or booked a
// line. A line without a record is settled on empty inputs, which shows it as a difference.
func (l *Loader) recordedRequests(ctx context.Context, billed []settlement.Line) ([]request, error) {
	s := l.snapshot
	closed := l.options.AsOf
	args := pgx.NamedArgs{"period": closed.Start()}
	const sql = "SELECT settlements FROM billing_periods WHERE cluster_id = @cluster_id AND period = @period"
	idleRecords, err := postgres.One[[]settlement.Record](ctx, s.Tx, s.Query("the settlements", sql, args))
	if err != nil {
		return nil, err
	}
	contractMonths, err := postgres.All[bill.Month](ctx, s.Tx, s.Query("the contracts", sqlFile("contract_months"), args))
	if err != nil {
		return nil, err
	}

	byMonth := map[bill.Month]*request{}
	of := func(month bill.Month) *request {
		if byMonth[month] == nil {
			byMonth[month] = &request{month: month, idleRecord: settlement.Record{Period: month.Period()}}
		}
		return byMonth[month]
	}
	for _, record := range idleRecords {
		r := of(record.Period.Month())
		r.idle = true
		r.idleRecord = record
	}
	for _, month := range contractMonths {
		of(month).contract = true
	}
	idleID := idle.ID(closed)
	contractID := statement.ContractID(closed)
	for _, line := range billed {
		switch line.AdjustmentID {
		case idleID:
			of(line.Period).idle = true
		case contractID:
			of(line.Period).contract = true
		}
	}

	var requests []request
	for _, month := range slices.Sorted(maps.Keys(byMonth)) {
		dropped, err := l.isDropped(ctx, month)
		if err != nil {
			return nil, err
		}
		if dropped {
			continue
		}
		// The contracts are checked against the booked idle shares, so that a wrong idle record
		// does not also show as a wrong discount.
		r := byMonth[month]
		requests = append(requests, request{month: month, idle: r.idle, idleRecord: r.idleRecord}, request{month: month, contract: r.contract})
	}
	return requests, nil
}
