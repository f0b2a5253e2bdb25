package inspect

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
	"github.com/provider-finops/provider-finops/internal/core/billing/timeline"
)

// The reasons for which ChangePlan refuses.
const (
	reasonOfferingUnusable = "OfferingUnusable"
	reasonAlreadyReplaced  = "AlreadyReplaced"
	reasonWouldNotStart    = "WouldNotStart"
	reasonWouldEnd         = "WouldEnd"
)

// A PlanRequest moves the Subscriptions in Scope from each Offering in From to the one at
// the same position in To. Offerings are NAMESPACE/NAME, or NAME if that is unique.
type PlanRequest struct {
	From, To []string
	At, Now  time.Time
	Scope    store.Scope
}

// A PlanChange is the manifests that carry out a PlanRequest, and their effect.
type PlanChange struct {
	// Manifests has the new Subscriptions first, so that an interrupted apply ends nothing
	// without a successor.
	Manifests []Manifest
	Fees      []FeeChange
	Warnings  []string
}

// A replacement ends the Subscription at one position of the state and starts another.
type replacement struct{ old, next int }

// A planner edits a copy of the cluster's Subscriptions.
type planner struct {
	*state
	PlanRequest

	targets    map[ref.Key]ref.Key // Maps each old Offering to its replacement.
	children   map[ref.Key][]int
	successors map[ref.Key]int // Maps a Subscription to its successor from an earlier change.
	names      map[ref.Key]bool
	before     []timeline.Member
	scheduled  []timeline.Outcome

	replacements []replacement
	warnings     []string
	blockers     []bill.Blocker
}

// ChangePlan computes a plan change and writes nothing. A Subscription's parent and Offering
// are immutable, so it is replaced together with its descendants. The errors include
// *bill.InputError, and *bill.RefusalError if the change would leave a gap.
func ChangePlan(ctx context.Context, from client.Reader, q PlanRequest) (_ PlanChange, err error) {
	p := planner{state: &state{}, PlanRequest: q}
	if err := p.loadPrices(ctx, from); err != nil {
		return PlanChange{}, err
	}
	if err := p.resolveOfferings(); err != nil {
		return PlanChange{}, err
	}
	if p.subscriptions, err = Subscriptions(ctx, from, store.Scope{}); err != nil {
		return PlanChange{}, err
	}
	p.index()
	visited := map[int]bool{}
	for i := range p.before {
		if _, exists := p.position(p.before[i].Parent); !exists {
			p.visit(i, visited)
		}
	}
	p.retarget()

	after := timelineMembers(p.inputs(q.Now))
	for _, r := range p.replacements {
		after[r.next].Waiting = true
	}
	outcomes := timeline.Resolve(after, nil, q.Now)
	p.check(after, outcomes)
	if err := bill.Refuse(p.blockers...); err != nil {
		return PlanChange{}, err
	}
	allowances, err := p.allowanceWarnings()
	if err != nil {
		return PlanChange{}, err
	}
	change := PlanChange{Manifests: p.manifests(), Warnings: slices.Concat(p.warnings, p.feeWarnings(), allowances)}
	change.Fees, err = p.feeChanges(after, outcomes)
	return change, err
}

func (p *planner) resolveOfferings() error {
	p.targets = map[ref.Key]ref.Key{}
	for i := range p.From {
		from, err := p.findOffering("--from", p.From[i])
		if err != nil {
			return err
		}
		to, err := p.findOffering("--to", p.To[i])
		if err != nil {
			return err
		}
		if _, repeated := p.targets[from]; repeated || from == to {
			return bill.Invalidf("invalid --from %q: name each Offering once, and another one in --to", p.From[i])
		}
		p.targets[from] = to
	}
	for _, to := range p.targets {
		if _, moved := p.targets[to]; moved {
			return bill.Invalidf("Offering %s is in both --from and --to: change one plan at a time", to)
		}
	}
	return nil
}

func (p *planner) findOffering(flag, name string) (ref.Key, error) {
	var found []ref.Key
	for key := range p.offerings {
		if key.String() == name || key.Name == name {
			found = append(found, key)
		}
	}
	if len(found) != 1 {
		return ref.Key{}, bill.Invalidf("invalid %s %q: %d Offerings have that name; use NAMESPACE/NAME from \"kubectl get offerings -A\"", flag, name, len(found))
	}
	return found[0], nil
}

func (p *planner) index() {
	slices.SortFunc(p.subscriptions, func(a, b v1alpha1.Subscription) int { return ref.Compare(keyOf(&a), keyOf(&b)) })
	p.before = timelineMembers(p.inputs(p.Now))
	p.scheduled = timeline.Resolve(p.before, nil, p.Now)
	p.children = map[ref.Key][]int{}
	p.successors = map[ref.Key]int{}
	p.names = map[ref.Key]bool{}
	for i := range p.before {
		m := &p.before[i]
		s := &p.subscriptions[i]
		p.names[m.Key] = true
		p.children[m.Parent] = append(p.children[m.Parent], i)
		if old := s.Annotations[v1alpha1.AnnotationSucceeds]; old != "" && s.Status.ActivatedAt == nil && s.DeletionTimestamp == nil {
			p.successors[ref.Key{Namespace: s.Namespace, Name: old}] = i
		}
	}
}

func keyOf(s *v1alpha1.Subscription) ref.Key { return ref.Key{Namespace: s.Namespace, Name: s.Name} }

func (p *planner) position(key ref.Key) (int, bool) {
	return slices.BinarySearchFunc(p.before, key, func(m timeline.Member, key ref.Key) int { return ref.Compare(m.Key, key) })
}

// visit replaces the topmost Subscriptions to the old Offerings at or below i.
func (p *planner) visit(i int, replaced map[int]bool) {
	m := &p.before[i]
	if _, moves := p.targets[m.Offering]; moves && !replaced[i] && p.Scope.Contains(m.Key.Namespace) && p.continues(i, m.Parent) && !p.skips(i) {
		p.replace(i, m.Parent, replaced)
	}
	for _, child := range p.children[m.Key] {
		p.visit(child, replaced)
	}
}

// continues reports whether a Subscription needs a successor below parent.
func (p *planner) continues(i int, parent ref.Key) bool {
	m := &p.before[i]
	end := p.scheduled[i].End
	if !m.DeactivatedAt.IsZero() || p.subscriptions[i].DeletionTimestamp != nil {
		return false
	}
	if next, exists := p.successors[m.Key]; exists && p.before[next].Parent == parent && p.before[next].Offering == p.offeringAfter(i) {
		return true // The change is repeated, or moved to another time.
	}
	return (m.EndsAt.IsZero() || m.EndsAt.After(p.At)) && (end.IsZero() || !end.Before(p.At))
}

func (p *planner) offeringAfter(i int) ref.Key {
	if to, moves := p.targets[p.before[i].Offering]; moves {
		return to
	}
	return p.before[i].Offering
}

// skips warns if the Subscription at i cannot be changed by manifests.
func (p *planner) skips(i int) bool {
	m := &p.before[i]
	why := p.owned(i)
	if why == "" && m.ActivatedAt.IsZero() && (p.scheduled[i].Start.IsZero() || !p.scheduled[i].Start.Before(p.At)) {
		why = "it is not active by then; delete it and subscribe to the new Offering"
	}
	if why != "" {
		p.warnings = append(p.warnings, fmt.Sprintf("%s is left unchanged: %s", m.Key, why))
	}
	return why != ""
}

// owned describes the first of a Subscription and its descendants that another controller writes.
func (p *planner) owned(i int) string {
	s := &p.subscriptions[i]
	if owner := metav1.GetControllerOf(s); owner != nil && s.Status.DeactivatedAt == nil {
		return fmt.Sprintf("%s %s owns %s; change the plan there", owner.Kind, owner.Name, keyOf(s))
	}
	if set := s.Labels[labelSubscriptionSet]; set != "" && s.Status.DeactivatedAt == nil {
		return fmt.Sprintf("SubscriptionSet %s owns %s; change the plan there", set, keyOf(s))
	}
	for _, child := range p.children[keyOf(s)] {
		if why := p.owned(child); why != "" {
			return why
		}
	}
	return ""
}

const labelSubscriptionSet = "finops.stakater.com/subscription-set"

// replace adds the successor of a Subscription below parent, and those of its descendants.
func (p *planner) replace(i int, parent ref.Key, replaced map[int]bool) {
	m := &p.before[i]
	successor := p.successorOf(i, parent)
	next, exists := p.successors[m.Key]
	switch {
	case !exists:
		successor.Name = p.freeName(&p.subscriptions[i])
		next = len(p.subscriptions)
		p.subscriptions = append(p.subscriptions, successor)
	case p.before[next].Parent == parent && p.before[next].Offering == p.offeringAfter(i):
		// The successor holds the original end date, and any edits since the first change.
		p.subscriptions[next].Spec.StartsAt = successor.Spec.StartsAt
	default:
		p.blockf(reasonAlreadyReplaced, m.Key, "%s is scheduled to replace it. Delete that Subscription first.", p.before[next].Key)
		return
	}
	if m.StartsAt.Before(p.At) || !m.ActivatedAt.IsZero() {
		// One that starts after the change needs no end date, because its parent ends first.
		p.subscriptions[i].Spec.EndsAt = &metav1.Time{Time: p.At}
	}
	replaced[i] = true
	p.replacements = append(p.replacements, replacement{old: i, next: next})
	for _, child := range p.children[m.Key] {
		if key := keyOf(&p.subscriptions[next]); p.continues(child, key) {
			p.replace(child, key, replaced)
		}
	}
}

// check blocks a change after which a successor would not start, or anything else would end.
func (p *planner) check(after []timeline.Member, outcomes []timeline.Outcome) {
	old := map[int]bool{}
	for _, r := range p.replacements {
		old[r.old] = true
		m := &after[r.next]
		was := &p.before[r.old]
		switch offering, _ := p.offeringOf(m.Offering).Get(); {
		case offering == nil || !offering.Ready:
			p.blockf(reasonOfferingUnusable, was.Key, "Offering %s is not ready. Check its conditions.", m.Offering)
		case offering.AllowedNamespaces != nil && !slices.Contains(offering.AllowedNamespaces, m.Key.Namespace):
			p.blockf(reasonOfferingUnusable, was.Key, "Offering %s does not allow the namespace. Add it to the annotation %s.", m.Offering, v1alpha1.AnnotationAllowedNamespaces)
		case !outcomes[r.next].Start.Equal(m.StartsAt) && (!was.ActivatedAt.IsZero() || !p.scheduled[r.old].Start.IsZero()):
			p.blockf(reasonWouldNotStart, was.Key, "Its successor %s would lack its parent or a required Offering (%s), or has ended by then. "+
				"Move add-ons to Offerings that fit the new plan with another --from and --to.", m.Key.Name, join(m.Requires))
		}
	}
	for i := range p.before {
		if !old[i] && outcomes[i].End.Equal(p.At) && !p.scheduled[i].End.Equal(p.At) {
			p.blockf(reasonWouldEnd, p.before[i].Key, "It would end permanently, because it loses its parent or a required Offering (%s). "+
				"Move it with another --from and --to, or set its endsAt.", join(p.before[i].Requires))
		}
	}
}

func join(keys []ref.Key) string {
	names := make([]string, len(keys))
	for i, key := range keys {
		names[i] = key.String()
	}
	if len(names) == 0 {
		return "it requires none"
	}
	return strings.Join(names, ", ")
}

func (p *planner) blockf(reason string, subject ref.Key, format string, args ...any) {
	p.blockers = append(p.blockers, bill.Blocker{Reason: reason, Subject: subject.String(), Message: fmt.Sprintf(format, args...)})
}
