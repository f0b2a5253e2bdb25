package cascade

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

func key(name string) ref.Key { return ref.Key{Namespace: "ns", Name: name} }

// parse reads a Subscription from "NAME OFFERING OPTION...", such as
// "backup-1 backup parent=suite-1 requires=node". It is active by default.
func parse(line string) gate.Input {
	words := strings.Fields(line)
	self := gate.Subscription{UID: words[0], Key: key(words[0]), Offering: key(words[1]), Root: "root", ActivatedAt: new(time.Time)}
	offering := gate.Offering{Ready: true}
	for _, word := range words[2:] {
		switch option, value, _ := strings.Cut(word, "="); option {
		case "parent":
			self.Parent = new(key(value))
		case "requires":
			offering.Terms.Requires = append(offering.Terms.Requires, key(value))
		case "target":
			self.Target = &gate.Target{APIVersion: "finops.stakater.com/v1alpha1", Kind: "Subscription", Namespace: "ns", Name: value}
		case "orphan":
			self.OnParentDeactivate = new(gate.Orphan)
		case "waiting":
			self.ActivatedAt = nil
		case "deleting":
			self.Deleting, self.DeactivatedAt = true, new(time.Time)
		}
	}
	return gate.Input{Self: self, Offering: gate.Found(offering), Recorded: gate.Gone[gate.Recorded]()}
}

// Each case deletes one member of a family, a tree of Subscriptions. A provider "covers"
// another member by subscribing to an Offering that the member requires. An orphan stays
// active without its parent.
func TestDelete(t *testing.T) {
	const (
		deleted   = gate.MarkedForDeletion
		uncovered = gate.CompatibilityRequirementNotMet
	)
	type want = map[string]gate.Reason
	// The family of docs/concepts/subscriptions.md.
	const suite = "suite-1 suite; node-1 node parent=suite-1; backup-1 backup parent=suite-1 requires=node;" +
		"audit-1 audit parent=suite-1 requires=node requires=suite; seal-1 seal parent=audit-1 requires=node; node-2 node parent=seal-1"
	for name, tc := range map[string]struct {
		family, delete string
		want           want
	}{
		"descendants do not cover": {suite, "node-1", want{
			"node-1": deleted, "audit-1": uncovered, "seal-1": gate.ParentDeactivated, "node-2": gate.ParentDeactivated, "backup-1": uncovered,
		}},
		"another provider remains":          {suite, "node-2", want{"node-2": deleted}},
		"an orphan still covers":            {suite + " orphan", "audit-1", want{"audit-1": deleted, "seal-1": gate.ParentDeactivated, "node-2": "orphan"}},
		"a waiting child never started":     {"a x; b x parent=a waiting", "a", want{"a": deleted}},
		"only a deleted target disappears":  {"a x; b x parent=a; c x target=a; d x target=b", "a", want{"a": deleted, "b": gate.ParentDeactivated, "c": gate.TargetNotFound}},
		"ancestry through a removed member": {"r x; p node parent=r; a x parent=r requires=node; q node parent=removed orphan", "p", want{"p": deleted, "a": uncovered}},
		"an unrelated deletion":             {"a x; old x deleting; b x target=old", "a", want{"a": deleted}},
		"a repeated deletion":               {"old x deleting; b x target=old", "old", want{"b": gate.TargetNotFound}},
		"the other provider is about to end": {
			"r x; old x deleting; p node parent=r; q node parent=r target=old; a x parent=r requires=node", "p", want{"p": deleted, "a": uncovered},
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := Cluster{Removed: map[ref.Key]ref.Key{key("removed"): key("a")}}
			var names []string
			for line := range strings.SplitSeq(tc.family, ";") {
				c.Subscriptions, names = append(c.Subscriptions, parse(line)), append(names, strings.Fields(line)[0])
			}
			outcome, got := c.Delete([]int{slices.Index(names, tc.delete)}), want{}
			for i, d := range outcome.Ends {
				got[names[i]] = d.Reason
			}
			for _, i := range outcome.Orphans {
				got[names[i]] += "orphan"
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
