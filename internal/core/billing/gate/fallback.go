package gate

import (
	"strings"
	"time"
)

// FallbackRelease describes when the controller will write a deleted
// Subscription's last charges and remove its finalizer (release it). A charge
// CostJob normally does that; the controller takes over if none exists.
type FallbackRelease struct {
	// Since is the later of the deletion and the start of the CostJob's absence.
	Since time.Time

	// NotBefore is the earliest time of the release.
	NotBefore time.Time

	// BlockedBy is why the last attempt did not succeed, or empty before the first.
	BlockedBy string
}

const noCollectorSince = "; without one since "

// String returns a suffix for the deletion message. [ParseNoCollectorSince] reads
// it back, so the text up to the comma must not change.
func (f FallbackRelease) String() string {
	text := noCollectorSince + f.Since.UTC().Format(time.RFC3339) +
		", the controller will finalize them after " + f.NotBefore.UTC().Format(time.RFC3339)
	if f.BlockedBy != "" {
		text += " (" + f.BlockedBy + ")"
	}
	return text
}

// ParseNoCollectorSince extracts [FallbackRelease.Since] from a deletion message,
// or returns false. The message is the only place where the timer is persisted
// across restarts.
func ParseNoCollectorSince(message string) (time.Time, bool) {
	_, after, found := strings.Cut(message, noCollectorSince)
	text, _, _ := strings.Cut(after, ",")
	since, err := time.Parse(time.RFC3339, text)
	return since, found && err == nil
}
