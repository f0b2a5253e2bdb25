package report

import (
	"cmp"
	"context"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

type accountVersion struct {
	version *bill.Version
	account string
}

// selectAccount limits the reader to the Subscriptions of the query's account.
func (r *entryReader) selectAccount(ctx context.Context) error {
	if r.uids != nil {
		return bill.Invalidf("an account has all of its namespaces: select neither namespaces nor a Subscription with it")
	}
	account, err := r.snapshot.Account(ctx, r.query.Account)
	if err != nil {
		return err
	}
	return r.selectMembers(ctx, account.UID)
}

// selectMembers limits the reader to the Subscriptions that may have amounts of an account, in
// the query's period or in more months.
func (r *entryReader) selectMembers(ctx context.Context, accountUID string, more ...bill.Month) error {
	open, err := r.monthsToEstimate(ctx, r.contracts.closes)
	if err != nil {
		return err
	}
	changed, _, err := changedMonths(ctx, r.snapshot, r.contracts.closes, true)
	if err != nil {
		return err
	}
	charged, err := summedMonths(ctx, r.snapshot, r.query.Period)
	if err != nil {
		return err
	}
	r.accountUID = accountUID
	r.withAccounts = true
	r.uids, err = r.contracts.Members(ctx, accountUID, slices.Concat(open, changed, charged, more)...)
	return err
}

// ownTree removes the Subscriptions of others from the tree of an account's bill. Its ancestors
// and its former members can be another customer's. listed are the uids that have amounts.
func (r *entryReader) ownTree(ctx context.Context, tree []bill.Subscription, listed ...ownSums) ([]bill.Subscription, error) {
	if r.accountUID == "" {
		return tree, nil
	}
	members, err := r.contracts.Members(ctx, r.accountUID, r.query.Period.LastMonth())
	own := setOf(members)
	for _, sums := range listed {
		for uid := range sums {
			own[uid] = true
		}
	}
	return bill.Arrange(slices.DeleteFunc(tree, func(s bill.Subscription) bool { return !own[s.UID] })), err
}

// namesAccounts reports whether the query depends on accounts even if they have no terms.
func (r *entryReader) namesAccounts() bool {
	budgets := r.query.Forecast && r.withAccounts // See customers.
	return budgets || r.query.Account != "" || r.accountUID != "" || slices.Contains(r.query.By, bill.ByAccount)
}

// needsAddressees reports whether the account of every entry is needed.
func (r *entryReader) needsAddressees() bool { return r.contracts != nil && r.namesAccounts() }

// addressed passes the entries that read yields to visit, with their accounts where those are
// needed. It omits those of other accounts than the selected one.
func (r *entryReader) addressed(ctx context.Context, visit entryVisitor, read func(entryVisitor) error) error {
	if r.contracts == nil {
		return read(visit)
	}
	addressAndVisit := func(e bill.Entry, provisional bill.Micros) error {
		if selected, err := r.address(ctx, &e); !selected {
			return err
		}
		return visit(e, provisional)
	}
	if !r.needsAddressees() {
		return read(addressAndVisit)
	}
	type entry struct {
		bill.Entry

		provisional bill.Micros
	}
	var all []entry // Finding an account can need a query.
	err := read(func(e bill.Entry, provisional bill.Micros) error {
		all = append(all, entry{e, provisional})
		return nil
	})
	for i := 0; err == nil && i < len(all); i++ {
		err = addressAndVisit(all[i].Entry, all[i].provisional)
	}
	return err
}

// address gives the entry a Version with its account, and reports whether it is selected.
func (r *entryReader) address(ctx context.Context, e *bill.Entry) (selected bool, err error) {
	account := r.contracts.Account(e.AccountUID)
	if account == nil && r.needsAddressees() {
		billed := bill.MonthOf(e.Time)
		concerned := cmp.Or(e.Concerns, billed)
		if account, err = r.contracts.Addressee(ctx, e.Version.UID, concerned, billed); err != nil {
			return false, err
		}
	}
	if account == nil {
		return r.accountUID == "", nil
	}
	key := accountVersion{e.Version, account.UID}
	if r.inAccount[key] == nil {
		v := *cmp.Or(e.Version, &bill.Version{Cluster: r.snapshot.ClusterID})
		v.Account = account.Name
		v.AccountUID = account.UID
		r.inAccount[key] = &v
	}
	e.Version = r.inAccount[key]
	return r.accountUID == "" || r.accountUID == account.UID, nil
}
