package subscription

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
)

// A targetRef may give a namespace for a cluster-scoped object. Its watch events
// carry none and must still enqueue the Subscription.
func TestClusterScopedTargetWithNamespaceIsWatched(t *testing.T) {
	kind := corev1.SchemeGroupVersion.WithKind("Node")
	mapper := meta.NewDefaultRESTMapper(nil)
	mapper.Add(kind, meta.RESTScopeRoot)
	q := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
	defer q.ShutDown()
	w := &targetWatches{queue: q, registrations: map[types.UID]registration{}, kinds: map[schema.GroupVersionKind]*watchedKind{
		kind: {byTarget: map[client.ObjectKey]map[types.UID]struct{}{}},
	}}
	s := &v1alpha1.Subscription{Spec: v1alpha1.SubscriptionSpec{Lifecycle: &v1alpha1.SubscriptionLifecycle{
		TargetRef: &v1alpha1.TargetReference{APIVersion: "v1", Kind: "Node", Namespace: "shop", Name: "gpu-1"},
	}}}
	targets{live: newSnapshot(nil), mapper: mapper, watches: w}.read(t.Context(), s, objects.GateSubscription(s))

	w.onEvent(kind, &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Name: "gpu-1"}}, func(registration) bool { return true })
	if q.Len() != 1 {
		t.Errorf("an event of the Node enqueued %d Subscriptions, want 1", q.Len())
	}
}

// No annotation allows all namespaces and an empty one allows none, so every change
// between the three values must trigger a reconcile.
func TestEmptyAllowedNamespacesDiffersFromNone(t *testing.T) {
	offerings := []*v1alpha1.Offering{{}, {}, {}}
	offerings[1].Annotations = map[string]string{v1alpha1.AnnotationAllowedNamespaces: ""}
	offerings[2].Annotations = map[string]string{v1alpha1.AnnotationAllowedNamespaces: "shop"}
	for i, before := range offerings {
		for j, after := range offerings {
			if got := offeringChanged().Update(event.UpdateEvent{ObjectOld: before, ObjectNew: after}); got != (i != j) {
				t.Errorf("from %q to %q: changed = %t", before.Annotations, after.Annotations, got)
			}
		}
	}
}
