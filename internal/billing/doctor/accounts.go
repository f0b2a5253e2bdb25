package doctor

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/inspect"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
)

// maxNamed is how many objects a check names if each needs a decision.
const maxNamed = 20

// list fills the lists from all namespaces. That of a kind which is not served stays empty.
func (c *checker) list(ctx context.Context, lists ...client.ObjectList) error {
	for _, list := range lists {
		if err := c.Cluster.List(ctx, list); err != nil && !meta.IsNoMatchError(err) {
			return fmt.Errorf("cannot list objects: %w", err)
		}
	}
	return nil
}

// selectors finds the accounts and sets that a tenant's namespace can join or leave.
func (c *checker) selectors(ctx context.Context) Check {
	var (
		accounts v1alpha1.BillingAccountList
		sets     v1alpha1.SubscriptionSetList
	)
	if err := c.list(ctx, &accounts, &sets); err != nil {
		return unreadable(err)
	}
	var open []string
	for _, a := range accounts.Items {
		if len(objects.AccountSelectorWarnings(&a)) > 0 {
			open = append(open, "BillingAccount "+a.Name)
		}
	}
	for _, s := range sets.Items {
		if len(objects.SelectorWarnings(&s.Spec.NamespaceSelector)) > 0 {
			open = append(open, "SubscriptionSet "+s.Name)
		}
	}
	if len(open) > 0 {
		return newCheck(Warn, "Give the namespaces a label such as finops.stakater.com/account, and then select by it.",
			"a tenant that creates or edits a namespace decides whether it is selected by %s", unbilled.Abridge(open, maxNamed))
	}
	return newCheck(OK, "", "accounts and sets select by reserved labels")
}

// currencies finds the minimums and credits in a currency in which their account is not billed.
func (c *checker) currencies(ctx context.Context) Check {
	var (
		accounts   v1alpha1.BillingAccountList
		books      v1alpha1.PriceBookList
		offerings  v1alpha1.OfferingList
		namespaces corev1.NamespaceList
	)
	if err := c.list(ctx, &accounts, &books, &offerings, &namespaces); err != nil {
		return unreadable(err)
	}
	byNamespace, err := c.subscriptionsByNamespace(ctx)
	if err != nil {
		return unreadable(err)
	}
	currencies := objects.NewCurrencies(books.Items, offerings.Items)
	var faults []string
	for _, a := range accounts.Items {
		selects := objects.Selects(&a.Spec.NamespaceSelector)
		var members []v1alpha1.Subscription
		for i := range namespaces.Items {
			if n := &namespaces.Items[i]; selects(n.Labels) {
				members = append(members, byNamespace[n.Name]...)
			}
		}
		for _, w := range objects.CurrencyWarnings(&a, currencies.Billed(members), c.Now) {
			faults = append(faults, "BillingAccount "+a.Name+": "+w.Message)
		}
	}
	if len(faults) > 0 {
		return newCheck(Warn, "Correct the currency before the month ends. Amounts are never converted.", "%s", abridge(faults))
	}
	return newCheck(OK, "", "no minimum or credit is in a currency that is not billed")
}

// subscriptionsByNamespace ignores the scope, because an account spans namespaces.
func (c *checker) subscriptionsByNamespace(ctx context.Context) (map[string][]v1alpha1.Subscription, error) {
	read := c.subscriptions
	if !c.Scope.All() {
		read = func() ([]v1alpha1.Subscription, error) { return inspect.Subscriptions(ctx, c.Cluster, store.Scope{}) }
	}
	all, err := read()
	if err != nil {
		return nil, err
	}
	byNamespace := map[string][]v1alpha1.Subscription{}
	for _, s := range all {
		byNamespace[s.Namespace] = append(byNamespace[s.Namespace], s)
	}
	return byNamespace, nil
}

// sharedContracts finds the commitments that another cluster of the database also applies, in this
// month or a later one.
func (c *checker) sharedContracts(ctx context.Context) Check {
	var found []contract.Repetition
	err := c.Store.Read(ctx, store.Scope{}, func(s *store.Snapshot) (err error) {
		found, err = s.Repetitions(ctx, contract.Months{From: bill.MonthOf(c.Now)})
		return err
	})
	if err != nil {
		return unreadable(err)
	}
	if len(found) == 0 {
		return newCheck(OK, "", "no other cluster of this database repeats a minimum, a credit or a pooled allowance")
	}
	texts := make([]string, len(found))
	for i, r := range found {
		texts[i] = r.String()
	}
	return newCheck(Warn, "If it was agreed once, divide it among the clusters. Separate contracts need accounts of different names.", "%s", abridge(texts))
}
