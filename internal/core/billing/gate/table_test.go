package gate

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

const root = "uid-root"

var (
	activation   = time.Date(2026, time.March, 2, 10, 0, 3, 0, time.UTC)
	earlier      = time.Date(2026, time.March, 2, 11, 0, 0, 0, time.UTC)
	now          = time.Date(2026, time.March, 2, 12, 0, 1, 987654321, time.UTC)
	nowTruncated = time.Date(2026, time.March, 2, 12, 0, 1, 0, time.UTC)

	errTimeout = errors.New("request timed out")

	self     = ref.Key{Namespace: "team", Name: "disk"}
	parent   = ref.Key{Namespace: "team", Name: "vm"}
	offering = ref.Key{Namespace: "catalogue", Name: "vm-disk"}
	needed   = ref.Key{Namespace: "catalogue", Name: "vm-standard"}
	workload = Target{APIVersion: "apps/v1", Kind: "StatefulSet", Namespace: "data", Name: "pg"}
)

// pending returns a Subscription with a parent and a target that passes all
// activation checks (gates) and is not yet activated. The options modify it.
func pending(with ...func(*Input)) Input {
	in := Input{
		Now:      now,
		Self:     Subscription{UID: "uid-disk", Key: self, Offering: offering, Parent: &parent, Target: &workload},
		Offering: Found(Offering{UID: "uid-offering", Ready: true, SpecJSON: "a"}),
		Recorded: Gone[Recorded](),
		Parent:   Found(Parent{Ready: true}),
		Root:     Found(root),
		Family:   Found(family.New(root, nil, nil)),
		Target:   Found(TargetState{}),
	}
	for _, f := range with {
		f(&in)
	}
	return in
}

// active returns the same Subscription after its activation.
func active(with ...func(*Input)) Input {
	return pending(append([]func(*Input){func(in *Input) {
		in.Self.ActivatedAt = &activation
		in.Self.WallActivatedAt = activation
		in.Self.Root = root
	}}, with...)...)
}

func offeringIs(r Read[Offering]) func(*Input)  { return func(in *Input) { in.Offering = r } }
func parentIs(r Read[Parent]) func(*Input)      { return func(in *Input) { in.Parent = r } }
func targetIs(r Read[TargetState]) func(*Input) { return func(in *Input) { in.Target = r } }

func unready(in *Input) { in.Offering = Found(Offering{UID: "uid-offering", SpecJSON: "a"}) }
func deleted(in *Input) { in.Self.Deleting = true }
func ownTarget(in *Input) {
	in.Self.Target = &Target{APIVersion: "finops.stakater.com/v1alpha1", Kind: "Subscription", Namespace: self.Namespace, Name: self.Name}
}

func policyIs(p Policy) func(*Input) { return func(in *Input) { in.Self.OnParentDeactivate = &p } }

func offers(t Terms) func(*Input) {
	return offeringIs(Found(Offering{UID: "uid-offering", Ready: true, SpecJSON: "a", Terms: t}))
}

// requires makes the Offering require vm-standard.
func requires(in *Input) { offers(Terms{Requires: []ref.Key{needed}})(in) }

// covered adds a relative that subscribes to vm-standard.
func covered(in *Input) {
	in.Family = Found(family.New(root, []family.Member{
		{UID: "uid-vm", Key: parent, Root: root, Offering: needed, Active: true},
	}, nil))
}

// compare diffs decisions, matching errors with errors.Is. It ignores
// OfferingUID, which TestRecordedOffering covers.
func compare(want, got Decision) string {
	return cmp.Diff(want, got, cmpopts.EquateErrors(), cmpopts.IgnoreFields(Decision{}, "OfferingUID"))
}

// TestStateTable checks the decision for each state of a Subscription and its
// dependencies. An omitted Kind is Blocked. Root is the topmost ancestor's UID.
func TestStateTable(t *testing.T) {
	cases := map[string]struct {
		reason string
		in     Input
		want   Decision
	}{
		"OfferingMissing": {
			reason: "A missing Offering blocks activation, and no root is recorded.",
			in:     pending(offeringIs(Gone[Offering]())),
			want:   Decision{Reason: OfferingNotFound, Message: "offering catalogue/vm-disk does not exist"},
		},
		"OfferingNotReady": {
			reason: "An unready Offering blocks activation.",
			in:     pending(unready),
			want:   Decision{Reason: OfferingNotReady, Message: "offering catalogue/vm-disk is not ready"},
		},
		"ParentMissing": {
			reason: "A child created before its parent waits without a root.",
			in:     pending(parentIs(Gone[Parent]())),
			want:   Decision{Reason: ParentSubscriptionNotFound, Message: "parent subscription team/vm does not exist"},
		},
		"ParentNotReady": {
			reason: "An unready parent blocks activation.",
			in:     pending(parentIs(Found(Parent{}))),
			want:   Decision{Reason: ParentSubscriptionNotReady, Message: "parent subscription team/vm is not ready"},
		},
		"ParentDeactivatedWhilePending": {
			reason: "The Orphan policy does not apply before activation.",
			in:     pending(parentIs(Found(Parent{Deactivated: true})), policyIs(Orphan)),
			want:   Decision{Reason: ParentSubscriptionDeactivated, Message: "parent subscription team/vm has been deactivated permanently"},
		},
		"OwnParent": {
			reason: "A self-reference is rejected even if admission was bypassed.",
			in:     pending(func(in *Input) { in.Self.Parent = &self }),
			want:   Decision{Reason: CircularDependencyDetected, Message: "subscription team/disk names itself as its parent"},
		},
		"ParentCycle": {
			reason: "The message names the cycle; the reason is unchanged.",
			in:     pending(parentIs(Found(Parent{})), func(in *Input) { in.ParentCycle = []ref.Key{self, parent, self} }),
			want: Decision{
				Reason:  ParentSubscriptionNotReady,
				Message: "parent subscription team/vm is not ready; parent cycle: team/disk -> team/vm -> team/disk",
				Cycle:   []ref.Key{self, parent, self},
			},
		},
		"NeverCovered": {
			reason: "The root is recorded, so that a new provider triggers a reconcile.",
			in:     pending(requires),
			want: Decision{
				Reason:  CompatibilityRequirementNotMet,
				Message: "required offering catalogue/vm-standard not covered by an active subscription in the family",
				Root:    root,
			},
		},
		"TargetMissing": {
			reason: "A missing target blocks activation.",
			in:     pending(targetIs(Gone[TargetState]())),
			want:   Decision{Reason: TargetNotFound, Message: "target StatefulSet data/pg does not exist", Root: root},
		},
		"OwnTarget": {
			reason: "A self-reference is rejected even if admission was bypassed.",
			in:     pending(ownTarget),
			want:   Decision{Reason: TargetIsSelfReference, Message: "subscription team/disk names itself as its target", Root: root},
		},
		"OwnTargetWhileActive": {
			reason: "A self-reference does not deactivate.",
			in:     active(ownTarget, targetIs(Gone[TargetState]())),
			want:   Decision{Reason: TargetIsSelfReference, Message: "subscription team/disk names itself as its target"},
		},
		"OfferingReadError": {
			reason: "A failed read blocks activation and is retried.",
			in:     pending(offeringIs(Failed[Offering](errTimeout))),
			want:   Decision{Reason: ValidationError, Message: "request timed out", Retry: errTimeout},
		},
		"ParentReadError": {
			reason: "A failed read blocks activation and is retried.",
			in:     pending(parentIs(Failed[Parent](errTimeout))),
			want:   Decision{Reason: ValidationError, Message: "request timed out", Retry: errTimeout},
		},
		"RootReadError": {
			reason: "Activation requires a root.",
			in:     pending(func(in *Input) { in.Root = Failed[string](errTimeout) }),
			want: Decision{
				Reason: ValidationError, Message: "cannot find the root of subscription team/disk: request timed out", Retry: errTimeout,
			},
		},
		"FamilyReadError": {
			reason: "A failed read blocks activation and is retried.",
			in:     pending(requires, func(in *Input) { in.Family = Failed[family.Family](errTimeout) }),
			want: Decision{
				Reason: ValidationError, Message: "cannot list the family of subscription team/disk: request timed out", Root: root, Retry: errTimeout,
			},
		},
		"TargetReadError": {
			reason: "A failed read blocks activation and is retried.",
			in:     pending(targetIs(Failed[TargetState](errTimeout))),
			want:   Decision{Reason: ValidationError, Message: "request timed out", Root: root, Retry: errTimeout},
		},
		"AllPass": {
			reason: "The activation time is truncated to seconds and recorded with the root.",
			in:     pending(requires, covered),
			want:   Decision{Kind: Billed, Reason: ActivationSucceeded, ActivatedAt: &nowTruncated, Root: root},
		},
		"StillPasses": {
			reason: "The activation time and root are written only once.",
			in:     active(requires, covered),
			want:   Decision{Kind: Billed, Reason: ActivationSucceeded},
		},
		"OfferingOnly": {
			reason: "Gates without a parent, requirement or target pass.",
			in: pending(func(in *Input) {
				in.Self.Parent, in.Self.Target = nil, nil
				in.Parent, in.Target = Read[Parent]{}, Read[TargetState]{}
			}),
			want: Decision{Kind: Billed, Reason: ActivationSucceeded, ActivatedAt: &nowTruncated, Root: root},
		},
		"OfferingUnreadyWhileActive": {
			reason: "An unready Offering does not deactivate.",
			in:     active(unready),
			want:   Decision{Reason: OfferingNotReady, Message: "offering catalogue/vm-disk is not ready"},
		},
		"OfferingDeletedWhileActive": {
			reason: "A missing Offering neither deactivates nor causes a retry.",
			in:     active(offeringIs(Gone[Offering]())),
			want:   Decision{Reason: OfferingNotFound, Message: "offering catalogue/vm-disk does not exist"},
		},
		"ParentNotReadyWhileActive": {
			reason: "An unready parent does not deactivate.",
			in:     active(parentIs(Found(Parent{}))),
			want:   Decision{Reason: ParentSubscriptionNotReady, Message: "parent subscription team/vm is not ready"},
		},
		"ParentGone": {
			reason: "By default, a missing parent deactivates the child.",
			in:     active(parentIs(Gone[Parent]())),
			want:   Decision{Kind: Deactivated, Reason: ParentDeactivated, Message: "parent subscription team/vm has ended", DeactivatedAt: &nowTruncated},
		},
		"ParentDeactivated": {
			reason: "A deactivated parent deactivates the child, even if still ready.",
			in:     active(parentIs(Found(Parent{Deactivated: true, Ready: true}))),
			want:   Decision{Kind: Deactivated, Reason: ParentDeactivated, Message: "parent subscription team/vm has ended", DeactivatedAt: &nowTruncated},
		},
		"Orphan": {
			reason: "A covered orphan stays active.",
			in:     active(requires, policyIs(Orphan), parentIs(Gone[Parent]()), covered),
			want: Decision{
				Kind: Billed, Reason: Orphaned, Message: "parent subscription team/vm has ended; the subscription stays active under the Orphan policy",
			},
		},
		"OrphanNotCovered": {
			reason: "An orphan still needs coverage.",
			in:     active(requires, policyIs(Orphan), parentIs(Gone[Parent]())),
			want: Decision{
				Kind: Deactivated, Reason: CompatibilityRequirementNotMet, DeactivatedAt: &nowTruncated,
				Message: "required offering catalogue/vm-standard not covered by an active subscription in the family",
			},
		},
		"CoverageLost": {
			reason: "Losing coverage deactivates the Subscription.",
			in:     active(requires),
			want: Decision{
				Kind: Deactivated, Reason: CompatibilityRequirementNotMet, DeactivatedAt: &nowTruncated,
				Message: "required offering catalogue/vm-standard not covered by an active subscription in the family",
			},
		},
		"TargetDeleted": {
			reason: "Deleting the target deactivates the Subscription.",
			in:     active(targetIs(Gone[TargetState]())),
			want:   Decision{Kind: Deactivated, Reason: TargetNotFound, Message: "target StatefulSet data/pg does not exist", DeactivatedAt: &nowTruncated},
		},
		"TargetReadErrorWhileActive": {
			reason: "A failed read does not deactivate.",
			in:     active(targetIs(Failed[TargetState](errTimeout))),
			want:   Decision{Reason: ValidationError, Message: "request timed out", Retry: errTimeout},
		},
		"DeletedWhileActive": {
			reason: "A deleted Subscription is deactivated and waits for its final charges.",
			in:     active(deleted),
			want: Decision{
				Kind: Terminating, Reason: MarkedForDeletion, Message: deletedMessage, DeactivatedAt: &nowTruncated,
				Waiting: "DeletionBlocked: waiting for a SubscriptionChargeCollection run to settle the charges",
			},
		},
		"DeletedAfterDeactivation": {
			reason: "The deactivation time is kept and the reason is updated.",
			in:     active(deleted, func(in *Input) { in.Self.DeactivatedAt = &earlier }),
			want: Decision{
				Kind: Terminating, Reason: MarkedForDeletion, Message: deletedMessage,
				Waiting: "DeletionBlocked: waiting for a SubscriptionChargeCollection run to settle the charges",
			},
		},
		"DeletedNeverActivated": {
			reason: "Gates are skipped and a deactivation time is set, because the release requires it.",
			in:     pending(deleted, offeringIs(Gone[Offering]()), func(in *Input) { in.NoCollector = true }),
			want: Decision{
				Kind: Terminating, Reason: MarkedForDeletion, Message: deletedMessage, DeactivatedAt: &nowTruncated,
				Waiting: "DeletionBlocked: waiting for a SubscriptionChargeCollection run to settle the charges; no SubscriptionChargeCollection CostJob exists",
			},
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := compare(tc.want, Decide(tc.in)); diff != "" {
				t.Errorf("%s\nDecide(...): -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}
