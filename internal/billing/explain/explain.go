// Package explain builds the report of "kubectl finops explain", which shows how a
// Subscription's charges or an account's month were computed. A report that is limited to some namespaces omits
// PriceBook rates, markups, cluster totals and other namespaces' workload names. An
// allocation is one of OpenCost's usage records.
package explain

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// A Request selects the charges to explain.
type Request struct {
	Subscription string // A uid or NAMESPACE/NAME.
	Period       bill.Period
	Meter        meter.Name // Empty for all. A custom meter covers its classes.
}

var incompleteReasons = map[audit.Kind]IncompleteHours{
	audit.HourGivenUp:      {Reason: "GivenUp", Message: "collection was given up, so usage is not fully charged"},
	audit.HourNotCollected: {Reason: "NotCollected", Message: "usage has not been collected"},
	audit.HourWithoutUsage: {Reason: "NoUsage", Message: "monitoring reported no usage"},
	audit.HourPartial:      {Reason: "Partial", Message: "only a part of the usage was collected"},

	audit.MeterGivenUp:      {Reason: "GivenUp", Message: "collection was given up, so usage is not fully charged"},
	audit.MeterNotCollected: {Reason: "NotCollected", Message: "usage has not been collected"},
	audit.MeterFailed:       {Reason: "NotCollected", Message: "usage has not been collected"},
	audit.MeterDoubtful:     {Reason: "Partial", Message: "a part of the usage may be missing"},
}

// Build returns the report. Its errors include those of [store.Snapshot.Resolve], and a
// *bill.RefusalError if retention has dropped the data that it needs.
func Build(ctx context.Context, s *store.Snapshot, q Request) (Report, error) {
	match, err := s.Resolve(ctx, q.Subscription)
	if err != nil {
		return Report{}, err
	}
	if err := s.RequireRetained(ctx, q.Period); err != nil {
		return Report{}, err
	}
	period := audit.Period{Granularity: charge.Month, Start: q.Period.From, End: q.Period.To}
	if period.End.Sub(period.Start) == time.Hour {
		period.Granularity = charge.Hour
	}
	x, err := audit.BuildExplanation(ctx, s.Tx, postgres.Scope{ClusterID: s.ClusterID, Aggregation: s.Aggregation},
		audit.ExplainRequest{Subscription: match.UID, Period: period, Source: q.Meter})
	if err != nil {
		return Report{}, err
	}
	if err := requireUsage(ctx, s, q.Period, x.Charges); err != nil {
		return Report{}, err
	}
	r := Report{
		Period: q.Period, UID: match.UID, Namespace: match.Namespace, Name: match.Name, Holders: match.Holders,
		ActivatedAt: x.Subscription.ActivatedAt, DeactivatedAt: x.Subscription.DeactivatedAt,
		Meters: map[string]bill.Sums{}, IncompleteHours: []IncompleteHours{}, UnmatchedSources: append([]string{}, x.UnmatchedSources...), Charges: []Charge{},
		IdleShares: idleSharesOf(x.IdleShares, s.Scope),
	}
	feeCurrencies, err := assumedCurrencies(ctx, s, match.UID, q.Period)
	if err != nil {
		return Report{}, err
	}
	for i, c := range x.Charges {
		if c.Stored.Source == meter.Subscription {
			c.Stored.Currency = cmp.Or(c.Stored.Currency, feeCurrencies[c.Stored.Window.Unix()], bill.UnknownCurrency)
		}
		if err := r.addCharge(c); err != nil {
			return Report{}, err
		}
		if period.Granularity == charge.Hour {
			r.Charges[i].Steps = stepsOf(c, s.Scope)
		}
	}
	if q.Meter == "" {
		if err := r.addPlatform(ctx, s); err != nil {
			return Report{}, err
		}
	}
	err = r.addUsageNotes(ctx, s, q.Meter)
	return r, err
}

// addUsageNotes adds what only meters have, and the fee does not.
func (r *Report) addUsageNotes(ctx context.Context, s *store.Snapshot, selected meter.Name) error {
	if selected == meter.Subscription {
		return nil
	}
	if err := r.addIncompleteHours(ctx, s, selected); err != nil {
		return err
	}
	return r.addTerms(ctx, s, selected)
}

// requireUsage refuses if retention has dropped the usage behind the steps of any charge.
func requireUsage(ctx context.Context, s *store.Snapshot, p bill.Period, charges []audit.ExplainedCharge) error {
	var dropped []meter.Name
	for _, c := range charges {
		if c.Custom != nil && c.Custom.Dropped {
			dropped = append(dropped, c.Custom.Meter.Name)
		}
	}
	if err := s.RequireSeries(ctx, p, dropped); err != nil {
		return err
	}
	if !slices.ContainsFunc(charges, func(c audit.ExplainedCharge) bool { return c.Usage != nil }) {
		return nil
	}
	return s.RequireAllocations(ctx, p)
}

// assumedCurrencies returns the currency in which fees without one were invoiced ("close
// --assume-currency"), by the Unix time of their hour.
func assumedCurrencies(ctx context.Context, s *store.Snapshot, uid string, p bill.Period) (map[int64]string, error) {
	return postgres.One[map[int64]string](ctx, s.Tx, s.Query("the assumed currencies", sqlFile("assumed_currencies"), pgx.NamedArgs{"uid": uid, "from": p.From, "to": p.To}))
}

func (r *Report) addCharge(explained audit.ExplainedCharge) error {
	row := explained.Stored
	c := Charge{Hour: row.Window, Meter: string(row.Source.Meter()), Class: row.Source.Class(), Quantity: charge.FormatQuantity(row.Quantity), Final: row.Finalized}
	if row.Source.Custom() {
		c.ExactPrice = units(row.ExactPrice)
	}
	if row.Currency != "" {
		c.Currency = &row.Currency
		c.UnitPrice = (*bill.Micros)(row.UnitPrice)
	}
	amounts := charge.Row{Amount: row.Amount, Currency: cmp.Or(row.Currency, bill.UnknownCurrency), Details: explained.Details}
	err := amounts.EachCurrency(func(currency string, amount money.Micros) error { return c.Amount.Add(currency, bill.Micros(amount)) })
	if err != nil {
		return err
	}
	sums := r.Meters[c.Meter]
	if err := sums.AddAll(c.Amount); err != nil {
		return err
	}
	r.Meters[c.Meter] = sums
	if err := r.Total.AddAll(c.Amount); err != nil {
		return err
	}
	if !c.Final {
		if err := r.Provisional.AddAll(c.Amount); err != nil {
			return err
		}
	}
	r.Charges = append(r.Charges, c)
	return nil
}

func (r *Report) addIncompleteHours(ctx context.Context, s *store.Snapshot, selected meter.Name) error {
	findings, err := audit.Completeness(ctx, s.Tx, audit.CompletenessQuery{
		ClusterID: s.ClusterID, Aggregation: s.Aggregation, Request: audit.Request{From: r.From, To: r.To, UID: r.UID},
	})
	for _, f := range findings {
		concerned := selected == "" || f.Meter == selected.Meter() || f.Meter == "" && meter.Known(selected)
		if hours, ok := incompleteReasons[f.Kind]; ok && concerned {
			hours.Period = (bill.Period{From: f.Hours.First, To: f.Hours.End})
			hours.Meter = string(f.Meter)
			if f.Meter != "" {
				hours.Message += " (meter " + hours.Meter + ")"
			}
			r.IncompleteHours = append(r.IncompleteHours, hours)
		}
	}
	slices.SortStableFunc(r.IncompleteHours, func(a, b IncompleteHours) int { return a.From.Compare(b.From) })
	return err
}

func idleSharesOf(booked []postgres.BookedShare, scope store.Scope) []IdleShare {
	shares := make([]IdleShare, len(booked))
	for i, s := range booked {
		shares[i] = IdleShare{Meter: string(s.Meter), Quantity: charge.FormatQuantity(s.Units), Currency: s.Currency, Amount: bill.Micros(s.Amount)}
		if scope.All() {
			p := s.Pool
			shares[i].Cluster = &ClusterIdle{Idle: bill.Micros(p.Idle), Measured: charge.FormatQuantity(p.Measured), Billed: charge.FormatQuantity(p.Billed)}
		}
	}
	return shares
}

func stepsOf(c audit.ExplainedCharge, scope store.Scope) *Steps {
	steps := &Steps{Offering: c.Offering.Namespace + "/" + c.Offering.Name, Reproduced: c.Recomputed == c.Stored.Amount}
	if fee := c.Fee; fee != nil {
		steps.Fee = &Fee{
			Period: fee.Terms.Period.String(), Alignment: string(fee.Terms.Period.Alignment()), DueAt: append([]time.Time{}, fee.Boundaries...),
			ProratedSeconds: c.Details.ProratedSeconds, CloseOut: c.Details.CloseOut,
			PeriodSeconds: c.Details.PeriodSeconds, ClosingSeconds: c.Details.ClosingSeconds,
		}
		if fee.MinimumTerm {
			steps.Fee.MinPeriods = fee.Terms.MinPeriods
		}
	}
	if c.Usage != nil {
		steps.Usage = usageOf(c.Usage, scope)
	}
	if c.Custom != nil {
		steps.Usage = customUsageOf(c.Custom, scope)
	}
	return steps
}

func marginOf(m money.Margin) *Margin {
	return &Margin{Absolute: (*bill.Micros)(m.AbsoluteMicros), FactorMilli: m.FactorMilli}
}

func usageOf(steps *audit.UsageSteps, scope store.Scope) *Usage {
	u := &Usage{Basis: steps.Meter.Basis.String(), AllocationCount: steps.Count, Allocations: make([]Allocation, 0, len(steps.Lines))}
	if scope.All() {
		u.Margin = marginOf(steps.Meter.Margin)
		if c := steps.Cluster; c != nil {
			u.Cluster = &ClusterUsage{Measured: charge.FormatQuantity(c.Measured), Unclaimed: charge.FormatQuantity(c.Unclaimed), Unrated: charge.FormatQuantity(c.Unrated)}
		}
	}
	for _, l := range steps.Lines {
		if l.SpanSeconds == 0 && mayBeOfEarlierOwner(scope, l.Namespace) {
			u.AllocationCount--
			continue
		}
		amount, _ := money.Floor(l.Amount) // It fits, because the sum of all lines does.
		a := Allocation{From: l.Start, To: l.End, BillableSeconds: l.SpanSeconds, Quantity: charge.FormatQuantity(l.Quantity), Amount: bill.Micros(amount)}
		if scope.Contains(l.Namespace) {
			a.Workload = &l.Name
		}
		if steps.Meter.Basis != pricing.BasisUsage {
			a.Used = new(charge.FormatQuantity(l.Used))
			if l.Requested != nil {
				a.Requested = new(charge.FormatQuantity(l.Requested))
			}
		}
		if l.Rated && l.SpanSeconds > 0 {
			a.UnitPrice = new(bill.Micros(l.Price))
			a.Currency = &l.Currency
			if scope.All() {
				a.Rate = new(bill.Micros(l.Rate))
			}
		}
		u.Allocations = append(u.Allocations, a)
	}
	return u
}

// mayBeOfEarlierOwner reports whether usage in a namespace of the scope, from outside the active
// period, may be that of an earlier namespace of this name. It is not charged, so it is left out.
func mayBeOfEarlierOwner(scope store.Scope, namespace string) bool {
	return scope.NamespaceUIDs != nil && slices.Contains(scope.Namespaces, namespace)
}
