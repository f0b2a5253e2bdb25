package gate

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// TestDeactivation checks the three causes of deactivation: a lost parent, a
// deleted target, and lost coverage (no relative subscribes to a required
// Offering). Each applies even if an earlier check (gate) fails, and a failed read
// never deactivates. The fixtures are in table_test.go.
func TestDeactivation(t *testing.T) {
	const uncovered = "required offering catalogue/vm-standard not covered by an active subscription in the family"
	charged, farAhead := nowTruncated.Add(time.Hour), nowTruncated.Add(25*time.Hour)
	unreadyRequires := func(in *Input) {
		in.Offering = Found(Offering{UID: "uid-offering", SpecJSON: "a", Terms: Terms{Requires: []ref.Key{needed}}})
	}

	cases := map[string]struct {
		reason string
		in     Input
		want   Decision
	}{
		"Order": {
			reason: "The first cause in gate order is reported.",
			in:     active(requires, parentIs(Gone[Parent]()), targetIs(Gone[TargetState]())),
			want:   Decision{Kind: Deactivated, Reason: ParentDeactivated, Message: "parent subscription team/vm has ended", DeactivatedAt: &nowTruncated},
		},
		"WithUnreadyOffering": {
			reason: "An unready Offering does not mask lost coverage.",
			in:     active(unreadyRequires),
			want:   Decision{Kind: Deactivated, Reason: CompatibilityRequirementNotMet, Message: uncovered, DeactivatedAt: &nowTruncated},
		},
		"WithParentReadError": {
			reason: "A confirmed cause applies even if another cannot be evaluated.",
			in:     active(parentIs(Failed[Parent](errTimeout)), targetIs(Gone[TargetState]())),
			want:   Decision{Kind: Deactivated, Reason: TargetNotFound, Message: "target StatefulSet data/pg does not exist", DeactivatedAt: &nowTruncated},
		},
		"OfferingMissing": {
			reason: "Coverage is not evaluated from recorded terms alone.",
			in: active(offeringIs(Gone[Offering]()), func(in *Input) {
				in.Recorded = Found(Recorded{OfferingUID: "uid-offering", Terms: Terms{Requires: []ref.Key{needed}}})
			}),
			want: Decision{Reason: OfferingNotFound, Message: "offering catalogue/vm-disk does not exist"},
		},
		"OfferingReadError": {
			reason: "A failed Offering read is retried and does not deactivate.",
			in:     active(offeringIs(Failed[Offering](errTimeout))),
			want:   Decision{Reason: ValidationError, Message: "request timed out", Retry: errTimeout},
		},
		"TargetAndOfferingMissing": {
			reason: "The target is checked even without the Offering.",
			in:     active(offeringIs(Gone[Offering]()), targetIs(Gone[TargetState]())),
			want:   Decision{Kind: Deactivated, Reason: TargetNotFound, Message: "target StatefulSet data/pg does not exist", DeactivatedAt: &nowTruncated},
		},
		"FamilyReadError": {
			reason: "A failed list does not deactivate.",
			in:     active(requires, func(in *Input) { in.Family = Failed[family.Family](errTimeout) }),
			want: Decision{
				Reason: ValidationError, Message: "cannot list the family of subscription team/disk: request timed out", Retry: errTimeout,
			},
		},
		"NotRead": {
			reason: "An object that was not read is not treated as missing.",
			in:     active(parentIs(Read[Parent]{}), targetIs(Read[TargetState]{})),
			want:   Decision{Reason: ValidationError, Message: "not read", Retry: errNotRead},
		},
		"UnknownKind": {
			reason: "An unknown kind may be a discovery failure, so it does not deactivate.",
			in:     active(targetIs(Failed[TargetState](&UnknownKindError{workload}))),
			want: Decision{
				Reason: ValidationError, Message: "the cluster has no kind StatefulSet in apps/v1", Retry: &UnknownKindError{workload},
			},
		},
		"UnknownKindWhilePending": {
			reason: "Before activation, an unknown kind is reported as a missing target.",
			in:     pending(targetIs(Failed[TargetState](&UnknownKindError{workload}))),
			want: Decision{
				Reason: TargetNotFound, Message: "target StatefulSet data/pg does not exist: the cluster has no kind StatefulSet in apps/v1", Root: root,
			},
		},
		"RootOfAFamilyWithRequirements": {
			reason: "The message explains that a root can never be covered.",
			in:     pending(requires, covered, func(in *Input) { in.Self.Parent = nil; in.Self.UID = root; in.Self.Key = parent }),
			want: Decision{
				Reason: CompatibilityRequirementNotMet, Message: uncovered + "; a subscription without parent can never be covered", Root: root,
			},
		},
		"OwnParentWhileActive": {
			reason: "A self-reference is not a lost parent.",
			in:     active(func(in *Input) { in.Self.Parent = &self }, parentIs(Gone[Parent]())),
			want:   Decision{Reason: CircularDependencyDetected, Message: "subscription team/disk names itself as its parent"},
		},
		"ClockSetBack": {
			reason: "The deactivation is never before the activation.",
			in:     active(targetIs(Gone[TargetState]()), func(in *Input) { in.Now = activation.Add(-time.Hour) }),
			want:   Decision{Kind: Deactivated, Reason: TargetNotFound, Message: "target StatefulSet data/pg does not exist", DeactivatedAt: &activation},
		},
		"ClockBehindTheChargeRuns": {
			reason: "The deactivation is never inside a final hour.",
			in:     active(targetIs(Gone[TargetState]()), func(in *Input) { in.Self.ChargedTo = &charged }),
			want:   Decision{Kind: Deactivated, Reason: TargetNotFound, Message: "target StatefulSet data/pg does not exist", DeactivatedAt: &charged},
		},
		"ChargedBefore": {
			reason: "The current time is used if it is after the last charge run.",
			in:     active(targetIs(Gone[TargetState]()), func(in *Input) { in.Self.ChargedTo = &activation }),
			want:   Decision{Kind: Deactivated, Reason: TargetNotFound, Message: "target StatefulSet data/pg does not exist", DeactivatedAt: &nowTruncated},
		},
		"ChargedFarAhead": {
			reason: "A run time more than a day ahead is ignored, because it would extend billing.",
			in:     active(targetIs(Gone[TargetState]()), func(in *Input) { in.Self.ChargedTo = &farAhead }),
			want:   Decision{Kind: Deactivated, Reason: TargetNotFound, Message: "target StatefulSet data/pg does not exist", DeactivatedAt: &nowTruncated},
		},
		"DeletedBehindTheChargeRuns": {
			reason: "The same lower bound applies to deletions.",
			in:     active(func(in *Input) { in.Self.Deleting = true; in.Self.ChargedTo = &charged }),
			want: Decision{
				Kind: Terminating, Reason: MarkedForDeletion, Message: deletedMessage, Waiting: deletionBlockedMessage, DeactivatedAt: &charged,
			},
		},
		"AlreadyDeactivated": {
			reason: "Gates are not evaluated after the deactivation.",
			in:     active(parentIs(Gone[Parent]()), func(in *Input) { in.Self.DeactivatedAt = &earlier }),
			want:   Decision{Kind: AlreadyDeactivated},
		},
		"RecreatedParent": {
			reason: "A recreated parent is matched by name.",
			in:     active(policyIs(Orphan), parentIs(Found(Parent{Ready: true}))),
			want:   Decision{Kind: Billed, Reason: ActivationSucceeded},
		},
		"OrphanWithUnreadyOffering": {
			reason: "An unready Offering also blocks an orphan.",
			in:     active(policyIs(Orphan), parentIs(Gone[Parent]()), unready),
			want:   Decision{Reason: OfferingNotReady, Message: "offering catalogue/vm-disk is not ready"},
		},
		"ActiveWithoutRoot": {
			reason: "An active Subscription with an unresolvable root skips coverage, stays billed and is retried.",
			in: active(requires, func(in *Input) {
				in.Self.Root = ""
				in.Root = Failed[string](&family.BrokenChainError{Missing: parent})
			}),
			want: Decision{
				Kind: Billed, Reason: ActivationSucceeded,
				RootErr: &family.BrokenChainError{Missing: parent}, Retry: &family.BrokenChainError{Missing: parent},
			},
		},
		"RootRecordedLate": {
			reason: "An active Subscription records its root as soon as it is resolved.",
			in:     active(unready, func(in *Input) { in.Self.Root = "" }),
			want:   Decision{Reason: OfferingNotReady, Message: "offering catalogue/vm-disk is not ready", Root: root},
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := Decide(tc.in)
			if tc.want.RootErr != nil || tc.want.Retry != nil {
				assertErrorSuffix(t, tc.want.Retry, got.Retry)
				assertErrorSuffix(t, tc.want.RootErr, got.RootErr)
				tc.want.RootErr, tc.want.Retry, got.RootErr, got.Retry = nil, nil, nil, nil
			}
			if diff := compare(tc.want, got); diff != "" {
				t.Errorf("%s\nDecide(...): -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// assertErrorSuffix checks that got's message ends with want's, to allow
// wrapping.
func assertErrorSuffix(t *testing.T, want, got error) {
	t.Helper()
	if want == nil && got == nil {
		return
	}
	if want == nil || got == nil {
		t.Fatalf("error: want %v, got %v", want, got)
	}
	w, g := want.Error(), got.Error()
	if len(g) < len(w) || g[len(g)-len(w):] != w {
		t.Errorf("error: want one that ends in %q, got %q", w, g)
	}
}

// TestPolicy checks the effective policy by removing the parent of an active
// Subscription.
func TestPolicy(t *testing.T) {
	recordedOrphan := func(in *Input) {
		in.Recorded = Found(Recorded{OfferingUID: "uid-offering", SpecJSON: "a", Terms: Terms{OnParentDeactivate: new(Orphan)}})
	}

	cases := map[string]struct {
		reason string
		with   []func(*Input)
		want   Kind
	}{
		"Default":                {reason: "The default policy is Deactivate.", want: Deactivated},
		"OfferingOrphan":         {reason: "The Offering's policy applies if the Subscription has none.", with: []func(*Input){offers(Terms{OnParentDeactivate: new(Orphan)})}, want: Billed},
		"OwnOrphan":              {reason: "The Subscription's policy takes precedence.", with: []func(*Input){offers(Terms{OnParentDeactivate: new(Deactivate)}), policyIs(Orphan)}, want: Billed},
		"OwnDeactivate":          {reason: "A lifecycle block defaulted to Deactivate overrides the Offering's Orphan.", with: []func(*Input){offers(Terms{OnParentDeactivate: new(Orphan)}), policyIs(Deactivate)}, want: Deactivated},
		"OwnBlockWithoutPolicy":  {reason: "A lifecycle block without a policy means Deactivate.", with: []func(*Input){offers(Terms{OnParentDeactivate: new(Orphan)}), policyIs("")}, want: Deactivated},
		"OfferingGoneRecorded":   {reason: "The recorded policy applies if the Offering is missing.", with: []func(*Input){offeringIs(Gone[Offering]()), recordedOrphan}, want: Blocked},
		"OfferingGoneDeactivate": {reason: "The recorded policy applies if the Offering is missing.", with: []func(*Input){offeringIs(Gone[Offering]()), func(in *Input) { in.Recorded = Found(Recorded{}) }}, want: Deactivated},
		"OfferingGoneOwnPolicy":  {reason: "The Subscription's policy applies without the Offering.", with: []func(*Input){offeringIs(Gone[Offering]()), policyIs(Deactivate)}, want: Deactivated},
		"PolicyUnknown":          {reason: "An unknown policy does not deactivate.", with: []func(*Input){offeringIs(Gone[Offering]())}, want: Blocked},
		"PolicyReadError":        {reason: "An unreadable policy does not deactivate.", with: []func(*Input){offeringIs(Failed[Offering](errTimeout)), func(in *Input) { in.Recorded = Failed[Recorded](errTimeout) }}, want: Blocked},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			in := active(append(tc.with, parentIs(Gone[Parent]()))...)
			if diff := cmp.Diff(tc.want, Decide(in).Kind); diff != "" {
				t.Errorf("%s\nDecide(...).Kind: -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestPolicyReadErrorIsRetried covers a missing Offering during a database
// outage. The recorded policy may require a deactivation, so the read must be
// retried.
func TestPolicyReadErrorIsRetried(t *testing.T) {
	in := active(offeringIs(Gone[Offering]()), parentIs(Gone[Parent]()), func(in *Input) { in.Recorded = Failed[Recorded](errTimeout) })
	want := Decision{Reason: OfferingNotFound, Message: "offering catalogue/vm-disk does not exist", Retry: errTimeout}
	if diff := compare(want, Decide(in)); diff != "" {
		t.Errorf("Decide(...): -want +got:\n%s", diff)
	}
}

// TestReplacedOffering recreates an Offering under the same name. An active
// Subscription keeps the terms that the database recorded at its activation.
func TestReplacedOffering(t *testing.T) {
	demanding := Terms{Requires: []ref.Key{needed}}
	original := Recorded{OfferingUID: "uid-original", SpecJSON: "original", Active: true}
	originalOrphan := Recorded{OfferingUID: "uid-original", SpecJSON: "original", Active: true, Terms: Terms{OnParentDeactivate: new(Orphan)}}
	whilePending := Recorded{OfferingUID: "uid-original", SpecJSON: "original", Terms: demanding}
	current := func(specJSON string, created time.Time, t Terms) func(*Input) {
		return offeringIs(Found(Offering{UID: "uid-other", SpecJSON: specJSON, CreatedAt: created, Ready: true, Terms: t}))
	}
	recorded := func(r Read[Recorded]) func(*Input) { return func(in *Input) { in.Recorded = r } }
	before, after := activation.Add(-time.Hour), activation.Add(time.Hour)

	cases := map[string]struct {
		reason string
		in     Input
		want   Decision
	}{
		"RecordedWhilePending": {
			reason: "A stale record from before the activation must not deactivate the Subscription.",
			in:     active(current("other", before, Terms{}), recorded(Found(whilePending))),
			want:   Decision{Kind: Billed, Reason: ActivationSucceeded, OfferingUID: "uid-other"},
		},
		"RecordedWhilePendingAndOfferingNewer": {
			reason: "The recorded terms apply if the Offering was replaced after the activation.",
			in:     active(current("other", after, Terms{}), recorded(Found(whilePending)), covered),
			want:   Decision{Kind: Billed, Reason: ActivationSucceeded, Message: "offering was replaced; recorded terms apply", Replaced: true},
		},
		"OtherTerms": {
			reason: "Requirements of the replacement do not apply.",
			in:     active(current("other", after, demanding), recorded(Found(original))),
			want:   Decision{Kind: Billed, Reason: ActivationSucceeded, Message: "offering was replaced; recorded terms apply", Replaced: true},
		},
		"RecordedPolicy": {
			reason: "The recorded policy applies.",
			in:     active(current("other", after, Terms{}), recorded(Found(originalOrphan)), parentIs(Gone[Parent]())),
			want:   Decision{Kind: Billed, Reason: Orphaned, Message: "offering was replaced; recorded terms apply", Replaced: true},
		},
		"NotReady": {
			reason: "Readiness is taken from the current Offering.",
			in:     active(offeringIs(Found(Offering{UID: "uid-other", SpecJSON: "other"})), recorded(Found(original))),
			want:   Decision{Reason: OfferingNotReady, Message: "offering catalogue/vm-disk is not ready", Replaced: true},
		},
		"EqualTerms": {
			reason: "An Offering recreated with the same spec is not a replacement.",
			in:     active(current("original", after, Terms{}), recorded(Found(original))),
			want:   Decision{Kind: Billed, Reason: ActivationSucceeded},
		},
		"NeverActivated": {
			reason: "A pending Subscription uses the new terms.",
			in:     pending(current("other", after, demanding), recorded(Found(original)), covered),
			want:   Decision{Kind: Billed, Reason: ActivationSucceeded, ActivatedAt: &nowTruncated, Root: root},
		},
		"NothingRecorded": {
			reason: "Without a record, the current terms apply.",
			in:     active(current("other", after, Terms{}), recorded(Gone[Recorded]())),
			want:   Decision{Kind: Billed, Reason: ActivationSucceeded},
		},
		"RecordReadErrorAndOfferingOlder": {
			reason: "An Offering older than the activation is not a replacement, so the record is not needed.",
			in:     active(current("other", before, demanding), recorded(Failed[Recorded](errTimeout))),
			want: Decision{
				Kind: Deactivated, Reason: CompatibilityRequirementNotMet, DeactivatedAt: &nowTruncated,
				Message: "required offering catalogue/vm-standard not covered by an active subscription in the family",
			},
		},
		"RecordReadErrorAndActivationUnknown": {
			reason: "Without the activation time, a replacement cannot be ruled out.",
			in: active(current("other", before, demanding), recorded(Failed[Recorded](errTimeout)), func(in *Input) {
				in.Self.WallActivatedAt = time.Time{}
			}),
			want: Decision{
				Reason: ValidationError, Retry: errTimeout,
				Message: "cannot determine what offering catalogue/vm-disk requires: the offering may have been replaced, " +
					"and the recorded terms could not be read: request timed out",
			},
		},
		"RecordReadErrorAndOfferingNewer": {
			reason: "A requirement that may not apply does not deactivate.",
			in:     active(current("other", after, demanding), recorded(Failed[Recorded](errTimeout))),
			want: Decision{
				Reason: ValidationError, Retry: errTimeout,
				Message: "cannot determine what offering catalogue/vm-disk requires: the offering may have been replaced, " +
					"and the recorded terms could not be read: request timed out",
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

// TestRecordedOffering checks that the current Offering is recorded only if its
// terms are known to apply.
func TestRecordedOffering(t *testing.T) {
	recorded := func(r Read[Recorded]) func(*Input) { return func(in *Input) { in.Recorded = r } }
	other := Recorded{OfferingUID: "uid-original", SpecJSON: "original", Active: true}

	cases := map[string]struct {
		reason string
		in     Input
		want   string
	}{
		"Pending":           {reason: "A pending Subscription records the current Offering.", in: pending(recorded(Found(other))), want: "uid-offering"},
		"Activated":         {reason: "The Offering is recorded at the activation.", in: pending(covered), want: "uid-offering"},
		"Active":            {reason: "The current Offering matches the record.", in: active(recorded(Found(Recorded{OfferingUID: "uid-offering"}))), want: "uid-offering"},
		"NothingRecorded":   {reason: "A missing record is created after the activation.", in: active(), want: "uid-offering"},
		"Replaced":          {reason: "The existing record is kept.", in: active(recorded(Found(other)))},
		"EqualTerms":        {reason: "A recreated Offering with the same spec is adopted.", in: active(recorded(Found(Recorded{OfferingUID: "uid-original", SpecJSON: "a"}))), want: "uid-offering"},
		"ReadError":         {reason: "An unreadable record is not overwritten.", in: active(recorded(Failed[Recorded](errTimeout)))},
		"Missing":           {reason: "The existing record is kept.", in: active(offeringIs(Gone[Offering]()), recorded(Found(other)))},
		"OfferingReadError": {reason: "The existing record is kept.", in: active(offeringIs(Failed[Offering](errTimeout)))},
		"Deleted":           {reason: "The existing record is kept.", in: active(deleted)},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, Decide(tc.in).OfferingUID); diff != "" {
				t.Errorf("%s\nDecide(...).OfferingUID: -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestIrreversible(t *testing.T) {
	cases := map[string]struct {
		reason string
		in     Input
		want   bool
	}{
		"Activation":   {reason: "activatedAt is immutable.", in: pending(), want: true},
		"Root":         {reason: "The root is immutable.", in: pending(requires), want: true},
		"Deactivation": {reason: "deactivatedAt is immutable.", in: active(targetIs(Gone[TargetState]())), want: true},
		"Blocked":      {reason: "A failed gate can recover.", in: pending(unready)},
		"Billed":       {reason: "Nothing new is written.", in: active()},
		"Deletion":     {reason: "A deletion does not depend on other objects.", in: active(deleted)},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, Decide(tc.in).Irreversible()); diff != "" {
				t.Errorf("%s\nIrreversible(): -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestTargetString(t *testing.T) {
	got := fmt.Sprint(workload, " ", Target{APIVersion: "v1", Kind: "Namespace", Name: "blue"})
	if diff := cmp.Diff("StatefulSet data/pg Namespace blue", got); diff != "" {
		t.Errorf("String(): -want +got:\n%s", diff)
	}
}
