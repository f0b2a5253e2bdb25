package month

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
)

// Options configure a Loader. The zero value loads the cluster as it is.
type Options struct {
	// AsOf, if set, hides the closes of later months, so that this month's close can be reproduced.
	AsOf bill.Month

	// TermsOnly ignores the accounts if none has ever had terms or an amount of its own, and
	// no Offering has had monthly terms. It saves work for a caller that needs only amounts.
	TermsOnly bool

	// ProposedTerms and ProposedSharing describe the Offerings of a [Proposal], by
	// NAMESPACE/NAME: their pricing, and which of them share idle cost.
	ProposedTerms   map[string]contract.Pricing
	ProposedSharing []string

	// ProposedCloud has the factor for cloud costs of the same Offerings, in thousandths, or zero
	// for one that bills none. Only [Loader.WhatIf] applies it.
	ProposedCloud map[string]int64

	reversal Reversal // It counts as stored.
}

// A Loader loads the months of one Snapshot. It reads each table once, when first needed. In a
// Snapshot with a scope, only the resulting lines without an AccountUID are valid.
type Loader struct {
	snapshot *store.Snapshot
	options  Options
	closes   store.Closes

	hasContracts bool
	histories    []contract.History
	byUID        map[string]contract.History
	catalog      *contract.Catalog
	sharedCosts  contract.SharedCosts
	cloudPayers  []cloudbill.Version

	parties     *contract.Parties
	allParties  *contract.Parties // Without the scope.
	deliveries  map[bill.Month][]cloudbill.Delivery
	memberships map[bill.Month]*contract.Membership
	records     recordIndex
	draws       map[bill.Month]contract.Balances
	sharing     *sharing
	changed     *changedMonths
	dropped     map[bill.Month]bool
}

// NewLoader returns a Loader. For a cluster without contracts it runs two statements.
func NewLoader(ctx context.Context, s *store.Snapshot, o Options) (*Loader, error) {
	closes, err := s.Closes(ctx)
	if err != nil {
		return nil, err
	}
	if !o.AsOf.IsZero() {
		closes = slices.DeleteFunc(closes, func(c store.Close) bool { return c.Period > o.AsOf })
	}
	l := &Loader{
		snapshot: s, options: o, closes: closes, byUID: map[string]contract.History{}, catalog: contract.NewCatalog(),
		memberships: map[bill.Month]*contract.Membership{}, dropped: map[bill.Month]bool{}, deliveries: map[bill.Month][]cloudbill.Delivery{},
	}
	for offering, pricing := range o.ProposedTerms {
		if err := l.catalog.AddProposal(offering, pricing); err != nil {
			return nil, err
		}
	}
	stored, err := postgres.One[struct{ Terms, Platform bool }](ctx, s.Tx, s.Query("the contracts", sqlFile("has_contracts"), pgx.NamedArgs{"any_account": !o.TermsOnly}))
	if err != nil {
		return nil, err
	}
	proposesCloud := slices.ContainsFunc(slices.Collect(maps.Values(o.ProposedCloud)), func(factor int64) bool { return factor != 0 })
	l.hasContracts = stored.Terms || stored.Platform || !l.catalog.Empty() || proposesCloud
	if !l.hasContracts {
		return l, nil
	}
	if err := l.readContracts(ctx); err != nil {
		return nil, err
	}
	if !stored.Platform {
		return l, nil
	}
	if l.sharedCosts, err = s.SharedCosts(ctx); err != nil {
		return nil, err
	}
	if l.cloudPayers, err = s.CloudSubscriptions(ctx, nil); err != nil {
		return nil, err
	}
	return l, nil
}

// readContracts reads the accounts and all monthly terms.
func (l *Loader) readContracts(ctx context.Context) (err error) {
	s := l.snapshot
	if l.histories, err = s.AccountHistories(ctx); err != nil {
		return err
	}
	for _, h := range l.histories {
		l.byUID[h.Newest().UID] = h
	}
	type row struct {
		Offering, Rerating string
		Pricing            contract.Pricing
	}
	return postgres.Each(ctx, s.Tx, s.Query("the monthly terms", sqlFile("monthly_terms"), nil), func(r *row) error {
		if r.Rerating == "" {
			return l.catalog.AddOffering(r.Offering, r.Pricing)
		}
		return l.catalog.AddRerating(r.Rerating, r.Offering, r.Pricing)
	})
}

// Closes returns the cluster's closes, through [Options.AsOf].
func (l *Loader) Closes() store.Closes { return l.closes }

// HasContracts reports whether the cluster has ever had an account, monthly terms, a SharedCost or an
// Offering with cloud costs, or the proposal has such terms or costs. See also [Options.TermsOnly].
func (l *Loader) HasContracts() bool { return l.hasContracts }

// Subscriptions select what a month is loaded for.
type Subscriptions struct {
	UIDs     []string                // Nil selects all.
	Versions map[int64]*bill.Version // The result of [store.Snapshot.Versions].
}

// Computes reports whether a settlement can add lines to the charges and adjustments of the
// Subscriptions.
func (l *Loader) Computes(ctx context.Context, subs Subscriptions) (bool, error) {
	if l.hasContracts {
		return true, nil
	}
	return l.SharesIdle(ctx, subs)
}
