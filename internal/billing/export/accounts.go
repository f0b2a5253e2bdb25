package export

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
)

// billingAccounts say which BillingAccount each exported amount is billed to, and on which
// terms. The zero value has no accounts.
type billingAccounts struct {
	byUID      map[string]*focus.Account
	addressees map[monthOf]*focus.Account
	terms      map[monthOf]*contract.Account // The account, as the month was closed with it.

	selected *focus.Account // Nil selects all amounts.
	uids     []string       // The Subscriptions that have amounts of the selected account.
}

// A monthOf is one month of a Subscription: the month concerned, which may precede the exported one.
type monthOf struct {
	uid   string
	month bill.Month
}

// An adjustedMonth is a row of adjusted_months.sql.
type adjustedMonth struct {
	UID, AccountUID string
	Period          bill.Month
}

// readAccounts looks up everything in advance, because no query can run while the rows are
// streamed. selectedUID may be empty.
func (s *selection) readAccounts(ctx context.Context, snap *store.Snapshot, period bill.Month, selectedUID string) error {
	var options month.Options
	if s.closed {
		options.AsOf = period
	}
	loader, err := month.NewLoader(ctx, snap, options)
	if err != nil {
		return err
	}
	if !loader.HasContracts() {
		return nil
	}
	b := &s.billing
	if b.byUID, err = readAccountNames(ctx, loader, period); err != nil {
		return err
	}
	if len(b.byUID) == 0 {
		return nil
	}
	b.addressees = map[monthOf]*focus.Account{}
	b.terms = map[monthOf]*contract.Account{}
	b.selected = b.byUID[selectedUID]
	months, err := postgres.All[adjustedMonth](ctx, snap.Tx, postgres.NewQuery("", sqlFile("adjusted_months"), monthArgs(snap, period)))
	if err != nil {
		return err
	}
	for i, uid := range s.hours.UIDs {
		for m := bill.MonthOf(s.hours.First[i]); m <= bill.MonthOf(s.hours.Last[i]); m = m.Next() {
			months = append(months, adjustedMonth{UID: uid, Period: m})
		}
	}
	if err := b.add(ctx, loader, months, period); err != nil {
		return err
	}
	if b.selected != nil {
		s.selectMembers(months)
	}
	return nil
}

// selectMembers drops the Subscriptions that have no amounts of the selected account.
func (s *selection) selectMembers(months []adjustedMonth) {
	b := &s.billing
	all := s.hours
	members := map[string]bool{}
	for _, m := range months {
		if b.of(m.UID, m.Period.Start(), m.AccountUID) == b.selected {
			members[m.UID] = true
		}
	}
	b.uids = slices.AppendSeq([]string{}, maps.Keys(members))
	s.hours = statements.Hours{}
	for i, uid := range all.UIDs {
		if members[uid] {
			h := &s.hours
			h.UIDs = append(h.UIDs, uid)
			h.First = append(h.First, all.First[i])
			h.Last = append(h.Last, all.Last[i])
		}
	}
}

// readAccountNames prefers the details that the month's close stored to the current ones.
func readAccountNames(ctx context.Context, loader *month.Loader, period bill.Month) (map[string]*focus.Account, error) {
	recorded, err := loader.Record(ctx, period)
	if err != nil {
		return nil, err
	}
	byUID := map[string]*focus.Account{}
	for _, a := range slices.Concat(loader.Accounts(), recorded.Accounts) {
		byUID[a.UID] = &focus.Account{UID: a.UID, Name: a.Name}
		if a.BillTo != nil {
			byUID[a.UID].Customer = a.BillTo.Name
		}
	}
	return byUID, nil
}

func (b *billingAccounts) add(ctx context.Context, loader *month.Loader, months []adjustedMonth, billed bill.Month) error {
	terms := map[monthOf]*contract.Account{} // By the uid of the account.
	for _, m := range months {
		key := monthOf{m.UID, m.Period}
		addressee, err := loader.Addressee(ctx, m.UID, m.Period, billed)
		if err != nil {
			return err
		}
		if addressee == nil {
			continue
		}
		b.addressees[key] = b.byUID[addressee.UID]
		record, err := loader.Record(ctx, m.Period)
		if err != nil {
			return err
		}
		account := monthOf{record.Members[m.UID], key.month}
		if account.uid != "" && terms[account] == nil {
			for i := range record.Accounts {
				terms[monthOf{record.Accounts[i].UID, key.month}] = &record.Accounts[i]
			}
		}
		b.terms[key] = terms[account]
	}
	return nil
}

// of returns the account that is billed for a Subscription's amount, or nil. accountUID is
// that of an adjustment, if it has one.
func (b *billingAccounts) of(uid string, at time.Time, accountUID string) *focus.Account {
	if len(b.byUID) == 0 {
		return nil
	}
	return cmp.Or(b.byUID[accountUID], b.addressees[monthOf{uid, bill.MonthOf(at)}])
}

// excludes reports whether an entry is billed to another account than the selected one.
func (b *billingAccounts) excludes(e *focus.Entry) bool {
	return b.selected != nil && e.Account != b.selected
}

// discount returns the discount that a close has recorded for an entry, or nil.
func (b *billingAccounts) discount(e *focus.Entry) *contract.Discount {
	if terms := b.terms[monthOf{e.Subscription.UID, bill.MonthOf(e.Start)}]; terms != nil {
		return terms.Discount(contract.Item{Source: e.Meter, Offering: e.Subscription.Offering})
	}
	return nil
}
