package statements

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// addDetails sets all that the statements print besides their amounts.
func (d *draft) addDetails(ctx context.Context, snap *store.Snapshot) error {
	prices, err := readPrices(ctx, snap, d.billed, d.AssumeCurrency)
	if err != nil {
		return err
	}
	meters, err := readMeterLabels(ctx, snap)
	if err != nil {
		return err
	}
	drawn, err := snap.Drawn(ctx, d.Month)
	if err != nil {
		return err
	}
	if err := d.setDetails(prices, meters, drawn); err != nil {
		return err
	}
	return addReasons(ctx, snap, d.statements)
}

// setDetails sets the details that need no further reads. drawn is what earlier statements took
// from the credits; it adds the draft's own draws.
func (d *draft) setDetails(prices priceList, meters meterLabels, drawn contract.Balances) (err error) {
	for key, amount := range settlement.Draws(adjustmentLines(d.contracted.rows)) {
		drawn[key] += amount
	}
	if err := d.checkOverdrawn(drawn); err != nil {
		return err
	}
	explained := map[bill.Month]settlement.Explanation{}
	contractID := statement.Optional(statement.ContractID(d.Month))
	for _, result := range d.contracted.results {
		explained[result.Record.Period.Month()] = result.Explain()
	}
	for i := range d.statements {
		s := &d.statements[i]
		for j := range s.Lines {
			if l := &s.Lines[j]; l.Kind == bill.KindCharge {
				l.LineDetails = prices.details(s.Currency, l)
			} else if l.AdjustmentID == contractID {
				l.LineDetails = d.contractDetails(explained[l.Period], s, l)
			} else if l.Kind == bill.KindSurcharge { // A re-rating or its reversal has booked it.
				l.DisplayName = d.contractDetails(explained[l.Period], s, l).DisplayName
			}
		}
		s.Detailed = true
		s.Tenant = d.tenant(s)
		meters.label(s)
		if account := d.loader.AccountIn(s.AccountUID, d.Month); account != nil {
			s.AccountDeleted = !account.DeletedAt.IsZero()
			if s.Credits, err = account.StatementBalances(s, drawn); err != nil {
				return err
			}
		}
	}
	return nil
}

// contractDetails returns the details of a contract line. They include the figures of a pool only
// if all of its Subscriptions belong to the statement's account or namespace.
func (d directory) contractDetails(e settlement.Explanation, s *statement.Statement, l *statement.Line) statement.LineDetails {
	return e.Details(s, l, func(p *settlement.Pool) bool {
		if p.AccountUID != "" {
			return p.AccountUID == s.AccountUID
		}
		return !slices.ContainsFunc(p.UIDs, func(uid string) bool { return d.namespaceUIDs[uid] != d.namespaceUIDs[l.UID] })
	})
}

// tenant returns the tenant label that a namespace had in the newest Subscription version that the
// month's charges cover. Other lines count only without such charges, because an adjustment has
// the version of the day on which it was booked.
func (d directory) tenant(s *statement.Statement) string {
	if s.AccountUID != "" || len(s.Lines) == 0 {
		return ""
	}
	lines := slices.DeleteFunc(slices.Clone(s.Lines), func(l statement.Line) bool { return l.Kind != bill.KindCharge || l.Period != s.Period })
	if len(lines) == 0 {
		lines = s.Lines
	}
	newest := slices.MaxFunc(lines, func(a, b statement.Line) int { return cmp.Compare(a.VersionID, b.VersionID) })
	return cmp.Or(d.versions[newest.VersionID], &bill.Version{}).Tenant
}

// addReasons copies each adjustment's reason to its lines, and then calls Describe on the statements.
// Adjustments never change and outlive retention, so a statement needs no copy of their reasons.
func addReasons(ctx context.Context, snap *store.Snapshot, all []statement.Statement) error {
	byID := map[string][]*statement.Line{}
	for i := range all {
		for j := range all[i].Lines {
			// Only the ids that a close assigns have a colon. Their reasons repeat the kind.
			if l := &all[i].Lines[j]; l.AdjustmentID != "" && !strings.Contains(string(l.AdjustmentID), ":") {
				byID[string(l.AdjustmentID)] = append(byID[string(l.AdjustmentID)], l)
			}
		}
	}
	if len(byID) > 0 {
		reasons, err := query[struct{ ID, Reason, Reverses string }](ctx, snap, "the reasons", sqlFile("reasons"), pgx.NamedArgs{"ids": slices.Collect(maps.Keys(byID))})
		if err != nil {
			return err
		}
		for _, r := range reasons {
			for _, l := range byID[r.ID] {
				l.Reason = r.Reason
				l.Reverses = r.Reverses
			}
		}
	}
	for i := range all {
		all[i].Describe()
	}
	return nil
}
