package subscription

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/objects/index"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
)

// Name is the name of the controller.
const Name = "subscription"

const (
	// Poll intervals for Subscriptions whose target (spec.lifecycle.targetRef) cannot be
	// watched: pollTarget for active ones, pollMissing for those not activated yet.
	pollTarget  = 5 * time.Minute
	pollMissing = 30 * time.Second
)

// namespaceKind is watched and read as metadata, which is all that is recorded.
var namespaceKind = corev1.SchemeGroupVersion.WithKind("Namespace")

// Setup adds the Subscription controller and its cache indexes to the manager. The
// mirror m records each version of a Subscription in the database; it is nil without
// one.
func Setup(mgr ctrl.Manager, o reconciler.Options, m *mirror.Mirror, s Settings) error {
	if err := index.AddSubscriptions(context.Background(), index.Cluster(mgr.GetCache())); err != nil {
		return err
	}
	watches, err := newTargetWatches(mgr)
	if err != nil {
		return err
	}
	releaser, err := newFallbackReleaser(mgr, o, s)
	if err != nil {
		return errors.Wrap(err, "cannot set up the built-in release of Subscriptions")
	}
	f := fanout{cache: mgr.GetClient(), familyLists: newFamilyListCache(mgr.GetAPIReader()), replaced: newReplacedIndex(), targets: watches}
	f.checker = &specChecker{cache: mgr.GetClient(), mirror: m, record: reconciler.Recorder(mgr, Name)}
	f.tombstones = &tombstones{load: m.Tombstones, hasChildren: f.hasChildren, forget: m.ForgetSubscription}
	subscriptions, err := subscriptionInformer(mgr.GetCache())
	if err != nil {
		return err
	}
	stateMetrics.setSources(subscriptions, mgr.GetClient(), o.Clock)
	if s.RegisterActivePeriods != nil {
		s.RegisterActivePeriods(activePeriods(subscriptions, m.OriginalUID))
	}

	return ctrl.NewControllerManagedBy(mgr).
		Named(Name).
		WithOptions(o.ForControllerRuntime()).
		For(&v1alpha1.Subscription{}, builder.WithPredicates(predicate.Or(resource.DesiredStateChanged(), finalizerLost()))).
		Watches(&v1alpha1.Subscription{}, f.familyHandler()).
		Watches(&v1alpha1.Subscription{}, f.checker.handler()).
		Watches(&v1alpha1.Subscription{}, recordRemoval(m, o.Logger.WithValues("controller", Name))).
		Watches(&v1alpha1.Offering{}, handler.EnqueueRequestsFromMapFunc(f.forOffering), builder.WithPredicates(offeringChanged())).
		Watches(&v1alpha1.CostJob{}, handler.EnqueueRequestsFromMapFunc(f.forCollector), builder.WithPredicates(collectorChanged())).
		Watches(&corev1.Namespace{}, handler.EnqueueRequestsFromMapFunc(f.forNamespace), builder.OnlyMetadata,
			builder.WithPredicates(predicate.And(notCreated(), predicate.Or(predicate.Predicate(predicate.LabelChangedPredicate{}), restoredFromChanged())))).
		WatchesRawSource(watches).
		WatchesRawSource(m.RequeueOnRecovery(f.all)).
		WatchesRawSource(releaser.source()).
		Complete(newReconciler(mgr, o, m, f, s, releaser))
}

func newReconciler(mgr ctrl.Manager, o reconciler.Options, m *mirror.Mirror, f fanout, s Settings, releaser *fallbackReleaser) reconcile.Reconciler {
	statuses := reconciler.NewStatusWriter(mgr.GetClient())
	kind := reconciler.Kind{
		Name:      Name,
		GVK:       v1alpha1.SubscriptionGroupVersionKind,
		Finalizer: v1alpha1.SubscriptionFinalizer,
		// All other Subscriptions keep their finalizer until their last charges are written.
		CanRemoveFinalizer: func(ctx context.Context, o resource.Object) (bool, error) {
			if sub, ok := o.(*v1alpha1.Subscription); ok && objects.Billed(sub) && objects.SetOf(sub) != "" {
				return releaseToSet(ctx, mgr.GetAPIReader(), m, sub)
			}
			return releaseNeverActivated(ctx, s, m, o)
		},
		Poll: func(mg resource.Managed, common time.Duration) time.Duration {
			return untilNextDate(o.Clock, mg, f.targets.poll(mg, common))
		},
	}

	c := &connector{
		cached:      view{Reader: mgr.GetClient()},
		live:        view{Reader: newCoalescingReader(mgr.GetAPIReader()), live: true},
		targets:     targets{live: mgr.GetAPIReader(), mapper: mgr.GetRESTMapper(), watches: f.targets},
		tombstones:  f.tombstones,
		replaced:    f.replaced,
		familyLists: f.familyLists,
		terms:       &recordedTerms{load: m.RecordedOffering, known: map[string]gate.Recorded{}},
		rules:       s.Rules(),
		statuses:    statuses,
		mirror:      m,
		clock:       o.Clock,
		record:      reconciler.Recorder(mgr, Name),
		deduper:     newEventDeduper(),
		checker:     f.checker,
		releaser:    releaser,

		businessTime: s.BusinessTime,
	}
	return c.awaitRestoredStatus(reconciler.NewReconciler[*v1alpha1.Subscription](mgr, o, kind, statuses, c))
}

// releaseNeverActivated implements Settings.ReleaseNeverActivated. It reports
// whether the finalizer may be removed, and if so marks the mirror record as
// deleted.
func releaseNeverActivated(ctx context.Context, s Settings, m *mirror.Mirror, o resource.Object) (bool, error) {
	sub, ok := o.(*v1alpha1.Subscription)
	if !ok || !s.ReleaseNeverActivated || sub.Status.ActivatedAt != nil {
		return false, nil
	}
	return true, m.CloseSubscription(ctx, string(sub.UID))
}

// poll shortens the poll interval of a Subscription whose target is not watched.
func (w *targetWatches) poll(mg resource.Managed, common time.Duration) time.Duration {
	s, ok := mg.(*v1alpha1.Subscription)
	if !ok || s.Spec.Lifecycle == nil || s.Spec.Lifecycle.TargetRef == nil || s.Status.DeactivatedAt != nil || w.isWatching(mg) {
		return common
	}
	if s.Status.ActivatedAt == nil {
		return min(common, pollMissing)
	}
	return min(common, pollTarget)
}
