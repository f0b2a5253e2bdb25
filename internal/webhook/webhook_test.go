package webhook_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/webhook"
)

// Prefixes that the API server adds to rejections.
const (
	byOffering     = `admission webhook "voffering-v1alpha1.kb.io" denied the request: `
	bySubscription = `admission webhook "vsubscription-v1alpha1.kb.io" denied the request: `
)

// TestAdmission checks each admission rule with rejected and accepted requests,
// including dry runs, on a real API server.
func TestAdmission(t *testing.T) {
	w := serve(t, apitest.NewDoor(t), webhook.Settings{})
	ns := w.ns
	create := func(o client.Object) func() error {
		return func() error { return w.Create(t.Context(), o) }
	}
	tryCreate := func(o client.Object) func() error {
		return func() error { return w.Create(t.Context(), o, client.DryRunAll) }
	}
	remove := func(name string, options ...client.DeleteOption) func() error {
		return func() error { return w.Delete(t.Context(), newOffering(ns, name), options...) }
	}
	generated := func(s *v1alpha1.Subscription) *v1alpha1.Subscription {
		s.GenerateName, s.Name = s.Name, ""
		return s
	}
	circular := func(message string) refusal {
		return refusal{"CircularDependencyDetected", byOffering + "CircularDependencyDetected: circular dependency: " + strings.ReplaceAll(message, "ns/", ns+"/")}
	}
	subscribed := refusal{"DependentSubscriptionsExist", fmt.Sprintf(
		"%sDependentSubscriptionsExist: offering %[2]s/vm is still referenced by subscriptions %[2]s/s", byOffering, ns)}
	required := refusal{"DependentOfferingsExist", fmt.Sprintf(
		"%sDependentOfferingsExist: offering %[2]s/base is still required by dependent resources %[2]s/top", byOffering, ns)}
	ownParent := refusal{"CircularDependencyDetected", fmt.Sprintf(
		"%sCircularDependencyDetected: subscription %s/s names itself as its parent", bySubscription, ns)}
	ownTarget := refusal{"TargetIsSelfReference", fmt.Sprintf(
		"%sTargetIsSelfReference: subscription %s/s names itself as its target", bySubscription, ns)}

	const api = "finops.stakater.com/v1alpha1"
	vm, base, top := newOffering(ns, "vm", "disk"), newOffering(ns, "base"), newOffering(ns, "top", "base")
	s := newSubscription(ns, "s", "vm")

	steps := []struct {
		reason string
		do     func() error
		want   refusal
	}{
		{"A missing required Offering is admitted.", create(vm), refusal{}},
		{"An Offering that requires itself is rejected.", create(newOffering(ns, "self", "self")), circular("ns/self -> ns/self")},
		{"A cycle is rejected with its path.", func() error { w.waitForFinalizers(t, vm); return create(newOffering(ns, "disk", "x", "vm"))() }, circular("ns/disk -> ns/vm -> ns/disk")},
		{"A dry run of it is rejected too.", tryCreate(newOffering(ns, "disk", "x", "vm")), circular("ns/disk -> ns/vm -> ns/disk")},
		{"A dry run of a good one is admitted.", tryCreate(newOffering(ns, "disk")), refusal{}},
		{"An update is never refused here.", func() error { return w.merge(t, vm, `{"metadata":{"labels":{"a":"b"}}}`) }, refusal{}},

		{"A missing Offering or parent is admitted.", create(childOf(newSubscription(ns, "early", "missing"), ns, "missing")), refusal{}},
		{"A Subscription that is its own parent is rejected.", create(selfParent(ns, "s")), ownParent},
		{"The parent may have the same name in another namespace.", tryCreate(childOf(newSubscription(ns, "s", "vm"), "elsewhere", "s")), refusal{}},
		{"A Subscription that is its own target is rejected.", create(targeting(newSubscription(ns, "s", "vm"), api, "s")), ownTarget},
		{"A self-target is rejected in any API version.", create(targeting(newSubscription(ns, "s", "vm"), "finops.stakater.com/v2", "s")), ownTarget},
		{"The parent comes first if both are wrong.", create(targeting(selfParent(ns, "s"), api, "s")), ownParent},
		{"Another Subscription may be the target.", tryCreate(targeting(newSubscription(ns, "s", "vm"), api, "early")), refusal{}},
		{"The target may have the same kind and name in another group.", tryCreate(targeting(newSubscription(ns, "s", "vm"), "messaging.knative.dev/v1", "s")), refusal{}},
		{"A generated name is not a self-reference.", tryCreate(generated(selfParent(ns, "s"))), refusal{}},

		{"An Offering that is subscribed to is not deleted.", func() error { return errors.Join(create(s)(), remove("vm")()) }, subscribed},
		{"A dry run is rejected too.", remove("vm", client.DryRunAll), subscribed},
		{"A required Offering is not deleted.", func() error { return errors.Join(create(base)(), create(top)(), remove("base")()) }, required},
		{"DeleteCollection is rejected too.", func() error { return w.DeleteAllOf(t.Context(), &v1alpha1.Offering{}, client.InNamespace(ns)) }, required},
		{"An Offering without dependents is deleted.", remove("top"), refusal{}},
		{"A deleted Offering does not block its requirements.", remove("base"), refusal{}},
		{"A Subscription can always be deleted.", func() error { w.waitForFinalizers(t, s); return w.Delete(t.Context(), s) }, refusal{}},
		{"An unreleased Subscription still blocks its Offering.", remove("vm"), subscribed},
	}

	for _, step := range steps {
		err := step.do()
		if diff := cmp.Diff(step.want, refusalOf(err)); diff != "" {
			t.Errorf("%s\n-want +got:\n%s\n%v", step.reason, diff, err)
		}
	}
	w.gone(t, top, base)

	// Simulate the collector releasing the Subscription.
	if err := w.merge(t, s, `{"metadata":{"finalizers":null}}`); err != nil {
		t.Fatal(err)
	}
	w.gone(t, s)
	// The Offering can be deleted once the cache catches up.
	eventually(t.Context(), t, "the deletion of vm", remove("vm"))
	w.gone(t, vm)
}

// TestParentCycles checks the optional detection of parent cycles.
func TestParentCycles(t *testing.T) {
	cases := map[string]struct {
		reason   string
		settings webhook.Settings
		want     string
	}{
		"Documented": {reason: "By default a parent cycle is admitted.", settings: webhook.Settings{}},
		"Detected": {
			reason:   "With the flag, the Subscription that completes the cycle is rejected.",
			settings: webhook.Settings{DetectParentCycles: true},
			want:     bySubscription + "CircularDependencyDetected: parent cycle: ns/c -> ns/b -> ns/a -> ns/c",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := serve(t, apitest.NewDoor(t), tc.settings)
			a, b := childOf(newSubscription(w.ns, "a", "any"), w.ns, "c"), childOf(newSubscription(w.ns, "b", "any"), w.ns, "a")
			w.create(t, a, b)
			w.waitForFinalizers(t, a, b)
			err := w.Create(t.Context(), childOf(newSubscription(w.ns, "c", "any"), w.ns, "b"))
			if diff := cmp.Diff(tc.want, strings.ReplaceAll(refusalOf(err).Message, w.ns+"/", "ns/")); diff != "" {
				t.Errorf("%s\n-want +got:\n%s", tc.reason, diff)
			}
			w.checkInvariants(t)
		})
	}
}

// TestShippedConfiguration checks the webhook rules, and that only the warnings
// webhook fails open.
func TestShippedConfiguration(t *testing.T) {
	hook := apitest.ShippedWebhooks(t)
	if diff := cmp.Diff("finops-operator-validating-webhook-configuration", hook.Name); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	type asked struct {
		Name, Path, Service string
		Resources           []string
		Operations          []admissionregistrationv1.OperationType
	}
	got := make([]asked, 0, len(hook.Webhooks))
	for _, h := range hook.Webhooks {
		policy := admissionregistrationv1.Fail
		if *h.ClientConfig.Service.Path == webhook.WarningsPath {
			policy = admissionregistrationv1.Ignore
		}
		if *h.FailurePolicy != policy || *h.SideEffects != admissionregistrationv1.SideEffectClassNone || !slices.Equal(h.AdmissionReviewVersions, []string{"v1"}) {
			t.Errorf("%s lacks failurePolicy %s, or has side effects", h.Name, policy)
		}
		if len(h.Rules) != 1 || !slices.Equal(h.Rules[0].APIGroups, []string{v1alpha1.GroupVersion.Group}) {
			t.Fatalf("%s: rules %v, want one, for our group alone", h.Name, h.Rules)
		}
		service := h.ClientConfig.Service
		got = append(got, asked{
			h.Name, *service.Path, fmt.Sprintf("%s/%s:%d", service.Namespace, service.Name, *service.Port), h.Rules[0].Resources, h.Rules[0].Operations,
		})
	}
	const service = "finops-operator-system/finops-operator-webhook-service:443"
	want := []asked{
		{"voffering-v1alpha1.kb.io", webhook.OfferingPath, service, []string{"offerings"}, []admissionregistrationv1.OperationType{"CREATE", "DELETE"}},
		{"vsubscription-v1alpha1.kb.io", webhook.SubscriptionPath, service, []string{"subscriptions"}, []admissionregistrationv1.OperationType{"CREATE"}},
		{"warnings.finops.stakater.com", webhook.WarningsPath, service, []string{"pricebooks", "subscriptions"}, []admissionregistrationv1.OperationType{"CREATE", "UPDATE"}},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}
