package pricebook

import (
	"context"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// A statusSummary holds the status fields that the tests compare.
type statusSummary struct {
	Active        bool
	ActiveReason  string
	ActiveMessage string
	Ready         metav1.ConditionStatus
	ReadyReason   string
	Synced        metav1.ConditionStatus
	Priced        bool
}

func summarize(book *v1alpha1.PriceBook) statusSummary {
	s := statusSummary{Active: book.Status.Active, Ready: book.Status.Ready, Priced: book.Status.ActivePricing != nil}
	for _, c := range book.Status.Conditions {
		switch c.Type {
		case v1alpha1.TypeActive:
			s.ActiveReason, s.ActiveMessage = c.Reason, c.Message
			if (c.Status == metav1.ConditionTrue) != s.Active {
				s.ActiveReason = fmt.Sprintf("condition %s and flag %t differ", c.Status, s.Active)
			}
		case v1alpha1.TypeReady:
			s.ReadyReason = c.Reason
			if c.Status != s.Ready {
				s.ReadyReason = fmt.Sprintf("condition %s and status.ready %s differ", c.Status, s.Ready)
			}
		case v1alpha1.TypeSynced:
			s.Synced = c.Status
		}
	}

	return s
}

// winner is the status of the active PriceBook once OpenCost has its prices.
var winner = statusSummary{Active: true, ActiveReason: "Activated", ActiveMessage: messageActive, Ready: "True", ReadyReason: "ValidationSucceeded", Synced: "True", Priced: true}

// Expected explanations of why a PriceBook lost the election.
const (
	neverAnnotated = "it is already active, and no PriceBook is annotated as active"
	notAnnotated   = "it is annotated as active, and this one is not"
	younger        = "both are annotated as active, and it is newer"
	first          = "both are annotated as active and have the same creation time, and its name sorts first"
)

// annotatedLossReason returns why one annotated PriceBook loses to another, which
// depends on whether their timestamps are equal.
func annotatedLossReason(book, to *v1alpha1.PriceBook) string {
	if book.CreationTimestamp.Equal(&to.CreationTimestamp) {
		return first
	}

	return younger
}

// lost returns the expected status of a PriceBook that lost the election.
func (*testEnv) lost(book, to *v1alpha1.PriceBook, why string) statusSummary {
	if book.Namespace != to.Namespace {
		why += "; CostJobs in this namespace still use a PriceBook from this namespace"
	}

	return statusSummary{
		ActiveReason: "Demoted", ActiveMessage: "PriceBook " + to.Namespace + "/" + to.Name + " is the active one: " + why,
		Ready: "True", ReadyReason: "ValidationSucceeded", Synced: "True",
	}
}

// hasStatus returns a check of the status at the current generation.
func (env *testEnv) hasStatus(book *v1alpha1.PriceBook, want statusSummary) func(ctx context.Context) error {
	return func(ctx context.Context) error {
		if err := env.c.Get(ctx, client.ObjectKeyFromObject(book), book); err != nil {
			return err
		}
		if book.Status.ObservedGeneration != book.Generation {
			return fmt.Errorf("%s: generation %d is not observed yet", book.Name, book.Generation)
		}
		if got := summarize(book); got != want {
			return fmt.Errorf("%s: want %+v, got %+v", book.Name, want, got)
		}
		return nil
	}
}

func (env *testEnv) await(t *testing.T, book *v1alpha1.PriceBook, want statusSummary) {
	t.Helper()
	apitest.Eventually(t, "the status of "+book.Name, env.hasStatus(book, want))
}

func (env *testEnv) waitForEvent(t *testing.T, book *v1alpha1.PriceBook, reason string) {
	t.Helper()
	apitest.Eventually(t, "event "+reason, func(ctx context.Context) error {
		events := &corev1.EventList{}
		if err := env.c.List(ctx, events, client.InNamespace(book.Namespace)); err != nil {
			return err
		}
		for _, e := range events.Items {
			if e.InvolvedObject.Name == book.Name && e.Reason == reason {
				return nil
			}
		}
		return fmt.Errorf("no such event among %d", len(events.Items))
	})
}

func message(book *v1alpha1.PriceBook, conditionType string) string {
	if c := meta.FindStatusCondition(book.Status.Conditions, conditionType); c != nil {
		return c.Message
	}

	return ""
}

func requestFor(book *v1alpha1.PriceBook) reconcile.Request {
	return reconcile.Request{NamespacedName: client.ObjectKeyFromObject(book)}
}

func (env *testEnv) configMapOrNil(ctx context.Context) *corev1.ConfigMap {
	cm := &corev1.ConfigMap{}
	if err := env.c.Get(ctx, client.ObjectKey{Namespace: env.opencost.Namespace, Name: ConfigMapName}, cm); err != nil {
		return nil
	}

	return cm
}
