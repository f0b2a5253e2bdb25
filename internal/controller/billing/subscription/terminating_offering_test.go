package subscription_test

import (
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Without the webhook, an Offering can be deleted while in use. Its finalizer keeps
// it, and it accepts new Subscriptions until allowed-namespaces is set to empty.
// Active Subscriptions are unaffected.
func TestTerminatingOfferingAcceptsSubscriptions(t *testing.T) {
	r := start(t)
	basic := r.createOffering("basic")
	before := r.subscribe("before", "", "basic")
	r.awaitState(before, billed)
	if err := r.Delete(t.Context(), basic); err != nil {
		t.Fatal(err)
	}
	meanwhile := r.subscribe("meanwhile", "", "basic")
	r.awaitState(meanwhile, billed)
	r.removeWithoutFinalizer(before)
	r.awaitReconciles(10)
	if err := r.Get(t.Context(), client.ObjectKeyFromObject(basic), basic); err != nil || basic.DeletionTimestamp == nil {
		t.Fatalf("the later Subscription did not block the Offering's deletion: %v", err)
	}

	patch := client.RawPatch("application/merge-patch+json", []byte(`{"metadata":{"annotations":{"finops.stakater.com/allowed-namespaces":""}}}`))
	if err := r.Patch(t.Context(), basic, patch); err != nil {
		t.Fatal(err)
	}
	r.awaitState(r.subscribe("after", "", "basic"), blocked("OfferingNotReady"))
	r.awaitState(meanwhile, billed)
}
