package doctor

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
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

func (c *checker) readLeaks(ctx context.Context) (summary unbilled.Summary, err error) {
	end := hour.Of(c.Now)
	err = c.Store.Read(ctx, store.Scope{}, func(s *store.Snapshot) error {
		summary, err = unbilled.Summarize(ctx, s, bill.Period{From: end.AddDate(0, 0, -7), To: end}, c.Now)
		return err
	})
	return summary, err
}

func (c *checker) unclaimedUsage(context.Context) Check {
	summary, err := c.leaks()
	if err != nil {
		return unreadable(err)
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
	summary, err := c.leaks()
	if err != nil {
		return unreadable(err)
	}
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
	offerings := map[v1alpha1.ObjectReference]*v1alpha1.Offering{}
	for i, o := range list.Items {
		offerings[v1alpha1.ObjectReference{Namespace: o.Namespace, Name: o.Name}] = &list.Items[i]
	}
	byCause := map[string][]string{}
	for _, s := range all {
		if cause := c.billingFault(&s, offerings[s.Spec.OfferingRef]); cause != "" {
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

// billingFault returns why a Subscription cannot bill, or "". offering is nil if it does not exist.
func (c *checker) billingFault(s *v1alpha1.Subscription, offering *v1alpha1.Offering) string {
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
	case lacks(warning.ReasonNoUsageSources):
		return "the Offering has meters, but there are no usageSources"
	case lacks(warning.ReasonNoQuantity), lacks(warning.ReasonQuantityIgnored):
		return "quantities do not match the Offering's declared meters"
	case meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.TypeUsageUnmatched), slices.ContainsFunc(objects.SubscriptionWarnings(s), invalid):
		return "a usage source matches nothing"
	}
	return ""
}
