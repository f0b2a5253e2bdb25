package refcount

import (
	"testing"
	"time"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/changes"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
)

func TestComponentWaitsForItsVersions(t *testing.T) {
	f := newFixture(t)
	c := &v1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: f.public, Name: "c"}}
	catalogapitest.Create(t, f.client, c)
	versions := []client.Object{f.create("c 1.9.0"), f.create("c 1.10.0"), f.create("c 2.0.0-rc.1")}
	f.create("other 3.0.0")
	f.start()
	catalogapitest.WaitCondition(t, f.client, c, "Ready", metav1.ConditionTrue, "Available")
	assertEqual(t, "versions", 3, c.Status.Versions)
	assertEqual(t, "latestVersion", "1.10.0", c.Status.LatestVersion)

	catalogapitest.Delete(t, f.client, c)
	catalogapitest.WaitCondition(t, f.client, c, "Ready", metav1.ConditionFalse, "DeletionBlocked")
	catalogapitest.Delete(t, f.client, versions...)
	catalogapitest.WaitGone(t, f.client, c)
}

func TestEmptyComponent(t *testing.T) {
	cases := map[string]struct {
		empty, scanned                    time.Duration // How long ago.
		handWritten, scanning, newVersion bool
		wantGone                          bool
	}{
		"ScannedSince":        {empty: time.Minute, wantGone: true},
		"NotScannedSince":     {empty: time.Minute, scanned: time.Hour},
		"GracePeriodOver":     {empty: 24 * time.Hour, scanned: 48 * time.Hour, wantGone: true},
		"HandWritten":         {empty: 48 * time.Hour, handWritten: true},
		"ScanRunning":         {empty: time.Minute, scanning: true},
		"VersionNotYetCached": {empty: time.Minute, newVersion: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			now, o := time.Unix(1e9, 0), catalogapitest.Options()
			o.Clock = clocktesting.NewFakeClock(now)
			metadata := metav1.ObjectMeta{Namespace: "catalog", Name: "c"}
			c := &v1alpha1.Component{ObjectMeta: metadata, Spec: v1alpha1.ComponentSpec{RegistryRef: &v1alpha1.ObjectReference{Name: "c"}}}
			c.Status.Conditions = []metav1.Condition{falseAt("Ready", now.Add(-tc.empty))}
			if !tc.handWritten {
				c.Annotations = discovered()
			}
			server := inMemory(t, c, &v1alpha1.Registry{ObjectMeta: metadata, Status: v1alpha1.RegistryStatus{LastCompleteScanTime: new(metav1.NewTime(now.Add(-tc.scanned)))}})
			if tc.scanning {
				o.Scans.Begin("catalog")
			}
			if tc.newVersion {
				catalogapitest.Create(t, server, protected("c 1"))
			}
			r := NewReconciler(listingFrom(inMemory(t), server), server, xpevent.NewNopRecorder(), o)
			_, err := r.reconcileComponent(t.Context(), changes.Request(objects.Ref(c)))
			must(t, err)
			assertEqual(t, "gone", tc.wantGone, !exists(t, server, c))
		})
	}
}
