package refcount

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	lockcontroller "github.com/provider-finops/provider-finops/internal/controller/catalog/lock"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
)

// scanned returns versions as discovery creates them.
func scanned(namespace, text string) []*v1alpha1.ComponentVersion {
	versions := catalogapitest.Versions(namespace, text)
	for _, cv := range versions {
		cv.Annotations, cv.Finalizers = discovered(), []string{v1alpha1.FinalizerComponentVersion}
	}
	return versions
}

const scannedCatalog = "c 1.0 1.1; b 1.0 1.1: c ^1; a 1.0 1.1: b ^1"

// Each dependent locks the highest versions, also of indirect dependencies.
func scannedCount(name string) int32 { return map[string]int32{"b-1.1": 2, "c-1.1": 4}[name] }

// A discovered version gets one status write for its lock and one for its consumers.
func TestStatusWritesOfAFirstScan(t *testing.T) {
	f := newFixture(t)
	now := clocktesting.NewFakeClock(f.opts.Clock.Now())
	f.opts.Clock, f.opts.SettleMax = now, time.Hour
	versions := scanned(f.public, scannedCatalog)
	for _, cv := range versions {
		catalogapitest.Create(t, f.client, cv)
	}
	m := f.start()

	// The scan has ended, and the settle period lasts until the clock moves. The status of a
	// hand-written version shows that both controllers are working.
	marker := f.create("marker 1")
	catalogapitest.WaitCondition(t, f.client, marker, "Ready", metav1.ConditionFalse, "Settling")
	f.waitMessage(marker, "InUse", "ReferencedBy: 0")
	now.Step(f.opts.Settle)
	for _, cv := range versions {
		catalogapitest.WaitCondition(t, f.client, cv, "SourceAvailable", metav1.ConditionTrue, "Present")
		f.waitMessage(cv, "InUse", fmt.Sprint("ReferencedBy: ", scannedCount(cv.Name)))
		catalogapitest.Wait(t, f.client, cv, func() error {
			if !objects.Committed(cv) {
				return fmt.Errorf("want a committed lock, got %+v", cv.Status)
			}
			return nil
		})
	}
	m.Stop()
	writes := slices.DeleteFunc(m.Writes.Take(), func(w string) bool { return !strings.HasSuffix(w, "/status") || strings.Contains(w, marker.Name) })
	assertEqual(t, "status writes", 2*len(versions), len(writes))
}

// The worst order for the number of writes: all versions are counted after each lock.
func TestFirstCountWaitsForAllLocks(t *testing.T) {
	server, o, writes := inMemory(t), catalogapitest.Options(), 0
	o.Clock = clocktesting.NewFakeClock(o.Clock.Now())
	versions := scanned("catalog", scannedCatalog)
	for _, cv := range versions {
		cv.CreationTimestamp = metav1.NewTime(o.Clock.Now())
		catalogapitest.Create(t, server, cv)
	}
	counted := interceptor.NewClient(server, interceptor.Funcs{
		SubResourceUpdate: func(ctx context.Context, c client.Client, name string, obj client.Object, opts ...client.SubResourceUpdateOption) error {
			writes++
			return c.SubResource(name).Update(ctx, obj, opts...)
		},
	})
	locks, counts := lockcontroller.NewReconciler(counted, server, xpevent.NewNopRecorder(), o), NewReconciler(counted, server, xpevent.NewNopRecorder(), o)
	for _, next := range versions {
		reconcileOnce(t, locks, next)
		for _, cv := range versions {
			reconcileOnce(t, counts, cv)
		}
	}
	assertEqual(t, "status writes", 2*len(versions), writes)
	for _, cv := range versions {
		exists(t, server, cv)
		assertEqual(t, "consumers of "+cv.Name, scannedCount(cv.Name), cv.Status.ConsumerCount)
	}
}

// The version "stuck" is never resolved.
func TestWaitForTheFirstCount(t *testing.T) {
	cases := map[string]struct {
		created, resolved time.Duration // How long ago. 0 means unresolved.
		stuckIn           string
		deleting, want    bool
	}{
		"Unresolved":            {created: time.Minute},
		"UnresolvedForTooLong":  {created: 2 * time.Minute, want: true},
		"OtherUnresolved":       {created: time.Hour, resolved: time.Minute, stuckIn: "catalog"},
		"OtherTakesTooLong":     {created: time.Hour, resolved: 2 * time.Minute, stuckIn: "catalog", want: true},
		"OtherNamespace":        {created: time.Minute, resolved: time.Second, stuckIn: "other", want: true},
		"DeletionDoesNotWait":   {created: time.Minute, stuckIn: "catalog", deleting: true, want: true},
		"NothingElseUnresolved": {created: time.Minute, resolved: time.Second, want: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			now, o, cv := time.Unix(1e9, 0), catalogapitest.Options(), scanned("catalog", "c 1")[0]
			o.Clock, cv.CreationTimestamp = clocktesting.NewFakeClock(now), metav1.NewTime(now.Add(-tc.created))
			if tc.resolved > 0 {
				cv.Status.Conditions = []metav1.Condition{falseAt("ClosureResolved", now.Add(-tc.resolved))}
			}
			server := inMemory(t, cv, newRelease("tenant", "app", cv))
			if tc.stuckIn != "" {
				catalogapitest.Create(t, server, scanned(tc.stuckIn, "stuck 1")[0])
			}
			if tc.deleting {
				catalogapitest.Delete(t, server, cv)
			}
			reconcileOnce(t, NewReconciler(server, server, xpevent.NewNopRecorder(), o), cv)
			assertEqual(t, "counted", tc.want, exists(t, server, cv) && meta.IsStatusConditionTrue(cv.Status.Conditions, "InUse"))
		})
	}
}
