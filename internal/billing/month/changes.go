package month

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// A changedMonth is a closed month that the next close settles again. Since the last close it has
// got late charges, late idle cost, a cloud's delivery, a correction, a re-rating or a reversal, or
// it shares a credit with an earlier month that has.
type changedMonth struct {
	month bill.Month
	idle  bool // The change can affect its idle shares.

	late     bool // It has late charges.
	adjusted bool // It has another change of its own.
	cloud    bool // It has a new delivery of a cloud's bill.
	others   bool // It has changes besides those deliveries.
}

// changedMonths are oldest first.
type changedMonths struct {
	retained []changedMonth
	dropped  []changedMonth // Retention has deleted their charges, so they cannot be settled.
}

// changedMonths returns those whose settlement can differ from what is booked.
func (l *Loader) changedMonths(ctx context.Context) (*changedMonths, error) {
	if l.changed != nil {
		return l.changed, nil
	}
	own, err := l.readChanges(ctx)
	if err != nil {
		return nil, err
	}
	changed := &changedMonths{}
	for _, m := range own {
		if !m.idle && !l.hasContracts {
			continue
		}
		if err := l.addChanged(ctx, changed, m); err != nil {
			return nil, err
		}
	}
	causes := make([]bill.Month, len(changed.retained))
	for i, m := range changed.retained {
		causes[i] = m.month
	}
	linked, err := l.linkedMonths(ctx, causes)
	if err != nil {
		return nil, err
	}
	for _, month := range linked {
		if err := l.addChanged(ctx, changed, changedMonth{month: month, others: true}); err != nil {
			return nil, err
		}
	}
	l.changed = changed
	return changed, nil
}

// addChanged inserts a month into its list, unless that has it.
func (l *Loader) addChanged(ctx context.Context, to *changedMonths, m changedMonth) error {
	dropped, err := l.isDropped(ctx, m.month)
	if err != nil {
		return err
	}
	list := &to.retained
	if dropped {
		list = &to.dropped
	}
	i, found := slices.BinarySearchFunc(*list, m, func(a, b changedMonth) int { return cmp.Compare(a.month, b.month) })
	if !found {
		*list = slices.Insert(*list, i, m)
	}
	return nil
}

// readChanges returns the months that have changes of their own, in no order. It ignores the
// scope, because any Subscription's late charges change the shares of the others.
func (l *Loader) readChanges(ctx context.Context) ([]changedMonth, error) {
	last := l.closes.Last()
	if last.IsZero() {
		return nil, nil
	}
	type row struct {
		Month bill.Month
		Idle  bool
		Cloud bool
	}
	byMonth := map[bill.Month]changedMonth{}
	cluster := l.snapshot.Cluster()
	q := cluster.Query("the changed months", sqlFile("changed_months"), pgx.NamedArgs{"last": last.Start(), "cloud": l.HasPlatform()})
	err := postgres.Each(ctx, cluster.Tx, q, func(r *row) error {
		m := byMonth[r.Month]
		byMonth[r.Month] = changedMonth{month: r.Month, idle: r.Idle || m.idle, adjusted: true, cloud: r.Cloud || m.cloud, others: !r.Cloud || m.others}
		return nil
	})
	if err != nil {
		return nil, err
	}
	late, err := cluster.LateHours(ctx, last.End())
	if err != nil {
		return nil, err
	}
	for _, hours := range late {
		for month := bill.MonthOf(hours.FirstHour); month <= bill.MonthOf(hours.LastHour); month = month.Next() {
			m := byMonth[month]
			byMonth[month] = changedMonth{month: month, idle: true, late: true, adjusted: m.adjusted, cloud: m.cloud, others: true}
		}
	}
	return slices.Collect(maps.Values(byMonth)), nil
}

// changedBefore returns the requests for the retained changed months before one, oldest first.
func (l *Loader) changedBefore(ctx context.Context, end bill.Month) (requests []request, _ error) {
	changed, err := l.changedMonths(ctx)
	if err != nil {
		return nil, err
	}
	for _, c := range changed.retained {
		if c.month < end {
			requests = append(requests, request{month: c.month, idle: c.idle, contract: true})
		}
	}
	return requests, nil
}

// anyBefore reports whether a retained month before end meets a condition.
func (c *changedMonths) anyBefore(end bill.Month, meets func(changedMonth) bool) bool {
	return slices.ContainsFunc(c.retained, func(m changedMonth) bool { return m.month < end && meets(m) })
}

func isLate(m changedMonth) bool     { return m.late }
func isAdjusted(m changedMonth) bool { return m.adjusted }

// markLate sets which part of the lines follows from late charges. They must be the result of
// settling the changed months before end, and any open ones, in a view.
func (l *Loader) markLate(ctx context.Context, lines []settlement.Line, end bill.Month, v view) ([]settlement.Line, error) {
	if l.changed == nil || !l.changed.anyBefore(end, isLate) {
		return lines, nil
	}
	last := l.closes.Last()
	if !l.changed.anyBefore(end, isAdjusted) {
		return settlement.MarkLate(lines, nil, last)
	}
	requests, err := l.changedBefore(ctx, end)
	if err != nil {
		return nil, err
	}
	if v.through, err = l.snapshot.Cutoffs(ctx, last); err != nil {
		return nil, err
	}
	months, err := l.loadAll(ctx, requests, v)
	if err != nil {
		return nil, err
	}
	early, err := settlement.Settle(nil, months...)
	if err != nil {
		return nil, err
	}
	return settlement.MarkLate(lines, early.Lines, last)
}

// isDropped reports whether retention has deleted any billed charge of a month.
func (l *Loader) isDropped(ctx context.Context, month bill.Month) (bool, error) {
	if dropped, known := l.dropped[month]; known {
		return dropped, nil
	}
	err := l.snapshot.RequireBilled(ctx, month)
	_, refused := errors.AsType[*bill.RefusalError](err)
	if err != nil && !refused {
		return false, err
	}
	l.dropped[month] = refused
	return refused, nil
}
