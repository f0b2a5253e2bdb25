package chargerun

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A subscriptionState holds the billing inputs of a Subscription and its progress
// through a run. A run holds many thousands, so it does not retain the object.
//
// Its record is its rows in the mirror.
type subscriptionState struct {
	uid              string    // The record's uid, which keys the charges.
	objectUID        types.UID // Differs from uid after a restore.
	key              types.NamespacedName
	resourceVersion  string
	generation       int64
	offering         ref.Key
	activeSince      time.Time         // See objects.ActiveSince.
	period           tick.ActivePeriod // The period to bill.
	statusPeriod     tick.ActivePeriod // The period in the status, which may differ after a restore.
	sources          sourcesDigest
	quantities       quantitiesDigest
	awaitingRelease  bool // Deleted, and still has our finalizer.
	finalizerRemoved bool // Deleted, and has only other finalizers.
	observed         observedStatus
	budget           *v1alpha1.Budget
	self             gate.Subscription // The input for resolving the start and end dates of its family.

	recordedRoot string                  // The compatibility root of a restored object's record.
	missing      *postgres.MissingRecord // Nil if the object exists.

	// Set by the loader.
	calculator        *charge.Calculator // Nil if no terms were resolved.
	offeringUID       string             // The Offering whose terms apply.
	offeringVersionID int64
	billedSpec        *v1alpha1.OfferingSpec
	expectedEnd       time.Time // When an end date deactivates it, or zero.
	versionID         int64
	declares          bool           // It has or had spec.quantities.
	windows           charge.Windows // The hours left to charge.
	releasable        bool           // This run releases it, unless it fails or changes.

	// Set by the writer.
	sourcesChecked bool
	unmatched      *postgres.UnmatchedSources // Nil if the check found none.

	// Set by the publisher.
	sums      *sums                // Nil if there are no charges this month.
	lastMonth *v1alpha1.MonthTotal // Initially the published value.

	budgetCondition    *metav1.Condition // Initially the published value.
	budgetOmitsAmounts bool              // Some amounts are not in the budget's currency.

	// Each of these blocks the release in this run.
	failure            error // The first error.
	parked             error // The first implausible charge.
	changedDuringLoad  bool  // Charging is deferred to the next run.
	changedAfterCharge bool  // The object no longer matches what was charged.
}

func newSubscriptionState(s *v1alpha1.Subscription) *subscriptionState {
	observed := observeStatus(s)
	return &subscriptionState{
		uid:              string(s.UID),
		objectUID:        s.UID,
		key:              types.NamespacedName{Namespace: s.Namespace, Name: s.Name},
		resourceVersion:  s.ResourceVersion,
		generation:       s.Generation,
		offering:         ref.Key{Namespace: s.Spec.OfferingRef.Namespace, Name: s.Spec.OfferingRef.Name},
		activeSince:      objects.ActiveSince(s),
		period:           periodFromStatus(s),
		statusPeriod:     periodFromStatus(s),
		sources:          digestSources(s.Spec.UsageSources),
		quantities:       digestQuantities(s.Spec.Quantities),
		awaitingRelease:  s.DeletionTimestamp != nil && slices.Contains(s.Finalizers, v1alpha1.SubscriptionFinalizer),
		finalizerRemoved: s.DeletionTimestamp != nil && !slices.Contains(s.Finalizers, v1alpha1.SubscriptionFinalizer),
		observed:         observed,
		budget:           s.Spec.Budget,
		self:             detached(objects.GateSubscription(s)),
		lastMonth:        s.Status.LastMonth,
		budgetCondition:  observed.budget,
	}
}

func periodFromStatus(s *v1alpha1.Subscription) tick.ActivePeriod {
	var period tick.ActivePeriod
	if t := s.Status.ActivatedAt; t != nil {
		period.ActivatedAt = t.UTC()
	}
	if t := s.Status.DeactivatedAt; t != nil {
		period.DeactivatedAt = t.UTC()
	}
	return period
}

// activated reports whether the Subscription was ever activated.
func (s *subscriptionState) activated() bool { return !s.period.ActivatedAt.IsZero() }

// chargeable reports whether the run writes further charges. It turns false at the
// first problem, so that the final hours have no gap.
func (s *subscriptionState) chargeable() bool {
	return s.calculator != nil && !s.incomplete()
}

// incomplete reports whether charges are left to be written by a later run.
func (s *subscriptionState) incomplete() bool {
	return s.failure != nil || s.parked != nil || s.changedDuringLoad
}

func (s *subscriptionState) fail(err error) {
	if s.failure == nil {
		s.failure = err
	}
}

// parkOrFail records a computation error. An implausible charge is parked for an
// administrator to review and does not fail the run.
func (s *subscriptionState) parkOrFail(err error) {
	if charge.IsParked(err) {
		if s.parked == nil {
			s.parked = err
		}
		return
	}
	s.fail(err)
}

const messageChanged = "The Subscription has changed since the run began, keeping finalizer"

// releaseInput returns the input of the checks that precede a release.
func (s *subscriptionState) releaseInput(run charge.Run) charge.FinalizerInput {
	d := charge.FinalizerInput{Run: run, ActivePeriod: s.period, Calculator: s.calculator}
	switch {
	case s.failure != nil:
		d.Failure = s.failure.Error()
	case s.parked != nil:
		d.Failure = s.parked.Error()
	case s.changedDuringLoad:
		d.Failure = messageChanged
	}
	return d
}

// newVersion builds a mirror row for a Subscription. The controller adds the
// namespace labels.
func newVersion(s *v1alpha1.Subscription, spec []byte, charged *subscriptionState) postgres.Subscription {
	v := postgres.Subscription{
		Object: postgres.Object{
			Namespace: s.Namespace, Name: s.Name, UID: charged.uid, Generation: s.Generation,
			Spec: spec, Labels: s.Labels, Annotations: s.Annotations,
		},
		OfferingNamespace: s.Spec.OfferingRef.Namespace,
		OfferingName:      s.Spec.OfferingRef.Name,
		OfferingUID:       charged.offeringUID,
		CompatibilityRoot: cmp.Or(charged.recordedRoot, s.Status.CompatibilityRoot),
		ActivatedAt:       charged.period.ActivatedAt,
		DeactivatedAt:     charged.period.DeactivatedAt,
	}
	if p := s.Spec.Parent; p != nil {
		v.ParentNamespace = p.SubscriptionRef.Namespace
		v.ParentName = p.SubscriptionRef.Name
	}
	return v
}

// matchesObject reports whether the live object has the active period, usage
// sources and quantities that the run loaded.
func (s *subscriptionState) matchesObject(live *v1alpha1.Subscription) bool {
	return equalPeriods(periodFromStatus(live), s.statusPeriod) && digestSources(live.Spec.UsageSources) == s.sources &&
		digestQuantities(live.Spec.Quantities) == s.quantities
}

// matchesRecord reports whether a mirror row has the active period and usage
// sources that the run bills.
func (s *subscriptionState) matchesRecord(row postgres.RecordedSubscription) bool {
	var period tick.ActivePeriod
	if row.ActivatedAt != nil {
		period.ActivatedAt = *row.ActivatedAt
	}
	if row.DeactivatedAt != nil {
		period.DeactivatedAt = *row.DeactivatedAt
	}
	var specSources []v1alpha1.UsageSource
	if json.Unmarshal(row.UsageSources, &specSources) != nil {
		return false
	}
	return equalPeriods(period, s.period) && digestSources(specSources) == s.sources
}

// hasUnrecordedEdit reports whether the object's quantities differ from the recorded ones.
func (s *subscriptionState) hasUnrecordedEdit(row postgres.RecordedSubscription) bool {
	var recorded []v1alpha1.Quantity
	if row.Quantities != nil && json.Unmarshal(row.Quantities, &recorded) != nil {
		return true
	}
	return s.missing == nil && digestQuantities(recorded) != s.quantities
}

// preferRecordedTimes replaces the times from the status with those in the mirror
// and reports whether they differ. They do if an object restored from a backup was
// activated or deactivated again before the database was reachable. The status
// times are immutable, so the controller cannot correct them.
func (s *subscriptionState) preferRecordedTimes(row postgres.RecordedSubscription) bool {
	if row.ActivatedAt != nil && !s.statusPeriod.ActivatedAt.IsZero() {
		s.period.ActivatedAt = row.ActivatedAt.UTC()
	}
	if row.DeactivatedAt != nil && !s.statusPeriod.DeactivatedAt.IsZero() {
		s.period.DeactivatedAt = row.DeactivatedAt.UTC()
	}
	return !equalPeriods(s.period, s.statusPeriod)
}

// describeMissingTime describes a time that the mirror row has and the billed
// period lacks. It returns "" if there is none.
func (s *subscriptionState) describeMissingTime(row postgres.RecordedSubscription) string {
	switch {
	case row.ActivatedAt != nil && !row.ActivatedAt.Equal(s.period.ActivatedAt):
		return "activation time " + row.ActivatedAt.UTC().Format(time.RFC3339)
	case row.DeactivatedAt != nil && !row.DeactivatedAt.Equal(s.period.DeactivatedAt):
		return "deactivation time " + row.DeactivatedAt.UTC().Format(time.RFC3339)
	}
	return ""
}

func equalPeriods(a, b tick.ActivePeriod) bool {
	return a.ActivatedAt.Equal(b.ActivatedAt) && a.DeactivatedAt.Equal(b.DeactivatedAt)
}

// record adds the Subscription and its versions to a computed row.
func (s *subscriptionState) record(row charge.Row) postgres.Charge {
	return postgres.Charge{Row: row, UID: s.uid, SubscriptionVersionID: s.versionID, OfferingVersionID: s.offeringVersionID}
}
