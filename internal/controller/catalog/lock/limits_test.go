package lock

import (
	"context"
	"fmt"
	"strings"
	"testing"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/changes"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
)

// resolveAgainst resolves a stored root against versions that exist only in memory,
// which saves creating thousands of objects.
func (f *fixture) resolveAgainst(root *v1alpha1.ComponentVersion, versions []*v1alpha1.ComponentVersion) {
	byName := map[string]*v1alpha1.ComponentVersion{}
	for _, cv := range versions {
		cv.Finalizers = []string{v1alpha1.FinalizerComponentVersion}
		byName[cv.Name] = cv
	}
	c := interceptor.NewClient(f.client, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, _ ...client.GetOption) error {
			if cv := byName[key.Name]; cv != nil {
				cv.DeepCopyInto(obj.(*v1alpha1.ComponentVersion))
				return nil
			}
			return c.Get(ctx, key, obj)
		},
		List: func(_ context.Context, _ client.WithWatch, list client.ObjectList, _ ...client.ListOption) error {
			if l, ok := list.(*v1alpha1.ComponentVersionList); ok {
				l.Items = append(l.Items, *root)
				for _, cv := range versions {
					l.Items = append(l.Items, *cv)
				}
			}
			return nil
		},
	})
	_, err := NewReconciler(c, c, xpevent.NewNopRecorder(), f.opts).Reconcile(f.t.Context(), changes.Request(objects.Ref(root)))
	must(f.t, err)
	must(f.t, f.client.Get(f.t.Context(), client.ObjectKeyFromObject(root), root))
}

func TestLockSize(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		entries, padding, valuesBytes int
		reason, message               string
	}{
		"AtTheEntryLimit":   {entries: 2048, reason: "Resolved", message: "locked 2048 components"},
		"PastTheEntryLimit": {entries: 2049, reason: "LockTooLarge", message: "the limit is 2048"},
		// The padding makes an entry about 10 kB, so 1 MiB holds 103 of them.
		"AtTheByteLimit":     {entries: 103, padding: 10_000, reason: "Resolved", message: "locked 103 components"},
		"PastTheByteLimit":   {entries: 104, padding: 10_000, reason: "LockTooLarge", message: "the limit is 1048576"},
		"PastTheLimitOfEtcd": {entries: 103, padding: 10_000, valuesBytes: 700_000, reason: "LockTooLarge", message: "size limit of etcd"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			app := catalogapitest.Versions(f.namespace, "app 1: c1 ^1")[0]
			app.Spec.Resources = map[string]v1alpha1.ResourceAccess{"chart": {Helm: &v1alpha1.HelmResourceMetadata{ValuesTemplate: new(strings.Repeat("x", tc.valuesBytes))}}}
			catalogapitest.Create(t, f.client, app)
			var chain []*v1alpha1.ComponentVersion
			for i := range tc.entries {
				chain = append(chain, catalogapitest.Versions(f.namespace, fmt.Sprintf("c%d 1: c%d ^1", i+1, i+2))...)
				chain[i].Spec.ManifestDigest = strings.Repeat("0", tc.padding)
			}
			chain[tc.entries-1].Spec.Dependencies = nil

			f.resolveAgainst(app, chain)
			if got := meta.FindStatusCondition(app.Status.Conditions, "ClosureResolved"); got.Reason != tc.reason || !strings.Contains(got.Message, tc.message) {
				t.Errorf("want %s with %q, got %+v", tc.reason, tc.message, got)
			}
			assertEqual(t, "committed", tc.reason == "Resolved", objects.Committed(app))
		})
	}
}

func TestEveryDependencyHeldBack(t *testing.T) {
	f := newFixture(t)
	var needs []string
	var versions []*v1alpha1.ComponentVersion
	for i := range 256 {
		needs = append(needs, fmt.Sprintf("c%d *", i))
		versions = append(versions, catalogapitest.Versions(f.namespace, fmt.Sprintf("c%d 1; c%[1]d 2: missing ^1", i))...)
	}
	app := f.create("app 1: " + strings.Join(needs, ", "))
	f.resolveAgainst(app, versions)
	assertEqual(t, "committed", true, objects.Committed(app))
	assertEqual(t, "notes in status.dependencies", 256, len(heldBack(app)))
	if message := meta.FindStatusCondition(app.Status.Conditions, "Ready").Message; len(message) > 4096 || !strings.HasSuffix(message, " more") {
		t.Errorf("want at most 4 KiB ending in \"and n more\", got %d bytes: %s", len(message), message)
	}
}

func TestBudget(t *testing.T) {
	f := newFixture(t)
	app := f.create("app 1: a *; a 1: b *; b 1") // Two components take two steps.
	f.opts.ResolveBudget = 1
	f.resolveOnce(app)
	assertEqual(t, "conditions", "ClosureResolved=Unknown/ResolutionBudgetExceeded DependenciesResolved=True/Resolved Ready=Unknown/ResolutionBudgetExceeded", conditions(app))
	f.opts.ResolveBudget = 2
	f.resolveOnce(app)
	assertEqual(t, "committed", true, objects.Committed(app))

	// The lock stays valid when newer versions are too expensive to search.
	f.create("a 2: b *, c *; c 1")
	f.resolveOnce(app)
	f.waitLock(app, "a 1, b 1", 1)
}
