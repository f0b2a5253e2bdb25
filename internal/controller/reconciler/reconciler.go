package reconciler

import (
	"context"
	"hash/fnv"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// pollJitter spreads the resyncs of objects that were applied together.
const pollJitter = 0.1

// A Kind configures the reconciler for one resource kind.
type Kind struct {
	// Name is the controller name in metrics and events.
	Name string

	GVK schema.GroupVersionKind

	// Finalizer is empty if the kind needs none.
	Finalizer string

	// NeedsFinalizer optionally limits the objects that get the finalizer.
	NeedsFinalizer func(resource.Managed) bool

	// CanRemoveFinalizer is called once the external resource is deleted. It returns false
	// if another process removes the finalizer. Nil always allows removal.
	CanRemoveFinalizer func(ctx context.Context, o resource.Object) (bool, error)

	// Poll optionally overrides Options.Poll for objects whose state can change
	// without a watch event.
	Poll func(mg resource.Managed, common time.Duration) time.Duration

	// Requeue optionally overrides the poll interval for a single reconcile.
	Requeue *RequeueHints
}

// NewReconciler returns a rate-limited managed reconciler for a kind. An external
// client that writes status must use the same statuses.
func NewReconciler[T resource.Managed](mgr ctrl.Manager, o Options, k Kind, statuses *StatusWriter, c managed.TypedExternalConnector[T], extra ...managed.ReconcilerOption) reconcile.Reconciler {
	opts := append([]managed.ReconcilerOption{
		managed.WithLogger(o.Logger.WithValues("controller", k.Name)),
		managed.WithRecorder(onlyWarnings(Recorder(mgr, k.Name))),
		managed.WithPollInterval(o.Poll),
		managed.WithPollIntervalHook(pollHook(k)),
		managed.WithTypedExternalConnector(c),
		withFinalizers(statuses, k),

		// External resources have deterministic names, so Create is idempotent and
		// needs neither annotations nor a grace period.
		managed.WithDeterministicExternalName(true),
		managed.WithCreationGracePeriod(0),
		managed.WithCriticalAnnotationUpdater(managed.CriticalAnnotationUpdateFn(
			func(context.Context, client.Object) error { return nil })),
	}, extra...)

	// Apply this option last, so that extra cannot replace the initializer.
	opts = append(opts, withFinalizerFirst(statuses, k))

	r := managed.NewReconciler(quietManager{Manager: mgr, statuses: statuses}, resource.ManagedKind(k.GVK), opts...)

	return ratelimiter.NewReconciler(k.Name, skipStale(mgr.GetScheme(), k.GVK, statuses, r), o.Limiter)
}

// skipStale requeues an object without calling next while the cache has not seen its last
// write. Such a reconcile can only end in a conflict, and its requests would add to the
// load that delays the watch.
func skipStale(scheme *runtime.Scheme, gvk schema.GroupVersionKind, statuses *StatusWriter, next reconcile.Reconciler) reconcile.Reconciler {
	return reconcile.Func(func(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
		cached, _ := resource.MustCreateObject(gvk, scheme).(client.Object)
		if statuses.client.Get(ctx, request.NamespacedName, cached, client.UnsafeDisableDeepCopy) != nil {
			statuses.writes.ForgetDeleted(cached, request.NamespacedName)
		} else if delay := statuses.writes.Backoff(cached); delay > 0 {
			return reconcile.Result{RequeueAfter: delay}, nil
		}
		return next.Reconcile(ctx, request)
	})
}

func pollHook(k Kind) managed.PollIntervalHook {
	return func(mg resource.Managed, common time.Duration) time.Duration {
		if d, ok := k.Requeue.take(mg); ok {
			return d
		}
		if k.Poll != nil {
			common = k.Poll(mg, common)
		}
		return k.Requeue.limit(mg, jitter(mg, common))
	}
}

// jitter shifts d by up to 10% either way. The shift is derived from the UID,
// because it only has to differ between objects.
func jitter(mg resource.Managed, d time.Duration) time.Duration {
	h := fnv.New32a()
	_, _ = h.Write([]byte(mg.GetUID()))              // Writing to a hash never fails.
	share := float64(h.Sum32())/float64(1<<32)*2 - 1 // In [-1, 1).
	return d + time.Duration(float64(d)*pollJitter*share)
}
