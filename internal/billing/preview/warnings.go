package preview

import (
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// warnOfPayers reports the Offerings, Subscriptions and namespaces that are not priced in full.
func (r *run) warnOfPayers() {
	p := &r.payers
	used := map[ref.Key]bool{}
	for i := range p.members {
		used[p.members[i].Offering] = true
	}
	offerings := remarks{}
	for key, o := range r.catalog.offerings {
		switch {
		case o.readyAt.IsZero():
			offerings.add(key.String(), "not ready: "+o.blocked)
		case o.readyAt.After(r.Period.From):
			offerings.add(key.String(), "not ready before "+o.readyAt.Format(time.RFC3339)+": "+o.blocked)
		case !used[key] && key.Name != impliedName:
			offerings.add(key.String(), "not priced, because there is no Subscription")
		}
		if used[key] && len(o.terms.Meters) > 0 {
			offerings.add(key.String(), "the usage in resourcePricing is left out, because OpenCost measures it; use customMeters to preview usage")
		}
		if used[key] && o.terms.ShareIdle {
			offerings.add(key.String(), "the share of idle cost is left out, because OpenCost measures it")
		}
	}
	r.warnOf("Offering", offerings)
	r.warnOf("Subscription", p.remarks)
	if len(p.unlabeled) > 0 && r.usesLabels() {
		for _, name := range p.unlabeled {
			p.skipped.add(name, "not found in the cluster or the manifests, so the preview assumes no labels")
		}
	}
	for _, name := range r.Only {
		if !slices.ContainsFunc(p.active, func(each *payer) bool { return each.version.Namespace == name }) {
			p.skipped.add(name, "nothing is shown, because no Subscription in it is active in the period")
		}
	}
	r.warnOf("namespace", p.skipped)
}

// warnOfRates reports the rates of meters that do not exist. The example prices have one for each
// shipped meter, whether it is used or not.
func (r *run) warnOfRates() {
	c := &r.catalog
	if c.example {
		return
	}
	var unknown []string
	for _, book := range c.books {
		for _, rate := range book.Custom {
			if _, exists := c.meters[rate.Meter]; !exists {
				unknown = append(unknown, string(rate.Meter))
			}
		}
	}
	if len(unknown) > 0 {
		r.warnf("PriceBook %s: the rates for %s price nothing, because there is no such CustomMeter; the shipped meters apply only if -f has none", c.book.Key, abridge(unknown))
	}
}

// usesLabels reports whether the labels of namespaces can change the result.
func (q *Request) usesLabels() bool {
	selective := func(s v1alpha1.SubscriptionSet) bool { return s.Spec.NamespaceSelector.Size() > 0 }
	return len(q.Manifests.Accounts)+len(q.Manifests.SharedCosts) > 0 || slices.ContainsFunc(q.Manifests.Sets, selective) ||
		slices.Contains(q.By, bill.ByTenant) || len(bill.LabelNames(q.By, bill.ByNamespaceLabel)) > 0
}

// NeedsNamespaces reports whether the cluster's namespaces can change the result.
func (q *Request) NeedsNamespaces() bool { return len(q.Manifests.Sets) > 0 || q.usesLabels() }
