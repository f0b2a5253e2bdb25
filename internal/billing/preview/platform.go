package preview

import (
	"maps"
	"math/big"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// A namespaceMonth identifies the unbilled usage that a SharedCost can pool.
type namespaceMonth struct {
	namespace string
	month     bill.Month
}

// readSharedCosts converts the SharedCosts. Their namespaces are selected as the usage reveals them.
func (r *run) readSharedCosts() error {
	for i := range r.Manifests.SharedCosts {
		object := r.Manifests.SharedCosts[i]
		object.UID = types.UID(object.Name)
		object.CreationTimestamp = metav1.NewTime(r.Period.From)
		stored, err := objects.StoredSharedCost(&object, nil, 0)
		if err != nil {
			return err
		}
		c, err := store.SharedCostVersion(postgres.ObjectVersion{ClusterObject: stored, ValidFrom: r.Period.From})
		if err != nil {
			return err
		}
		r.sharedCosts = append(r.sharedCosts, c)
	}
	return nil
}

// pool adds usage that no Subscription pays for to its namespace's cost. It returns false if no
// SharedCost selects the namespace, or the usage has no rate.
func (r *run) pool(namespace string, source meter.Name, h time.Time, quantity *big.Rat) bool {
	key := namespaceMonth{namespace: namespace, month: bill.MonthOf(h)}
	selects := func(c contract.SharedCost) bool { return c.Contains(key.month) && r.selects(&c, namespace) }
	rate, rated := r.catalog.rate(source, h)
	if !rated || !slices.ContainsFunc(r.sharedCosts, selects) {
		return false
	}
	if r.pooled[key] == nil {
		r.pooled[key] = new(big.Rat)
	}
	r.pooled[key].Add(r.pooled[key], new(big.Rat).Mul(quantity, rate.UnitPrice(money.Margin{}, h)))
	return true
}

func (r *run) selects(c *contract.SharedCost, namespace string) bool {
	labels := r.payers.labels[namespace]
	if labels == nil {
		labels = map[string]string{corev1.LabelMetadataName: namespace}
	}
	return c.Namespaces != nil && c.Namespaces.Matches(labels)
}

// addPlatform gives the contracts their shared costs and cloud costs.
func (r *run) addPlatform(contracts *month.Plain) {
	for i := range r.sharedCosts {
		c := &r.sharedCosts[i]
		for key := range r.pooled {
			if r.selects(c, key.namespace) {
				c.Selected = append(c.Selected, contract.SelectedNamespace{Name: key.namespace})
			}
		}
		if c.Namespaces != nil && len(c.Selected) == 0 {
			r.warnf("SharedCost %s: its pool is empty, because no selected namespace has unbilled usage with a rate", c.Name)
		}
	}
	contracts.SharedCosts = contract.NewSharedCosts(r.sharedCosts)
	contracts.Unbilled = r.pooledCost
	contracts.CloudBills = r.CloudBills
	for _, p := range r.payers.active {
		if factor := objects.CloudFactor(p.offering.Spec.Pricing); factor != 0 {
			contracts.CloudPayers = append(contracts.CloudPayers, cloudbill.Version{
				UID: p.version.UID, ID: p.id, ActivatedAt: p.Active().ActivatedAt, EndedAt: p.Active().DeactivatedAt, Namespaces: p.whole, FactorMilli: factor,
			})
		}
	}
	pooled := slices.ContainsFunc(r.sharedCosts, func(c contract.SharedCost) bool { return c.CloudCosts != nil })
	for _, part := range r.Period.Split(false) {
		if (pooled || len(contracts.CloudPayers) > 0) && len(r.CloudBills[part.Month()]) == 0 {
			r.warnf("the cloud costs of %s are left out, because --cloud-bill has no bill of that month", part.Month())
		}
	}
}

func (r *run) pooledCost(m bill.Month, namespaces []string) (sums bill.Sums, _ error) {
	exact := new(big.Rat)
	for _, namespace := range namespaces {
		if cost := r.pooled[namespaceMonth{namespace: namespace, month: m}]; cost != nil {
			exact.Add(exact, cost)
		}
	}
	micros, err := money.Floor(exact)
	if err != nil {
		return nil, err
	}
	err = sums.Add(r.catalog.book.Currency, bill.Micros(micros))
	return sums, err
}

// warnOfCloudCosts reports those that are not billed.
func (r *run) warnOfCloudCosts(settled []settlement.ContractResult) error {
	for i := range settled {
		record := &settled[i].Record
		unclaimed, err := record.Cloud.Cost(cloudbill.Unclaimed)
		if err != nil {
			return err
		}
		if record.CloudPool() != nil || len(r.Only) > 0 {
			continue
		}
		for _, currency := range slices.Sorted(maps.Keys(unclaimed)) {
			r.warnf("%s %s of the cloud costs of %s are not charged, because no Subscription with cloudCosts meters the namespace in their tag",
				unclaimed[currency].Decimal(), currency, record.Period.Month())
		}
	}
	return nil
}
