package refcount

import "time"

// An Action is the next step in the life of a ComponentVersion or Component.
type Action string

// The actions.
const (
	Keep            Action = "Keep"
	Block           Action = "Block"   // Report that consumers block the deletion.
	Recount         Action = "Recount" // Count again without the cache, then decide again.
	Delete          Action = "Delete"
	RemoveFinalizer Action = "RemoveFinalizer"
)

// State describes a ComponentVersion, or a Component with its versions as consumers.
type State struct {
	Deleting   bool
	Discovered bool // Created from a registry rather than by a user.

	Consumers int
	// Uncached is set if Consumers was counted at the API server, in all
	// namespaces, after the object was read.
	Uncached bool

	// SourceRemovedAt is when the object vanished from its registry, and UnusedSince
	// when its count became 0. Each is zero if that is not the case or not recorded.
	SourceRemovedAt, UnusedSince time.Time
}

// Decide returns the next action and, during the grace period, when to requeue.
// It deletes only discovered objects that have been both unused and missing from
// the registry for grace. A cached count never leads to an irreversible action.
func Decide(s State, now time.Time, grace time.Duration) (Action, time.Duration) {
	action := RemoveFinalizer
	if !s.Deleting {
		if s.Consumers > 0 || !s.Discovered || s.SourceRemovedAt.IsZero() || s.UnusedSince.IsZero() {
			return Keep, 0
		}
		if wait := grace - min(now.Sub(s.SourceRemovedAt), now.Sub(s.UnusedSince)); wait > 0 {
			return Keep, wait
		}
		action = Delete
	}
	switch {
	case s.Consumers > 0:
		return Block, 0
	case !s.Uncached:
		return Recount, 0
	default:
		return action, 0
	}
}
