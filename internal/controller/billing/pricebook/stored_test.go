package pricebook

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// Controllers use this message as a lock while they switch the active PriceBook. Two
// releases run side by side during an upgrade, so it must not be reworded.
func TestStoredMessageIsUnchanged(t *testing.T) {
	const stored = "this PriceBook is about to become the active one"
	var b v1alpha1.PriceBook
	b.Status.Conditions = []metav1.Condition{{Type: "Active", Status: "False", Reason: "Demoted", Message: stored}}
	if messageTakesOver != stored || !takesOver(&b) {
		t.Errorf("the controller must write and recognize %q; it writes %q", stored, messageTakesOver)
	}
}
