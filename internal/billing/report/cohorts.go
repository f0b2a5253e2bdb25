package report

import (
	"context"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// cohorts groups the Subscription versions that have the same values for a query's keys. The stored
// sums of a cohort are added up before they become entries. Otherwise a month by day has 93 entries
// per Subscription.
type cohorts struct {
	keys []bill.Key
	one  bool // No key tells versions apart, and no account is needed.

	// moved holds the uids whose versions are in several cohorts. In an accrued view they are not
	// grouped, because their own entries decide under which version a fee accrues.
	moved map[string]bool
}

// useCohorts enables cohorts. Visitors may then read only the account and the values of keys from
// an entry's Version.
func (r *entryReader) useCohorts(keys ...bill.Key) {
	if slices.Contains(keys, bill.BySubscription) {
		return
	}
	r.cohorts = &cohorts{keys: keys, one: !slices.ContainsFunc(keys, bill.Key.SplitsSubscriptions) && !r.needsAddressees(), moved: map[string]bool{}}
	if !r.query.Accrued {
		return
	}
	seen := map[string]*bill.Version{}
	for _, v := range r.versions {
		if other := seen[v.UID]; other != nil && other.Cohort(keys) != v.Cohort(keys) {
			r.cohorts.moved[v.UID] = true
		}
		seen[v.UID] = v
	}
}

// representatives returns a function that maps all versions of a cohort that have the same account
// in a month to one of them. The function runs no query.
func (r *entryReader) representatives(ctx context.Context, month bill.Month) (func(*bill.Version) *bill.Version, error) {
	accountOf := func(string) string { return "" }
	if r.cohorts != nil && r.needsAddressees() && r.loader.HasAccounts() {
		m, err := r.loader.Membership(ctx, month)
		if err != nil {
			return nil, err
		}
		accountOf = m.AccountOf
	}
	type cohort struct{ values, account string }
	first := map[cohort]*bill.Version{}
	var last, result *bill.Version // A version's sums are usually adjacent.
	return func(v *bill.Version) *bill.Version {
		if v == last {
			return result
		}
		last = v
		result = v
		if r.cohorts != nil && !r.cohorts.moved[v.UID] {
			key := cohort{v.Cohort(r.cohorts.keys), accountOf(v.UID)}
			if first[key] == nil {
				first[key] = v
			}
			result = first[key]
		}
		return result
	}, nil
}
