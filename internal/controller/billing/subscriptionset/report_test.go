package subscriptionset

import (
	"fmt"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/sets"
)

// Harmless notes must not push an unbilled namespace out of the bounded list.
func TestReportBoundsNotes(t *testing.T) {
	var p sets.Plan
	for n := range 300 {
		p.Skipped = append(p.Skipped, v1alpha1.NamespaceNote{Namespace: fmt.Sprint("a", n), Reason: v1alpha1.ReasonAlreadyMetered})
	}
	p.Skipped = append(p.Skipped, v1alpha1.NamespaceNote{Namespace: "z", Reason: v1alpha1.ReasonPartlyMetered})
	var set v1alpha1.SubscriptionSet
	report(&set, p)
	if got := set.Status.Skipped; len(got) != 50 || got[0].Namespace != "z" {
		t.Errorf("got %d notes, the first for %s; want 50, the first for z", len(got), got[0].Namespace)
	}
	if got := set.GetCondition(v1alpha1.TypeCovered).Message; !strings.Contains(got, "301 skipped") {
		t.Errorf("the message %q lacks the number of skipped namespaces", got)
	}
}
