package chargerun

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/finops/charge"
	"github.com/provider-finops/provider-finops/internal/finops/ref"
	"github.com/provider-finops/provider-finops/internal/finops/tick"
)

// A missingSettler settles the Subscriptions whose object disappeared before it
// was released. It turns their records into subjects, so that they are charged by
// the same code as a Subscription that was deleted normally.
type missingSettler struct {
	pool      *pgxpool.Pool
	clusterID string
	now       time.Time
	grace     time.Duration // How long a record without a deactivation waits for a restore.
	reporter  eventReporter
}

// find compares the unsettled records with the listed objects and returns a
// subject for each missing one that can be charged. The records must have been
// read before the list, or a Subscription created in between would look missing.
// It removes the listed ones from unsettled.
func (m missingSettler) find(ctx context.Context, unsettled map[string]postgres.UnsettledRecord, listed []*subscriptionState) ([]*subscriptionState, error) {
	var returned []string
	for _, s := range listed {
		if unsettled[s.uid].Missing {
			returned = append(returned, s.uid)
		}
		delete(unsettled, s.uid)
	}
	if err := postgres.UnmarkMissing(ctx, m.pool, m.clusterID, returned); err != nil {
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

// load reads the records, except those that were released, or adopted by an object
// that was restored after the list.
func (m missingSettler) load(ctx context.Context, unlisted map[string]postgres.UnsettledRecord) ([]postgres.MissingRecord, error) {
	records, err := postgres.MissingRecords(ctx, m.pool, m.clusterID, slices.Collect(maps.Keys(unlisted)))
	if err != nil {
		return nil, err
	}
	var released []string
	for i := range records {
		if records[i].Released {
			released = append(released, records[i].UID)
		}
	}
	if _, err := postgres.MarkSubscriptionsDeleted(ctx, m.pool, m.clusterID, m.now, released...); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(records, func(r postgres.MissingRecord) bool {
		return r.Released || r.Restores != unlisted[r.UID].Restores
	}), nil
}

// markNew stores and reports the records that no earlier run found missing.
func (m missingSettler) markNew(ctx context.Context, records []postgres.MissingRecord) error {
	var uids []string
	var notices []missingNotice
	for i := range records {
		if r := &records[i]; r.MissingSince == nil {
			r.MissingSince = &m.now
			uids, notices = append(uids, r.UID), append(notices, detectedNotice(r, m.now.Add(m.grace)))
		}
	}
	if err := postgres.MarkMissing(ctx, m.pool, m.clusterID, m.now, uids); err != nil {
		return err
	}
	m.reporter.reportMissing(ctx, notices)
	return nil
}

// deactivateExpired deactivates the records whose grace period is over.
func (m missingSettler) deactivateExpired(ctx context.Context, records []postgres.MissingRecord) error {
	expired := slices.DeleteFunc(slices.Clone(records), func(r postgres.MissingRecord) bool {
		return r.DeactivatedAt != nil || m.now.Before(r.MissingSince.Add(m.grace))
	})
	deactivated, err := postgres.DeactivateMissing(ctx, m.pool, m.clusterID, m.now, expired)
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

// markSeen records that the subjects exist, for a run that writes no charges for them.
func (m missingSettler) markSeen(ctx context.Context, subs []*subscriptionState) error {
	var uids []string
	for _, s := range subs {
		if !s.period.Ended() {
			uids = append(uids, s.uid)
		}
	}
	return postgres.MarkSeen(ctx, m.pool, m.clusterID, m.now, uids)
}

// release marks the missing ones of the closed-out subjects as released.
func (m missingSettler) release(ctx context.Context, closedOut []*subscriptionState) error {
	var uids []string
	var notices []missingNotice
	successors := map[string]string{}
	for _, s := range closedOut {
		if s.missing == nil {
			continue
		}
		uids, notices = append(uids, s.uid), append(notices, settledNotice(s))
		if s.superseded() {
			successors[s.uid] = s.missing.SuccessorUID
		}
	}
	if err := postgres.MarkSuperseded(ctx, m.pool, m.clusterID, successors); err != nil {
		return err
	}
	if _, err := postgres.MarkSubscriptionsDeleted(ctx, m.pool, m.clusterID, m.now, uids...); err != nil {
		return err
	}
	m.reporter.reportMissing(ctx, notices)
	return nil
}

// newMissingState returns the subject of a deactivated record.
func newMissingState(r *postgres.MissingRecord) *subscriptionState {
	period := tick.Life{ActivatedAt: r.ActivatedAt.UTC(), DeactivatedAt: r.DeactivatedAt.UTC()}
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

// superseded reports whether a restored copy is billed, as a separate record, for
// time that the remaining charges of this one would cover.
func (s *subscriptionState) superseded() bool {
	return s.missing != nil && s.missing.SuccessorActivatedAt != nil && s.bill != nil && !s.bill.Over(*s.missing.SuccessorActivatedAt)
}

// releaseBlocker returns what blocks the release of a deleted or missing Subscription.
func (s *subscriptionState) releaseBlocker(run charge.Run) charge.Hold {
	gates := charge.Departing
	switch {
	case s.superseded():
		gates = charge.Superseded(s.windows)
	case s.missing != nil:
		gates = charge.Missing
	}
	return gates.Hold(s.releaseInput(run))
}
