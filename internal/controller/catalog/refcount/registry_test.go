package refcount

import (
	"errors"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
)

func TestRegistryWaitsForItsTarget(t *testing.T) {
	f := newFixture(t)
	registry := &v1alpha1.Registry{ObjectMeta: metav1.ObjectMeta{Namespace: f.public, Name: "registry"}, Spec: v1alpha1.RegistrySpec{Hostname: "registry.invalid"}}
	catalogapitest.Create(t, f.client, registry)
	f.start()
	target := f.target()
	catalogapitest.Wait(t, f.client, registry, func() error {
		if !slices.Contains(registry.Finalizers, v1alpha1.FinalizerRegistryRef) {
			return errors.New("the finalizer is missing")
		}
		return nil
	})
	catalogapitest.Delete(t, f.client, registry)
	catalogapitest.WaitEvent(t, f.client, registry, "DeletionBlocked", "referenced by a Target or RegistryBinding")
	catalogapitest.Delete(t, f.client, target)
	catalogapitest.WaitGone(t, f.client, registry)
}
