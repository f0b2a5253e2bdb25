package contract

import (
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
	"github.com/provider-finops/provider-finops/internal/core/billing/pool"
)

// A Platform holds a month's cloud costs and shared costs, of the whole cluster.
type Platform struct {
	Cloud  *cloudbill.Record `json:"cloud,omitempty"`  // Nil if the month has no cloud bill.
	Shared []pool.Pool       `json:"shared,omitempty"` // Ordered by name.
}

// CloudPool returns the pool that takes the cloud costs that no Subscription pays, or nil.
func (p Platform) CloudPool() *pool.Pool {
	i := slices.IndexFunc(p.Shared, func(each pool.Pool) bool { return each.Content == pool.CloudCosts })
	if i < 0 {
		return nil
	}
	return &p.Shared[i]
}

// PoolOf returns the pool whose recipients pay the unbilled usage of a namespace, or nil.
func (p Platform) PoolOf(namespace string) *pool.Pool {
	for i := range p.Shared {
		if each := &p.Shared[i]; len(each.Recipients) > 0 && slices.Contains(each.Namespaces, namespace) {
			return each
		}
	}
	return nil
}

// WithCloud returns a copy that has the cloud costs, also in their pool. The only error is
// [money.ErrOverflow].
func (p Platform) WithCloud(cloud *cloudbill.Record) (_ Platform, err error) {
	p.Cloud = cloud
	p.Shared = slices.Clone(p.Shared)
	rest := p.CloudPool()
	if rest == nil {
		return p, nil
	}
	if rest.Total, err = cloud.Cost(cloudbill.Unclaimed); err != nil {
		return p, err
	}
	rest.Expected, err = cloud.Expected(cloudbill.Unclaimed)
	return p, err
}

// Forecast returns a copy with the amounts that are expected at the end of an open month.
func (p Platform) Forecast() Platform {
	p.Cloud = p.Cloud.Forecast()
	p.Shared = slices.Clone(p.Shared)
	for i := range p.Shared {
		p.Shared[i].Total = p.Shared[i].Expected
	}
	return p
}

// Prorated returns a copy whose fixed pools have a part of their amounts.
func (p Platform) Prorated(part func(bill.Micros) bill.Micros) Platform {
	p.Shared = slices.Clone(p.Shared)
	for i := range p.Shared {
		each := &p.Shared[i]
		if each.Content != pool.FixedAmount {
			continue
		}
		whole := each.Total
		each.Total = bill.Sums{}
		for currency, amount := range whole {
			each.Total[currency] = part(amount)
		}
	}
	return p
}

// Payers returns the uids of the Subscriptions that pay a cloud cost or a share. They can repeat.
func (p Platform) Payers() (uids []string) {
	for _, item := range p.Cloud.Of(cloudbill.Billed) {
		uids = append(uids, item.UID)
	}
	for i := range p.Shared {
		for _, r := range p.Shared[i].Recipients {
			for _, payer := range r.Payers {
				uids = append(uids, payer.UID)
			}
		}
	}
	return uids
}

// DisplayName returns that of the pool with a name, or "".
func (p Platform) DisplayName(name string) string {
	if i := slices.IndexFunc(p.Shared, func(each pool.Pool) bool { return each.Name == name }); i >= 0 {
		return p.Shared[i].DisplayName
	}
	return ""
}
