package release

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	toolscache "k8s.io/client-go/tools/cache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	billingv1alpha1 "github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
)

const (
	// indexBilledRelease finds the Subscriptions that target a Release.
	indexBilledRelease = "catalog.billedRelease"
	// probeInterval is how soon the installation of billing is noticed.
	probeInterval = 30 * time.Second
)

// subscriptions observes the Subscriptions of the billing API, which may be installed at any
// time or never. It has its own cache, because the manager's requires every kind at startup.
type subscriptions struct {
	mgr     ctrl.Manager
	options options.Options

	// reader is nil until the cache has synced.
	reader atomic.Pointer[cache.Cache]
	// unavailable is true if Subscriptions are not served or may not be read.
	unavailable atomic.Bool
}

// Start implements source.Source.
func (s *subscriptions) Start(ctx context.Context, q queue) error {
	scheme := runtime.NewScheme()
	if err := billingv1alpha1.AddToScheme(scheme); err != nil {
		return err
	}
	go func() {
		_ = wait.PollUntilContextCancel(ctx, min(probeInterval, s.options.Poll), true, func(ctx context.Context) (bool, error) { // It fails only at shutdown.
			err := s.watch(ctx, scheme, q)
			unavailable := meta.IsNoMatchError(err) || kerrors.IsNotFound(err) || kerrors.IsForbidden(err)
			if err == nil || unavailable && !s.unavailable.Swap(true) {
				s.requeueReporting(ctx, q)
			}
			if err != nil && ctx.Err() == nil && !meta.IsNoMatchError(err) {
				s.options.Logger.Info("Cannot read Subscriptions, so Releases do not report whether they are billed", "error", err)
			}
			return err == nil, nil
		})
	}()
	return nil
}

// watch starts the cache if Subscriptions can be listed, and waits until it has synced.
func (s *subscriptions) watch(ctx context.Context, scheme *runtime.Scheme, q queue) error {
	if err := s.probe(ctx, scheme); err != nil {
		return err
	}
	o := options.Cache(s.options.Namespaces)
	o.Scheme = scheme
	o.Mapper = s.mgr.GetRESTMapper()
	o.HTTPClient = s.mgr.GetHTTPClient()
	o.DefaultTransform = trimSubscription
	o.DefaultWatchErrorHandler = func(_ context.Context, _ *toolscache.Reflector, err error) {
		s.options.Logger.Debug("Cannot watch Subscriptions", "error", err) // Billing may have been uninstalled.
	}
	c, err := cache.New(s.mgr.GetConfig(), o)
	if err != nil {
		return err
	}
	err = c.IndexField(ctx, &billingv1alpha1.Subscription{}, indexBilledRelease, func(obj client.Object) (keys []string) {
		for _, release := range billedReleases(ctx, obj) {
			keys = append(keys, release.String())
		}
		return keys
	})
	if err != nil {
		return err
	}
	go func() { _ = c.Start(ctx) }() // It fails only if it is started twice.
	if !c.WaitForCacheSync(ctx) {
		return ctx.Err()
	}
	s.reader.Store(&c)
	return source.Kind[client.Object](c, &billingv1alpha1.Subscription{}, handler.EnqueueRequestsFromMapFunc(billedReleases)).Start(ctx, q)
}

func (s *subscriptions) probe(ctx context.Context, scheme *runtime.Scheme) error {
	live, err := client.New(s.mgr.GetConfig(), client.Options{Scheme: scheme, Mapper: s.mgr.GetRESTMapper(), HTTPClient: s.mgr.GetHTTPClient()})
	if err != nil {
		return err
	}
	namespaces := s.options.Namespaces
	if len(namespaces) == 0 {
		namespaces = []string{metav1.NamespaceAll}
	}
	for _, namespace := range namespaces {
		if err := live.List(ctx, &billingv1alpha1.SubscriptionList{}, client.InNamespace(namespace), client.Limit(1)); err != nil {
			return err
		}
	}
	return nil
}

// requeueReporting requeues the Releases whose Billed condition may be outdated.
func (s *subscriptions) requeueReporting(ctx context.Context, q queue) {
	var releases v1alpha1.ReleaseList
	_ = s.mgr.GetClient().List(ctx, &releases, client.UnsafeDisableDeepCopy) // Each Release is also reconciled periodically.
	for i := range releases.Items {
		if r := &releases.Items[i]; meta.FindStatusCondition(r.Status.Conditions, v1alpha1.TypeBilled) != nil {
			q.Add(reconcile.Request{NamespacedName: client.ObjectKeyFromObject(r)})
		}
	}
}

// trimSubscription drops all that billed does not read, such as the costs.
func trimSubscription(obj any) (any, error) {
	sub, ok := obj.(*billingv1alpha1.Subscription)
	if !ok {
		return obj, nil
	}
	trimmed := &billingv1alpha1.Subscription{ObjectMeta: metav1.ObjectMeta{Namespace: sub.Namespace, Name: sub.Name, UID: sub.UID, ResourceVersion: sub.ResourceVersion}}
	trimmed.Spec.Lifecycle = sub.Spec.Lifecycle
	trimmed.Status.ActivatedAt = sub.Status.ActivatedAt
	trimmed.Status.DeactivatedAt = sub.Status.DeactivatedAt
	if c := meta.FindStatusCondition(sub.Status.Conditions, v1alpha1.TypeReady); c != nil {
		trimmed.Status.Conditions = []metav1.Condition{{Type: c.Type, Status: c.Status, Reason: c.Reason}}
	}
	return trimmed, nil
}

// billedReleases returns the Release that a Subscription targets, if any. A reference without
// a namespace keeps the Subscription from activating, which its own namespace should see.
func billedReleases(_ context.Context, obj client.Object) []reconcile.Request {
	sub, ok := obj.(*billingv1alpha1.Subscription)
	if !ok || sub.Spec.Lifecycle == nil || sub.Spec.Lifecycle.TargetRef == nil {
		return nil
	}
	ref := sub.Spec.Lifecycle.TargetRef
	if !strings.HasPrefix(ref.APIVersion, v1alpha1.Group+"/") || !strings.EqualFold(ref.Kind, "Release") {
		return nil
	}
	return []reconcile.Request{{NamespacedName: client.ObjectKey{Namespace: cmp.Or(ref.Namespace, sub.Namespace), Name: ref.Name}}}
}

// report sets or removes the Billed condition. It keeps it until the Subscriptions are known.
// blocked is true if the Release is deployed, but its images keep it from being ready.
func (s *subscriptions) report(ctx context.Context, release *v1alpha1.Release, blocked bool) error {
	var list billingv1alpha1.SubscriptionList
	if reader := s.reader.Load(); reader != nil {
		if err := rollout.ListBy(ctx, *reader, &list, indexBilledRelease, objects.Ref(release).String()); err != nil {
			return err
		}
	} else if !s.unavailable.Load() {
		return nil
	}
	if len(list.Items) == 0 {
		meta.RemoveStatusCondition(&release.Status.Conditions, v1alpha1.TypeBilled)
	} else {
		release.Report(billed(release, list.Items, blocked))
	}
	return nil
}

// billedPrecedence orders the reasons of Billed for several Subscriptions. One that has ended
// is of no concern once it has a successor.
var billedPrecedence = []string{
	v1alpha1.ReasonSubscriptionBlocked, v1alpha1.ReasonSubscriptionPending, v1alpha1.ReasonSubscriptionActive, v1alpha1.ReasonSubscriptionDeactivated,
}

// billed returns the Billed condition for one or more Subscriptions. Anyone can target a
// Release, so those of other namespaces count only if its own has none.
func billed(release *v1alpha1.Release, all []billingv1alpha1.Subscription, blocked bool) metav1.Condition {
	var own, foreign []metav1.Condition
	for i := range all {
		if sub := &all[i]; sub.Namespace == release.Namespace {
			own = append(own, billedBy(sub, "Subscription "+sub.Name, blocked))
		} else {
			foreign = append(foreign, billedBy(sub, "a Subscription in another namespace", blocked))
		}
	}
	if len(own) == 0 {
		own = foreign
	}
	return slices.MinFunc(own, func(a, b metav1.Condition) int {
		return cmp.Or(cmp.Compare(slices.Index(billedPrecedence, a.Reason), slices.Index(billedPrecedence, b.Reason)), cmp.Compare(a.Message, b.Message))
	})
}

func billedBy(sub *billingv1alpha1.Subscription, name string, blocked bool) metav1.Condition {
	ready := meta.FindStatusCondition(sub.Status.Conditions, v1alpha1.TypeReady)
	switch {
	case sub.Status.DeactivatedAt != nil:
		return v1alpha1.False(v1alpha1.TypeBilled, v1alpha1.ReasonSubscriptionDeactivated, name+" is deactivated; replace it to bill the Release again")
	case sub.Status.ActivatedAt != nil:
		return v1alpha1.True(v1alpha1.TypeBilled, v1alpha1.ReasonSubscriptionActive, name+" is active")
	case blocked && ready != nil && ready.Reason == billingv1alpha1.ReasonTargetNotFound:
		return v1alpha1.False(v1alpha1.TypeBilled, v1alpha1.ReasonSubscriptionBlocked,
			name+" cannot activate, because the Release is deployed but not ready; see the condition ImagesVerified")
	case ready == nil || ready.Status != metav1.ConditionFalse || ready.Reason == billingv1alpha1.ReasonNotStarted,
		ready.Reason == billingv1alpha1.ReasonTargetNotFound: // Also for a target that is not ready.
		return v1alpha1.False(v1alpha1.TypeBilled, v1alpha1.ReasonSubscriptionPending, name+" is not active yet")
	}
	return v1alpha1.False(v1alpha1.TypeBilled, v1alpha1.ReasonSubscriptionBlocked, fmt.Sprintf("%s cannot activate (%s); see its Ready condition", name, ready.Reason))
}
