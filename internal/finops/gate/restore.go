package gate

import (
	"fmt"
	"time"
)

// RestoreGracePeriod is how long a restored Subscription waits for its parent,
// coverage providers and target before their absence deactivates it.
const RestoreGracePeriod = 24 * time.Hour

// deferredByRestore reports whether a cause of deactivation may be an object that
// is not restored yet. A parent that exists and is deactivated is conclusive.
func (in Input) deferredByRestore(end Verdict) bool {
	parent, err := in.Parent.Get()
	conclusive := end.Reason == ParentDeactivated && err == nil && parent != nil
	return in.Restoring && !conclusive
}

// duringRestore reports a failed gate as part of the restore, if one is in progress.
func (in Input) duringRestore(verdict Verdict) Verdict {
	if !in.Restoring {
		return verdict
	}
	return Verdict{RestoreIncomplete, fmt.Sprintf("%s; missing objects do not deactivate the subscription for %d hours after its restore",
		verdict.Message, int(RestoreGracePeriod/time.Hour))}
}
