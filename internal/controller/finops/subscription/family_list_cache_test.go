package subscription

import (
	"context"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/finops/ref"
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
