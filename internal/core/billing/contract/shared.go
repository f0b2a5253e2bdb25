package contract

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A Commitment is a kind of term that is agreed once per customer, but applied by each cluster.
type Commitment string

// The commitments, worded for messages.
const (
	MinimumCommitment   Commitment = "a minimum"
	SurchargeCommitment Commitment = "a surcharge with a minimum"
	CreditCommitment    Commitment = "a credit"
	PooledCommitment    Commitment = "a pooled allowance"
)

// A Holding says that a cluster applies a commitment to the account of a name.
type Holding struct {
	Months

	Cluster, Account string
	Commitment       Commitment
}

// Holdings returns the account's minimums and credits in a cluster, and a pooled allowance for each
// range of months in pooled.
func (a *Account) Holdings(cluster string, pooled []Months) []Holding {
	var all []Holding
	add := func(c Commitment, m Months) {
		m.From = cmp.Or(m.From, bill.MonthOf(a.CreatedAt))
		if !a.DeletedAt.IsZero() {
			m.Until = min(m.last(), bill.MonthOf(a.DeletedAt).Previous())
		}
		all = append(all, Holding{Months: m, Cluster: cluster, Account: a.Name, Commitment: c})
	}
	if a.Minimum != nil {
		add(MinimumCommitment, a.Minimum.Months)
	}
	for _, s := range a.Surcharges {
		if s.HasMinimum() {
			add(SurchargeCommitment, s.Months)
		}
	}
	for _, c := range a.Credits {
		add(CreditCommitment, c.Months)
	}
	for _, m := range pooled {
		m.From = max(m.From, bill.MonthOf(a.CreatedAt))
		add(PooledCommitment, m)
	}
	return all
}

// A Repetition is a commitment that several clusters apply to one account in the same month.
type Repetition struct {
	Account    string
	Commitment Commitment
	Clusters   []string // Sorted.
}

// String describes the repetition without a remedy.
func (r Repetition) String() string {
	return fmt.Sprintf("BillingAccount %s has %s in the clusters %s, and each applies it in full", r.Account, r.Commitment, strings.Join(r.Clusters, ", "))
}

// Repetitions returns those within a range of months, sorted by account and commitment.
func Repetitions(holdings []Holding, within Months) []Repetition {
	type key struct {
		account    string
		commitment Commitment
	}
	groups := map[key][]Holding{}
	for _, h := range holdings {
		k := key{h.Account, h.Commitment}
		groups[k] = append(groups[k], h)
	}
	var all []Repetition
	for k, group := range groups {
		if clusters := concurrentClusters(group, within); len(clusters) > 0 {
			all = append(all, Repetition{Account: k.account, Commitment: k.commitment, Clusters: clusters})
		}
	}
	slices.SortFunc(all, func(a, b Repetition) int {
		return cmp.Or(cmp.Compare(a.Account, b.Account), cmp.Compare(a.Commitment, b.Commitment))
	})
	return all
}

// concurrentClusters returns the clusters of the holdings that share a month with one of another cluster.
func concurrentClusters(group []Holding, within Months) []string {
	clusters := map[string]bool{}
	for _, a := range group {
		concurrent := func(b Holding) bool {
			return a.Cluster != b.Cluster && max(a.From, b.From, within.From) <= min(a.last(), b.last(), within.last())
		}
		if !clusters[a.Cluster] && slices.ContainsFunc(group, concurrent) {
			clusters[a.Cluster] = true
		}
	}
	return slices.Sorted(maps.Keys(clusters))
}
