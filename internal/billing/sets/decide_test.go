package sets

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

var (
	now   = time.Date(2027, time.January, 20, 10, 30, 0, 0, time.UTC)
	early = metav1.NewTime(now.AddDate(0, 0, -10))
	first = metav1.Date(2027, time.February, 1, 0, 0, 0, 0, time.UTC)
	march = metav1.NewTime(first.AddDate(0, 1, 0))
)

type (
	sub    = v1alpha1.Subscription
	option func(*sub)
)

// subscription returns an active Subscription in the namespace "shop" that meters it.
func subscription(name, offering string, options ...option) sub {
	s := sub{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name, CreationTimestamp: early},
		Spec:       v1alpha1.SubscriptionSpec{OfferingRef: v1alpha1.ObjectReference{Namespace: "catalogue", Name: offering}, UsageSources: ownSources("shop")},
		Status:     v1alpha1.SubscriptionStatus{ActivatedAt: &early},
	}
	for _, o := range options {
		o(&s)
	}
	return s
}

func of(set string) option {
	return func(s *sub) { s.Labels = map[string]string{v1alpha1.LabelSubscriptionSet: set} }
}

func waits(reason string) option {
	return func(s *sub) { s.Status.ActivatedAt = nil; s.Report(v1alpha1.NotReady(reason, "")) }
}

func starts(at metav1.Time) option { return func(s *sub) { s.Spec.StartsAt = &at } }
func ends(at metav1.Time) option   { return func(s *sub) { s.Spec.EndsAt = &at } }
func ended(s *sub)                 { s.Status.DeactivatedAt = &early }
func deleted(s *sub)               { s.DeletionTimestamp = &early }
func brandNew(s *sub)              { s.Status.ActivatedAt, s.CreationTimestamp = nil, metav1.NewTime(now) }

func sources(u ...v1alpha1.UsageSource) option { return func(s *sub) { s.Spec.UsageSources = u } }

func offering(name string, meters ...v1alpha1.MeterName) v1alpha1.Offering {
	o := v1alpha1.Offering{ObjectMeta: metav1.ObjectMeta{Namespace: "catalogue", Name: name}, Status: v1alpha1.OfferingStatus{Ready: metav1.ConditionTrue}}
	o.Spec.Pricing.SubscriptionFee = &v1alpha1.SubscriptionFee{TickAlignment: v1alpha1.TickAlignmentMonthBoundary, Period: "1", PriceMicros: 1}
	for _, m := range meters {
		o.Spec.Pricing.ResourcePricing = append(o.Spec.Pricing.ResourcePricing, v1alpha1.Meter{Name: m})
	}
	return o
}

func newSet(name string, created time.Time) v1alpha1.SubscriptionSet {
	set := v1alpha1.SubscriptionSet{ObjectMeta: metav1.ObjectMeta{Name: name, CreationTimestamp: metav1.NewTime(created)}}
	set.Spec.Template.Spec.OfferingRef = v1alpha1.ObjectReference{Namespace: "catalogue", Name: "standard"}
	return set
}

func describe(p Plan) []string {
	var lines []string
	for _, w := range p.Writes {
		verb, s := "patch", w.Object()
		switch {
		case w.After == nil:
			lines = append(lines, "delete "+s.Name)
			continue
		case w.Before == nil:
			verb = "create"
		}
		line := verb + " " + s.Name
		if at := s.Spec.StartsAt; at != nil {
			line += " from " + at.Format(time.DateOnly)
		}
		if at := s.Spec.EndsAt; at != nil {
			line += " until " + at.Format(time.DateOnly)
		}
		lines = append(lines, line)
	}
	for _, n := range slices.Concat(p.Skipped, p.Exceptions) {
		lines = append(lines, n.Reason)
	}
	return lines
}

func TestDecide(t *testing.T) {
	type set = v1alpha1.SubscriptionSet
	prune := func(s *set) { s.Spec.Prune = true }
	unselect := func(s *set) { s.Spec.NamespaceSelector.MatchLabels = map[string]string{"a": "b"} }
	remove := func(s *set) { s.DeletionTimestamp = &early }
	invalid := func(s *set) { s.Spec.NamespaceSelector.MatchLabels = map[string]string{"a b": ""} }
	typo := func(s *set) { s.Spec.Template.Spec.OfferingRef.Name = "typo" }
	member, old := subscription("all", "standard", of("all")), subscription("all", "cpu", of("all"))
	oldWithEnd := subscription("all", "cpu", of("all"), ends(first))
	successor := subscription("all-2", "standard", of("all"), starts(first), waits(v1alpha1.ReasonNotStarted))

	for name, tc := range map[string]struct {
		edits       []func(*set)
		subs        []sub
		rivals      []set
		open        string        // The name of a member to "standard" that the database has as active.
		left        time.Duration // The time until first, if it is not now.
		terminating bool
		want        string
	}{
		"NewNamespace":         {want: "create all"},
		"UpToDate":             {subs: []sub{member}, open: "all"},
		"TerminatingNamespace": {terminating: true, open: "all"},
		"OfferingMissing":      {edits: []func(*set){typo}},
		"NameTaken":            {subs: []sub{subscription("all", "support")}, want: "create all-2"},

		"SourcesEdited":    {subs: []sub{subscription("all", "standard", of("all"), sources())}, want: "patch all"},
		"EndSet":           {subs: []sub{subscription("all", "standard", of("all"), ends(first))}, want: "patch all"},
		"LabelRemoved":     {subs: []sub{subscription("all", "standard", sources())}, open: "all", want: "patch all"},
		"DeletedButBilled": {subs: []sub{subscription("all", "standard", of("all"), deleted)}, open: "all"},
		"GoneAndSwapped":   {subs: []sub{subscription("mine", "cpu")}, open: "all-3", want: "create all-3"},
		"GoneAndSquatted":  {subs: []sub{subscription("all", "cpu")}, open: "all", want: "create all-2"},
		"Ended":            {subs: []sub{subscription("all", "standard", of("all"), ended)}, want: "delete all; create all-2"},
		"DoesNotActivate":  {subs: []sub{subscription("all", "standard", of("all"), waits(v1alpha1.ReasonOfferingNotReady))}, want: "NotActive"},

		"HandWritten":    {subs: []sub{subscription("all", "standard", ends(first))}, want: "AlreadyMetered"},
		"HandWrittenFee": {subs: []sub{subscription("all", "standard", sources())}, want: "PartlyMetered"},
		"SwappedInPlace": {
			open: "all", want: "patch all",
			subs: []sub{subscription("all", "standard", sources(v1alpha1.UsageSource{Namespace: "shop", Name: "none"}, v1alpha1.UsageSource{Namespace: "b", Name: "none"}))},
		},

		"Metered":          {subs: []sub{subscription("mine", "standard")}, want: "AlreadyMetered"},
		"OneMeter":         {subs: []sub{subscription("mine", "cpu")}, want: "PartlyMetered"},
		"OneWorkload":      {subs: []sub{subscription("mine", "standard", sources(v1alpha1.UsageSource{Namespace: "shop", Name: "web"}))}, want: "PartlyMetered"},
		"AnyNamespace":     {subs: []sub{subscription("mine", "standard", sources(v1alpha1.UsageSource{Name: "web"}))}, want: "PartlyMetered"},
		"DeletedOffering":  {subs: []sub{subscription("mine", "gone")}, want: "PartlyMetered"},
		"AboutToActivate":  {subs: []sub{subscription("mine", "standard", brandNew)}, want: "AlreadyMetered"},
		"OnlyAFee":         {subs: []sub{subscription("mine", "support")}, want: "create all"},
		"OnlyWaits":        {subs: []sub{subscription("mine", "standard", waits(v1alpha1.ReasonTargetNotFound))}, want: "create all"},
		"StartsNextMonth":  {subs: []sub{subscription("mine", "standard", starts(first), waits(v1alpha1.ReasonNotStarted))}, want: "create all"},
		"MeteredLater":     {subs: []sub{member, subscription("mine", "cpu")}, want: "MeteredTwice"},
		"ForgedActive":     {subs: []sub{subscription("mine", "support", of("all"))}, want: "Outdated"},
		"ForgedWaiting":    {subs: []sub{subscription("mine", "gone", of("all"), waits(v1alpha1.ReasonOfferingNotFound))}, want: "delete mine; create all"},
		"ForgedUnknownSet": {subs: []sub{subscription("mine", "support", of("unknown"))}, want: "create all"},

		"OlderSet":            {rivals: []set{newSet("z", early.Time)}, want: "SelectedByOtherSet"},
		"YoungerSet":          {rivals: []set{newSet("a", now.Add(time.Hour))}, want: "create all"},
		"YoungerSetCameFirst": {rivals: []set{newSet("a", now.Add(time.Hour))}, subs: []sub{subscription("a", "standard", of("a"))}, want: "SelectedByOtherSet"},
		"YoungerSetRecreates": {rivals: []set{newSet("a", now.Add(time.Hour))}, open: "a", want: "SelectedByOtherSet"},

		"Unselected":       {edits: []func(*set){unselect}, subs: []sub{member}, want: "NotSelected"},
		"UnselectedPrune":  {edits: []func(*set){unselect, prune}, subs: []sub{member, subscription("mine", "cpu")}, want: "delete all"},
		"SetDeleted":       {edits: []func(*set){remove}, subs: []sub{member}, want: "NotSelected"},
		"SetDeletedPrune":  {edits: []func(*set){remove, prune}, subs: []sub{member}, want: "delete all"},
		"InvalidPrune":     {edits: []func(*set){invalid, prune}, subs: []sub{member}},
		"NewOffering":      {subs: []sub{old}, want: "Outdated"},
		"NewOfferingPrune": {edits: []func(*set){prune}, subs: []sub{old}, want: "create all-2 from 2027-02-01; Outdated"},
		"TypoPrune":        {edits: []func(*set){prune, typo}, subs: []sub{old}, want: "Outdated"},
		"SuccessorReady":   {edits: []func(*set){prune}, subs: []sub{old, successor}, want: "patch all until 2027-02-01; Outdated"},
		"ChangeScheduled":  {edits: []func(*set){prune}, subs: []sub{oldWithEnd, successor}, want: "Outdated"},
		"ChangeCanceled":   {subs: []sub{oldWithEnd, successor}, want: "delete all-2; patch all; Outdated"},
		"SuccessorBlocked": {
			edits: []func(*set){prune}, want: "patch all; Outdated",
			subs: []sub{oldWithEnd, subscription("all-2", "standard", of("all"), starts(first), waits(v1alpha1.ReasonOfferingNotReady))},
		},
		"SuccessorMissedItsDate": {
			edits: []func(*set){prune}, want: "patch all-2 from 2027-02-01; Outdated",
			subs: []sub{old, subscription("all-2", "standard", of("all"), starts(early), waits(v1alpha1.ReasonOfferingNotReady))},
		},
		"SuccessorDeletedLate": {
			edits: []func(*set){prune}, left: 90 * time.Second, want: "create all-2 from 2027-02-01; Outdated", subs: []sub{oldWithEnd},
		},
		"SuccessorRecreatedLate": {
			edits: []func(*set){prune}, left: 30 * time.Second, want: "Outdated",
			subs: []sub{oldWithEnd, subscription("all-2", "standard", of("all"), starts(first), brandNew)},
		},
		"SuccessorPostponedLate": {
			edits: []func(*set){prune}, left: 90 * time.Second, want: "patch all-2 from 2027-02-01; Outdated",
			subs: []sub{oldWithEnd, subscription("all-2", "standard", of("all"), starts(march), waits(v1alpha1.ReasonNotStarted))},
		},
		"SuccessorBlockedByAnEdit": {
			edits: []func(*set){prune}, left: 30 * time.Second, want: "patch all-2 from 2027-02-01; Outdated",
			subs: []sub{oldWithEnd, subscription("all-2", "standard", of("all"), starts(first), waits(v1alpha1.ReasonTargetNotFound), func(s *sub) {
				s.Spec.Lifecycle = &v1alpha1.SubscriptionLifecycle{TargetRef: &v1alpha1.TargetReference{Name: "none"}}
			})},
		},
		"SuccessorBlockedLate": {
			edits: []func(*set){prune}, left: 30 * time.Second, want: "patch all-2 from 2027-03-01; patch all; Outdated",
			subs: []sub{oldWithEnd, subscription("all-2", "standard", of("all"), starts(first), waits(v1alpha1.ReasonOfferingNotReady))},
		},
		"ChangeRequestedLate": {edits: []func(*set){prune}, left: 90 * time.Second, subs: []sub{old}, want: "create all-2 from 2027-03-01; Outdated"},
		"EndPostponed": {
			edits: []func(*set){prune}, subs: []sub{subscription("all", "cpu", of("all"), ends(march))}, want: "create all-2 from 2027-02-01; Outdated",
		},
		"PredecessorEndedEarly": {subs: []sub{subscription("all", "cpu", of("all"), ended, deleted), successor}, want: "patch all-2"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSet("all", now)
			for _, edit := range tc.edits {
				edit(&s)
			}
			ns := metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Name: "shop"}}
			if tc.terminating {
				ns.DeletionTimestamp = &early
			}
			offerings := []v1alpha1.Offering{offering("standard", "cpuHour", "ramGbHour"), offering("cpu", "cpuHour"), offering("support")}
			c := NewCluster(append(tc.rivals, s), []metav1.PartialObjectMetadata{ns}, offerings, tc.subs)
			c.Now, c.Wall = now, now
			if tc.left > 0 {
				c.Now = first.Add(-tc.left)
			}
			c.OpenMembers = func(key ref.Key) []OpenMember {
				if key.Name != tc.open {
					return nil
				}
				owner, _, _ := strings.Cut(tc.open, "-")
				return []OpenMember{{Set: owner, Offering: ref.Key{Namespace: "catalogue", Name: "standard"}}}
			}
			if diff := cmp.Diff(tc.want, strings.Join(describe(Decide(&s, c)), "; ")); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
