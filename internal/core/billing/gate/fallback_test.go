package gate

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// Without a charge CostJob, the controller finalizes a deleted Subscription itself
// after a delay. The start of that delay is stored only in a condition message, so
// it must be parsed back even if an error in the message has similar text.
func TestFallbackReleaseMessage(t *testing.T) {
	since := time.Date(2026, time.March, 2, 12, 30, 0, 0, time.UTC)
	in := active(deleted)
	in.NoCollector = true
	in.FallbackRelease = &FallbackRelease{Since: since, NotBefore: since.Add(time.Hour), BlockedBy: "read failed; without one since yesterday, retrying"}

	message := Decide(in).Waiting
	want := "DeletionBlocked: waiting for a SubscriptionChargeCollection run to settle the charges; without one since 2026-03-02T12:30:00Z, " +
		"the controller will finalize them after 2026-03-02T13:30:00Z (read failed; without one since yesterday, retrying); " +
		"no SubscriptionChargeCollection CostJob exists"
	if diff := cmp.Diff(want, message); diff != "" {
		t.Errorf("Waiting: -want, +got:\n%s", diff)
	}
	if got, ok := ParseNoCollectorSince(message); !ok || !got.Equal(since) {
		t.Errorf("ParseNoCollectorSince(%q) = %s, %t", message, got, ok)
	}
	in.FallbackRelease = nil
	for _, other := range []string{"", Decide(in).Waiting, "; without one since yesterday, the controller will finalize them"} {
		if got, ok := ParseNoCollectorSince(other); ok {
			t.Errorf("ParseNoCollectorSince(%q) = %s, want no match", other, got)
		}
	}
}
