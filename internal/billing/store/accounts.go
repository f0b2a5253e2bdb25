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
	for i, v := range versions {
		a := &accounts[i]
		if err := json.Unmarshal(v.Spec, a); err != nil {
			return nil, fmt.Errorf("cannot read BillingAccount %s: %w", v.Name, err)
		}
		a.UID = v.UID
		a.Name = v.Name
		a.CreatedAt = v.CreatedAt
		a.DeletedAt = v.DeletedAt
	}
	return accounts, nil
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
	type row struct {
		contract.CreditKey

		Amount money.Micros
	}
	args := pgx.NamedArgs{"before": nil}
	if !through.IsZero() {
		args["before"] = through.End()
	}
	drawn := contract.Balances{}
	err := postgres.Each(ctx, s.Tx, s.Query("the credits", sqlFile("drawn_credits"), args), func(r *row) error {
		drawn[r.CreditKey] = r.Amount
		return nil
	})
	return drawn, err
}
