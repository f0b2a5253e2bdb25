package chargerun

import (
	"cmp"
	"context"
	"slices"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// An adopter links Subscriptions that were restored from a backup, and so have a new
// uid, to their record: the versions and charges stored under the original uid. The
// controller does the same, but a run may see the object first.
type adopter struct {
	db database

	// unsettled are the records with charges left to write, read before the objects.
	unsettled map[string]postgres.UnsettledRecord

	candidates []postgres.RestoreCandidate
}

// consider notes an object as possibly restored, unless there is an unsettled record
// under its current uid.
func (a *adopter) consider(o *v1alpha1.Subscription) {
	if _, billed := a.unsettled[string(o.UID)]; !billed {
		a.candidates = append(a.candidates, objects.RestoreCandidate(o))
	}
}

// adopt switches restored Subscriptions to their original records and returns the Subscriptions to
// charge. It leaves out those that may instead belong to a new owner of the namespace, which only
// the controller can determine. A later run charges them, and until then their records are not
// settled as missing.
func (a *adopter) adopt(ctx context.Context, subs []*subscriptionState, reporter eventReporter) ([]*subscriptionState, error) {
	results, err := postgres.AdoptSubscriptions(ctx, a.db.pool, a.db.clusterID, a.db.now, a.candidates)
	if err != nil {
		return nil, err
	}
	var notices []missingNotice
	subs = slices.DeleteFunc(subs, func(s *subscriptionState) bool {
		switch result := results[string(s.objectUID)]; {
		case result.Linked():
			s.continueRecord(result.LatestSubscription)
		case result.Ownership == postgres.UnknownAccount:
			delete(a.unsettled, result.UndecidedUID)
			notices = append(notices, undecidedNotice(s))
			return true
		}
		return false
	})
	reporter.reportMissing(ctx, notices)
	return subs, nil
}

// continueRecord bills a restored object by the recorded times, which its status
// lacks until the controller has copied them.
func (s *subscriptionState) continueRecord(record postgres.LatestSubscription) {
	if record.DeletedAt != nil {
		// The charges are final. Without an activation the object is not billed,
		// and loses its finalizer as soon as it is deleted.
		s.period = tick.ActivePeriod{DeactivatedAt: cmp.Or(record.DeactivatedAt, record.DeletedAt).UTC()}
		return
	}
	if end := s.period.DeactivatedAt; !end.IsZero() && end.Before(*record.ActivatedAt) {
		// The status belongs to an earlier Subscription with this name. The object is not
		// billed, and the record is handled as if its object had disappeared.
		s.period = tick.ActivePeriod{DeactivatedAt: end}
		return
	}
	s.uid = record.UID
	s.recordedRoot = record.CompatibilityRoot
	s.period.ActivatedAt = record.ActivatedAt.UTC()
	if record.DeactivatedAt != nil {
		s.period.DeactivatedAt = record.DeactivatedAt.UTC()
	}
}
