package billing_test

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
	billingwebhook "github.com/provider-finops/provider-finops/internal/webhook/billing"
)

// Prefixes that the API server adds to rejections.
const (
	offeringPrefix     = `admission webhook "voffering-v1alpha1.kb.io" denied the request: `
	subscriptionPrefix = `admission webhook "vsubscription-v1alpha1.kb.io" denied the request: `
)

// TestAdmission checks each admission rule with rejected and accepted requests,
// including dry runs, on a real API server.
func TestAdmission(t *testing.T) {
	f := serve(t, apitest.NewWebhookEndpoint(t), billingwebhook.Settings{})
	ns := f.ns
	create := func(o client.Object) func() error {
		return func() error { return f.Create(t.Context(), o) }
	}
	dryRunCreate := func(o client.Object) func() error {
		return func() error { return f.Create(t.Context(), o, client.DryRunAll) }
	}
	remove := func(name string, options ...client.DeleteOption) func() error {
		return func() error { return f.Delete(t.Context(), newOffering(ns, name), options...) }
	}
	generated := func(s *v1alpha1.Subscription) *v1alpha1.Subscription {
		s.GenerateName, s.Name = s.Name, ""
		return s
	}
	circular := func(message string) rejection {
		return rejection{"CircularDependencyDetected", offeringPrefix + "CircularDependencyDetected: circular dependency: " + strings.ReplaceAll(message, "ns/", ns+"/")}
	}
	subscribed := rejection{"DependentSubscriptionsExist", fmt.Sprintf(
		"%sDependentSubscriptionsExist: offering %[2]s/vm is still referenced by subscriptions %[2]s/s", offeringPrefix, ns)}
	required := rejection{"DependentOfferingsExist", fmt.Sprintf(
		"%sDependentOfferingsExist: offering %[2]s/base is still required by dependent resources %[2]s/top", offeringPrefix, ns)}
	ownParent := rejection{"CircularDependencyDetected", fmt.Sprintf(
		"%sCircularDependencyDetected: subscription %s/s names itself as its parent", subscriptionPrefix, ns)}
	ownTarget := rejection{"TargetIsSelfReference", fmt.Sprintf(
		"%sTargetIsSelfReference: subscription %s/s names itself as its target", subscriptionPrefix, ns)}

	const api = "finops.stakater.com/v1alpha1"
	vm, base, top := newOffering(ns, "vm", "disk"), newOffering(ns, "base"), newOffering(ns, "top", "base")
	s := newSubscription(ns, "s", "vm")

	steps := []struct {
		reason string
		do     func() error
		want   rejection
	}{
		{"A missing required Offering is admitted.", create(vm), rejection{}},
		{"An Offering that requires itself is rejected.", create(newOffering(ns, "self", "self")), circular("ns/self -> ns/self")},
		{"A cycle is rejected with its path.", func() error { f.waitForFinalizers(t, vm); return create(newOffering(ns, "disk", "x", "vm"))() }, circular("ns/disk -> ns/vm -> ns/disk")},
		{"A dry run of it is rejected too.", dryRunCreate(newOffering(ns, "disk", "x", "vm")), circular("ns/disk -> ns/vm -> ns/disk")},
		{"A dry run of a valid Offering is admitted.", dryRunCreate(newOffering(ns, "disk")), rejection{}},
		{"Updates are always admitted.", func() error { return f.mergePatch(t, vm, `{"metadata":{"labels":{"a":"b"}}}`) }, rejection{}},

		{"A missing Offering or parent is admitted.", create(childOf(newSubscription(ns, "early", "missing"), ns, "missing")), rejection{}},
		{"A Subscription that is its own parent is rejected.", create(selfParent(ns, "s")), ownParent},
		{"The parent may have the same name in another namespace.", dryRunCreate(childOf(newSubscription(ns, "s", "vm"), "elsewhere", "s")), rejection{}},
		{"A Subscription that is its own target is rejected.", create(targeting(newSubscription(ns, "s", "vm"), api, "s")), ownTarget},
		{"A self-target is rejected in any API version.", create(targeting(newSubscription(ns, "s", "vm"), "finops.stakater.com/v2", "s")), ownTarget},
		{"The parent is validated before the target.", create(targeting(selfParent(ns, "s"), api, "s")), ownParent},
		{"Another Subscription may be the target.", dryRunCreate(targeting(newSubscription(ns, "s", "vm"), api, "early")), rejection{}},
		{"The target may have the same kind and name in another group.", dryRunCreate(targeting(newSubscription(ns, "s", "vm"), "messaging.knative.dev/v1", "s")), rejection{}},
		{"A generated name is not a self-reference.", dryRunCreate(generated(selfParent(ns, "s"))), rejection{}},

		{"An Offering that is subscribed to is not deleted.", func() error { return errors.Join(create(s)(), remove("vm")()) }, subscribed},
		{"A dry run is rejected too.", remove("vm", client.DryRunAll), subscribed},
		{"A required Offering is not deleted.", func() error { return errors.Join(create(base)(), create(top)(), remove("base")()) }, required},
		{"DeleteCollection is rejected too.", func() error { return f.DeleteAllOf(t.Context(), &v1alpha1.Offering{}, client.InNamespace(ns)) }, required},
		{"An Offering without dependents is deleted.", remove("top"), rejection{}},
		{"A deleted Offering does not block its requirements.", remove("base"), rejection{}},
		{"A Subscription can always be deleted.", func() error { f.waitForFinalizers(t, s); return f.Delete(t.Context(), s) }, rejection{}},
		{"An unreleased Subscription still blocks its Offering.", remove("vm"), subscribed},
	}

	for _, step := range steps {
		err := step.do()
		if diff := cmp.Diff(step.want, rejectionOf(err)); diff != "" {
			t.Errorf("%s\n-want +got:\n%s\n%v", step.reason, diff, err)
		}
	}
	f.waitForDeletion(t, top, base)

	// Simulate the collector releasing the Subscription.
	if err := f.mergePatch(t, s, `{"metadata":{"finalizers":null}}`); err != nil {
		t.Fatal(err)
	}
	f.waitForDeletion(t, s)
	// The Offering can be deleted once the cache catches up.
	eventually(t.Context(), t, "the deletion of vm", remove("vm"))
	f.waitForDeletion(t, vm)
}

// TestParentCycles checks the optional detection of parent cycles.
func TestParentCycles(t *testing.T) {
	cases := map[string]struct {
		reason   string
		settings billingwebhook.Settings
		want     string
	}{
		"Default": {reason: "By default a parent cycle is admitted.", settings: billingwebhook.Settings{}},
		"Detected": {
			reason:   "With the flag, the Subscription that completes the cycle is rejected.",
			settings: billingwebhook.Settings{DetectParentCycles: true},
			want:     subscriptionPrefix + "CircularDependencyDetected: parent cycle: ns/c -> ns/b -> ns/a -> ns/c",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			f := serve(t, apitest.NewWebhookEndpoint(t), tc.settings)
			a, b := childOf(newSubscription(f.ns, "a", "any"), f.ns, "c"), childOf(newSubscription(f.ns, "b", "any"), f.ns, "a")
			f.create(t, a, b)
			f.waitForFinalizers(t, a, b)
			err := f.Create(t.Context(), childOf(newSubscription(f.ns, "c", "any"), f.ns, "b"))
			if diff := cmp.Diff(tc.want, strings.ReplaceAll(rejectionOf(err).Message, f.ns+"/", "ns/")); diff != "" {
				t.Errorf("%s\n-want +got:\n%s", tc.reason, diff)
			}
			f.checkInvariants(t)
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
	type webhookRule struct {
		Name, Path, Service string
		Resources           []string
		Operations          []admissionregistrationv1.OperationType
	}
	got := make([]webhookRule, 0, len(hook.Webhooks))
	for _, h := range hook.Webhooks {
		policy := admissionregistrationv1.Fail
		if path := *h.ClientConfig.Service.Path; path == billingwebhook.WarningsPath || path == billingwebhook.PriceBookPath || path == billingwebhook.SharedCostPath {
			policy = admissionregistrationv1.Ignore
		}
		if *h.FailurePolicy != policy || *h.SideEffects != admissionregistrationv1.SideEffectClassNone || !slices.Equal(h.AdmissionReviewVersions, []string{"v1"}) {
			t.Errorf("%s lacks failurePolicy %s, or has side effects", h.Name, policy)
		}
		if len(h.Rules) != 1 || !slices.Equal(h.Rules[0].APIGroups, []string{v1alpha1.GroupVersion.Group}) {
			t.Fatalf("%s: rules %v, want one, for our group alone", h.Name, h.Rules)
		}
		service := h.ClientConfig.Service
		got = append(got, webhookRule{
			h.Name, *service.Path, fmt.Sprintf("%s/%s:%d", service.Namespace, service.Name, *service.Port), h.Rules[0].Resources, h.Rules[0].Operations,
		})
	}
	const service = "finops-operator-system/finops-operator-webhook-service:443"
	want := []webhookRule{
		{"voffering-v1alpha1.kb.io", billingwebhook.OfferingPath, service, []string{"offerings"}, []admissionregistrationv1.OperationType{"CREATE", "DELETE"}},
		{"vsubscription-v1alpha1.kb.io", billingwebhook.SubscriptionPath, service, []string{"subscriptions"}, []admissionregistrationv1.OperationType{"CREATE"}},
		{"warnings.finops.stakater.com", billingwebhook.WarningsPath, service, []string{"billingaccounts", "costjobs", "pricebooks", "subscriptions", "subscriptionsets"}, []admissionregistrationv1.OperationType{"CREATE", "UPDATE"}},
		{"vcustommeter-v1alpha1.kb.io", billingwebhook.CustomMeterPath, service, []string{"custommeters"}, []admissionregistrationv1.OperationType{"CREATE", "DELETE"}},
		{"vpricebook-v1alpha1.kb.io", billingwebhook.PriceBookPath, service, []string{"pricebooks"}, []admissionregistrationv1.OperationType{"CREATE", "UPDATE"}},
		{"vsharedcost-v1alpha1.kb.io", billingwebhook.SharedCostPath, service, []string{"sharedcosts"}, []admissionregistrationv1.OperationType{"CREATE", "UPDATE", "DELETE"}},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}
