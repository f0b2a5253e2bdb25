package store

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// Accounts returns the newest version of each BillingAccount, including deleted ones, in the
// order in which they were recorded. It ignores the scope.
func (s *Snapshot) Accounts(ctx context.Context) ([]contract.Account, error) {
	versions, err := postgres.BillingAccounts.Latest(ctx, s.Tx, s.ClusterID)
	if err != nil {
		return nil, err
	}
	accounts := make([]contract.Account, len(versions))
	for i := range versions {
		v, err := AccountVersion(versions[i])
		if err != nil {
			return nil, err
		}
		accounts[i] = v.Account
	}
	return accounts, nil
}

// AccountHistories returns all versions of each BillingAccount, in the order of [Snapshot.Accounts].
func (s *Snapshot) AccountHistories(ctx context.Context) ([]contract.History, error) {
	return s.accountHistories(ctx, "")
}

func (s *Snapshot) accountHistories(ctx context.Context, uid string) (all []contract.History, _ error) {
	rows, err := postgres.BillingAccounts.History(ctx, s.Tx, s.ClusterID, uid)
	if err != nil {
		return nil, err
	}
	count := map[string]int{}
	for i := range rows {
		count[rows[i].UID]++
	}
	byUID := map[string]contract.History{}
	for i := range rows {
		v, err := AccountVersion(rows[i])
		if err != nil {
			return nil, err
		}
		byUID[v.UID] = append(byUID[v.UID], v)
		if len(byUID[v.UID]) == count[v.UID] {
			all = append(all, byUID[v.UID])
		}
	}
	return all, nil
}

// AccountVersion decodes a version of a BillingAccount.
func AccountVersion(row postgres.ObjectVersion) (contract.Version, error) {
	var v contract.Version
	if err := json.Unmarshal(row.Spec, &v); err != nil {
		return v, fmt.Errorf("cannot read BillingAccount %s: %w", row.Name, err)
	}
	v.UID = row.UID
	v.Name = row.Name
	v.CreatedAt = row.CreatedAt
	v.DeletedAt = row.DeletedAt
	v.ValidFrom = row.ValidFrom
	return v, nil
}

// Account returns the BillingAccount that has a name, or else the last one that had it. It
// returns ErrNotFound if there is none.
func (s *Snapshot) Account(ctx context.Context, name string) (contract.Account, error) {
	all, err := s.Accounts(ctx)
	if err != nil {
		return contract.Account{}, err
	}
	all = slices.DeleteFunc(all, func(a contract.Account) bool {
		return a.Name != name || s.Scope.AccountUID != "" && (a.UID != s.Scope.AccountUID || !a.DeletedAt.IsZero())
	})
	if i := slices.IndexFunc(all, func(a contract.Account) bool { return a.DeletedAt.IsZero() }); i >= 0 {
		return all[i], nil
	}
	if len(all) == 0 {
		return contract.Account{}, AccountNotFound(name)
	}
	return all[len(all)-1], nil
}

// AccountNotFound returns the ErrNotFound for a BillingAccount.
func AccountNotFound(name string) error { return fmt.Errorf("BillingAccount %q %w", name, ErrNotFound) }

// WithoutAccounts returns a Snapshot that is limited to all recorded namespaces, and therefore
// has no statement or line of an account. It returns s if the cluster has never had an account.
// The Snapshot must be that of the whole cluster.
func (s *Snapshot) WithoutAccounts(ctx context.Context) (*Snapshot, error) {
	used, err := postgres.One[bool](ctx, s.Tx, s.Query("the accounts", "SELECT EXISTS (SELECT FROM billing_accounts WHERE cluster_id = @cluster_id)", nil))
	if err != nil {
		return nil, err
	}
	if !used {
		return s, nil
	}
	limited := *s
	limited.Scope.Namespaces, err = postgres.All[string](ctx, s.Tx, s.Query("the namespaces", "SELECT DISTINCT namespace FROM subscriptions WHERE cluster_id = @cluster_id", nil))
	return &limited, err
}

// Drawn returns what is booked against each prepaid credit for the statements through a month,
// or for all statements, including future ones, if the month is zero. It ignores the scope.
func (s *Snapshot) Drawn(ctx context.Context, through bill.Month) (contract.Balances, error) {
	byMonth, err := s.DrawnByMonth(ctx, through)
	if err != nil {
		return nil, err
	}
	drawn := contract.Balances{}
	for _, ofMonth := range byMonth {
		drawn.Add(ofMonth)
	}
	return drawn, nil
}

// DrawnByMonth is like Drawn, by the month that each draw pays for.
func (s *Snapshot) DrawnByMonth(ctx context.Context, through bill.Month) (map[bill.Month]contract.Balances, error) {
	type row struct {
		contract.CreditKey

		Month  bill.Month
		Amount money.Micros
	}
	args := pgx.NamedArgs{"before": nil}
	if !through.IsZero() {
		args["before"] = through.End()
	}
	drawn := map[bill.Month]contract.Balances{}
	err := postgres.Each(ctx, s.Tx, s.Query("the credits", sqlFile("drawn_credits"), args), func(r *row) error {
		if drawn[r.Month] == nil {
			drawn[r.Month] = contract.Balances{}
		}
		drawn[r.Month][r.CreditKey] = r.Amount
		return nil
	})
	return drawn, err
}
