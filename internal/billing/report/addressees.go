package report

import (
	"cmp"
	"context"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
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
	charged, err := summedMonths(ctx, r.snapshot, r.query.Period)
	if err != nil {
		return err
	}
	r.accountUID = account.UID
	r.uids, err = r.loader.MembersFor(ctx, account.UID, r.estimatedSpan(), charged...)
	return err
}

// ownTree removes the Subscriptions of others from the tree of an account's bill. Its ancestors
// and its former members can be another customer's. listed are the uids that have amounts.
func (r *entryReader) ownTree(ctx context.Context, tree []bill.Subscription, listed ...ownSums) ([]bill.Subscription, error) {
	if r.accountUID == "" {
		return tree, nil
	}
	members, err := r.loader.Members(ctx, r.accountUID, r.query.Period.LastMonth())
	if err != nil {
		return nil, err
	}
	own := bill.Select(members)
	for _, sums := range listed {
		for uid := range sums {
			own[uid] = true
		}
	}
	return bill.Arrange(slices.DeleteFunc(tree, func(s bill.Subscription) bool { return !own[s.UID] })), nil
}

// namesAccounts reports whether the query depends on accounts even if they have no terms.
func (r *entryReader) namesAccounts() bool {
	budgets := r.query.Forecast && r.withAccounts // A forecast includes the accounts' budgets.
	return budgets || r.query.Account != "" || r.accountUID != "" || slices.Contains(r.query.By, bill.ByAccount)
}

// needsAddressees reports whether the account of every entry is needed.
func (r *entryReader) needsAddressees() bool { return r.loader.HasContracts() && r.namesAccounts() }

// addressed passes the entries that read yields to visit, with their accounts where those are
// needed. It omits those of other accounts than the selected one.
func (r *entryReader) addressed(ctx context.Context, visit entryVisitor, read func(entryVisitor) error) error {
	if !r.loader.HasContracts() {
		return read(visit)
	}
	addressAndVisit := func(e bill.Entry, provisional bill.Micros) error {
		return r.visitAddressed(ctx, e, func(e bill.Entry) error { return visit(e, provisional) })
	}
	if !r.needsAddressees() {
		return read(addressAndVisit)
	}
	type entry struct {
		bill.Entry

		provisional bill.Micros
	}
	var all []entry // Finding an account can run a query, which must wait until these rows are read.
	err := read(func(e bill.Entry, provisional bill.Micros) error {
		all = append(all, entry{e, provisional})
		return nil
	})
	if err != nil {
		return err
	}
	for i := range all {
		if err := addressAndVisit(all[i].Entry, all[i].provisional); err != nil {
			return err
		}
	}
	return nil
}

// visitAddressed gives the entry a Version with its account, and passes it to visit unless it
// belongs to another account than the selected one.
func (r *entryReader) visitAddressed(ctx context.Context, e bill.Entry, visit func(bill.Entry) error) error {
	account := r.loader.Account(e.AccountUID)
	if account == nil && r.needsAddressees() {
		billed := bill.MonthOf(e.Time)
		var err error
		if account, err = r.loader.Addressee(ctx, e.Version.UID, cmp.Or(e.Concerns, billed), billed); err != nil {
			return err
		}
	}
	if r.accountUID != "" && (account == nil || account.UID != r.accountUID) {
		return nil
	}
	if account != nil {
		e.Version = r.versionIn(account, e.Version)
	}
	return visit(e)
}

// versionIn returns a shared copy of a version that names an account. The version is nil for an
// amount of the account as a whole.
func (r *entryReader) versionIn(account *contract.Account, version *bill.Version) *bill.Version {
	key := accountVersion{version, account.UID}
	if v := r.inAccount[key]; v != nil {
		return v
	}
	v := bill.Version{Cluster: r.snapshot.ClusterID}
	if version != nil {
		v = *version
	}
	v.Account = account.Name
	v.AccountUID = account.UID
	r.inAccount[key] = &v
	return &v
}
