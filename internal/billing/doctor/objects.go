package doctor

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

const (
	// finalizationDelay is how long the collectors may wait for an hour's usage.
	finalizationDelay = 4 * time.Hour

	// reconcileDelay is how long a running controller may take to notice a change.
	reconcileDelay = 10 * time.Minute
)

func (c *checker) priceBook(ctx context.Context) Check {
	var books v1alpha1.PriceBookList
	if err := c.Cluster.List(ctx, &books); err != nil {
		return unreadable(err)
	}
	active := slices.DeleteFunc(books.Items, func(b v1alpha1.PriceBook) bool { return !b.Status.Active })
	if len(active) != 1 {
		return newCheck(Fail, "Annotate one valid PriceBook with "+v1alpha1.AnnotationActive+"=true, and check that the controller runs.",
			"%d PriceBooks are active; usage rates and the currency of fees need exactly one", len(active))
	}
	book := &active[0]
	if book.Status.Ready != "True" {
		return newCheck(Warn, "Fix the error in its Ready condition. Its last valid rates still apply.", "%s is active but not ready", client.ObjectKeyFromObject(book))
	}
	if book.Spec.Example {
		return newCheck(Warn, "Create a PriceBook with your prices, which takes over, and re-rate the hours before it.",
			"%s is active, and has example prices, on which no month closes", client.ObjectKeyFromObject(book))
	}
	return newCheck(OK, "", "%s is active, in %s", client.ObjectKeyFromObject(book), book.Spec.Currency)
}

func (c *checker) costJobs(ctx context.Context) Check {
	var jobs v1alpha1.CostJobList
	if err := c.Cluster.List(ctx, &jobs); err != nil {
		return unreadable(err)
	}
	var faults []string
	var charges, allocations, meters, idle bool
	for _, job := range jobs.Items {
		if job.DeletionTimestamp != nil {
			continue
		}
		switch {
		case objects.CollectsCharges(&job):
			charges = true
		case job.Spec.Type == v1alpha1.CostJobTypeCustomMeterCollection:
			meters = true
		case objects.QueriesOpenCost(&job):
			allocations = true
		}
		idle = idle || objects.CollectsIdle(&job)
		if fault := c.costJobFault(&job); fault != "" {
			faults = append(faults, fmt.Sprintf("%s %s", client.ObjectKeyFromObject(&job), fault))
		}
	}
	switch {
	case !charges:
		return newCheck(Fail, "Create a CostJob of type SubscriptionChargeCollection.", "no CostJob charges Subscriptions")
	case len(faults) > 0:
		return newCheck(Fail, "Run kubectl describe costjob for its events and execution history.", "%s", abridge(faults))
	}
	return c.collectors(ctx, allocations, meters, idle)
}

// collectors checks that all usage has a CostJob, given the kinds that exist.
func (c *checker) collectors(ctx context.Context, allocations, meters, idle bool) Check {
	needs := c.readNeeds(ctx)
	switch {
	case !meters && len(needs.measured) > 0:
		return newCheck(Fail, "Create a CostJob of type CustomMeterCollection.", "no CostJob collects the CustomMeters %s", abridge(needs.measured))
	case !allocations && len(needs.builtIn) > 0:
		return newCheck(Warn, "With OpenCost, create a CostJob of type ResourceCostCollection. "+
			"Without it, move their Subscriptions to an Offering with customMeters, and delete these Offerings.",
			"no CostJob collects usage from OpenCost for the built-in meters of the Offerings %s", abridge(needs.builtIn))
	case !idle && len(needs.sharingIdle) > 0:
		return newCheck(Warn, "Set collectIdle on the ResourceCostCollection CostJob.", "no CostJob collects the idle cost shared by %s", abridge(needs.sharingIdle))
	case needs.custom || !allocations:
		return newCheck(OK, "", "the collectors are on schedule")
	}
	return newCheck(OK, "", "both collectors are on schedule")
}

// collectionNeeds says which usage an installation bills.
type collectionNeeds struct {
	custom      bool     // A CustomMeter exists.
	builtIn     []string // The Offerings with a built-in meter.
	measured    []string // The CustomMeters that Prometheus measures.
	sharingIdle []string // The Offerings that share idle cost.
}

// readNeeds ignores the kinds that cannot be listed.
func (c *checker) readNeeds(ctx context.Context) (needs collectionNeeds) {
	var offerings v1alpha1.OfferingList
	_ = c.Cluster.List(ctx, &offerings)
	for _, o := range offerings.Items {
		terms, _ := objects.Terms(o.Spec.Pricing)
		if len(terms.Meters) > 0 {
			needs.builtIn = append(needs.builtIn, client.ObjectKeyFromObject(&o).String())
		}
		if terms.ShareIdle {
			needs.sharingIdle = append(needs.sharingIdle, client.ObjectKeyFromObject(&o).String())
		}
	}
	var meters v1alpha1.CustomMeterList
	_ = c.Cluster.List(ctx, &meters)
	for _, m := range meters.Items {
		needs.custom = true
		if m.Spec.Prometheus != nil {
			needs.measured = append(needs.measured, m.Name)
		}
	}
	return needs
}

// costJobFault returns what is wrong with a CostJob, or "".
func (c *checker) costJobFault(job *v1alpha1.CostJob) string {
	since := job.CreationTimestamp.Add(c.ClockOffset)
	if last := job.Status.LastSuccessfulExecutionTime; last != nil {
		since = last.Time
	}
	switch last := job.Status.LastExecutionStatus; {
	case meta.IsStatusConditionFalse(job.Status.Conditions, v1alpha1.TypeReady):
		return "is not ready: " + meta.FindStatusCondition(job.Status.Conditions, v1alpha1.TypeReady).Message
	case meta.IsStatusConditionFalse(job.Status.Conditions, v1alpha1.TypeMonthClosed):
		return "cannot close a month (" + string(job.GetCondition(v1alpha1.TypeMonthClosed).Reason) + ")"
	case job.GetCondition(v1alpha1.TypeDelivered).Reason == v1alpha1.ReasonDeliveryFailed:
		return "has failed deliveries"
	case job.GetCondition(typeCloudCostsImported).Reason == reasonExportRefused:
		return "has refused an export of its cloud's bill"
	case last == v1alpha1.ExecutionStatusFailed || last == v1alpha1.ExecutionStatusError:
		return "failed in its last run"
	case c.Now.Sub(since) > 2*objects.Interval(job)+time.Hour:
		return "has not succeeded since " + since.UTC().Format(time.RFC3339)
	}
	return ""
}

// parked finds Subscriptions whose charges are withheld as implausible.
func (c *checker) parked(context.Context) Check {
	all, err := c.subscriptions()
	if err != nil {
		return unreadable(err)
	}
	var parked []string
	for _, s := range all {
		if meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.TypeChargesParked) {
			parked = append(parked, s.Namespace+"/"+s.Name)
		}
	}
	if len(parked) > 0 {
		return newCheck(Fail, "Read the ChargesParked condition. If the amount is right, raise MAX_CHARGE_MICROS.", "implausible charges are withheld for %s", abridge(parked))
	}
	return newCheck(OK, "", "no charges are withheld")
}

// stuckDeletions finds deleted Subscriptions that keep their finalizer for too long. It
// normally stays until their last hour is charged and minPeriods has passed.
func (c *checker) stuckDeletions(ctx context.Context) Check {
	all, err := c.subscriptions()
	if err != nil {
		return unreadable(err)
	}
	var (
		jobs      v1alpha1.CostJobList
		offerings v1alpha1.OfferingList
	)
	for _, list := range []client.ObjectList{&jobs, &offerings} {
		if err := c.Cluster.List(ctx, list); err != nil {
			return unreadable(err)
		}
	}
	// A deletion is stuck once the usage is final and every collector has had time to run.
	due := c.Now.Add(-finalizationDelay)
	for _, job := range jobs.Items {
		if job.Spec.Type != v1alpha1.CostJobTypeMonthClose && job.Spec.Type != v1alpha1.CostJobTypeCloudCostCollection {
			due = due.Add(-objects.Interval(&job))
		}
	}
	var stuck []string
	for _, s := range all {
		if s.DeletionTimestamp == nil || !slices.Contains(s.Finalizers, v1alpha1.SubscriptionFinalizer) {
			continue
		}
		deleted := s.DeletionTimestamp.Add(c.ClockOffset)
		unnoticed := s.Status.DeactivatedAt == nil && c.Now.Sub(deleted) > reconcileDelay
		if unnoticed || deleted.Before(due) && minPeriodsPassed(&s, offerings.Items, due) {
			stuck = append(stuck, s.Namespace+"/"+s.Name)
		}
	}
	if len(stuck) > 0 {
		return newCheck(Warn, "Read the Deleting condition, and check that the controller and the collectors run.", "the deletion is overdue for %s", abridge(stuck))
	}
	return newCheck(OK, "", "no deletion is overdue")
}

// minPeriodsPassed reports whether the Offering's minPeriods allowed a removal at t.
func minPeriodsPassed(s *v1alpha1.Subscription, offerings []v1alpha1.Offering, t time.Time) bool {
	i := slices.IndexFunc(offerings, func(o v1alpha1.Offering) bool {
		return o.Namespace == s.Spec.OfferingRef.Namespace && o.Name == s.Spec.OfferingRef.Name
	})
	if i < 0 || s.Status.ActivatedAt == nil {
		return true
	}
	terms, err := objects.Terms(offerings[i].Spec.Pricing)
	return err != nil || terms.Fee == nil || terms.Fee.Apply(tick.ActivePeriod{ActivatedAt: s.Status.ActivatedAt.Time}).MinPeriodsPassed(t)
}
