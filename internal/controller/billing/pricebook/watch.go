package pricebook

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// requests is the controller's work queue.
type requests = workqueue.TypedRateLimitingInterface[reconcile.Request]

// changed accepts the events that can affect the election, including deletions,
// annotation changes and manual edits of status.active.
func changed() predicate.Predicate {
	return predicate.Or(resource.DesiredStateChanged(), predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, ok := e.ObjectOld.(*v1alpha1.PriceBook)
		after, same := e.ObjectNew.(*v1alpha1.PriceBook)

		return ok && same && before.Status.Active != after.Status.Active
	}})
}

// toBooks enqueues the PriceBooks affected by a change to another one. It always
// enqueues the winner, because the active PriceBook cannot hand over to it once
// deleted or paused. If the election input changed it also enqueues the losers,
// whose conditions name the winner and the reason.
func toBooks(c client.Reader, namespaces []string) handler.EventHandler {
	return handler.Funcs{
		CreateFunc: func(ctx context.Context, _ event.CreateEvent, q requests) { enqueueAll(ctx, c, q) },
		DeleteFunc: func(ctx context.Context, _ event.DeleteEvent, q requests) { enqueueAll(ctx, c, q) },
		UpdateFunc: func(ctx context.Context, e event.UpdateEvent, q requests) {
			before, ok := e.ObjectOld.(*v1alpha1.PriceBook)
			after, same := e.ObjectNew.(*v1alpha1.PriceBook)
			if ok && same && candidate(before, namespaces) == candidate(after, namespaces) {
				enqueueWinner(ctx, c, namespaces, q)
				return
			}
			enqueueAll(ctx, c, q)
		},
	}
}

// toWinner enqueues the winner when the pricing ConfigMap changes.
func toWinner(c client.Reader, namespaces []string) handler.TypedEventHandler[*corev1.ConfigMap, reconcile.Request] {
	return handler.TypedFuncs[*corev1.ConfigMap, reconcile.Request]{
		CreateFunc: func(ctx context.Context, _ event.TypedCreateEvent[*corev1.ConfigMap], q requests) {
			enqueueWinner(ctx, c, namespaces, q)
		},
		UpdateFunc: func(ctx context.Context, _ event.TypedUpdateEvent[*corev1.ConfigMap], q requests) {
			enqueueWinner(ctx, c, namespaces, q)
		},
		DeleteFunc: func(ctx context.Context, _ event.TypedDeleteEvent[*corev1.ConfigMap], q requests) {
			enqueueWinner(ctx, c, namespaces, q)
		},
	}
}

func enqueueWinner(ctx context.Context, c client.Reader, namespaces []string, q requests) {
	if o, err := electFrom(ctx, c, namespaces); err == nil && o.winner != nil { // A synced cache does not fail.
		q.Add(reconcile.Request{NamespacedName: types.NamespacedName{Namespace: o.winner.Namespace, Name: o.winner.Name}})
	}
}

func enqueueAll(ctx context.Context, c client.Reader, q requests) {
	books := &v1alpha1.PriceBookList{}
	if err := c.List(ctx, books); err != nil {
		return // A synced cache does not fail.
	}
	for i := range books.Items {
		q.Add(reconcile.Request{NamespacedName: types.NamespacedName{Namespace: books.Items[i].Namespace, Name: books.Items[i].Name}})
	}
}
