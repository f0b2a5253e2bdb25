package gate

import (
	"fmt"
	"time"
)

// RestoreGracePeriod is how long a Subscription restored from a backup waits for
// its parent, its target and the Subscriptions it requires. Backup tools restore
// objects in any order, and their absence would otherwise deactivate it.
const RestoreGracePeriod = 24 * time.Hour

// deferredByRestore reports whether a cause of deactivation may be an object that
// is not restored yet. A parent that exists and is deactivated is conclusive.
func (in Input) deferredByRestore(end Verdict) bool {
	parent, err := in.Parent.Get()
	conclusive := end.Reason == ParentDeactivated && err == nil && parent != nil
	return in.Restoring && !conclusive
}

// duringRestore rewrites a failed check as RestoreIncomplete while a restore is in
// progress.
func (in Input) duringRestore(verdict Verdict) Verdict {
	if !in.Restoring {
		return verdict
	}
	return Verdict{RestoreIncomplete, fmt.Sprintf("%s; missing objects do not deactivate the subscription for %d hours after its restore",
		verdict.Message, int(RestoreGracePeriod/time.Hour))}
}
