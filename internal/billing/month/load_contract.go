package month

import (
	"context"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// loadContract returns a month's contracts, for the selected Subscriptions and those with which
// they may share monthly terms.
func (l *Loader) loadContract(ctx context.Context, r request, v view, reratings reratings) (*settlement.Contract, error) {
	membership, err := l.Membership(ctx, r.month)
	if err != nil {
		return nil, err
	}
	c := &settlement.Contract{Record: membership.Record()}
	uids := l.parties.Neighbors(v.UIDs)
	c.Selected = bill.Select(uids)

	charges := r.charges
	if charges == nil {
		if charges, err = l.readCharges(ctx, r.month, uids, v.through); err != nil {
			return nil, err
		}
	}
	assumed := l.assumedCurrency(r.month, v)
	c.Base = make([]settlement.Line, 0, len(charges))
	for i := range charges {
		if charges[i].Final || v.history != asCharged {
			c.Base = append(c.Base, charges[i].Line(assumed))
		}
	}

	adjustments, err := l.readAdjustments(ctx, "the adjustments", sqlFile("month_adjustments"), r.month, uids, v.history)
	if err != nil {
		return nil, err
	}
	for _, a := range adjustments {
		if a.Kind.Contractual() {
			c.Booked = append(c.Booked, a)
		} else if v.history != asCharged {
			c.Base = append(c.Base, a)
		}
	}
	decideAccounts(membership, c.Base)

	layers, ids := reratings.inEffect(c.Reratings)
	c.Reratings = ids
	platform := platformRequest{month: r.month, recorded: c.Platform, layers: layers, closing: r.closing, charges: charges}
	if err := l.setPlatform(ctx, c, platform, v); err != nil {
		return nil, err
	}
	c.Terms = l.catalog.Terms(membership, layers)
	if v.history == asClosed {
		return c, nil
	}
	if c.Currency, err = l.minimumCurrency(ctx, c.Accounts, r.month, v); err != nil {
		return nil, err
	}
	if c.Credits, err = l.otherDraws(ctx, r.month); err != nil {
		return nil, err
	}
	return c, nil
}

// setPlatform loads the cloud costs and pools of a contract, and decides the accounts of their payers.
func (l *Loader) setPlatform(ctx context.Context, c *settlement.Contract, r platformRequest, v view) (err error) {
	if c.Platform, err = l.loadPlatform(ctx, r, v); err != nil {
		return err
	}
	for _, uid := range c.Payers() {
		if c.Selected.Has(uid) {
			l.memberships[r.month].AccountOf(uid)
		}
	}
	return nil
}

// minimumCurrency returns the month's currency if a surcharge of the accounts can need it, or "".
func (l *Loader) minimumCurrency(ctx context.Context, accounts []contract.Account, month bill.Month, v view) (string, error) {
	needs := func(a contract.Account) bool {
		return slices.ContainsFunc(a.Surcharges, contract.Surcharge.NeedsCurrency)
	}
	if !slices.ContainsFunc(accounts, needs) {
		return "", nil
	}
	currency, err := l.snapshot.BillingCurrency(ctx, month)
	if err != nil {
		return "", err
	}
	if currency == bill.UnknownCurrency {
		return l.assumedCurrency(month, v), nil
	}
	return currency, nil
}

// decideAccounts adds the Subscriptions of the lines to the members of the month's record.
func decideAccounts(m *contract.Membership, lines []settlement.Line) {
	for i := range lines {
		m.AccountOf(lines[i].UID)
	}
}

// withLines returns a copy of a loaded contract that has more charges or adjustments.
func (l *Loader) withLines(c *settlement.Contract, lines []settlement.Line) *settlement.Contract {
	decideAccounts(l.memberships[c.Period.Month()], lines)
	extended := *c
	extended.Base = slices.Concat(c.Base, lines)
	return &extended
}

// chargeReader returns a reader that adds up only the quantities that monthly terms need.
func (l *Loader) chargeReader() store.ChargeReader {
	r := store.ChargeReader{Snapshot: l.snapshot}
	if !l.catalog.Empty() {
		r.Unweighed = slices.DeleteFunc(meter.Sources(), l.catalog.Weighs)
	}
	return r
}

func (l *Loader) readCharges(ctx context.Context, month bill.Month, uids []string, through map[string]time.Time) ([]store.ChargeSum, error) {
	reader := l.chargeReader().Checked()
	if through == nil {
		return reader.Month(ctx, month, uids)
	}
	return reader.Through(ctx, month, uids, through)
}
