package subscription_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// awaitQuery waits until a query returns the wanted text. $1 is the uid of s.
func (r *fixture) awaitQuery(s *v1alpha1.Subscription, sql, want string) {
	r.t.Helper()
	apitest.Eventually(r.t, want, func(ctx context.Context) error {
		var got string
		if err := r.pool.QueryRow(ctx, sql, string(s.UID)).Scan(&got); err != nil || got == want {
			return err
		}
		return fmt.Errorf("got %s", got)
	})
}

const namespaceUIDQuery = "SELECT namespace_uid::text FROM subscription_namespaces WHERE subscription_uid::text = $1"

func (r *fixture) namespaceUID() string {
	r.t.Helper()
	ns := &corev1.Namespace{}
	if err := r.Get(r.t.Context(), client.ObjectKey{Name: r.ns}, ns); err != nil {
		r.t.Fatal(err)
	}
	return string(ns.UID)
}

// The database keeps one row per version of a Subscription. Bills group by label, so
// each label change adds a row, although content_hash does not cover labels.
func TestLabelChangeStoresVersion(t *testing.T) {
	r := start(t)
	r.createOffering("basic")
	s := r.subscribe("web", "", "basic")
	const teams = `SELECT string_agg(coalesce(labels ->> 'team', 'none'), ' ' ORDER BY id)
		FROM subscriptions WHERE uid::text = $1 AND activated_at IS NOT NULL HAVING count(DISTINCT content_hash) = 1`
	for _, step := range []struct{ value, want string }{
		{`null`, "none"}, {`"red"`, "none red"}, {`"blue"`, "none red blue"}, {`null`, "none red blue none"}, {`"red"`, "none red blue none red"},
	} {
		patch := `{"metadata":{"labels":{"team":` + step.value + `}}}`
		if err := r.Patch(t.Context(), s, client.RawPatch(types.MergePatchType, []byte(patch))); err != nil {
			t.Fatal(err)
		}
		r.awaitQuery(s, teams, step.want)
	}
	r.assertNoWrites(s)
}

// Earlier releases and the Job that computes charges store a Subscription without the
// uid of its namespace. The controller must add it without storing another version.
func TestNamespaceUIDIsAddedToExistingRecord(t *testing.T) {
	r, run := stoppedFixture(t)
	var s *v1alpha1.Subscription
	if !t.Run("FirstRecord", func(t *testing.T) {
		run(t)
		s = r.subscribe("web", "", "missing", func(s *v1alpha1.Subscription) { s.Labels = map[string]string{"team": "red"} })
		r.awaitQuery(s, namespaceUIDQuery, r.namespaceUID())
	}) {
		return
	}
	if _, err := r.pool.Exec(t.Context(), "DELETE FROM subscription_namespaces"); err != nil {
		t.Fatal(err)
	}
	run(t)
	r.awaitQuery(s, namespaceUIDQuery, r.namespaceUID())
	if n := len(r.rows(t.Context(), s)); n != 1 {
		t.Errorf("got %d versions, want 1", n)
	}
}

// A restore into a new cluster changes the uids of the Subscription and its namespace.
// So does a new owner of the namespace's name, which the lack of evidence tells apart.
func TestRecreatedNamespace(t *testing.T) {
	const former = "00000000-0000-4000-8000-000000000001"
	setUp := func(t *testing.T) (*fixture, *v1alpha1.Subscription) {
		r := start(t)
		r.createOffering("basic")
		backup := r.lose(r.subscribe("web", "", "basic"))["web"]
		if _, err := r.pool.Exec(t.Context(), "UPDATE subscription_namespaces SET namespace_uid = $1", former); err != nil {
			t.Fatal(err)
		}
		return r, backup
	}
	const evidence = "SELECT string_agg(kind, ' ') FROM restore_evidence WHERE uid::text = $1"

	t.Run("StatusArrivesLate", func(t *testing.T) {
		r, backup := setUp(t)
		s := r.restore(backup)
		apitest.Eventually(t, "the lookup without the status", func(context.Context) error {
			if !r.mirror.Doubt(string(s.UID)).OtherAccount {
				return errors.New("no doubt yet")
			}
			return nil
		})
		r.restoreStatus(s, backup)
		r.wantContinued(s, backup)
		r.awaitQuery(s, evidence, "status")
		r.awaitQuery(s, namespaceUIDQuery, r.namespaceUID())
		r.awaitQuery(backup, namespaceUIDQuery, former)
	})

	for name, metadata := range map[string]string{
		"NamespaceUID":   `"annotations":{"finops.stakater.com/restored-from":"` + former + `"}`,
		"NamespaceTrue":  `"annotations":{"finops.stakater.com/restored-from":"true"}`,
		"NamespaceLabel": `"labels":{"velero.io/restore-name":"nightly"}`,
	} {
		t.Run(name, func(t *testing.T) {
			r, backup := setUp(t)
			ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: r.ns}}
			if err := r.Patch(t.Context(), ns, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{`+metadata+`}}`))); err != nil {
				t.Fatal(err)
			}
			r.wantContinued(r.restore(backup), backup)
		})
	}

	t.Run("WithoutEvidence", func(t *testing.T) {
		r, backup := setUp(t)
		s := r.recompose(backup)
		r.awaitQuery(s, "SELECT count(DISTINCT uid)::text FROM subscriptions WHERE activated_at IS NOT NULL AND uid::text = $1", "1")
		if !s.Status.ActivatedAt.Time.Equal(r.clock.Now()) {
			t.Errorf("activated at %v, want %v", s.Status.ActivatedAt, r.clock.Now())
		}
		var warning string
		apitest.Eventually(t, "the warning", func(ctx context.Context) (err error) {
			warning, err = r.eventOf(ctx, s, "RestoreUnconfirmed")
			return err
		})
		if !strings.Contains(warning, v1alpha1.AnnotationRestoredFrom) || strings.Contains(warning, string(backup.UID)) {
			t.Errorf("want a warning with the annotation and without the former uid, got %q", warning)
		}

		patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.AnnotationRestoredFrom, backup.UID)
		if err := r.Patch(t.Context(), s, client.RawPatch(types.MergePatchType, patch)); err != nil {
			t.Fatal(err)
		}
		r.awaitQuery(s, evidence, "annotation")
	})
}

// recompose creates an object again without evidence of a restore, and waits until it is billed.
func (r *fixture) recompose(backup *v1alpha1.Subscription) *v1alpha1.Subscription {
	r.t.Helper()
	s := r.restore(backup)
	// With a condition, the controller does not wait for a status.
	r.restoreStatus(s, &v1alpha1.Subscription{Status: v1alpha1.SubscriptionStatus{Conditions: []metav1.Condition{
		{Type: "Example", Status: metav1.ConditionTrue, Reason: "Example", LastTransitionTime: metav1.Now()},
	}}})
	r.awaitState(s, billed)
	return s
}

// The root and the vm are billed as new and get a new root. The disk keeps the old one, and
// its status joins the accounts.
func TestRestoreUnderRecomposedRoot(t *testing.T) {
	r := start(t)
	backup := r.lostFamily()
	if _, err := r.pool.Exec(t.Context(), "UPDATE subscription_namespaces SET namespace_uid = md5('former')::uuid"); err != nil {
		t.Fatal(err)
	}
	r.recompose(backup["root"])
	vm := r.recompose(backup["vm"])
	r.awaitQuery(vm, "SELECT count(DISTINCT uid)::text FROM subscriptions WHERE activated_at IS NOT NULL AND uid::text = $1", "1")
	disk := r.restore(backup["disk"])
	r.restoreStatus(disk, backup["disk"])
	r.wantContinued(disk, backup["disk"])

	r.clock.SetTime(r.clock.Now().Add(48 * time.Hour))
	r.awaitReconciles(10)
	r.awaitState(disk, billed)
	r.forceDelete(vm)
	r.awaitState(disk, deactivated("CompatibilityRequirementNotMet"))
}
