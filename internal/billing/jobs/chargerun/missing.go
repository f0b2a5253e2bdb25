package chargerun

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A missingFinder finds missing Subscriptions.
//
// Normally a run releases a deleted Subscription: it stores the last charges and then
// removes the finalizer. Until then, the Subscription's database record is unsettled. A
// Subscription is missing if its record is unsettled but its object is gone, for example
// because the finalizer was removed by hand. The finder rebuilds its state from the
// record, so that it is charged like any other deleted Subscription.
type missingFinder struct {
	db       database
	grace    time.Duration // How long a record without a deactivation waits for a restore.
	reporter eventReporter
}

// find compares the unsettled records with the listed objects and returns the
// state of each missing one that can be charged. The records must have been
// read before the list, or a Subscription created in between would look missing.
// It removes the listed ones from unsettled.
func (m missingFinder) find(ctx context.Context, unsettled map[string]postgres.UnsettledRecord, listed []*subscriptionState) ([]*subscriptionState, error) {
	var returned []string
	for _, s := range listed {
		if unsettled[s.uid].Missing {
			returned = append(returned, s.uid)
		}
		delete(unsettled, s.uid)
	}
	if err := postgres.UnmarkMissing(ctx, m.db.pool, m.db.clusterID, returned); err != nil {
		return nil, err
	}

	records, err := m.load(ctx, unsettled)
	if err != nil {
		return nil, err
	}
	if err := m.markNew(ctx, records); err != nil {
		return nil, err
	}
	if err := m.deactivateExpired(ctx, records); err != nil {
		return nil, err
	}

	var subs []*subscriptionState
	for i := range records {
		if records[i].DeactivatedAt != nil {
			subs = append(subs, newMissingState(&records[i]))
		}
	}
	return subs, nil
}

// load reads the records that have no listed object. It omits those that were already
// released, and those whose object was restored from a backup after the list.
func (m missingFinder) load(ctx context.Context, unlisted map[string]postgres.UnsettledRecord) ([]postgres.MissingRecord, error) {
	records, err := postgres.MissingRecords(ctx, m.db.pool, m.db.clusterID, slices.Collect(maps.Keys(unlisted)))
	if err != nil {
		return nil, err
	}
	var released []string
	for i := range records {
		if records[i].Released {
			released = append(released, records[i].UID)
		}
	}
	if _, err := postgres.MarkSubscriptionsDeleted(ctx, m.db.pool, m.db.clusterID, m.db.now, released...); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(records, func(r postgres.MissingRecord) bool {
		return r.Released || r.Restores != unlisted[r.UID].Restores
	}), nil
}

// markNew stores and reports the records that no earlier run found missing.
func (m missingFinder) markNew(ctx context.Context, records []postgres.MissingRecord) error {
	var uids []string
	var notices []missingNotice
	for i := range records {
		if r := &records[i]; r.MissingSince == nil {
			r.MissingSince = &m.db.now
			uids = append(uids, r.UID)
			notices = append(notices, detectedNotice(r, m.db.now.Add(m.grace)))
		}
	}
	if err := postgres.MarkMissing(ctx, m.db.pool, m.db.clusterID, m.db.now, uids); err != nil {
		return err
	}
	m.reporter.reportMissing(ctx, notices)
	return nil
}

// deactivateExpired deactivates the records whose grace period is over.
func (m missingFinder) deactivateExpired(ctx context.Context, records []postgres.MissingRecord) error {
	expired := slices.DeleteFunc(slices.Clone(records), func(r postgres.MissingRecord) bool {
		return r.DeactivatedAt != nil || m.db.now.Before(r.MissingSince.Add(m.grace))
	})
	deactivated, err := postgres.DeactivateMissing(ctx, m.db.pool, m.db.clusterID, m.db.now, expired)
	if err != nil {
		return err
	}
	slices.Sort(deactivated)
	for i := range records {
		if _, found := slices.BinarySearch(deactivated, records[i].UID); found {
			records[i].DeactivatedAt = &records[i].LastSeenAt
		}
	}
	return nil
}

// markSeen records that the Subscriptions exist, for a run that writes no charges for them.
func (m missingFinder) markSeen(ctx context.Context, subs []*subscriptionState) error {
	var uids []string
	for _, s := range subs {
		if !s.period.Ended() {
			uids = append(uids, s.uid)
		}
	}
	return postgres.MarkSeen(ctx, m.db.pool, m.db.clusterID, m.db.now, uids)
}

// newMissingState returns the state of a deactivated record.
func newMissingState(r *postgres.MissingRecord) *subscriptionState {
	period := tick.ActivePeriod{ActivatedAt: r.ActivatedAt.UTC(), DeactivatedAt: r.DeactivatedAt.UTC()}
	s := &subscriptionState{
		uid:             r.UID,
		objectUID:       types.UID(r.ObjectUID),
		key:             types.NamespacedName{Namespace: r.Namespace, Name: r.Name},
		offering:        ref.Key{Namespace: r.OfferingNamespace, Name: r.OfferingName},
		period:          period,
		statusPeriod:    period,
		awaitingRelease: true,
		missing:         r,
	}
	var sources []v1alpha1.UsageSource
	if err := json.Unmarshal(r.UsageSources, &sources); err != nil {
		s.fail(fmt.Errorf("cannot read the recorded usage sources: %w", err))
	}
	s.sources = digestSources(sources)
	return s
}

// superseded reports whether the remaining charges of a missing Subscription would bill
// some time twice, because a copy restored from a backup (its successor) is billed for
// that time under another uid.
func (s *subscriptionState) superseded() bool {
	return s.missing != nil && s.missing.SuccessorActivatedAt != nil && s.calculator != nil && !s.calculator.EndedBy(*s.missing.SuccessorActivatedAt)
}

// releaseBlocker returns what blocks the release of a deleted or missing Subscription.
func (s *subscriptionState) releaseBlocker(run charge.Run) charge.Blocker {
	gates := charge.FinalizerGates
	switch {
	case s.superseded():
		gates = charge.SupersededGates(s.windows)
	case s.missing != nil:
		gates = charge.MissingObjectGates
	}
	return gates.Check(s.releaseInput(run))
}
