package lock

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
)

func TestConditions(t *testing.T) {
	t.Parallel()
	cases := map[string]struct{ catalog, want string }{
		"NoDependencies":     {"app 1", "ClosureResolved=True/NoDependencies DependenciesResolved=True/NoDependencies Ready=True/NoDependencies"},
		"Resolved":           {"app 1: c ^1; c 1", "ClosureResolved=True/Resolved DependenciesResolved=True/Resolved Ready=True/Resolved"},
		"DirectMissing":      {"app 1: c ^1", "ClosureResolved=False/MissingDependency DependenciesResolved=False/MissingDependency Ready=False/MissingDependency"},
		"IndirectMissing":    {"app 1: a ^1; a 1: b ^1", "ClosureResolved=False/MissingDependency DependenciesResolved=True/Resolved Ready=False/MissingDependency"},
		"InvalidConstraint":  {"app 1: c latest", "ClosureResolved=False/InvalidConstraint DependenciesResolved=False/InvalidConstraint Ready=False/InvalidConstraint"},
		"Conflict":           {"app 1: b ^1, c 1.0; b 1: c 1.1; c 1.0 1.1", "ClosureResolved=False/DependencyConflict DependenciesResolved=True/Resolved DependencyConflict=True/NoCommonVersion Ready=False/DependencyConflict"},
		"DeclaredCycle":      {"a 1: b @1; b 1: a @1", "ClosureResolved=False/CyclicDependency CyclicDependency=True/DeclaredCycle DependenciesResolved=False/CyclicDependency Ready=False/CyclicDependency"},
		"ResolvedCycle":      {"a 1: b ^1; b 1: a ^1", "ClosureResolved=False/CyclicDependency CyclicDependency=True/ResolvedCycle DependenciesResolved=True/Resolved Ready=False/CyclicDependency"},
		"Largest64BitNumber": {"app 18446744073709551615: c ^1; c 1", "ClosureResolved=True/Resolved DependenciesResolved=True/Resolved Ready=True/Resolved"},
		"NumberBeyond64Bits": {"app 18446744073709551616: c ^1; c 1", "ClosureResolved=False/InvalidVersion DependenciesResolved=False/InvalidVersion Ready=False/InvalidVersion"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			root := f.create(tc.catalog)
			f.resolveOnce(root)
			assertEqual(t, "conditions", tc.want, conditions(root))
			assertEqual(t, "layer label", "application", root.Labels[v1alpha1.LabelLayer])
			// An up-to-date object needs no write.
			must(t, f.reconcileOnce(root, interceptor.Funcs{Update: failUpdate, SubResourceUpdate: failStatusUpdate}))
		})
	}
}

func TestNewVersionAdvancesIndirectDependents(t *testing.T) {
	f := newFixture(t)
	app, unrelated := f.create("app 1: a ^1; a 1: c ^1.15.0; c 1.15.0"), f.create("other 1")
	m := f.start()
	f.waitLock(app, "a 1, c 1.15.0", 1)
	f.waitLock(unrelated, "", 1)
	m.Writes.Take()

	f.create("c 1.15.1")
	f.waitLock(app, "a 1, c 1.15.1", 2)
	catalogapitest.WaitEvent(t, f.client, app, "LockAdvanced", "c 1.15.0 -> 1.15.1")
	writes := strings.Join(m.Writes.Take(), "\n")
	assertEqual(t, "writes to the dependent (spec and status)", 2, strings.Count(writes, "/app-1"))
	assertEqual(t, "writes to an unrelated version", 0, strings.Count(writes, "/other-1"))
}

func TestConflictClearsWhenACommonVersionArrives(t *testing.T) {
	f := newFixture(t)
	app := f.create("app 1: b ^1, c 1.0; b 1.0: c 1.1; c 1.0 1.1")
	m := f.start()
	catalogapitest.WaitEvent(t, f.client, app, "Unresolved", "no version of c satisfies 1.0 (required by app 1) and 1.1 (required by b 1.0); available: 1.1, 1.0")
	registry := prometheus.NewRegistry()
	registry.MustRegister(unresolvedCollector{m.GetClient()})
	apitest.Eventually(t, "solar_unresolved", func(context.Context) error {
		families, err := registry.Gather()
		must(t, err)
		for _, family := range families {
			if s := family.GetMetric(); len(s) == 1 && s[0].GetLabel()[0].GetValue() == "DependencyConflict" && s[0].GetGauge().GetValue() == 1 {
				return nil
			}
		}
		return fmt.Errorf("want one DependencyConflict, got %v", families)
	})

	f.create("b 1.1: c ^1")
	f.waitLock(app, "b 1.1, c 1.0", 1)
	assertEqual(t, "conditions", "ClosureResolved=True/Resolved DependenciesResolved=True/Resolved Ready=True/Resolved", conditions(app))
}

func TestDowngradeNeedsExactApproval(t *testing.T) {
	f := newFixture(t)
	app, locked := f.create("app 1: c ^1; c 1.0 1.1"), f.create("c 1.2")
	f.resolveOnce(app)
	catalogapitest.Delete(t, f.client, locked)
	f.annotate(app, v1alpha1.AnnotationAllowDowngrade, "c@1.0")
	f.start()
	f.waitUnresolved(app, "LockedVersionRemoved")
	assertEqual(t, "reference", nil, app.Spec.Dependencies[0].ComponentVersionRef)
	assertEqual(t, "dependencies", []v1alpha1.DependencyStatus{{Name: "c", State: "Unresolved", LockedVersion: "1.2"}}, app.Status.Dependencies)

	f.annotate(app, v1alpha1.AnnotationAllowDowngrade, "c@1.1")
	f.waitLock(app, "c 1.1", 2)
	assertEqual(t, "annotations", nil, app.Annotations)
	catalogapitest.WaitEvent(t, f.client, app, "DowngradeApproved", "c 1.2 -> 1.1")
}

func TestHold(t *testing.T) {
	f := newFixture(t)
	app := f.create("app 1: c ^1; c 1.0")
	catalogapitest.Update(t, f.client, app, func() { app.Spec.UpdatePolicy = v1alpha1.UpdatePolicyHold })
	f.start()
	f.waitLock(app, "c 1.0", 1)
	f.create("c 1.1")
	catalogapitest.WaitEvent(t, f.client, app, "LockHeld", "c 1.1 (updatePolicy is Hold)")
	f.waitLock(app, "c 1.0", 1)
	catalogapitest.Update(t, f.client, app, func() { app.Spec.UpdatePolicy = v1alpha1.UpdatePolicyAdvance })
	f.waitLock(app, "c 1.1", 2)
}

func TestPublicCatalog(t *testing.T) {
	f := newFixture(t)
	public := catalogapitest.Namespace(t, f.client)
	f.opts.PublicCatalogs = []string{public}
	catalogapitest.CreateVersions(t, f.client, public, "c 9.0")
	app, permission := f.create("app 1: c ^9"), catalogapitest.CatalogGrant(public, f.namespace)
	f.start()
	f.waitUnresolved(app, "NotGranted")

	catalogapitest.Create(t, f.client, permission)
	f.waitLock(app, "c 9.0", 1)
	assertEqual(t, "reference", &v1alpha1.ObjectReference{Namespace: public, Name: "c-9.0"}, app.Spec.Dependencies[0].ComponentVersionRef)
	catalogapitest.CreateVersions(t, f.client, public, "c 9.1")
	f.waitLock(app, "c 9.1", 2)

	// A private component hides the public one.
	private := f.create("c 1.0")
	f.waitUnresolved(app, "NoMatchingVersion")
	catalogapitest.Delete(t, f.client, private)
	f.waitLock(app, "c 9.1", 2)

	catalogapitest.Delete(t, f.client, permission)
	f.waitUnresolved(app, "NotGranted")
}

func TestComponentCreatedAfterItsVersions(t *testing.T) {
	f := newFixture(t)
	app := f.create("app 1: c ^1; c 1")
	catalogapitest.Update(t, f.client, app, func() { app.Spec.Dependencies[0].ComponentName = "example.com/c" })
	f.start()
	f.waitUnresolved(app, "MissingDependency")
	catalogapitest.Create(t, f.client, &v1alpha1.Component{
		ObjectMeta: metav1.ObjectMeta{Namespace: f.namespace, Name: "c"}, Spec: v1alpha1.ComponentSpec{ComponentName: "example.com/c"},
	})
	f.waitLock(app, "example.com/c 1", 1)
}

func TestRepairsWithoutANewRevision(t *testing.T) {
	f := newFixture(t)
	app, dependency := f.create("app 1: c ^1"), f.create("c 1")
	f.start()
	f.waitLock(app, "c 1", 1)

	// A client-side apply replaces the list of dependencies.
	catalogapitest.Update(t, f.client, app, func() { app.Spec.Dependencies[0].ComponentVersionRef = nil })
	f.waitLock(app, "c 1", 1)
	assertEqual(t, "reference", &v1alpha1.ObjectReference{Name: "c-1"}, app.Spec.Dependencies[0].ComponentVersionRef)

	// A restore from backup drops the status.
	catalogapitest.UpdateStatus(t, f.client, app, func() { app.Status = v1alpha1.ComponentVersionStatus{} })
	f.waitLock(app, "c 1", 1)

	// New content under the same version does need a revision.
	catalogapitest.Update(t, f.client, dependency, func() { dependency.Spec.ManifestDigest = "sha256:new" })
	catalogapitest.Wait(t, f.client, app, func() error {
		if l := app.Spec.Lock; l.Revision != 2 || l.Entries[0].ManifestDigest != "sha256:new" {
			return fmt.Errorf("got lock %+v", l)
		}
		return nil
	})
}

func TestMinimumVersionOutlivesItsLockEntry(t *testing.T) {
	f := newFixture(t)
	app := f.create("app 1: a *; a 1: c 2; c 1 2")
	f.resolveOnce(app)
	f.create("a 2; a 3: c 1") // a 3 would downgrade c.
	f.resolveOnce(app)
	f.resolveOnce(app)
	f.waitLock(app, "a 2", 2)
	assertEqual(t, "floors", map[string]string{"c": "2"}, app.Spec.Lock.Floors)
}
