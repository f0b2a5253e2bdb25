package refcount

import (
	"context"
	"fmt"
	"iter"
	"strings"
	"testing"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	lockcontroller "github.com/provider-finops/provider-finops/internal/controller/catalog/lock"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
)

// The lock controller writes a lock, confirms its versions and commits it. A deletion
// sets the timestamp, counts the consumers and removes the finalizer. These two sequences
// of three steps can interleave in 20 ways. Neither side's cache sees the other's writes.
func TestLockingRacesWithDeletion(t *testing.T) {
	outcomes := map[string]int{}
	for schedule := range 1 << 6 {
		if order := fmt.Sprintf("%06b", schedule); strings.Count(order, "1") == 3 {
			committed, kept := interleave(t, order)
			outcomes[fmt.Sprintf("committed=%t kept=%t", committed, kept)]++
			if committed && !kept {
				t.Errorf("order %s: a committed lock names a deleted version", order)
			}
		}
	}
	// The lock commits if it is confirmed before the deletion begins: 00 and any of the 4
	// orders of the remaining steps.
	assertEqual(t, "commits", 4, outcomes["committed=true kept=true"])
	if outcomes["committed=false kept=false"] == 0 || outcomes["committed=false kept=true"] == 0 {
		t.Errorf("want deletions that succeed and deletions that an uncommitted lock blocks, got %v", outcomes)
	}
}

// interleave runs one step of the lock controller for each 0 in order, and one step of
// the deletion for each 1.
func interleave(t *testing.T, order string) (committed, kept bool) {
	app, dependency := protected("app 1: c ^1"), protected("c 1")
	server, stale := inMemory(t, app, dependency), inMemory(t, app, dependency)

	// Each side pauses before and after its uncached read.
	lockStep, finishLock := iter.Pull(func(pause func(struct{}) bool) {
		cached := interceptor.NewClient(listingFrom(stale, server), interceptor.Funcs{
			Get: func(ctx context.Context, _ client.WithWatch, key client.ObjectKey, obj client.Object, _ ...client.GetOption) error {
				return stale.Get(ctx, key, obj)
			},
		})
		live := interceptor.NewClient(server, interceptor.Funcs{
			Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, _ ...client.GetOption) error {
				if key.Name == dependency.Name {
					pause(struct{}{})
					defer pause(struct{}{})
				}
				return c.Get(ctx, key, obj)
			},
		})
		reconcileOnce(t, lockcontroller.NewReconciler(cached, live, xpevent.NewNopRecorder(), catalogapitest.Options()), app)
	})
	defer finishLock()
	deleteStep, finishDelete := iter.Pull(func(pause func(struct{}) bool) {
		live := interceptor.NewClient(server, interceptor.Funcs{
			List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
				if _, ok := list.(*v1alpha1.ComponentVersionList); ok {
					pause(struct{}{})
					defer pause(struct{}{})
				}
				return c.List(ctx, list, opts...)
			},
		})
		catalogapitest.Delete(t, server, dependency)
		reconcileOnce(t, NewReconciler(listingFrom(stale, server), live, xpevent.NewNopRecorder(), catalogapitest.Options()), dependency)
	})
	defer finishDelete()

	for _, side := range order {
		if side == '0' {
			lockStep()
		} else {
			deleteStep()
		}
	}
	return exists(t, server, app) && objects.Committed(app), exists(t, server, dependency)
}

func TestCycleIsDeletedWithOneUncachedCount(t *testing.T) {
	a, b, later := protected("a 1: b ^1"), protected("b 1: a ^1"), protected("later 1")
	a.Spec.Dependencies[0].ComponentVersionRef, b.Spec.Dependencies[0].ComponentVersionRef = new(reference(b)), new(reference(a))
	server, cached := inMemory(t, a, b, later), inMemory(t, a, b, later)
	catalogapitest.Delete(t, server, a, b)
	catalogapitest.Delete(t, cached, a, b)
	lists := 0
	live := interceptor.NewClient(server, interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
		lists++
		return c.List(ctx, list, opts...)
	}})
	r := NewReconciler(listingFrom(cached, server), live, xpevent.NewNopRecorder(), catalogapitest.Options())
	for _, cv := range []client.Object{a, b} {
		reconcileOnce(t, r, cv)
		assertEqual(t, "exists", false, exists(t, server, cv))
	}
	assertEqual(t, "list requests, one per kind", 3, lists)

	// That count says nothing about a version whose deletion begins afterwards.
	catalogapitest.Create(t, server, newRelease("tenant", "app", later))
	catalogapitest.Delete(t, server, later)
	reconcileOnce(t, r, later)
	assertEqual(t, "a version with an uncached consumer exists", true, exists(t, server, later))
}
