package preview

import (
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/sets"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
	"github.com/provider-finops/provider-finops/internal/core/billing/timeline"
)

// tenantLabel is the label of a namespace that the key tenant reads.
const tenantLabel = "stakater.com/tenant"

// A payer is a Subscription that is active in the period.
type payer struct {
	charge.Calculator

	id       int64 // Of its only version.
	version  *bill.Version
	offering *offering
	declared []charge.Declaration
	whole    []string // The namespaces that it meters whole.
}

// payers hold the Subscriptions. Sets add more when the series reveal further namespaces.
type payers struct {
	labels    map[string]map[string]string // By namespace.
	unlabeled []string                     // The namespaces that only the series have.

	objects []v1alpha1.Subscription
	members []timeline.Member  // Of each object.
	dates   []timeline.Outcome // Of each object.
	decided int                // The number of objects that addPayers has seen.

	active   []*payer
	bySource charge.SourceIndex[*payer]

	remarks, skipped remarks // About Subscriptions, and about the namespaces that sets skip.
}

// subscribe activates the Subscriptions of the manifests, and those of the sets in the known namespaces.
func (r *run) subscribe() error {
	r.payers = payers{labels: map[string]map[string]string{}, bySource: charge.SourceIndex[*payer]{}, remarks: remarks{}, skipped: remarks{}}
	p := &r.payers
	for i := range r.Namespaces {
		p.label(r.Namespaces[i].Name, r.Namespaces[i].Labels)
	}
	for i := range r.Manifests.Namespaces {
		p.label(r.Manifests.Namespaces[i].Name, r.Manifests.Namespaces[i].Labels)
	}
	for i := range r.Manifests.Subscriptions {
		p.discover(r.Manifests.Subscriptions[i].Namespace)
	}
	// A set skips what active Subscriptions meter, and those can in turn depend on its members.
	r.add(r.Manifests.Subscriptions)
	r.resolve()
	return r.cover(slices.Collect(maps.Keys(p.labels)))
}

func (p *payers) label(namespace string, labels map[string]string) {
	if p.labels[namespace] == nil {
		p.labels[namespace] = map[string]string{}
	}
	maps.Copy(p.labels[namespace], labels)
	p.labels[namespace][corev1.LabelMetadataName] = namespace
}

// discover adds a namespace without labels. It returns false if it is known, or cannot exist.
func (p *payers) discover(namespace string) bool {
	if p.labels[namespace] != nil || len(validation.IsDNS1123Label(namespace)) > 0 {
		return false
	}
	p.label(namespace, nil)
	p.unlabeled = append(p.unlabeled, namespace)
	return true
}

// cover creates the members of the sets in new namespaces, and activates all that can be.
// A namespace that another Subscription meters gets its member when that has ended.
func (r *run) cover(names []string) error {
	p := &r.payers
	skipped := r.decideSets(names, r.Period.From)
	for at := p.nextRelease(r.Period.From); len(skipped) > 0 && !at.IsZero() && at.Before(r.Period.To); at = p.nextRelease(at) {
		before := skipped
		skipped = r.decideSets(slices.Collect(maps.Keys(before)), at)
		for namespace, notes := range before {
			if skipped[namespace] == nil {
				p.skip(namespace, notes, " until "+at.UTC().Format(time.RFC3339))
			}
		}
	}
	for namespace, notes := range skipped {
		p.skip(namespace, notes, "")
	}
	return r.addPayers()
}

func (p *payers) skip(namespace string, notes []string, until string) {
	for _, note := range notes {
		p.skipped.add(namespace, note+until)
	}
}

// nextRelease returns the first time after another at which the sets stop waiting for the
// successor of a Subscription that has ended, or zero.
func (p *payers) nextRelease(after time.Time) (next time.Time) {
	for _, dates := range p.dates {
		at := dates.End.Add(sets.SettleTime)
		if at.After(after) && (next.IsZero() || at.Before(next)) {
			next = at
		}
	}
	return next
}

// decideSets adds the members that the sets create at a time in namespaces that have none. It
// returns why they skip the namespaces that still have none.
func (r *run) decideSets(names []string, at time.Time) map[string][]string {
	r.payers.setStatus(at)
	namespaces := make([]metav1.PartialObjectMetadata, len(names))
	for i, name := range names {
		namespaces[i].Name = name
		namespaces[i].Labels = r.payers.labels[name]
	}
	var offerings []v1alpha1.Offering
	for _, o := range r.catalog.offerings {
		offerings = append(offerings, o.Offering)
	}
	c := sets.NewCluster(slices.Clone(r.Manifests.Sets), namespaces, offerings, r.payers.objects)
	c.Now = at
	c.Wall = at
	c.OpenMembers = func(ref.Key) []sets.OpenMember { return nil }
	var created []v1alpha1.Subscription
	skipped := map[string][]string{}
	for i := range c.Sets {
		set := &c.Sets[i]
		if !objects.SetEnabled(set) {
			r.warnf("SubscriptionSet %s is paused, and creates no Subscriptions", set.Name)
			continue
		}
		plan := sets.Decide(set, c)
		if plan.Ready.Status != metav1.ConditionTrue {
			r.warnf("SubscriptionSet %s creates no Subscriptions (%s)", set.Name, plan.Ready.Reason)
		}
		for _, note := range plan.Skipped {
			skipped[note.Namespace] = append(skipped[note.Namespace], "skipped by SubscriptionSet "+set.Name+" ("+note.Reason+")")
		}
		for _, w := range plan.Writes {
			if w.Before == nil {
				created = append(created, *w.After)
			}
		}
	}
	for i := range created {
		created[i].Spec.StartsAt = &metav1.Time{Time: at}
		if namespace := created[i].Namespace; skipped[namespace] != nil { // By another set.
			r.payers.skip(namespace, skipped[namespace], "")
			delete(skipped, namespace)
		}
	}
	r.add(created)
	r.resolve()
	return skipped
}

// add evaluates the gates that depend on neither dates nor relatives.
func (r *run) add(subscriptions []v1alpha1.Subscription) {
	p := &r.payers
	for i := range subscriptions {
		s := subscriptions[i]
		s.UID = types.UID(nameOf(&s))
		in := gate.Input{Now: r.Period.From, Self: objects.GateSubscription(&s), Offering: gate.Gone[gate.Offering](), Recorded: gate.Gone[gate.Recorded]()}
		start := hour.Later(r.Period.From, in.Self.StartsAt)
		if o := r.catalog.offerings[in.Self.Offering]; o != nil {
			in.Offering = objects.GateOffering(&o.Offering)
			start = hour.Later(start, o.readyAt)
		}
		verdict, _ := gate.Activation.First(in) // The later gates lack their input.
		if verdict.Reason != gate.OfferingNotFound && verdict.Reason != gate.OfferingNotReady {
			verdict = gate.TargetPermitted(in)
		}
		m := in.TimelineMember()
		m.StartsAt = start
		m.Waiting = verdict.Passes()
		if !m.Waiting {
			p.remarks.add(m.UID, "not charged, because "+verdict.Message)
		} else if in.Self.Target != nil {
			p.remarks.add(m.UID, "the preview assumes that spec.lifecycle.targetRef exists and is ready throughout")
		}
		p.objects = append(p.objects, s)
		p.members = append(p.members, m)
	}
}

// resolve replays the dates of the families.
func (r *run) resolve() { r.payers.dates = timeline.Resolve(r.payers.members, nil, r.Period.To) }

// setStatus shows the sets the Subscriptions as of a time. One that is about to start counts as active.
func (p *payers) setStatus(at time.Time) {
	for i, dates := range p.dates {
		status := v1alpha1.SubscriptionStatus{}
		if !dates.Start.IsZero() && dates.Start.Before(at.Add(sets.SettleTime)) {
			status.ActivatedAt = &metav1.Time{Time: dates.Start}
		}
		if !dates.End.IsZero() && !dates.End.After(at) {
			status.DeactivatedAt = &metav1.Time{Time: dates.End}
		}
		p.objects[i].Status = status
	}
}

// addPayers adds a payer for each new Subscription that is activated.
func (r *run) addPayers() error {
	p := &r.payers
	for ; p.decided < len(p.objects); p.decided++ {
		s := &p.objects[p.decided]
		m := &p.members[p.decided]
		dates := p.dates[p.decided]
		if dates.Start.IsZero() || !dates.Start.Before(r.Period.To) {
			if m.Waiting {
				p.remarks.add(m.UID, "not charged, because the dates exclude the period, or the parent or a required Offering is not active in it")
			}
			continue
		}
		active := tick.ActivePeriod{ActivatedAt: dates.Start}
		if !dates.End.After(r.Period.To) {
			active.DeactivatedAt = dates.End
		}
		if err := r.addPayer(s, r.catalog.offerings[m.Offering], active); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) addPayer(s *v1alpha1.Subscription, o *offering, active tick.ActivePeriod) error {
	p := &r.payers
	labels := p.labels[s.Namespace]
	sources := objects.Sources(s.Spec.UsageSources)
	added := &payer{
		Calculator: charge.NewCalculator(o.terms, active, len(sources) > 0), id: int64(len(p.active) + 1), offering: o,
		version: &bill.Version{
			UID: nameOf(s), Namespace: s.Namespace, Name: s.Name, Cluster: r.Name, Tenant: labels[tenantLabel],
			Offering: nameOf(o), Labels: s.Labels, NamespaceLabels: labels,
		},
	}
	quantities := map[meter.Name]decimal.Decimal{}
	for i, q := range s.Spec.Quantities {
		value, err := pricing.ParseDecimal(string(q.Value))
		if err != nil {
			return bill.Invalidf("invalid Subscription %q: spec.quantities[%d].value: %w", nameOf(s), i, err)
		}
		source := meter.Name(q.Meter).WithClass(string(q.Class))
		if r.catalog.meters[source.Meter()].Kind != meter.Declared || !o.terms.Custom.Cover(source) {
			p.remarks.add(nameOf(s), fmt.Sprintf("the quantity of %q is not charged, because it is not a declared meter of the Offering", source))
			continue
		}
		quantities[source] = quantities[source].Add(value)
	}
	if len(quantities) > 0 {
		added.declared = []charge.Declaration{{Quantities: quantities}}
	}
	for _, source := range sources {
		p.bySource.Add(source, added)
		if source.WholeNamespace() {
			added.whole = append(added.whole, source.Namespace)
		}
	}
	p.active = append(p.active, added)
	return nil
}
