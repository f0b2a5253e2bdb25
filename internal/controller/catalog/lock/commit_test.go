package lock

import (
	"context"
	"errors"
	"sync"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
)

var errInjected = errors.New("injected write failure")

func failUpdate(context.Context, client.WithWatch, client.Object, ...client.UpdateOption) error {
	return errInjected
}

func failStatusUpdate(context.Context, client.Client, string, client.Object, ...client.SubResourceUpdateOption) error {
	return errInjected
}

// afterUpdate calls hook with the result of each write to a spec.
func afterUpdate(hook func(*v1alpha1.ComponentVersion)) interceptor.Funcs {
	return interceptor.Funcs{Update: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.UpdateOption) error {
		err := c.Update(ctx, obj, opts...)
		hook(obj.(*v1alpha1.ComponentVersion).DeepCopy())
		return err
	}}
}

func TestRollBack(t *testing.T) {
	t.Parallel()
	cases := map[string]func(*fixture, *v1alpha1.ComponentVersion){
		"Gone": func(f *fixture, cv *v1alpha1.ComponentVersion) { catalogapitest.Delete(f.t, f.client, cv) },
		"Deleting": func(f *fixture, cv *v1alpha1.ComponentVersion) {
			catalogapitest.Update(f.t, f.client, cv, func() { cv.Finalizers = []string{v1alpha1.FinalizerComponentVersion} })
			catalogapitest.Delete(f.t, f.client, cv)
		},
		"RecreatedWithOtherContent": func(f *fixture, cv *v1alpha1.ComponentVersion) {
			catalogapitest.Delete(f.t, f.client, cv)
			cv.ResourceVersion, cv.Spec.ManifestDigest = "", "sha256:other"
			catalogapitest.Create(f.t, f.client, cv)
		},
	}
	for name, lose := range cases {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			app := f.create("app 1: c ^1; c 1.0")
			f.resolveOnce(app)
			before, patch := app.Spec.DeepCopy(), f.create("c 1.1")

			loseOnce := sync.OnceFunc(func() { lose(f, patch) })
			must(t, f.reconcileOnce(app, afterUpdate(func(written *v1alpha1.ComponentVersion) {
				assertEqual(t, "an unconfirmed lock matches the status", false, written.Spec.Lock.Digest == written.Status.LockDigest)
				loseOnce()
			})))
			assertEqual(t, "spec", before, &app.Spec)
			assertEqual(t, "status.lockDigest", "", app.Status.LockDigest)

			catalogapitest.Delete(t, f.client, patch)
			f.resolveOnce(app)
			f.waitLock(app, "c 1.0", 1)
		})
	}
}

func TestCrashBeforeTheStatusWrite(t *testing.T) {
	t.Parallel()
	crashed := func(t *testing.T) (f *fixture, app, patch *v1alpha1.ComponentVersion) {
		f = newFixture(t)
		app = f.create("app 1: c ^1; c 1.0")
		f.resolveOnce(app)
		patch = f.create("c 1.1")
		if err := f.reconcileOnce(app, interceptor.Funcs{SubResourceUpdate: failStatusUpdate}); !errors.Is(err, errInjected) {
			t.Fatalf("want the injected error, got %v", err)
		}
		assertEqual(t, "committed", false, objects.Committed(app))
		return f, app, patch
	}
	t.Run("CommitsTheSameRevision", func(t *testing.T) {
		f, app, _ := crashed(t)
		f.resolveOnce(app)
		f.waitLock(app, "c 1.1", 2)
	})
	t.Run("ConfirmsTheUnchangedLock", func(t *testing.T) {
		f, app, patch := crashed(t)
		must(t, f.reconcileOnce(app, interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if _, ok := list.(*v1alpha1.ComponentVersionList); ok {
				defer catalogapitest.Delete(t, c, patch)
			}
			return c.List(ctx, list, opts...)
		}}))
		assertEqual(t, "status.lockDigest", "", app.Status.LockDigest)
	})
	t.Run("DoesNotReuseTheOldDigest", func(t *testing.T) {
		f, app, patch := crashed(t)
		catalogapitest.Delete(t, f.client, patch)
		f.annotate(app, v1alpha1.AnnotationAllowDowngrade, "c@1.0")
		must(t, f.reconcileOnce(app, afterUpdate(func(written *v1alpha1.ComponentVersion) {
			assertEqual(t, "status.lockDigest before the confirmation", "", written.Status.LockDigest)
		})))
		f.waitLock(app, "c 1.0", 3)
	})
}

func TestConcurrentWriteBeforeTheStatusWrite(t *testing.T) {
	t.Parallel()
	t.Run("OtherStatusFieldsAreKept", func(t *testing.T) {
		f := newFixture(t)
		app := f.create("app 1: c ^1; c 1")
		must(t, f.reconcileOnce(app, afterUpdate(func(cv *v1alpha1.ComponentVersion) {
			catalogapitest.UpdateStatus(t, f.client, cv, func() { cv.Status.ConsumerCount = 7 })
		})))
		assertEqual(t, "committed", true, objects.Committed(app))
		assertEqual(t, "consumerCount", 7, app.Status.ConsumerCount)
	})
	t.Run("ChangedRequirementIsNotCommitted", func(t *testing.T) {
		f := newFixture(t)
		app := f.create("app 1: c ^1; c 1")
		must(t, f.reconcileOnce(app, afterUpdate(func(cv *v1alpha1.ComponentVersion) {
			catalogapitest.Update(t, f.client, cv, func() { cv.Spec.Dependencies[0].Version = "^2" })
		})))
		assertEqual(t, "status.lockDigest", "", app.Status.LockDigest)
	})
}
