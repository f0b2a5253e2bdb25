package subscription

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// parentOf returns a function that looks up the parent of a family member by name. A
// family is a tree of Subscriptions linked by spec.parent.
func parentOf(ctx context.Context, from client.Reader) family.ParentOf {
	return func(child family.Member) (*family.Member, error) {
		p := &v1alpha1.Subscription{}
		ok, err := get(ctx, from, "parent", child.Parent, p)
		if err != nil {
			return nil, err
		}
		if !ok {
			return nil, nil // The parent does not exist.
		}
		m := member(p)
		return &m, nil
	}
}

// parentCycleOf returns the cycle among the ancestors of a Subscription that waits
// for its parent, or nil. Active Subscriptions are skipped: a cycle would have
// prevented their activation.
func parentCycleOf(ctx context.Context, from client.Reader, in gate.Input) []ref.Key {
	if parent, err := in.Parent.Get(); err != nil || parent == nil || parent.Ready || in.Self.Active() {
		return nil
	}
	return family.FindCycle(in.Self.Member(), parentOf(ctx, from))
}

// readRoot returns the uid of the topmost ancestor of a Subscription whose
// status.compatibilityRoot does not hold it yet. Before activation, all ancestors must
// exist. A Subscription that was activated before the field was introduced may have
// deleted ancestors. Those are looked up in the database (e.mirror) by uid, because
// names can be reused.
func (e *external) readRoot(ctx context.Context, from client.Reader, self gate.Subscription) gate.Read[string] {
	up := parentOf(ctx, from)
	if self.Active() {
		up = e.recordedParentOf(ctx, up)
	}
	root, err := family.Root(self.Member(), up)
	if err != nil {
		return gate.Failed[string](err)
	}
	return gate.Found(root)
}

// recordedParentOf returns a function that looks up a member's recorded parent, even
// if it has been removed. It falls back to byName if no parent uid is recorded.
func (e *external) recordedParentOf(ctx context.Context, byName family.ParentOf) family.ParentOf {
	return func(child family.Member) (*family.Member, error) {
		existing, err := byName(child)
		if err != nil {
			return nil, err
		}
		uid := e.recordedParentUID(ctx, child.UID)
		if existing != nil && (uid == "" || uid == e.mirror.OriginalUID(existing.UID)) {
			return existing, nil
		}
		return e.tombstones.find(ctx, uid), nil
	}
}

// recordedParentUID returns the recorded uid of a Subscription's parent. It is empty
// if none is recorded or the database is unavailable.
func (e *external) recordedParentUID(ctx context.Context, uid string) string {
	if stored, ok, err := e.mirror.Subscription(ctx, uid); err == nil && ok {
		return stored.ParentUID
	}
	return e.tombstones.parentUID(ctx, uid)
}
