package subscription

import (
	"maps"
	"testing"

	"github.com/google/go-cmp/cmp"
	toolscache "k8s.io/client-go/tools/cache"

	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// Only activated Subscriptions are listed, under the uid that they had before any
// restore, and only once the informer has synced.
func TestActivePeriods(t *testing.T) {
	informer := &fakeInformer{Store: toolscache.NewStore(toolscache.MetaNamespaceKeyFunc)}
	ended := sub("ended", "", "o", isActive)
	ended.Status.DeactivatedAt = &noon
	for _, o := range []any{sub("waiting", "", "o"), sub("active", "", "o", isActive), ended} {
		if err := informer.Add(o); err != nil {
			t.Fatal(err)
		}
	}
	periods := activePeriods(informer, func(uid string) string { return "original-" + uid })
	if _, ok := periods(t.Context()); ok {
		t.Error("got periods before the informer synced")
	}
	informer.synced = true
	want := map[string]tick.ActivePeriod{"original-uid-active": {ActivatedAt: earlier.Time}, "original-uid-ended": {ActivatedAt: earlier.Time, DeactivatedAt: noon.Time}}
	known, ok := periods(t.Context())
	if !ok {
		t.Fatal("got no periods after the informer synced")
	}
	if diff := cmp.Diff(want, maps.Collect(known)); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
