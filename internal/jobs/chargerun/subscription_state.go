package chargerun

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/convert"
	"github.com/provider-finops/provider-finops/internal/finops/charge"
	"github.com/provider-finops/provider-finops/internal/finops/ref"
	"github.com/provider-finops/provider-finops/internal/finops/tick"
)

// A subscriptionState is a Subscription as a run knows it: what its bill depends on, how
// far it is settled, and what came of it. There may be many thousands, so it
// holds no more than that of the object.
type subscriptionState struct {
	uid              string    // Of the record, which keys the charges.
	objectUID        types.UID // Differs from uid after a restore.
	key              types.NamespacedName
	resourceVersion  string
	generation       int64
	offering         ref.Key
	activeSince      time.Time // See convert.SoldAt.
	period           tick.Life // What it is charged by.
	statusPeriod     tick.Life // What the object says.
	sources          sourcesDigest
	awaitingRelease  bool
	finalizerRemoved bool // It was deleted, and no run holds it any more.
	observed         observedStatus

	recordedRoot string                  // The compatibility root of a restored object's record.
	missing      *postgres.MissingRecord // Nil if the object exists.

	bill              *charge.Bill // Nil until the terms are known.
	offeringUID       string       // Whose terms they are.
	offeringVersionID int64
	versionID         int64
	windows           charge.Windows

	// releasable says that the run lets it go unless something comes between, so
	// that the hour in progress has nothing for it.
	releasable bool

	sourcesChecked bool
	unmatched      *postgres.UnmatchedSources // Nil if the check found none.

	sums *sums // Nil if it has no rows in the month.

	failure            error // What was recorded against it. The first failure stands.
	parked             error // Which charge is held back.
	changedAfterCharge bool  // The object is no longer what was charged.

	// changedDuringLoad says that it has changed since the run began to read, so that it is
	// left to the next one.
	changedDuringLoad bool
}

// newSubscriptionState takes from an object what a run needs of it.
func newSubscriptionState(s *v1alpha1.Subscription) *subscriptionState {
	sub := &subscriptionState{
		uid:              string(s.UID),
		objectUID:        s.UID,
		key:              types.NamespacedName{Namespace: s.Namespace, Name: s.Name},
		resourceVersion:  s.ResourceVersion,
		generation:       s.Generation,
		offering:         ref.Key{Namespace: s.Spec.OfferingRef.Namespace, Name: s.Spec.OfferingRef.Name},
		activeSince:      convert.SoldAt(s),
		period:           periodFromStatus(s),
		statusPeriod:     periodFromStatus(s),
		sources:          digestSources(s.Spec.UsageSources),
		awaitingRelease:  s.DeletionTimestamp != nil && slices.Contains(s.Finalizers, v1alpha1.SubscriptionFinalizer),
		finalizerRemoved: s.DeletionTimestamp != nil && !slices.Contains(s.Finalizers, v1alpha1.SubscriptionFinalizer),
		observed:         observeStatus(s),
	}
	return sub
}

func periodFromStatus(s *v1alpha1.Subscription) tick.Life {
	var period tick.Life
	if t := s.Status.ActivatedAt; t != nil {
		period.ActivatedAt = t.UTC()
	}
	if t := s.Status.DeactivatedAt; t != nil {
		period.DeactivatedAt = t.UTC()
	}
	return period
}

// activated reports whether there is anything to charge, ever.
func (s *subscriptionState) activated() bool { return !s.period.ActivatedAt.IsZero() }

// chargeable reports whether the run writes charges for it. Once something went
// wrong it does not any more: a later hour must not pass an earlier one.
func (s *subscriptionState) chargeable() bool {
	return s.bill != nil && !s.incomplete()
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

// parkOrFail records why a charge could not be computed: an implausible one is
// parked, for somebody to look at, and fails nothing else.
func (s *subscriptionState) parkOrFail(err error) {
	if charge.Parked(err) {
		if s.parked == nil {
			s.parked = err
		}
		return
	}
	s.fail(err)
}

const messageChanged = "The Subscription has changed since the run began, keeping finalizer"

// releaseInput is what decides whether it may go.
func (s *subscriptionState) releaseInput(run charge.Run) charge.Departure {
	d := charge.Departure{Run: run, Life: s.period, Bill: s.bill}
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

// newVersion is the Subscription as the mirror stores it, for one that has no row
// there. The labels of its namespace are the controller's to add.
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
		v.ParentNamespace, v.ParentName = p.SubscriptionRef.Namespace, p.SubscriptionRef.Name
	}
	return v
}

// matchesObject reports whether an object is charged by what the run has read.
func (s *subscriptionState) matchesObject(live *v1alpha1.Subscription) bool {
	return equalPeriods(periodFromStatus(live), s.statusPeriod) && digestSources(live.Spec.UsageSources) == s.sources
}

// matchesRecord reports whether a mirror row says what the Subscription is charged
// by.
func (s *subscriptionState) matchesRecord(row postgres.RecordedSubscription) bool {
	var period tick.Life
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

// preferRecordedTimes has it charged by the life that is recorded, where the object tells
// another: it was restored from an earlier copy, and has begun or ended anew before
// the database could be asked. What is written once cannot be put right there. It
// reports whether there is any difference.
func (s *subscriptionState) preferRecordedTimes(row postgres.RecordedSubscription) bool {
	if row.ActivatedAt != nil && !s.statusPeriod.ActivatedAt.IsZero() {
		s.period.ActivatedAt = row.ActivatedAt.UTC()
	}
	if row.DeactivatedAt != nil && !s.statusPeriod.DeactivatedAt.IsZero() {
		s.period.DeactivatedAt = row.DeactivatedAt.UTC()
	}
	return !equalPeriods(s.period, s.statusPeriod)
}

// describeMissingTime says what a mirror row tells of a life and the object does not yet,
// nothing if they agree as far as the row goes. What was recorded stays true.
func (s *subscriptionState) describeMissingTime(row postgres.RecordedSubscription) string {
	switch {
	case row.ActivatedAt != nil && !row.ActivatedAt.Equal(s.period.ActivatedAt):
		return "it was activated at " + row.ActivatedAt.UTC().Format(time.RFC3339)
	case row.DeactivatedAt != nil && !row.DeactivatedAt.Equal(s.period.DeactivatedAt):
		return "it ended at " + row.DeactivatedAt.UTC().Format(time.RFC3339)
	}
	return ""
}

func equalPeriods(a, b tick.Life) bool {
	return a.ActivatedAt.Equal(b.ActivatedAt) && a.DeactivatedAt.Equal(b.DeactivatedAt)
}
