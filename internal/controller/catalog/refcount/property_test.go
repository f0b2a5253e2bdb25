package refcount

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"

	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
)

// Random operations run against both controllers. No version in use may disappear, the
// counts must converge, and in the end no finalizer may be stuck.
func TestRandomOperations(t *testing.T) {
	f := newFixture(t)
	f.opts.Settle = 0 // Makes locking overlap with deletions.
	f.start()
	rng := rand.New(rand.NewPCG(1, 0))
	var versions []*v1alpha1.ComponentVersion
	var releases []*v1alpha1.Release
	for step := range 80 {
		switch operation := rng.IntN(8); {
		case operation < 4 || len(versions) == 0:
			shapes := []string{"app 1.%d: a ^1", "a 1.%d: b ^1", "b 1.%d"}
			versions = append(versions, f.create(fmt.Sprintf(shapes[rng.IntN(len(shapes))], step)))
		case operation < 6:
			// The newest versions are the ones being locked.
			f.deleteAsRead(versions[max(0, len(versions)-1-rng.IntN(4))])
		case operation == 6:
			if cv := versions[rng.IntN(len(versions))]; exists(t, f.client, cv) && cv.DeletionTimestamp == nil && len(cv.Finalizers) > 0 {
				releases = append(releases, f.release(f.tenant, fmt.Sprint("r", step), cv))
			}
		case len(releases) > 1:
			catalogapitest.Delete(t, f.client, releases[0])
			releases = releases[1:]
		}
		f.checkReferences(releases)
	}

	apitest.Eventually(t, "correct counts", func(context.Context) error {
		stored, want := f.checkReferences(releases)
		for name, cv := range stored {
			if got := int(cv.Status.ConsumerCount); got != want[name] || (got == 0 && cv.DeletionTimestamp != nil) {
				return fmt.Errorf("%s has consumerCount %d, want %d; deletionTimestamp is %v", name, got, want[name], cv.DeletionTimestamp)
			}
		}
		return nil
	})

	must(t, f.client.DeleteAllOf(t.Context(), &v1alpha1.ComponentVersion{}, client.InNamespace(f.public)))
	must(t, f.client.DeleteAllOf(t.Context(), &v1alpha1.Release{}, client.InNamespace(f.tenant)))
	for _, cv := range versions {
		catalogapitest.WaitGone(t, f.client, cv)
	}
}

// deleteAsRead deletes a version with a precondition. Otherwise the API server ignores a
// finalizer that is added during the request; see TestLockingDuringADeleteRequest.
func (f *fixture) deleteAsRead(cv *v1alpha1.ComponentVersion) {
	apitest.Eventually(f.t, "the deletion of "+cv.Name, func(ctx context.Context) error {
		current := &v1alpha1.ComponentVersion{}
		if err := f.client.Get(ctx, client.ObjectKeyFromObject(cv), current); err != nil {
			return client.IgnoreNotFound(err)
		}
		return client.IgnoreNotFound(f.client.Delete(ctx, current, client.Preconditions{ResourceVersion: &current.ResourceVersion}))
	})
}

// checkReferences fails the test if a Release or a committed lock names a missing
// version. It returns the versions and their numbers of consumers, by name.
func (f *fixture) checkReferences(releases []*v1alpha1.Release) (map[string]v1alpha1.ComponentVersion, map[string]int) {
	var list v1alpha1.ComponentVersionList
	must(f.t, f.client.List(f.t.Context(), &list, client.InNamespace(f.public)))
	stored, counts := map[string]v1alpha1.ComponentVersion{}, map[string]int{}
	for _, cv := range list.Items {
		stored[cv.Name] = cv
	}
	use := func(consumer, name string, mustExist bool) {
		if _, ok := stored[name]; mustExist && !ok {
			f.t.Fatalf("%s uses %s, which is gone", consumer, name)
		}
		counts[name]++
	}
	for _, r := range releases {
		use(r.Name, r.Spec.ComponentVersionRef.Name, true)
	}
	for _, cv := range list.Items {
		names := sets.New[string]()
		for _, e := range objects.Lock(&cv).Entries {
			names.Insert(e.Ref.Name)
		}
		for _, d := range cv.Spec.Dependencies {
			if d.ComponentVersionRef != nil {
				names.Insert(d.ComponentVersionRef.Name)
			}
		}
		for name := range names {
			use(cv.Name, name, cv.DeletionTimestamp == nil && objects.Committed(&cv))
		}
	}
	return stored, counts
}
