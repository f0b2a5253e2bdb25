package apitest

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// Converge calls the reconciler until check passes and a reconcile writes nothing.
func Converge(t testing.TB, r reconcile.Reconciler, obj client.Object, w *Writes, check func(ctx context.Context) error) {
	t.Helper()
	Eventually(t, "convergence of "+client.ObjectKeyFromObject(obj).String(), func(ctx context.Context) error {
		w.Take()
		if _, err := r.Reconcile(ctx, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(obj)}); err != nil {
			return err
		}
		written := w.Take()
		if err := check(ctx); err != nil {
			return err
		}
		if len(written) > 0 {
			return fmt.Errorf("still writing: %s", strings.Join(written, ", "))
		}

		return nil
	})
}

// AssertNoWrites reconciles an up-to-date object three times and fails the test on
// any write.
func AssertNoWrites(t testing.TB, r reconcile.Reconciler, obj client.Object, w *Writes) {
	t.Helper()
	w.Take()
	for range 3 {
		if _, err := r.Reconcile(t.Context(), reconcile.Request{NamespacedName: client.ObjectKeyFromObject(obj)}); err != nil {
			t.Fatalf("cannot reconcile %s: %v", client.ObjectKeyFromObject(obj), err)
		}
	}
	if written := w.Take(); len(written) > 0 {
		t.Errorf("unexpected writes for an up-to-date object: %s", strings.Join(written, ", "))
	}
}
