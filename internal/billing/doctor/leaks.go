package doctor

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

const (
	// The shares of a meter's usage that may be unbilled without a warning: in all, since
	// system workloads have no Subscription, and although a Subscription selects it.
	maxUnclaimed = 0.5
	maxSelected  = 0.1

	// activationDelay is how long a Subscription may wait for its parent or target.
	activationDelay = time.Hour

	listUnbilled = "Run kubectl finops unbilled --database"
)

// leakSummaries cover the last seven days.
type leakSummaries struct {
	all unbilled.Summary

	// sinceStart omits the hours that began before the cluster's first activation. The collectors
	// store them whole, although no Subscription could have paid for their start.
	sinceStart unbilled.Summary
}

func (c *checker) readLeaks(ctx context.Context) (leaks leakSummaries, err error) {
	end := hour.Of(c.Now)
	week := bill.Period{From: end.AddDate(0, 0, -7), To: end}
	err = c.Store.Read(ctx, store.Scope{}, func(s *store.Snapshot) error {
		if leaks.all, err = unbilled.Summarize(ctx, s, week, c.Now); err != nil {
			return err
		}
		first, err := postgres.One[time.Time](ctx, s.Tx, s.Query("the first activation",
			"SELECT coalesce(min(activated_at), @from) FROM subscriptions WHERE cluster_id = @cluster_id", pgx.NamedArgs{"from": week.From}))
		if err != nil {
			return err
		}
		switch start := hour.Of(first.Add(hour.Length - time.Nanosecond)); {
		case !start.After(week.From):
			leaks.sinceStart = leaks.all
		case start.Before(end):
			leaks.sinceStart, err = unbilled.Summarize(ctx, s, bill.Period{From: start, To: end}, c.Now)
		}
		return err
	})
	return leaks, err
}

func (c *checker) unclaimedUsage(context.Context) Check {
	leaks, err := c.leaks()
	if err != nil {
		return unreadable(err)
	}
	summary := leaks.sinceStart
	if summary.Hours+summary.Unchecked == 0 && leaks.all.Hours > 0 {
		return newCheck(OK, "", "no full hour since the first activation is final yet")
	}
	var serious, shares []string
	for _, f := range summary.Findings {
		switch {
		case f.Kind == unbilled.Doubled:
		case f.Kind == unbilled.Unrated || !f.Free() && (f.Share > maxUnclaimed || f.SelectedShare > maxSelected):
			serious = append(serious, f.String())
		default:
			shares = append(shares, fmt.Sprintf("%s %.3g%%", f.Meter, 100*f.Share))
		}
	}
	if len(shares) > 0 {
		shares = []string{"billed to no Subscription: " + strings.Join(shares, ", ")}
	}
	switch {
	case len(serious) > 0:
		return leakCheck(summary, Warn, listUnbilled+", then add the missing usageSources, meters or rates.", append(serious, shares...)...)
	case len(shares) > 0:
		return leakCheck(summary, OK, "", shares...)
	}
	return leakCheck(summary, OK, "", "all usage is billed")
}

func (c *checker) doubleBilling(context.Context) Check {
	leaks, err := c.leaks()
	if err != nil {
		return unreadable(err)
	}
	summary := leaks.all
	var doubled []string
	for _, f := range summary.Findings {
		if f.Kind == unbilled.Doubled {
			doubled = append(doubled, f.String())
		}
	}
	if len(doubled) > 0 {
		return leakCheck(summary, Warn, listUnbilled+", narrow the usageSources, and credit the excess with adjust.", doubled...)
	}
	return leakCheck(summary, OK, "", "no usage is billed twice")
}

// leakCheck returns a Check with the given texts, and says how many hours they are based on.
func leakCheck(summary unbilled.Summary, status Status, remedy string, texts ...string) Check {
	if summary.Unchecked > 0 {
		texts = append(texts, fmt.Sprintf("%d more hours were not checked", summary.Unchecked))
	} else if summary.Hours == 0 {
		return newCheck(OK, "", "no usage was metered in the last 7 days")
	}
	return newCheck(status, remedy, "in %d final hours of the last 7 days, %s", summary.Hours, strings.Join(texts, "; "))
}

// cannotBill names the Subscriptions that charge nothing, or not the usage they are meant to.
func (c *checker) cannotBill(ctx context.Context) Check {
	all, err := c.subscriptions()
	if err != nil {
		return unreadable(err)
	}
	var list v1alpha1.OfferingList
	if err := c.Cluster.List(ctx, &list); err != nil {
		return unreadable(err)
	}
	withoutOpenCost := c.withoutOpenCost(ctx)
	offerings := map[v1alpha1.ObjectReference]*v1alpha1.Offering{}
	for i, o := range list.Items {
		offerings[v1alpha1.ObjectReference{Namespace: o.Namespace, Name: o.Name}] = &list.Items[i]
	}
	byCause := map[string][]string{}
	for _, s := range all {
		if cause := c.billingFault(&s, offerings[s.Spec.OfferingRef], withoutOpenCost); cause != "" {
			byCause[cause] = append(byCause[cause], s.Namespace+"/"+s.Name)
		}
	}
	if len(byCause) == 0 {
		return newCheck(OK, "", "every Subscription can be billed")
	}
	var texts []string
	for _, cause := range slices.Sorted(maps.Keys(byCause)) {
		texts = append(texts, cause+": "+unbilled.Abridge(byCause[cause], maxNamed))
	}
	return newCheck(Warn, "Run kubectl describe on each Subscription, and correct its offeringRef, usageSources or quantities.", "%s", strings.Join(texts, "; "))
}

// withoutOpenCost reports whether charges are collected, but not OpenCost's usage. It is false if
// the CostJobs cannot be listed.
func (c *checker) withoutOpenCost(ctx context.Context) bool {
	var jobs v1alpha1.CostJobList
	_ = c.Cluster.List(ctx, &jobs)
	var charges, allocations bool
	for _, job := range jobs.Items {
		charges = charges || objects.CollectsCharges(&job)
		allocations = allocations || objects.QueriesOpenCost(&job)
	}
	return charges && !allocations
}

// billingFault returns why a Subscription cannot bill, or "". offering is nil if it does not exist.
func (c *checker) billingFault(s *v1alpha1.Subscription, offering *v1alpha1.Offering, withoutOpenCost bool) string {
	waiting := s.Status.ActivatedAt == nil
	invalid := func(w warning.Warning) bool { return w.Reason == warning.ReasonInvalidUsageSource }
	lacks := func(r warning.Reason) bool {
		return offering != nil && slices.ContainsFunc(objects.MeterWarnings(s, offering), func(w warning.Warning) bool { return w.Reason == r })
	}
	switch {
	case s.Status.DeactivatedAt != nil || s.DeletionTimestamp != nil:
		return ""
	case waiting && offering == nil:
		return "Offering " + s.Spec.OfferingRef.String() + " does not exist"
	case waiting && c.Now.Sub(s.CreationTimestamp.Add(c.ClockOffset)) > activationDelay && c.Now.Sub(objects.GateSubscription(s).AwaitedStart) > activationDelay:
		if ready := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeReady); ready != nil {
			return "not activated (" + ready.Reason + ")"
		}
		return "not activated"
	case withoutOpenCost && offering != nil && len(offering.Spec.Pricing.ResourcePricing) > 0:
		return "the built-in meters of Offering " + s.Spec.OfferingRef.String() + " need OpenCost"
	case lacks(warning.ReasonNoUsageSources):
		return "the Offering has meters, but there are no usageSources"
	case lacks(warning.ReasonNoWholeNamespace):
		return "the Offering has cloudCosts, but usageSources selects no whole namespace"
	case lacks(warning.ReasonNoQuantity), lacks(warning.ReasonQuantityIgnored):
		return "quantities do not match the Offering's declared meters"
	case meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.TypeUsageUnmatched), slices.ContainsFunc(objects.SubscriptionWarnings(s), invalid):
		return "a usage source matches nothing"
	}
	return ""
}
