package subscription

import (
	"context"
	"testing"

	"github.com/google/go-cmp/cmp"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// After an etcd restore, a list can be older than the events already observed, and a
// Subscription missing from it would deactivate those that require it. The list is
// rejected until it reaches the highest observed resourceVersion, here 20.
func TestFamilyListCacheRejectsStaleList(t *testing.T) {
	version := ""
	lists := 0
	server := newFakeClient(t, interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, l client.ObjectList, o ...client.ListOption) error {
		lists++
		err := c.List(ctx, l, o...)
		l.SetResourceVersion(version)
		return err
	}}, sub("root", "", "basic", isActive))
	e := newFamilyListCache(server)
	seen := func(version string) *v1alpha1.Subscription {
		s := sub("vm", "root", "vm", isActive)
		s.ResourceVersion = version
		return s
	}
	for _, v := range []string{"9", "20", "8"} { // Events of different objects can arrive out of order.
		e.observeVersion(seen(v))
	}

	for _, step := range []struct {
		version  string
		lists    int
		accepted bool
	}{
		{version: "19", lists: 1, accepted: false},
		{version: "19", lists: 2, accepted: false}, // A rejected list is not cached.
		{version: "20", lists: 3, accepted: true},
		{version: "19", lists: 3, accepted: true}, // Served from the cache.
	} {
		version = step.version
		_, err := e.get(t.Context(), "uid-root", []ref.Key{{Namespace: "ns", Name: "vm"}}, nil)
		if accepted := err == nil; accepted != step.accepted || lists != step.lists {
			t.Errorf("list at resourceVersion %s: want accepted = %t after %d lists, got %d lists and error %v", step.version, step.accepted, step.lists, lists, err)
		}
	}

	// After a required Subscription ends, the list must be at least as new as that
	// event.
	e.recordChange(seen("25"), true)
	version = "24"
	if _, err := e.get(t.Context(), "uid-root", []ref.Key{{Namespace: "ns", Name: "vm"}}, nil); err == nil {
		t.Error("get() accepted a list older than the loss of the provider")
	}
	version = "25"
	if _, err := e.get(t.Context(), "uid-root", []ref.Key{{Namespace: "ns", Name: "vm"}}, nil); err != nil {
		t.Errorf("get() rejected a list as new as the loss of the provider: %v", err)
	}
}

// A listRecorder is an API server that records which Subscriptions each list selects.
type listRecorder struct {
	version     string
	noSelectors bool     // Reject field selectors, like Kubernetes 1.30.
	lists       []string // An Offering's name, "family" or "all".
}

func (r *listRecorder) list(ctx context.Context, c client.WithWatch, l client.ObjectList, opts ...client.ListOption) error {
	selected := "all"
	if fields := (&client.ListOptions{}).ApplyOptions(opts).FieldSelector; fields != nil {
		if r.noSelectors {
			return kerrors.NewBadRequest("field label not supported")
		}
		selected = "family"
		if name, ok := fields.RequiresExactMatch("spec.offeringRef.name"); ok {
			selected = name
		}
	}
	r.lists = append(r.lists, selected)
	err := c.List(ctx, l, opts...)
	l.SetResourceVersion(r.version)
	return err
}

// The member "app" requires the Offerings "vm" and "db". Each case asks twice, and the
// second answer must come from the cache.
func TestFamilyListCacheListsProvidersFirst(t *testing.T) {
	deactivated := func(s *v1alpha1.Subscription) { s.Status.DeactivatedAt = &noon }
	cases := map[string]struct {
		reason      string
		others      []client.Object
		noSelectors bool
		lists       []string
		uncovered   string
	}{
		"NoProvider": {
			reason: "Deactivated Subscriptions are no providers, so the family is not needed.",
			others: []client.Object{sub("old", "root", "vm", isActive, deactivated)}, lists: []string{"vm", "db"}, uncovered: "vm",
		},
		"OtherNamespace": {
			reason: "An Offering of the same name in another namespace is a different one.",
			others: []client.Object{sub("other", "root", "vm", isActive, func(s *v1alpha1.Subscription) { s.Spec.OfferingRef.Namespace = "other" })},
			lists:  []string{"vm", "db"}, uncovered: "vm",
		},
		"Covered": {
			reason: "With a provider, the whole family is listed.",
			others: []client.Object{sub("vm", "root", "vm", isActive), sub("db", "root", "db", isActive)}, lists: []string{"vm", "family"},
		},
		"SecondUncovered": {
			reason: "The provider of the first Offering is not overlooked.",
			others: []client.Object{sub("vm", "root", "vm", isActive)}, lists: []string{"vm", "family"}, uncovered: "db",
		},
		"Descendant": {
			reason: "Only the whole family shows that a provider descends from the member.",
			others: []client.Object{sub("child", "app", "basic", isActive), sub("vm", "child", "vm", isActive), sub("db", "root", "db", isActive)},
			lists:  []string{"vm", "family"}, uncovered: "vm",
		},
		"NoSelectors": {
			reason: "Without field selectors, all Subscriptions are listed once.", noSelectors: true,
			others: []client.Object{sub("vm", "root", "vm", isActive)}, lists: []string{"all"}, uncovered: "db",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			app, required := sub("app", "root", "app", isActive), []ref.Key{{Namespace: "ns", Name: "vm"}, {Namespace: "ns", Name: "db"}}
			server := &listRecorder{version: "10", noSelectors: tc.noSelectors}
			c := newFamilyListCache(newFakeClient(t, interceptor.Funcs{List: server.list}, append(tc.others, app, sub("root", "", "basic", isActive))...))
			for range 2 {
				f, err := c.get(t.Context(), "uid-root", required, nil)
				if err != nil {
					t.Fatal(err)
				}
				if got, _ := f.Uncovered(member(app), required); got.Name != tc.uncovered {
					t.Errorf("%s\nuncovered Offering: want %q, got %q", tc.reason, tc.uncovered, got.Name)
				}
			}
			if diff := cmp.Diff(tc.lists, server.lists); diff != "" {
				t.Errorf("%s\nlists: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// A provider is activated and deactivated. No cached list may outlive a change.
func TestFamilyListCacheFollowsProvider(t *testing.T) {
	app, provider, required := sub("app", "root", "app", isActive), sub("vm", "root", "vm", isActive), []ref.Key{{Namespace: "ns", Name: "vm"}}
	server := &listRecorder{version: "10"}
	live := newFakeClient(t, interceptor.Funcs{List: server.list}, app, sub("root", "", "basic", isActive))
	c := newFamilyListCache(live)
	expect := func(when string, want bool) {
		t.Helper()
		f, err := c.get(t.Context(), "uid-root", required, nil)
		if _, covered := f.Provider(member(app), required[0]); err != nil || covered != want {
			t.Errorf("%s: covered = %t with error %v, want %t", when, covered, err, want)
		}
	}
	change := func(version string, lost bool) {
		seen := provider.DeepCopy()
		seen.ResourceVersion, server.version = version, version
		c.recordChange(seen, lost)
	}
	expect("without a provider", false)

	status := provider.Status
	if err := live.Create(t.Context(), provider); err != nil {
		t.Fatal(err)
	}
	provider.Status = status
	if err := live.Status().Update(t.Context(), provider); err != nil {
		t.Fatal(err)
	}
	change("11", false)
	expect("after the activation", true)

	provider.Status.DeactivatedAt = &noon
	if err := live.Status().Update(t.Context(), provider); err != nil {
		t.Fatal(err)
	}
	change("12", true)
	expect("after the deactivation", false)
}
