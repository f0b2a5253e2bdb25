package subscription

import (
	"context"
	"sync"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// targetWatches runs one metadata watch per kind, for as long as a Subscription
// names that kind in spec.lifecycle.targetRef. Events only trigger reconciles;
// existence is always checked with the API server. Kinds that cannot be watched are
// polled.
type targetWatches struct {
	// informers is separate from the manager's cache, where removing an informer would
	// affect other controllers.
	informers cache.Cache

	mu            sync.Mutex
	queue         queue // Nil until the controller has started.
	registrations map[types.UID]registration
	kinds         map[schema.GroupVersionKind]*watchedKind
}

// A registration connects one Subscription to the watch of its target's kind.
type registration struct {
	kind    schema.GroupVersionKind
	target  client.ObjectKey
	request reconcile.Request

	// checked is true once the target has been read. exists is the latest result.
	checked, exists bool

	// awaitsReady is true while the Subscription waits for the target to become ready.
	awaitsReady bool
}

type watchedKind struct {
	stop context.CancelFunc

	// synced is true once the informer has synced. It is only a hint, because the watch
	// can break at any time.
	synced bool

	// byTarget holds the uids of the Subscriptions registered for each target.
	byTarget map[client.ObjectKey]map[types.UID]struct{}
}

// newTargetWatches creates the target cache and adds it to the manager.
func newTargetWatches(mgr ctrl.Manager) (*targetWatches, error) {
	log := mgr.GetLogger().WithName("targets")
	informers, err := cache.New(mgr.GetConfig(), cache.Options{
		HTTPClient:       mgr.GetHTTPClient(),
		Scheme:           mgr.GetScheme(),
		Mapper:           mgr.GetRESTMapper(),
		DefaultTransform: onlyIdentity,
		DefaultWatchErrorHandler: func(_ context.Context, _ *toolscache.Reflector, err error) {
			// The reflector retries with backoff.
			log.V(1).Info("cannot watch a target kind", "error", err.Error())
		},
	})
	if err != nil {
		return nil, errors.Wrap(err, "cannot create the target cache")
	}
	w := &targetWatches{
		informers:     informers,
		registrations: map[types.UID]registration{},
		kinds:         map[schema.GroupVersionKind]*watchedKind{},
	}
	return w, errors.Wrap(mgr.Add(informers), "cannot add the target cache to the manager")
}

// onlyIdentity is a cache transform that keeps only a target's identity and
// resourceVersion, to save memory.
func onlyIdentity(o any) (any, error) {
	if m, ok := o.(*metav1.PartialObjectMetadata); ok {
		return &metav1.PartialObjectMetadata{TypeMeta: m.TypeMeta, ObjectMeta: metav1.ObjectMeta{
			Namespace: m.Namespace, Name: m.Name, UID: m.UID, ResourceVersion: m.ResourceVersion,
		}}, nil
	}
	return o, nil
}

// Start implements source.Source. It saves the controller's work queue.
func (w *targetWatches) Start(_ context.Context, q queue) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.queue = q
	return nil
}

// register watches the target's kind for a Subscription, if possible. Call it before
// reading the target, so that no change after the read is missed.
func (w *targetWatches) register(ctx context.Context, uid types.UID, reg registration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if before, ok := w.registrations[uid]; ok {
		if before.kind == reg.kind && before.target == reg.target {
			reg.checked = before.checked
			reg.exists = before.exists
			w.registrations[uid] = reg
			return
		}
		w.drop(ctx, uid, before)
	}
	k := w.kinds[reg.kind]
	if k == nil {
		if k = w.watch(ctx, reg.kind); k == nil {
			return
		}
		w.kinds[reg.kind] = k
	}
	if k.byTarget[reg.target] == nil {
		k.byTarget[reg.target] = map[types.UID]struct{}{}
	}
	k.byTarget[reg.target][uid] = struct{}{}
	w.registrations[uid] = reg
}

// recordRead records whether the last read found the Subscription's target.
func (w *targetWatches) recordRead(uid types.UID, exists bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if reg, ok := w.registrations[uid]; ok {
		reg.checked = true
		reg.exists = exists
		w.registrations[uid] = reg
	}
}

// unregister removes a Subscription's registration and stops the watch if it was the
// last one.
func (w *targetWatches) unregister(ctx context.Context, uid types.UID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if reg, ok := w.registrations[uid]; ok {
		w.drop(ctx, uid, reg)
	}
}

func (w *targetWatches) drop(ctx context.Context, uid types.UID, reg registration) {
	delete(w.registrations, uid)
	k := w.kinds[reg.kind]
	delete(k.byTarget[reg.target], uid)
	if len(k.byTarget[reg.target]) == 0 {
		delete(k.byTarget, reg.target)
	}
	if len(k.byTarget) > 0 {
		return
	}
	delete(w.kinds, reg.kind)
	k.stop()
	_ = w.informers.RemoveInformer(ctx, ofKind(reg.kind)) // Fails only for an invalid object type.
}

// watch starts an informer for a kind. It returns nil if that fails.
func (w *targetWatches) watch(ctx context.Context, kind schema.GroupVersionKind) *watchedKind {
	informer, err := w.informers.GetInformer(ctx, ofKind(kind), cache.BlockUntilSynced(false))
	if err != nil {
		return nil
	}
	_, err = informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{
		AddFunc:    func(o any) { w.onEvent(kind, o, func(reg registration) bool { return !reg.checked || !reg.exists }) },
		UpdateFunc: func(_, o any) { w.onEvent(kind, o, func(reg registration) bool { return reg.awaitsReady }) },
		DeleteFunc: func(o any) { w.onEvent(kind, o, func(reg registration) bool { return !reg.checked || reg.exists }) },
	})
	if err != nil {
		_ = w.informers.RemoveInformer(ctx, ofKind(kind))
		return nil
	}

	// The watch outlives the reconcile that started it.
	watching, stop := context.WithCancel(context.WithoutCancel(ctx))
	k := &watchedKind{stop: stop, byTarget: map[client.ObjectKey]map[types.UID]struct{}{}}
	go func() {
		if toolscache.WaitForCacheSync(watching.Done(), informer.HasSynced) {
			w.onSynced(watching, kind, k)
		}
	}()
	return k
}

// onSynced enqueues the Subscriptions whose target was deleted between their last
// read and the informer's initial list. Such a deletion produces no event.
func (w *targetWatches) onSynced(ctx context.Context, kind schema.GroupVersionKind, k *watchedKind) {
	w.mu.Lock()
	k.synced = true
	var unverified []registration
	for uid := range w.registrations {
		if reg := w.registrations[uid]; reg.kind == kind && reg.exists {
			unverified = append(unverified, reg)
		}
	}
	w.mu.Unlock()

	for _, reg := range unverified {
		if err := w.informers.Get(ctx, reg.target, ofKind(kind)); kerrors.IsNotFound(err) {
			w.enqueue(reg.request)
		}
	}
}

// onEvent enqueues the Subscriptions affected by a change to their target.
func (w *targetWatches) onEvent(kind schema.GroupVersionKind, o any, affects func(registration) bool) {
	if gone, ok := o.(toolscache.DeletedFinalStateUnknown); ok {
		o = gone.Obj
	}
	m, ok := o.(*metav1.PartialObjectMetadata)
	if !ok {
		return
	}
	w.mu.Lock()
	var requests []reconcile.Request
	if k := w.kinds[kind]; k != nil {
		for uid := range k.byTarget[client.ObjectKeyFromObject(m)] {
			if reg := w.registrations[uid]; affects(reg) {
				requests = append(requests, reg.request)
			}
		}
	}
	w.mu.Unlock()
	w.enqueue(requests...)
}

func (w *targetWatches) enqueue(requests ...reconcile.Request) {
	w.mu.Lock()
	q := w.queue
	w.mu.Unlock()
	for _, r := range requests {
		if q != nil {
			q.Add(r)
		}
	}
}

// isWatching reports whether a synced informer covers the Subscription's target.
func (w *targetWatches) isWatching(mg resource.Managed) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	reg, ok := w.registrations[mg.GetUID()]
	return ok && w.kinds[reg.kind].synced
}

func ofKind(kind schema.GroupVersionKind) *metav1.PartialObjectMetadata {
	o := &metav1.PartialObjectMetadata{}
	o.SetGroupVersionKind(kind)
	return o
}
