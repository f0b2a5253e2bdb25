package refcount

import (
	"context"
	"fmt"
	"testing"
	"time"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	rbacv1 "k8s.io/api/rbac/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
)

func TestSharedVersionIsKept(t *testing.T) {
	f := newFixture(t)
	cv := f.create("c 1")
	own, foreign := f.release(f.public, "own", cv), f.release(f.tenant, "foreign", cv)
	f.start()
	f.waitMessage(cv, "InUse", "ReferencedBy: 2 (1 in other namespaces)")
	assertEqual(t, "consumers", []v1alpha1.Consumer{{Kind: "Release", Namespace: f.public, Name: "own"}}, cv.Status.Consumers)
	assertEqual(t, "finalizers", []string{v1alpha1.FinalizerComponentVersion, v1alpha1.FinalizerComponentVersionRef}, cv.Finalizers)

	catalogapitest.Delete(t, f.client, foreign)
	f.waitMessage(cv, "InUse", "ReferencedBy: 1")
	catalogapitest.Delete(t, f.client, own)
	catalogapitest.WaitCondition(t, f.client, cv, "InUse", metav1.ConditionFalse, "Unreferenced")
	assertEqual(t, "finalizers", []string{v1alpha1.FinalizerComponentVersion}, cv.Finalizers)
}

func TestConsumersDeletedTogetherDuringARestart(t *testing.T) {
	f := newFixture(t)
	f.opts.AllConsumerNames = true
	cv := f.create("c 1")
	var releases []client.Object
	for i := range 21 { // One more than the status lists.
		releases = append(releases, f.release(f.tenant, fmt.Sprintf("r%02d", i), cv))
	}
	m := f.start()
	f.waitMessage(cv, "InUse", "ReferencedBy: 21")
	assertEqual(t, "listed consumers", 20, len(cv.Status.Consumers))
	catalogapitest.Delete(t, f.client, cv)
	catalogapitest.WaitEvent(t, f.client, cv, "DeletionBlocked", "referenced by Release "+f.tenant+"/r00 and 20 more")

	m.Stop()
	catalogapitest.Delete(t, f.client, releases[:10]...)
	f.start()
	catalogapitest.Delete(t, f.client, releases[10:]...)
	catalogapitest.WaitGone(t, f.client, cv)
}

func TestWithdrawnGrantStillProtects(t *testing.T) {
	f := newFixture(t)
	cv, permission := f.create("c 1"), catalogapitest.CatalogGrant(f.public, f.tenant)
	catalogapitest.Create(t, f.client, permission)
	app := catalogapitest.CreateVersions(t, f.client, f.tenant, "app 1: c ^1")[0]
	f.start()
	catalogapitest.WaitLock(t, f.client, app, "c 1")
	catalogapitest.Delete(t, f.client, permission)
	catalogapitest.WaitCondition(t, f.client, app, "Ready", metav1.ConditionFalse, "NotGranted")

	catalogapitest.Delete(t, f.client, cv)
	f.waitMessage(cv, "Ready", "referenced by 1 in other namespaces")
	catalogapitest.Delete(t, f.client, app)
	catalogapitest.WaitGone(t, f.client, cv)
}

func TestPublishedVersionOutlivesAnUpgrade(t *testing.T) {
	f := newFixture(t)
	old, next, target := f.create("c 1"), f.create("c 2"), f.target()
	release := f.release(f.public, "app", old)
	catalogapitest.UpdateStatus(t, f.client, target, func() {
		target.Status.Plan = &v1alpha1.TargetPlan{Nodes: []v1alpha1.PlanNode{{ID: "cluster/c", ComponentVersionRef: reference(next)}}}
		target.Status.Index = &v1alpha1.TargetIndex{Nodes: []v1alpha1.PublishedNode{{PlanNode: v1alpha1.PlanNode{ID: "cluster/c", ComponentVersionRef: reference(old)}}}}
	})
	f.start()
	f.waitMessage(old, "InUse", "ReferencedBy: 2 (1 in other namespaces)")

	catalogapitest.Update(t, f.client, release, func() { release.Spec.ComponentVersionRef = reference(next) })
	catalogapitest.Delete(t, f.client, old)
	f.waitMessage(next, "InUse", "ReferencedBy: 2 (1 in other namespaces)")
	f.waitMessage(old, "Ready", "referenced by 1 in other namespaces")
	catalogapitest.UpdateStatus(t, f.client, target, func() { target.Status.Index.Nodes[0].ComponentVersionRef = reference(next) })
	catalogapitest.WaitGone(t, f.client, old)
}

func TestChainIsDeletedDependentsFirst(t *testing.T) {
	f := newFixture(t)
	app, a, b := f.create("app 1: a ^1"), f.create("a 1: b ^1"), f.create("b 1")
	release := f.release(f.public, "app", app)
	f.start()
	f.waitMessage(app, "InUse", "ReferencedBy: 1")
	f.waitMessage(a, "InUse", "ReferencedBy: 1")
	f.waitMessage(b, "InUse", "ReferencedBy: 2")

	// The Release blocks app, which therefore keeps protecting its dependencies.
	catalogapitest.Delete(t, f.client, app, a, b)
	f.waitMessage(b, "Ready", "referenced by ComponentVersion "+f.public+"/a-1 and 1 more")
	w, err := f.client.Watch(t.Context(), &v1alpha1.ComponentVersionList{}, client.InNamespace(f.public), &client.ListOptions{
		Raw: &metav1.ListOptions{ResourceVersion: b.ResourceVersion, TimeoutSeconds: new(int64(120))},
	})
	must(t, err)
	defer w.Stop()
	catalogapitest.Delete(t, f.client, release)
	var order []string
	for e := range w.ResultChan() {
		if e.Type == "DELETED" {
			if order = append(order, e.Object.(client.Object).GetName()); len(order) == 3 {
				break
			}
		}
	}
	assertEqual(t, "order of deletion", []string{"app-1", "a-1", "b-1"}, order)
}

func TestFinalizerRemovedByHand(t *testing.T) {
	f := newFixture(t)
	app, locked := f.create("app 1: c ^1; c 1.0"), f.create("c 1.1")
	m := f.start()
	catalogapitest.WaitLock(t, f.client, app, "c 1.1")
	m.Stop()
	catalogapitest.Delete(t, f.client, locked)
	catalogapitest.Update(t, f.client, locked, func() { locked.Finalizers = nil })
	f.start()
	catalogapitest.WaitCondition(t, f.client, app, "Ready", metav1.ConditionFalse, "LockedVersionRemoved")
	assertEqual(t, "committed", false, objects.Committed(app))
}

func TestSetupNeedsClusterWideList(t *testing.T) {
	f := newFixture(t)
	cfg := catalogapitest.Config(t)
	cfg.Impersonate.UserName = f.tenant
	metadata := metav1.ObjectMeta{Namespace: f.tenant, Name: "list"}
	catalogapitest.Create(t, f.client,
		&rbacv1.Role{ObjectMeta: metadata, Rules: []rbacv1.PolicyRule{{APIGroups: []string{v1alpha1.Group}, Resources: []string{"*"}, Verbs: []string{"list"}}}},
		&rbacv1.RoleBinding{ObjectMeta: metadata, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: "list"}, Subjects: []rbacv1.Subject{{Kind: "User", Name: f.tenant}}},
	)
	mgr, _ := apitest.ManagerOn(t, cfg, func(o *ctrl.Options) { o.Scheme = catalogapitest.Scheme() })
	restricted := f.opts
	restricted.Namespaces = []string{f.tenant}
	apitest.Eventually(t, "a setup for one namespace", func(context.Context) error { return Setup(mgr, restricted) })
	if err := Setup(mgr, f.opts); !kerrors.IsForbidden(err) {
		t.Errorf("want Forbidden, got %v", err)
	}
}

func TestAutomaticDeletion(t *testing.T) {
	const grace = 24 * time.Hour
	cases := map[string]struct {
		removed, unused   time.Duration // How long ago. 0 means still in the registry.
		handWritten, used bool
		namespaces        []string
		wantGone          bool
	}{
		"AtTheEndOfTheGracePeriod": {removed: grace, unused: grace, wantGone: true},
		"RemovedTooRecently":       {removed: grace - time.Second, unused: grace},
		"UsedTooRecently":          {removed: grace, unused: grace - time.Second},
		"StillInTheRegistry":       {unused: grace},
		"HandWritten":              {removed: grace, unused: grace, handWritten: true},
		"ConsumerNotYetCached":     {removed: grace, unused: grace, used: true},
		"RestrictedToNamespaces":   {removed: grace, unused: grace, namespaces: []string{"catalog"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			now, o, cv := time.Unix(1e9, 0), catalogapitest.Options(), protected("c 1")
			o.Clock, o.Namespaces = clocktesting.NewFakeClock(now), tc.namespaces
			if !tc.handWritten {
				cv.Annotations = discovered()
			}
			cv.Status.Conditions = []metav1.Condition{falseAt("InUse", now.Add(-tc.unused))}
			if tc.removed > 0 {
				cv.Status.Conditions = append(cv.Status.Conditions, falseAt("SourceAvailable", now.Add(-tc.removed)))
			}
			server := inMemory(t, cv)
			if tc.used {
				catalogapitest.Create(t, server, newRelease("tenant", "app", cv))
			}
			r := NewReconciler(listingFrom(inMemory(t, cv), server), server, xpevent.NewNopRecorder(), o)
			reconcileOnce(t, r, cv)
			assertEqual(t, "deleting", tc.wantGone, exists(t, server, cv) && cv.DeletionTimestamp != nil)
			reconcileOnce(t, r, cv)
			assertEqual(t, "gone", tc.wantGone, !exists(t, server, cv))
		})
	}
}

func discovered() map[string]string {
	return map[string]string{"solar.opendefense.cloud/origin": "discovery"}
}

func falseAt(conditionType string, at time.Time) metav1.Condition {
	return metav1.Condition{Type: conditionType, Status: metav1.ConditionFalse, LastTransitionTime: metav1.NewTime(at)}
}
