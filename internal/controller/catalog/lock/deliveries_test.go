package lock

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
)

func TestWait(t *testing.T) {
	now := clocktesting.NewFakeClock(time.Unix(1e9, 0))
	o := options.Default() // Waits for 5 quiet seconds, and at most 2 minutes.
	o.Clock, o.PublicCatalogs = now, []string{"public"}
	ds, root := newDeliveries(o), catalog.Ref{Namespace: "own", Name: "app"}

	ds.record("unrelated", snapshot.AfterSettling, "c")
	assertEqual(t, "after an unrelated change", 0, ds.wait(root))
	ds.record("public", snapshot.AfterSettling, "c")
	now.Step(4 * time.Second)
	assertEqual(t, "4 s after a public change", time.Second, ds.wait(root))
	assertEqual(t, "namespaces settled after 4 s", 0, len(ds.takeSettled()))
	now.Step(time.Second)
	assertEqual(t, "namespaces settled after 5 s", 2, len(ds.takeSettled()))

	ds.forget(root)
	for second := range 121 {
		ds.record("own", snapshot.AfterSettling, "c")
		assertEqual(t, fmt.Sprintf("waiting after %d s of constant change", second), second < 120, ds.wait(root) > 0)
		now.Step(time.Second)
	}
}

func TestOneScanGivesOneRevision(t *testing.T) {
	f := newFixture(t)
	f.opts.SettleMax = time.Hour
	endScan := f.opts.Scans.Begin(f.namespace)
	f.start()
	app := f.create("app 1: c ^1.15.0; c 1.15.0")
	f.waitUnresolved(app, "Settling")
	f.waitUnresolved(f.create("c 1.15.1"), "Settling")
	endScan()
	f.waitLock(app, "c 1.15.1", 1)
}

func TestSkippingTheWait(t *testing.T) {
	f := newFixture(t)
	f.opts.Settle, f.opts.SettleMax = time.Hour, time.Hour
	app := f.create("app 1: c ^1; c 1.0")
	f.start()
	f.waitUnresolved(app, "Settling")

	f.annotate(app, v1alpha1.AnnotationResolveNow, "")
	f.waitLock(app, "c 1.0", 1)
	assertEqual(t, "annotations", nil, app.Annotations)

	// The committed lock stays valid while a new version waits.
	patch := f.create("c 1.1")
	f.waitUnresolved(patch, "Settling")
	f.waitLock(app, "c 1.0", 1)
	f.annotate(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: f.namespace}}, v1alpha1.AnnotationResolveNow, "1")
	f.waitLock(app, "c 1.1", 2)

	// The loss of a locked version is reported at once.
	catalogapitest.UpdateStatus(t, f.client, patch, func() { patch.Report(v1alpha1.False("SourceAvailable", "RemovedFromRegistry", "")) })
	f.waitUnresolved(app, "LockedVersionRemoved")
	catalogapitest.WaitCondition(t, f.client, patch, "Ready", metav1.ConditionFalse, "RemovedFromRegistry")
}
