package statements

import (
	"cmp"
	"context"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A directory looks up the Subscription and the namespace to which a charge or an
// adjustment is billed.
type directory struct {
	versions      map[int64]*bill.Version
	namespaceUIDs map[string]statement.Optional // By Subscription uid.
}

func readDirectory(ctx context.Context, snap *report.Snapshot) (directory, error) {
	versions, err := snap.Versions(ctx, nil)
	if err != nil {
		return directory{}, err
	}
	d := directory{versions: versions, namespaceUIDs: map[string]statement.Optional{}}
	bound, err := query[struct{ UID, AccountUID string }](ctx, snap, "the accounts", sqlFile("accounts"), nil)
	for _, b := range bound {
		d.namespaceUIDs[b.UID] = statement.Optional(b.AccountUID)
	}
	return d, err
}

// entries converts charges and adjustments into the input for invoice lines. Charges
// without a currency get assumedCurrency, or bill.UnknownCurrency.
func (d directory) entries(charges []chargeSum, adjustments []statement.Adjustment, assumedCurrency string) []statement.Entry {
	all := make([]statement.Entry, 0, len(charges)+len(adjustments))
	add := func(versionID int64, key statement.LineKey, currency string, amount money.Micros) {
		v := d.versions[versionID]
		key.Name, key.UID = v.Name, v.UID
		all = append(all, statement.Entry{
			Account: statement.Account{Namespace: v.Namespace, NamespaceUID: d.namespaceUIDs[v.UID]},
			LineKey: key, Currency: currency, Offering: v.Offering, VersionID: versionID, Amount: amount,
		})
	}
	for _, c := range charges {
		key := statement.LineKey{Period: bill.MonthOf(c.First).String(), Kind: statement.Charge, Meter: statement.Optional(c.Meter)}
		if c.Currency == bill.UnknownCurrency { // A PriceBook or Offering can name this code.
			c.Currency = ""
		}
		add(c.VersionID, key, cmp.Or(c.Currency, assumedCurrency, bill.UnknownCurrency), c.Amount)
	}
	for _, a := range adjustments {
		key := statement.LineKey{Period: a.Period, Kind: a.Kind, Meter: a.Meter, AdjustmentID: statement.Optional(a.ID)}
		add(a.VersionID, key, a.Currency, money.Micros(a.Amount))
	}
	return all
}
