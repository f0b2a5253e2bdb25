package chargerun

import (
	"crypto/sha256"
	"encoding/json"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
)

const (
	messageFromDB         = "Status.Costs resolved from DBCostSummary"
	messageFromCalculator = "Status.Costs resolved from calculator"
	messagePlausible      = "the parked charges have been written"
)

// A collectorStatus holds the status fields that the collector owns. These are the costs
// and the conditions CostsResolved, ChargesParked (a charge is withheld as implausibly
// large), UsageUnmatched (a usage source selects no workload) and BudgetExceeded.
type collectorStatus struct {
	Costs     []v1alpha1.CostBucket `json:"costs"`
	LastMonth *v1alpha1.MonthTotal  `json:"lastMonth"`
	Resolved  *metav1.Condition     `json:"resolved"`
	Parked    *metav1.Condition     `json:"parked"`
	Unmatched *metav1.Condition     `json:"unmatched"`
	Budget    *metav1.Condition     `json:"budget"`
}

// An observedStatus is a compact form of the collectorStatus on the object. It is
// enough to detect a change and to preserve transition times.
type observedStatus struct {
	digest     [sha256.Size]byte
	emptyMonth time.Time // The start of the month bucket, if all buckets are empty.
	lastMonth  *v1alpha1.MonthTotal
	resolved   transition
	parked     transition

	parkedCondition *metav1.Condition // Nil if the object has none.
	unmatched       *metav1.Condition // Nil if the object has none.
	budget          *metav1.Condition // Nil if the object has none.
}

// A transition is the status and lastTransitionTime of a condition.
type transition struct {
	status metav1.ConditionStatus // Empty if there is no such condition.
	at     metav1.Time
}

func observeStatus(s *v1alpha1.Subscription) observedStatus {
	cs := collectorStatus{
		Costs:     s.Status.Costs,
		LastMonth: s.Status.LastMonth,
		Resolved:  meta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeCostsResolved),
		Parked:    meta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeChargesParked),
		Unmatched: meta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeUsageUnmatched),
		Budget:    meta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeBudgetExceeded),
	}
	return observedStatus{
		digest: cs.digest(), emptyMonth: emptyMonth(s.Status.Costs), unmatched: cs.Unmatched.DeepCopy(), lastMonth: cs.LastMonth,
		resolved: transitionOf(cs.Resolved), parked: transitionOf(cs.Parked), parkedCondition: cs.Parked.DeepCopy(), budget: cs.Budget.DeepCopy(),
	}
}

// emptyMonth returns the start of the month bucket if all buckets are empty, and
// the zero time otherwise.
func emptyMonth(costs []v1alpha1.CostBucket) time.Time {
	var month time.Time
	for _, b := range costs {
		if b.Current != 0 || b.Projected != 0 || len(b.Breakdown) > 0 {
			return time.Time{}
		}
		if b.Granularity == v1alpha1.CostGranularity(charge.Month) {
			month = b.Start.UTC()
		}
	}
	return month
}

// statusIsFinal reports whether a further status write would only move the dates of the cost
// buckets. That is the case once the status shows empty buckets for a month after billing ended,
// last month's total and the current budget condition, which orphaned children can still change.
func (s *subscriptionState) statusIsFinal() bool {
	return s.chargeable() && !s.observed.emptyMonth.IsZero() && s.calculator.EndedBy(s.observed.emptyMonth) && s.observed.parked.status != metav1.ConditionTrue &&
		!s.hasNewTotal() && equality.Semantic.DeepEqual(s.budgetCondition, s.observed.budget)
}

func transitionOf(c *metav1.Condition) transition {
	if c == nil {
		return transition{}
	}
	return transition{status: c.Status, at: c.LastTransitionTime}
}

// withTime sets the lastTransitionTime of c, keeping the old one if the status is unchanged.
func (t transition) withTime(c metav1.Condition, now time.Time) *metav1.Condition {
	c.LastTransitionTime = metav1.NewTime(now.Truncate(time.Second))
	if c.Status == t.status {
		c.LastTransitionTime = t.at
	}
	return &c
}

func (cs collectorStatus) digest() [sha256.Size]byte {
	text, err := json.Marshal(cs)
	if err != nil {
		panic(err) // These types always marshal.
	}
	return sha256.Sum256(text)
}

// applyPatch returns the server-side apply patch for the status. The resourceVersion
// keeps it from reaching a new object with the same name.
func (cs collectorStatus) applyPatch(s *subscriptionState) (client.Patch, error) {
	var conditions []metav1.Condition
	for _, c := range []*metav1.Condition{cs.Resolved, cs.Parked, cs.Unmatched, cs.Budget} {
		if c != nil {
			conditions = append(conditions, *c)
		}
	}
	type status struct {
		Costs      []v1alpha1.CostBucket `json:"costs,omitempty"`
		LastMonth  *v1alpha1.MonthTotal  `json:"lastMonth,omitempty"`
		Conditions []metav1.Condition    `json:"conditions,omitempty"`
	}
	body, err := json.Marshal(struct {
		*metav1.PartialObjectMetadata

		Status status `json:"status"`
	}{s.metadata(), status{cs.Costs, cs.LastMonth, conditions}})
	if err != nil {
		return nil, err
	}
	return client.RawPatch(types.ApplyPatchType, body), nil
}

// metadata identifies the object at the resourceVersion that the run last saw.
func (s *subscriptionState) metadata() *metav1.PartialObjectMetadata {
	object := &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Namespace: s.key.Namespace, Name: s.key.Name, ResourceVersion: s.resourceVersion}}
	object.SetGroupVersionKind(v1alpha1.SubscriptionGroupVersionKind)
	return object
}

// desiredStatus returns the status to publish, or false to keep the existing one.
func (p publisher) desiredStatus(s *subscriptionState, haveSums bool) (collectorStatus, bool) {
	if s.calculator == nil {
		return collectorStatus{}, false
	}
	var buckets []charge.Bucket
	var err error
	reason := v1alpha1.ReasonFromDB
	message := messageFromDB
	switch {
	case !haveSums:
		reason = v1alpha1.ReasonFromCalculator
		message = messageFromCalculator
		buckets, err = s.calculator.FromTerms(p.pinned)
	case s.sums == nil:
		buckets, err = s.calculator.FromRecorded(p.pinned, nil)
	case s.sums.err != nil:
		err = s.sums.err
	default:
		message += s.sums.currency.String()
		buckets, err = s.calculator.FromRecorded(p.pinned, s.sums.totals)
	}
	if err != nil {
		s.parkOrFail(err)
	}

	status := collectorStatus{LastMonth: s.lastMonth, Unmatched: s.unmatchedCondition(p.db.now), Budget: s.budgetCondition}
	switch {
	case s.parked != nil:
		status.Parked = s.observed.parked.withTime(s.withGeneration(v1alpha1.ChargesParked(s.parked.Error())), p.db.now)
	case s.failure != nil: // Only a successful charge clears the condition.
		status.Parked = s.observed.parkedCondition
	case s.observed.parked.status != "":
		status.Parked = s.observed.parked.withTime(s.withGeneration(v1alpha1.ChargesPlausible(messagePlausible)), p.db.now)
	}
	if err != nil {
		return status, s.parked != nil // Omit costs that could not be computed.
	}
	status.Costs = costsOf(buckets)
	status.Resolved = s.observed.resolved.withTime(s.withGeneration(v1alpha1.CostsResolved(reason, message)), p.db.now)
	return status, true
}

// withGeneration sets the observedGeneration of c to the generation that was charged.
func (s *subscriptionState) withGeneration(c metav1.Condition) metav1.Condition {
	c.ObservedGeneration = s.generation
	return c
}

func costsOf(buckets []charge.Bucket) []v1alpha1.CostBucket {
	costs := make([]v1alpha1.CostBucket, 0, len(buckets))
	for _, b := range buckets {
		cost := v1alpha1.CostBucket{
			Granularity:  v1alpha1.CostGranularity(b.Granularity),
			Start:        metav1.NewTime(b.Start),
			EndExclusive: metav1.NewTime(b.End),
			Current:      int64(b.Current),
			Projected:    int64(b.Projected),
		}
		for _, share := range b.Breakdown {
			cost.Breakdown = append(cost.Breakdown, v1alpha1.CostMetric{
				Name: v1alpha1.MeterName(share.Source), Current: int64(share.Current), Projected: int64(share.Projected),
			})
		}
		costs = append(costs, cost)
	}
	return costs
}
