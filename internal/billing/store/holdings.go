package store

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
)

// Repetitions returns the commitments that this cluster and another one of the same database both
// apply within a range of months. It sees only the clusters that the role may read.
func (s *Snapshot) Repetitions(ctx context.Context, within contract.Months) ([]contract.Repetition, error) {
	others, err := postgres.All[string](ctx, s.Tx, s.Query("the other clusters", sqlFile("other_clusters"), nil))
	if err != nil || len(others) == 0 {
		return nil, err
	}
	var all []contract.Holding
	for _, id := range append(others, s.ClusterID) {
		cluster := Snapshot{Tx: s.Tx, ClusterID: id}
		holdings, err := cluster.Holdings(ctx, id)
		if err != nil {
			return nil, fmt.Errorf("cannot read cluster %q: %w", id, err)
		}
		all = append(all, holdings...)
	}
	return slices.DeleteFunc(contract.Repetitions(all, within), func(r contract.Repetition) bool { return !slices.Contains(r.Clusters, s.ClusterID) }), nil
}

// Holdings returns the commitments of the newest version of each BillingAccount, under the given
// name of the cluster. It ignores the scope.
func (s *Snapshot) Holdings(ctx context.Context, cluster string) ([]contract.Holding, error) {
	accounts, err := s.Accounts(ctx)
	if err != nil || len(accounts) == 0 {
		return nil, err
	}
	namespaces, err := s.pooledNamespaces(ctx)
	if err != nil {
		return nil, err
	}
	var all []contract.Holding
	for i := range accounts {
		var pooled []contract.Months
		for _, n := range namespaces {
			if accounts[i].Selector.Matches(n.Labels) {
				pooled = append(pooled, n.months())
			}
		}
		all = append(all, accounts[i].Holdings(cluster, pooled)...)
	}
	return all, nil
}

// A subscribedNamespace is a row of subscribed_namespaces.sql.
type subscribedNamespace struct {
	Labels      map[string]string
	ActivatedAt time.Time
	EndedAt     *time.Time
}

func (n subscribedNamespace) months() contract.Months {
	m := contract.Months{From: bill.MonthOf(n.ActivatedAt)}
	if n.EndedAt != nil {
		m.Until = bill.MonthOf(n.EndedAt.Add(-time.Nanosecond))
	}
	return m
}

// pooledNamespaces returns the namespaces that subscribe to monthly terms for a whole account.
func (s *Snapshot) pooledNamespaces(ctx context.Context) ([]subscribedNamespace, error) {
	offerings, err := postgres.All[string](ctx, s.Tx, s.Query("the Offerings", sqlFile("pooled_offerings"), nil))
	if err != nil || len(offerings) == 0 {
		return nil, err
	}
	return postgres.All[subscribedNamespace](ctx, s.Tx, s.Query("the Subscriptions", sqlFile("subscribed_namespaces"), pgx.NamedArgs{"offerings": offerings}))
}
