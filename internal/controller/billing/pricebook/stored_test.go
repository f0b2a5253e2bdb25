package pricebook

import (
	"testing"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

const storedMessage = "this PriceBook is about to become the active one"

// Older controllers use this message as a lock while they switch the active PriceBook. Two
// releases run side by side during an upgrade, so it must not be reworded.
func TestStoredMessageIsUnchanged(t *testing.T) {
	var b v1alpha1.PriceBook
	b.Status.Conditions = []metav1.Condition{{Type: "Active", Status: "False", Reason: "Demoted", Message: storedMessage}}
	if messageTakesOver != storedMessage || !takesOver(&b) {
		t.Errorf("the controller must write and recognize %q; it writes %q", storedMessage, messageTakesOver)
	}
}

// Another controller has marked a PriceBook and is about to promote it. This one must
// finish that handover or make the promotion conflict, whichever release wrote the mark.
func TestHandoverOfAnotherRelease(t *testing.T) {
	for name, mark := range map[string]metav1.Condition{
		"MessageOnly": {Type: "Active", Status: "False", Reason: "Demoted", Message: storedMessage},
		"ReasonOnly":  {Type: "Active", Status: "False", Reason: "Promoting", Message: "reworded"},
	} {
		begin := func(t *testing.T) (*testEnv, *v1alpha1.PriceBook) {
			t.Helper()
			env := newTestEnv(t)
			env.createDeployment(t)
			marked := env.createBook(t, env.nsA, "marked", nil)
			marked.Report(mark)
			if err := env.c.Status().Update(t.Context(), marked); err != nil {
				t.Fatal(err)
			}
			return env, marked
		}
		t.Run(name+"Wins", func(t *testing.T) {
			env, marked := begin(t)
			apitest.Converge(t, env.manualReconciler(t), marked, env.writes, env.hasStatus(marked, winner))
		})
		t.Run(name+"Loses", func(t *testing.T) {
			env, marked := begin(t)
			elected := env.createBook(t, env.nsB, "elected", annotate("true"))
			apitest.Converge(t, env.manualReconciler(t), elected, env.writes, env.hasStatus(elected, winner))

			marked.Status.Active = true
			if err := env.c.Status().Update(t.Context(), marked); !kerrors.IsConflict(err) {
				t.Errorf("the delayed promotion returned %v, want a conflict", err)
			}
		})
	}
}

// An older controller must recognize the mark, and its own demotion must clear it.
func TestMarkWorksWithOlderControllers(t *testing.T) {
	env := newTestEnv(t)
	b := env.createBook(t, env.nsA, "marked", nil)
	e := &external{connector: &connector{statuses: reconciler.NewStatusWriter(env.c)}}
	if err := e.markPending(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	got := meta.FindStatusCondition(b.Status.Conditions, "Active")
	if got == nil || got.Status != "False" || got.Reason != "Promoting" || got.Message != storedMessage {
		t.Errorf("the mark is %+v, want Active=False with reason Promoting and message %q", got, storedMessage)
	}
	b.Report(metav1.Condition{Type: "Active", Status: "False", Reason: "Demoted", Message: "PriceBook a/b is the active one"})
	if takesOver(b) {
		t.Error("the mark outlives a demotion")
	}
}
