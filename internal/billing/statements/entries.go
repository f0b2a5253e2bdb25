package statements

import (
	"context"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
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

// entries addresses the lines of a settlement to their accounts.
func (d directory) entries(lines []settlement.Line) []statement.Entry {
	all := make([]statement.Entry, len(lines))
	for i, l := range lines {
		v := d.versions[l.VersionID]
		all[i] = statement.Entry{
			Account: statement.Account{Namespace: v.Namespace, NamespaceUID: d.namespaceUIDs[v.UID]},
			LineKey: statement.LineKey{
				Name: v.Name, UID: v.UID, Period: l.Period, Kind: l.Kind, Meter: statement.Optional(l.Meter), AdjustmentID: statement.Optional(l.AdjustmentID),
			},
			Currency: l.Currency, Offering: v.Offering, VersionID: l.VersionID, Amount: l.Amount,
		}
	}
	return all
}
