package reconciler

import (
	"context"
	"strconv"
	"testing"
	"time"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// The cache is a fake, because a real one cannot be made to go back on demand.
func TestSkipStale(t *testing.T) {
	s := &v1alpha1.Subscription{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "web", UID: "uid"}}
	var lagging *v1alpha1.Subscription
	c := fake.NewClientBuilder().WithScheme(apitest.Scheme()).WithObjects(s).WithStatusSubresource(s).WithInterceptorFuncs(interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, into client.Object, opts ...client.GetOption) error {
			if lagging != nil {
				lagging.DeepCopyInto(into.(*v1alpha1.Subscription))
				return nil
			}
			return c.Get(ctx, key, into, opts...)
		},
	}).Build()
	statuses, called := NewStatusWriter(c), false
	r := skipStale(apitest.Scheme(), v1alpha1.SubscriptionGroupVersionKind, statuses, reconcile.Func(func(context.Context, reconcile.Request) (reconcile.Result, error) {
		called = true
		return reconcile.Result{}, nil
	}))
	expect := func(when string, wantCalled bool, wantRequeue time.Duration) {
		t.Helper()
		called = false
		result, err := r.Reconcile(t.Context(), reconcile.Request{NamespacedName: client.ObjectKeyFromObject(s)})
		if err != nil || called != wantCalled || result.RequeueAfter != wantRequeue {
			t.Errorf("%s: reconciled = %t, requeue after %s, error %v; want %t and %s", when, called, result.RequeueAfter, err, wantCalled, wantRequeue)
		}
	}
	expect("before any write", true, 0)

	lagging = s.DeepCopy()
	s.Status.Ready = metav1.ConditionTrue
	if err := statuses.UpdateIfChanged(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	expect("while the cache lags", false, time.Second)

	for i := range 10000 {
		statuses.writes.Record(t.Context(), &v1alpha1.Subscription{ObjectMeta: metav1.ObjectMeta{Name: strconv.Itoa(i)}})
	}
	for _, seconds := range []int{2, 4, 8, 16, 32, 32} {
		expect("while the cache lags by many writes", false, time.Duration(seconds)*time.Second)
	}

	lagging.UID = "another"
	expect("for a new object with the same name", true, 0)

	older := s.DeepCopy()
	s.Status.Ready = metav1.ConditionFalse
	if err := statuses.UpdateIfChanged(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	lagging = nil
	expect("after the cache has caught up", true, 0)
	lagging = older
	expect("after the cache has gone back", false, time.Second)

	lagging = s.DeepCopy()
	if err := statuses.patchFinalizers(t.Context(), s, func() { s.Finalizers = []string{"example.org/f"} }); err != nil {
		t.Fatal(err)
	}
	expect("while the cache lacks the finalizer", false, time.Second)
	if err := statuses.UpdateIfChanged(t.Context(), lagging.DeepCopy()); !kerrors.IsConflict(err) {
		t.Errorf("UpdateIfChanged() of a copy without the finalizer = %v, want a conflict", err)
	}

	lagging = nil
	if err := statuses.patchFinalizers(t.Context(), s, func() { s.Finalizers = nil }); err != nil {
		t.Fatal(err)
	}
	if err := c.Delete(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	expect("after the deletion", true, 0)
	if statuses.writes.IsStale(older) {
		t.Error("a write to the deleted object is still remembered")
	}
}
