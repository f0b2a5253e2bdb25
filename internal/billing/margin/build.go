package margin

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

type builder struct {
	*table

	snap  *store.Snapshot
	query Query
	now   time.Time
	first time.Time // The hour of the cluster's first record.

	uncharged []bill.Period // In which a Subscription lacks its charges.
	platforms unbilled.Platforms

	versions map[int64]*bill.Version
	loader   *month.Loader // Nil unless the keys include the account.
}

// Build computes the report. Its errors include those of [Query.Check] and [report.Entries].
func Build(ctx context.Context, snap *store.Snapshot, q Query, now time.Time) (Report, error) {
	if !snap.Scope.All() || snap.Scope.AccountUID != "" {
		return Report{}, bill.Invalidf("the margin is that of the whole cluster: select no namespace or account, and group by them instead")
	}
	if err := q.Check(); err != nil {
		return Report{}, err
	}
	first, err := postgres.One[time.Time](ctx, snap.Tx, snap.Query("the first record", sqlFile("first_record"), nil))
	if err != nil {
		return Report{}, err
	}
	b := &builder{table: newTable(q.By), snap: snap, query: q, now: now, first: hour.Of(first)}
	if first.IsZero() {
		b.first = q.Period.To
	}
	b.uncharged, err = postgres.All[bill.Period](ctx, snap.Tx, snap.Query("the uncharged hours", sqlFile("uncharged"), pgx.NamedArgs{"from": q.Period.From, "to": q.Period.To}))
	if err != nil {
		return Report{}, err
	}
	if err := b.readCustomers(ctx); err != nil {
		return Report{}, err
	}
	if b.platforms, err = unbilled.ReadPlatforms(ctx, snap, q.Period, now); err != nil {
		return Report{}, err
	}
	for _, p := range q.Period.Split(false) {
		if err := b.addMonth(ctx, p); err != nil {
			return Report{}, err
		}
	}
	r, err := b.report()
	if err != nil {
		return Report{}, err
	}
	r.Period = q.Period
	r.Cluster = snap.ClusterID
	r.Accrued = q.Accrued
	return r, nil
}

// readCustomers reads the versions and accounts that the keys need to attribute costs.
func (b *builder) readCustomers(ctx context.Context) error {
	if !b.query.ByCustomer() {
		return nil
	}
	var err error
	b.versions, err = b.snap.Versions(ctx, nil)
	if err != nil {
		return err
	}
	if !slices.Contains(b.query.By, bill.ByAccount) {
		return nil
	}
	b.loader, err = month.NewLoader(ctx, b.snap, month.Options{})
	return err
}

// addMonth adds a period within one month.
func (b *builder) addMonth(ctx context.Context, p bill.Period) error {
	month := p.Month()
	q := report.Query{Period: p, By: slices.DeleteFunc(slices.Clone(b.query.By), func(key bill.Key) bool { return key == bill.ByMonth }), Accrued: b.query.Accrued, Now: b.now}
	err := report.Entries(ctx, b.snap, q, func(e bill.Entry, provisional bill.Micros) error { return b.addRevenue(month, e, provisional) })
	if err != nil {
		return err
	}
	if err := b.addCloud(ctx, p); err != nil {
		return err
	}
	hours, err := b.addOpenCost(ctx, p)
	if err != nil {
		return err
	}
	billed, err := b.addClusterBill(p, slices.ContainsFunc(hours, func(h hourState) bool { return h.Stored || h.hasIdle }))
	if err != nil {
		return err
	}
	for _, h := range hours {
		h.billed = billed
		b.addHour(h)
	}
	return nil
}

// addOpenCost adds OpenCost's cost of a period within one month, and returns the hours since the
// cluster's first record.
func (b *builder) addOpenCost(ctx context.Context, p bill.Period) (states []hourState, _ error) {
	month := p.Month()
	if p.From.Before(b.first) {
		p.From = b.first
	}
	if !p.From.Before(p.To) {
		return nil, nil
	}
	costs, hours, err := unbilled.Costs(ctx, b.snap, p, b.platforms.Pooled(month), b.now)
	if err != nil {
		return nil, err
	}
	for owner, amount := range costs {
		version, err := b.version(ctx, owner.VersionID, month)
		if err != nil {
			return nil, err
		}
		if err := b.addCost(month, owner, version, amount); err != nil {
			return nil, err
		}
	}
	type idleRow struct {
		Hour            time.Time
		Meter, Currency string
		Amount          bill.Micros
		OwnPrices       bool
	}
	idle := map[time.Time]idleRow{}
	err = postgres.Each(ctx, b.snap.Tx, b.snap.Query("the idle cost", sqlFile("idle"), pgx.NamedArgs{"from": p.From, "to": p.To}), func(r *idleRow) error {
		idle[r.Hour] = *r
		return b.addIdle(month, bill.Entry{Meter: r.Meter, Currency: r.Currency, Amount: r.Amount})
	})
	if err != nil {
		return nil, err
	}
	for _, h := range hours {
		end := h.Start.Add(hour.Length)
		row, hasIdle := idle[h.Start]
		if row.OwnPrices && (h.AssumedCurrency == "" || h.AssumedCurrency == cloudCurrency) {
			h.AssumedCurrency = row.Currency
		}
		states = append(states, hourState{
			CostHour: h, hasIdle: hasIdle, ended: !b.now.Before(end),
			uncharged: slices.ContainsFunc(b.uncharged, func(p bill.Period) bool { return p.From.Before(end) && p.To.After(h.Start) }),
		})
	}
	return states, nil
}

// version returns a Subscription's version with its account in a month. It returns nil if the
// keys do not need it, or for the ID zero.
func (b *builder) version(ctx context.Context, id int64, month bill.Month) (*bill.Version, error) {
	stored := b.versions[id]
	if stored == nil || b.loader == nil {
		return stored, nil
	}
	v := *stored
	account, err := b.loader.Addressee(ctx, v.UID, month, month)
	if err != nil {
		return nil, err
	}
	if account != nil {
		v.Account = account.Name
	}
	return &v, nil
}
