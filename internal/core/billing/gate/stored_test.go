package gate

import (
	"strings"
	"testing"
	"time"
)

// The controller parses these messages from the status that an earlier version
// wrote. Rewording them would repeat an event, or restart the delay after which
// the controller finalizes a deleted Subscription itself.
func TestStoredMessagesAreUnchanged(t *testing.T) {
	if want := "; no SubscriptionChargeCollection CostJob exists"; NoCollector != want {
		t.Errorf("NoCollector = %q, want %q", NoCollector, want)
	}

	const timer = "; without one since 2026-03-02T12:30:00Z,"
	since := time.Date(2026, 3, 2, 12, 30, 0, 0, time.UTC)
	if got, ok := ParseNoCollectorSince("waiting" + timer + " and more"); !ok || !got.Equal(since) {
		t.Errorf("ParseNoCollectorSince() = %s, %t, want %s", got, ok, since)
	}
	if got := (FallbackRelease{Since: since}).String(); !strings.HasPrefix(got, timer) {
		t.Errorf("String() = %q, want prefix %q", got, timer)
	}
}
