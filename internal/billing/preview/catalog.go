package preview

import (
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/election"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/offer"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// impliedName names the Offering and the set of manifests without Subscriptions.
const impliedName = "all-usage"

// A catalog holds the meters, prices and Offerings.
type catalog struct {
	meters   meter.Catalog
	measured []measuredMeter

	book    pricing.PriceBook
	example bool
	books   charge.PriceBooks     // The book's rates before and after each scheduled change.
	bookIDs charge.History[int64] // When each of books applies.

	offerings map[ref.Key]*offering
}

type measuredMeter struct {
	measure.Meter

	name meter.Name
}

// An offering is an Offering with its status.
type offering struct {
	v1alpha1.Offering

	terms   charge.Terms
	readyAt time.Time // Zero if it is not ready in the period.
	blocked string    // Why it is not ready at the start.
}

func (c *catalog) bookID(h time.Time) int64 { return c.bookIDs[c.bookIDs.Index(h)].Version }

func (c *catalog) rate(source meter.Name, h time.Time) (pricing.CustomRate, bool) {
	return c.books[c.bookID(h)].Custom.Lookup(source)
}

func (r *run) readCatalog() error {
	if err := r.readMeters(); err != nil {
		return err
	}
	if err := r.readPrices(); err != nil {
		return err
	}
	if len(r.Manifests.Subscriptions) == 0 && len(r.Manifests.Sets) == 0 {
		if err := r.implyOffering(); err != nil {
			return err
		}
	}
	return r.readOfferings()
}

func (r *run) readMeters() error {
	c := &r.catalog
	c.meters = meter.Catalog{}
	for i := range r.Manifests.Meters {
		object := &r.Manifests.Meters[i]
		m := meter.Custom{Name: meter.Name(object.Name), Title: object.Spec.DisplayName, Unit: object.Spec.Unit, Kind: meter.Declared}
		if source := object.Spec.Prometheus; source != nil {
			definition, err := objects.MeterDefinition(source)
			if err != nil {
				return bill.Invalidf("invalid CustomMeter %q: %w", m.Name, err)
			}
			m.Kind = definition.Kind
			c.measured = append(c.measured, measuredMeter{name: m.Name, Meter: measure.Meter{Definition: definition, Source: r.Source, Timeout: r.Timeout}})
		}
		c.meters[m.Name] = m
	}
	c.measured = slices.DeleteFunc(c.measured, func(m measuredMeter) bool { return slices.Contains(r.Unused, string(m.name)) })
	return nil
}

func (r *run) readPrices() error {
	candidate := func(b v1alpha1.PriceBook) election.PriceBook {
		return election.PriceBook{Namespace: b.Namespace, Name: b.Name, Annotation: b.Annotations[v1alpha1.AnnotationActive]}
	}
	active := slices.MinFunc(r.Manifests.PriceBooks, func(a, b v1alpha1.PriceBook) int { return election.Compare(candidate(a), candidate(b)) })
	c := &r.catalog
	c.book = objects.PriceBook(&active)
	c.book.Active = true
	c.example = active.Spec.Example
	if len(r.Manifests.PriceBooks) > 1 {
		r.warnf("only one PriceBook is active, and the preview uses %s; select another with the annotation %s", c.book.Key, v1alpha1.AnnotationActive)
	}
	c.books = charge.PriceBooks{}
	for i, dated := range c.book.Timeline() {
		for _, rate := range dated.Custom {
			if problem := pricing.PeriodProblem(c.meters[rate.Meter], rate.PerMonth); problem != "" {
				return bill.Invalidf("invalid PriceBook %q: %s", c.book.Key, problem)
			}
		}
		id := int64(i + 1)
		c.books[id] = charge.PriceBook{ID: id, Currency: dated.Currency, Custom: dated.Custom}
		c.bookIDs = append(c.bookIDs, charge.Revision[int64]{From: dated.From, Version: id})
	}
	if len(c.books) == 0 {
		return bill.Invalidf("PriceBook %q has no prices in a currency: set spec.valuationMode to currency, and add customRates", c.book.Key)
	}
	return nil
}

// implyOffering adds an Offering of the measured meters that have a rate, and a set for all namespaces.
func (r *run) implyOffering() error {
	c := &r.catalog
	o := v1alpha1.Offering{ObjectMeta: metav1.ObjectMeta{Namespace: c.book.Key.Namespace, Name: impliedName}}
	rates := c.books[c.bookID(r.Period.From)].Custom
	for _, name := range slices.Sorted(maps.Keys(c.meters)) {
		if c.meters[name].Kind != meter.Declared && slices.ContainsFunc(rates, func(rate pricing.CustomRate) bool { return rate.Meter == name }) {
			o.Spec.Pricing.CustomMeters = append(o.Spec.Pricing.CustomMeters, v1alpha1.CustomMeterPricing{Name: v1alpha1.CustomMeterName(name)})
		}
	}
	if len(o.Spec.Pricing.CustomMeters) == 0 {
		return bill.Invalidf(`PriceBook %q prices no meter that Prometheus measures: add spec.customRates, such as [{meter: cpu, price: "0.031"}]; spec.rates apply only to OpenCost's usage`, c.book.Key)
	}
	if slices.ContainsFunc(r.Manifests.Offerings, func(other v1alpha1.Offering) bool { return nameOf(&other) == nameOf(&o) }) {
		return bill.Invalidf("Offering %q has no Subscription: add its SubscriptionSet, or leave it out", nameOf(&o))
	}
	set := v1alpha1.SubscriptionSet{ObjectMeta: metav1.ObjectMeta{Name: impliedName}}
	set.Spec.Template.Spec.OfferingRef = v1alpha1.ObjectReference{Namespace: o.Namespace, Name: o.Name}
	r.Manifests.Offerings = append(slices.Clip(r.Manifests.Offerings), o)
	r.Manifests.Sets = []v1alpha1.SubscriptionSet{set}
	return nil
}

// readOfferings finds when each Offering becomes ready. A scheduled rate can delay that.
func (r *run) readOfferings() error {
	c := &r.catalog
	c.offerings = map[ref.Key]*offering{}
	for i := range r.Manifests.Offerings {
		o := &offering{Offering: r.Manifests.Offerings[i]}
		o.UID = types.UID(nameOf(o))
		var err error
		if o.terms, err = objects.Terms(o.Spec.Pricing); err != nil {
			return bill.Invalidf("invalid Offering %q: %w", nameOf(o), err)
		}
		c.offerings[ref.Key{Namespace: o.Namespace, Name: o.Name}] = o
	}
	for at, more := r.Period.From, true; more && at.Before(r.Period.To); at, more = c.book.NextChange(at) {
		for c.markReady(at) { // Each pass can unblock the Offerings that require others.
		}
	}
	return nil
}

// markReady reports whether any further Offering is ready at a time.
func (c *catalog) markReady(at time.Time) (changed bool) {
	lookup := func(key ref.Key) (view *offer.Offering, _ error) {
		if o := c.offerings[key]; o != nil {
			view = new(objects.OfferingView(&o.Offering))
		}
		return view, nil
	}
	books := []pricing.PriceBook{c.book.At(at)}
	for _, o := range c.offerings {
		if !o.readyAt.IsZero() {
			continue
		}
		d := offer.Decide(offer.Input{Self: objects.OfferingView(&o.Offering), Terms: objects.OfferingTerms(&o.Offering), Lookup: lookup, Books: books, Meters: c.meters})
		if !d.Blocked.Passes() {
			o.blocked = d.Blocked.Message
			continue
		}
		o.readyAt = at
		o.Status.Ready = metav1.ConditionTrue
		changed = true
	}
	return changed
}
