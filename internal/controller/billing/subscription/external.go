// Package subscription reconciles Subscriptions. Every reconcile evaluates the
// gates: the preconditions for billing, such as a ready Offering and parent. A
// Subscription is activated and deactivated at most once, and each of its versions
// is recorded in the mirror, a history table in PostgreSQL.
//
// The external resource of the managed reconciler is the Subscription's mirror row.
// Package gate makes the decision. Observe stores it with its own status update,
// conditional on the resourceVersion that it read, because crossplane-runtime does
// not always write the status afterwards. An irreversible decision is first made
// from the informer cache and then repeated with uncached reads.
//
// A database outage does not block decisions. The charge collector, a CostJob of type
// SubscriptionChargeCollection, releases a deleted Subscription: it writes the last
// charges and removes the finalizer. If no collector exists, the controller can be
// configured to run the same code.
package subscription

import (
	"cmp"
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/clock"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
)

// A connector holds the dependencies that all reconciles share.
type connector struct {
	cached      view // Reads from the informer cache.
	live        view // Reads from the API server.
	targets     targets
	tombstones  *tombstones
	replaced    *replacedIndex
	familyLists *familyListCache
	terms       *recordedTerms
	rules       gate.Rules
	statuses    *reconciler.StatusWriter
	mirror      *mirror.Mirror // Nil without a database.
	clock       clock.PassiveClock
	record      event.Recorder
	deduper     eventDeduper
	checker     *specChecker
	releaser    *fallbackReleaser // Nil if disabled.

	businessTime func(time.Time) time.Time // See Settings.BusinessTime.
}

// Connect returns a client for one reconcile of one Subscription.
func (c *connector) Connect(context.Context, *v1alpha1.Subscription) (managed.TypedExternalClient[*v1alpha1.Subscription], error) {
	return &external{connector: c}, nil
}

// external holds the state of one reconcile.
type external struct {
	*connector

	// next is the version to be mirrored.
	next postgres.Subscription

	// restore links an object restored from a backup to the mirror rows of its old uid.
	// adoptErr is the error of that lookup. While it is set, no version may be stored.
	restore  mirror.Restore
	adoptErr error

	// keptBySet is true if the object is deleted, but its SubscriptionSet will recreate it.
	keptBySet bool

	// retry is an error that requeues the Subscription after it has been mirrored.
	retry error
}

// Observe evaluates the gates, stores the result in the status, and compares the
// Subscription with its mirror row.
func (e *external) Observe(ctx context.Context, s *v1alpha1.Subscription) (managed.ExternalObservation, error) {
	before := s.DeepCopy()
	if err := e.adopt(ctx, s); err != nil {
		return managed.ExternalObservation{}, err
	}
	restoreNote := e.restoreTimestamps(ctx, s)
	var err error
	if e.keptBySet, err = keptBySet(ctx, e.live, e.mirror, s); err != nil {
		return managed.ExternalObservation{}, err
	}

	in := e.gather(ctx, s, e.cached)
	in, d := e.decide(ctx, s, in)
	if err := e.persist(ctx, before, s, in, d, restoreNote); err != nil {
		return managed.ExternalObservation{}, err
	}
	return e.compare(ctx, s, d)
}

// decide evaluates the gates. An irreversible decision is repeated with uncached
// reads, so decide also returns the input that it finally used.
func (e *external) decide(ctx context.Context, s *v1alpha1.Subscription, in gate.Input) (gate.Input, gate.Decision) {
	d := gate.Decide(in)
	if d.Irreversible() {
		in = e.gather(ctx, s, e.live)
		d = gate.Decide(in)
	}
	d = e.decideWithinBounds(ctx, s, in, d)
	e.retry = errors.Wrap(d.Retry, "cannot evaluate the gates of the Subscription")
	return in, d
}

// persist writes the decision to the status. Events and other side effects follow
// only if that write succeeds.
func (e *external) persist(ctx context.Context, before, s *v1alpha1.Subscription, in gate.Input, d gate.Decision, restoreNote string) error {
	applyDecision(s, d)
	appendReadyNote(s, restoreNote)
	warnings := e.checker.setCondition(ctx, s)
	if s.GetCondition(xpv2.TypeSynced).Reason == "" && d.Retry == nil && e.mirror.Usable() {
		// Setting Synced optimistically saves one write per new Subscription.
		// crossplane-runtime corrects it if the reconcile fails.
		s.SetConditions(xpv2.ReconcileSuccess())
	}
	if err := e.statuses.UpdateIfChanged(ctx, s); err != nil {
		return errors.Wrap(err, "cannot update the status of the Subscription")
	}

	if err := e.advanceRestore(ctx, before, s, in, d); err != nil {
		e.retry = err
	}
	e.recordTransitionEvents(before, s, d, in.FallbackRelease)
	e.warnOfClockSkew(s, d, in.Now)
	e.recordTermsEvents(before, s, in)
	e.checker.recordEvents(ctx, s, warnings)
	e.replaced.set(member(s), d.Replaced)
	if !e.keptBySet {
		e.releaser.enqueueIfDeleted(s)
	}
	return nil
}

// compare builds the observation from the mirror. If a mirror write is due, e.retry
// is left for that write to return, because an error here would prevent it.
func (e *external) compare(ctx context.Context, s *v1alpha1.Subscription, d gate.Decision) (managed.ExternalObservation, error) {
	o, err := e.compareVersion(ctx, s, d)
	if err != nil {
		return o, err
	}
	if o.ResourceUpToDate && e.retry != nil {
		return o, e.retry
	}
	if meta.WasDeleted(s) && !o.ResourceExists {
		return o, e.clearSyncError(ctx, s)
	}
	return o, nil
}

// clearSyncError resets Synced=False on a deleted Subscription. crossplane-runtime
// no longer writes the status once the external resource is gone.
func (e *external) clearSyncError(ctx context.Context, s *v1alpha1.Subscription) error {
	if s.GetCondition(xpv2.TypeSynced).Status != corev1.ConditionFalse {
		return nil
	}
	s.SetConditions(xpv2.ReconcileSuccess())
	return errors.Wrap(e.statuses.UpdateIfChanged(ctx, s), "cannot update the Synced condition of the Subscription")
}

// compareVersion checks, without a query, whether the mirror holds the current version. A
// deleted Subscription is reported as nonexistent once its deactivation is mirrored.
func (e *external) compareVersion(ctx context.Context, s *v1alpha1.Subscription, d gate.Decision) (managed.ExternalObservation, error) {
	if e.mirror == nil {
		return nothingToMirror(s), nil
	}
	stored, ok, err := e.mirror.Subscription(ctx, cmp.Or(e.restore.OriginalUID, string(s.UID)))
	if err := cmp.Or(e.adoptErr, err); err != nil {
		return managed.ExternalObservation{}, errors.Wrap(err, "cannot look up the Subscription in the mirror")
	}
	if e.statusPredatesRecord(s, stored) {
		e.warnOfEarlierStatus(s)
		return nothingToMirror(s), nil
	}
	if e.next, err = e.mirrorVersion(ctx, s, d, stored); err != nil {
		return managed.ExternalObservation{}, err
	}
	current, err := stored.Matches(e.next)
	if err != nil {
		return managed.ExternalObservation{}, err
	}
	if meta.WasDeleted(s) {
		if !current && len(s.Finalizers) > 1 {
			// crossplane-runtime does not call Delete while other finalizers remain. Store the
			// deactivation now, because charge runs read it from the mirror.
			return managed.ExternalObservation{ResourceExists: true}, e.store(ctx)
		}
		return managed.ExternalObservation{ResourceExists: !current, ResourceUpToDate: current}, nil
	}
	return managed.ExternalObservation{ResourceExists: ok, ResourceUpToDate: current}, nil
}

// nothingToMirror returns an observation that causes no Create, Update or Delete.
func nothingToMirror(s *v1alpha1.Subscription) managed.ExternalObservation {
	exists := !meta.WasDeleted(s)
	return managed.ExternalObservation{ResourceExists: exists, ResourceUpToDate: exists}
}

// Create mirrors the first version.
func (e *external) Create(ctx context.Context, _ *v1alpha1.Subscription) (managed.ExternalCreation, error) {
	return managed.ExternalCreation{}, e.store(ctx)
}

// Update mirrors a new version.
func (e *external) Update(ctx context.Context, _ *v1alpha1.Subscription) (managed.ExternalUpdate, error) {
	return managed.ExternalUpdate{}, e.store(ctx)
}

// Delete mirrors the deactivation. The finalizer stays until the charges are final.
func (e *external) Delete(ctx context.Context, _ *v1alpha1.Subscription) (managed.ExternalDelete, error) {
	return managed.ExternalDelete{}, e.store(ctx)
}

// Disconnect does nothing, because all clients are shared.
func (e *external) Disconnect(context.Context) error { return nil }

func (e *external) store(ctx context.Context) error {
	if err := e.mirror.StoreSubscription(ctx, e.next); err != nil {
		mirrorErrors.Inc()
		return errors.Wrap(err, "cannot mirror the Subscription")
	}
	if !e.hasRecordedTimestamps(ctx, e.next.UID) {
		return errors.New("status lacks an activation or deactivation time recorded in the database; the next reconcile restores it")
	}
	return e.retry
}
