package statements

import (
	"context"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A directory looks up the Subscription and the account to which a charge or an
// adjustment is billed.
type directory struct {
	versions      map[int64]*bill.Version
	namespaceUIDs map[string]statement.Optional // By Subscription uid.
	loader        *month.Loader
}

func readDirectory(ctx context.Context, snap *store.Snapshot, options month.Options) (directory, error) {
	versions, err := snap.Versions(ctx, nil)
	if err != nil {
		return directory{}, err
	}
	loader, err := month.NewLoader(ctx, snap, options)
	if err != nil {
		return directory{}, err
	}
	bound, err := query[struct{ UID, AccountUID string }](ctx, snap, "the accounts", sqlFile("accounts"), nil)
	if err != nil {
		return directory{}, err
	}
	d := directory{versions: versions, namespaceUIDs: map[string]statement.Optional{}, loader: loader}
	for _, b := range bound {
		d.namespaceUIDs[b.UID] = statement.Optional(b.AccountUID)
	}
	return d, nil
}

// entries addresses the lines that are billed in a month to their accounts.
func (d directory) entries(ctx context.Context, lines []settlement.Line, billed bill.Month) ([]statement.Entry, error) {
	all := make([]statement.Entry, len(lines))
	for i, l := range lines {
		e := &all[i]
		e.Period = l.Period
		e.Kind = l.Kind
		e.AdjustmentID = statement.Optional(l.AdjustmentID)
		e.TermID = l.TermID
		e.Currency = l.Currency
		e.Amount = l.Amount
		account := d.loader.Account(l.AccountUID)
		if account == nil {
			var err error
			if account, err = d.loader.Addressee(ctx, l.UID, l.Period, billed); err != nil {
				return nil, err
			}
		}
		if account != nil {
			e.AccountName = account.Name
			e.AccountUID = account.UID
		}
		if l.Kind.OfAccount(l.UID) {
			continue
		}
		v := d.versions[l.VersionID]
		e.Name = v.Name
		e.UID = v.UID
		e.Offering = v.Offering
		e.VersionID = l.VersionID
		e.Meter = statement.Optional(l.Meter.Meter())
		e.Class = l.Meter.Class()
		if account != nil {
			e.LineNamespace = v.Namespace
		} else {
			e.Namespace = v.Namespace
			e.NamespaceUID = d.namespaceUIDs[v.UID]
		}
	}
	return all, nil
}
