package billing_test

import (
	"errors"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// TestWebhookOutage checks that an outage blocks only creation and the deletion of
// Offerings, with an explanatory error.
func TestWebhookOutage(t *testing.T) {
	c := apitest.Client(t)
	ns := apitest.Namespace(t, c)
	offering, subscription := newOffering(ns, "vm"), newSubscription(ns, "s", "vm")
	subscription.Finalizers = []string{v1alpha1.SubscriptionFinalizer}
	for _, o := range []client.Object{offering, subscription} {
		if err := c.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}
	f := install(t, apitest.NewWebhookEndpoint(t)) // No server listens on this endpoint.
	eventually(t.Context(), t, "the API server to call the webhook", func() error {
		if err := f.Create(t.Context(), newSubscription(ns, "probe", "vm"), client.DryRunAll); err == nil {
			return errors.New("webhook is not called yet")
		}
		return nil
	})
	patch := func(o client.Object, text string) func() error {
		return func() error { return f.mergePatch(t, o, text) }
	}
	const down = `failed calling webhook "v`

	steps := []struct {
		reason string
		do     func() error
		want   string // Error substring, or empty for success.
	}{
		{"A new Offering is rejected, and the message names the webhook.", func() error { return f.Create(t.Context(), newOffering(ns, "disk")) }, down + `offering-v1alpha1.kb.io": failed to call webhook`},
		{"A new Subscription is rejected.", func() error { return f.Create(t.Context(), newSubscription(ns, "t", "vm")) }, down + `subscription-v1alpha1.kb.io": failed to call webhook`},
		{"An Offering is not deleted, because its dependents cannot be checked.", func() error { return f.Delete(t.Context(), offering) }, down + `offering-v1alpha1.kb.io": failed to call webhook`},
		{"Labels of an Offering change.", patch(offering, `{"metadata":{"labels":{"a":"b"}}}`), ""},
		{"Finalizers of an Offering change.", patch(offering, `{"metadata":{"finalizers":["example.org/held"]}}`), ""},
		{"The status of an Offering is written.", func() error {
			offering.Status.Ready = metav1.ConditionTrue
			return f.Status().Update(t.Context(), offering)
		}, ""},
		{"A Subscription is changed.", patch(subscription, `{"spec":{"usageSources":[{"namespace":"blue"}]}}`), ""},
		{"The status of a Subscription is written.", func() error {
			subscription.Status.Ready = metav1.ConditionFalse
			return f.Status().Update(t.Context(), subscription)
		}, ""},
		{"A Subscription is deleted.", func() error { return f.Delete(t.Context(), subscription) }, ""},
		{"The collector releases it.", patch(subscription, `{"metadata":{"finalizers":null}}`), ""},
		{"Other FinOps kinds are created and deleted.", func() error {
			b := &v1alpha1.PriceBook{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "b"}, Spec: v1alpha1.PriceBookSpec{Currency: "EUR", ValuationMode: "currency"}}
			if err := f.Create(t.Context(), b); err != nil {
				return err
			}
			return f.Delete(t.Context(), b)
		}, ""},
		{"Other API groups are not affected.", func() error {
			return f.Create(t.Context(), &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "m"}})
		}, ""},
	}
	for _, s := range steps {
		err := s.do()
		switch {
		case s.want == "" && err != nil:
			t.Errorf("%s\ngot error %v", s.reason, err)
		case s.want != "" && (!kerrors.IsInternalError(err) || !strings.Contains(err.Error(), s.want)):
			t.Errorf("%s\ngot error %v, want %q", s.reason, err, s.want)
		}
	}
	if err := f.Get(t.Context(), client.ObjectKeyFromObject(subscription), subscription); !kerrors.IsNotFound(err) {
		t.Errorf("released Subscription was not removed during the outage: %v", err)
	}
}
