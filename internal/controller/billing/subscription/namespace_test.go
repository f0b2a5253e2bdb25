package subscription_test

import (
	"context"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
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
// The charges stay with the original pair, and the new pair is recorded beside it.
func TestRestoreKeepsNamespaceUID(t *testing.T) {
	const former = "00000000-0000-4000-8000-000000000001"
	r := start(t)
	r.createOffering("basic")
	backup := r.lose(r.subscribe("web", "", "basic"))["web"]
	if _, err := r.pool.Exec(t.Context(), "UPDATE subscription_namespaces SET namespace_uid = $1", former); err != nil {
		t.Fatal(err)
	}
	s := r.restore(backup)
	r.wantContinued(s, backup)
	r.awaitQuery(s, namespaceUIDQuery, r.namespaceUID())
	r.awaitQuery(backup, namespaceUIDQuery, former)
}
