package contract

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

type meterTerms = map[meter.Name]*Monthly

// replacedTerms are the monthly terms that one re-rating sets, by the Offering's NAMESPACE/NAME.
type replacedTerms map[string]meterTerms

// A Catalog holds all monthly terms that Offerings and re-ratings have. Equal terms have the
// same address, so that they share a pool.
type Catalog struct {
	offerings map[string]meterTerms    // By uid.
	reratings map[string]replacedTerms // By id.
	proposed  replacedTerms
	distinct  map[string]*Monthly // By their JSON.
}

// NewCatalog returns an empty Catalog.
func NewCatalog() *Catalog {
	return &Catalog{
		offerings: map[string]meterTerms{}, reratings: map[string]replacedTerms{}, proposed: replacedTerms{},
		distinct: map[string]*Monthly{},
	}
}

// AddOffering adds the terms of the Offering with a uid.
func (c *Catalog) AddOffering(uid string, pricing Pricing) error {
	return c.add(c.offerings, uid, pricing)
}

// AddRerating adds the terms that a stored re-rating gives the Offering NAMESPACE/NAME.
func (c *Catalog) AddRerating(id, offering string, pricing Pricing) error {
	if c.reratings[id] == nil {
		c.reratings[id] = replacedTerms{}
	}
	return c.add(c.reratings[id], offering, pricing)
}

// AddProposal is like AddRerating, for a what-if or a re-rating that is not stored yet.
func (c *Catalog) AddProposal(offering string, pricing Pricing) error {
	return c.add(c.proposed, offering, pricing)
}

func (c *Catalog) add(to map[string]meterTerms, offering string, pricing Pricing) error {
	terms := pricing.Terms()
	for name, t := range terms {
		text, err := json.Marshal(t)
		if err != nil {
			return fmt.Errorf("cannot read the monthly terms of %s: %w", name, err)
		}
		if c.distinct[string(text)] == nil {
			c.distinct[string(text)] = t
		}
		terms[name] = c.distinct[string(text)]
	}
	to[offering] = terms
	return nil
}

// Empty reports whether there are no terms.
func (c *Catalog) Empty() bool { return len(c.distinct) == 0 }

// Weighs reports whether any terms apply to a meter, so that its quantities are needed.
func (c *Catalog) Weighs(name meter.Name) bool {
	weighs := func(byOffering map[string]meterTerms) bool {
		for _, terms := range byOffering {
			if terms[name] != nil {
				return true
			}
		}
		return false
	}
	for _, replaced := range c.reratings {
		if weighs(replaced) {
			return true
		}
	}
	return weighs(c.offerings) || weighs(c.proposed)
}

// Terms are the monthly terms of one month: the Offerings', as its re-ratings have replaced
// them. The zero value has none.
type Terms struct {
	catalog      *Catalog
	membership   *Membership
	replacements []replacement // Oldest first.
}

// A replacement is the part of a re-rating that concerns monthly terms.
type replacement struct {
	layer *rerating.Layer
	terms replacedTerms

	// These hold the groups of which the layer covers a Subscription. A line of successors has
	// the uid of its first.
	sharers map[sharers]bool
	lines   map[string]bool
}

// sharers identifies the Subscriptions whose quantities terms for a whole account add up.
type sharers struct {
	offering string
	owner    string // The uid of the account or, without one, the namespace.
}

// Applied are the monthly terms of one Subscription and source.
type Applied struct {
	Monthly   *Monthly // Nil if there are none.
	Offering  string   // NAMESPACE/NAME, which stays the same when an Offering is restored.
	Namespace string   // As in [Record.Namespaces].
}

// Terms returns the terms of a month under the stored re-ratings in layers, oldest first. The
// accounts of the Subscriptions that have amounts must have been decided.
func (c *Catalog) Terms(m *Membership, layers []*rerating.Layer) Terms {
	t := Terms{catalog: c, membership: m}
	for _, layer := range layers {
		t = t.replaced(layer, c.reratings[layer.ID])
	}
	return t
}

// WithProposal returns t with the catalog's proposed terms, wherever the layer applies.
func (t Terms) WithProposal(layer *rerating.Layer) Terms {
	return t.replaced(layer, t.catalog.proposed)
}

// FirstChanged returns the uid of a Subscription that the layer covers and to which the proposal
// gives other terms than t does, or "".
func (t Terms) FirstChanged(layer *rerating.Layer) string {
	proposed := t.WithProposal(layer)
	for _, uid := range slices.Sorted(maps.Keys(layer.Covered)) {
		listed := t.catalog.proposed[t.sharersOf(uid).offering]
		sources := slices.AppendSeq(slices.Clone(layer.Named), maps.Keys(listed))
		if slices.ContainsFunc(sources, func(source meter.Name) bool { return t.Of(uid, source).Monthly != proposed.Of(uid, source).Monthly }) {
			return uid
		}
	}
	return ""
}

func (t Terms) replaced(layer *rerating.Layer, terms replacedTerms) Terms {
	r := replacement{layer: layer, terms: terms, sharers: map[sharers]bool{}, lines: map[string]bool{}}
	for uid := range layer.Covered {
		r.sharers[t.sharersOf(uid)] = true
		r.lines[t.membership.record.First(uid)] = true
	}
	t.replacements = append(slices.Clip(t.replacements), r)
	return t
}

func (t Terms) sharersOf(uid string) sharers {
	record := &t.membership.record
	p := t.membership.parties.byUID[uid]
	if p == nil {
		p = &party{}
	}
	account := record.Members[uid]
	if t.membership.createdLater[account] {
		account = ""
	}
	return sharers{offering: p.offering, owner: cmp.Or(account, record.Namespaces[uid], p.namespace)}
}

// Of returns the terms of a Subscription for a source.
func (t Terms) Of(uid string, source meter.Name) Applied {
	if t.catalog == nil {
		return Applied{}
	}
	p := t.membership.parties.byUID[uid]
	if p == nil {
		return Applied{}
	}
	applied := Applied{
		Monthly:   t.catalog.offerings[p.offeringUID][source.Meter()],
		Offering:  p.offering,
		Namespace: cmp.Or(t.membership.record.Namespaces[uid], p.namespace),
	}
	for i := range t.replacements {
		applied.Monthly = t.replacements[i].replace(applied.Monthly, t.membership.record.First(uid), source, t.sharersOf(uid))
	}
	return applied
}

// replace returns the terms that the re-rating sets, or else the earlier ones. first is the
// result of [Record.First].
func (r *replacement) replace(earlier *Monthly, first string, source meter.Name, group sharers) *Monthly {
	terms, listed := r.terms[group.offering]
	if !listed {
		return earlier
	}
	if r.layer.Named != nil && !slices.ContainsFunc(r.layer.Named, func(m meter.Name) bool { return m.Covers(source) }) {
		return earlier
	}
	later := terms[source.Meter()]
	if later == nil && !r.layer.Complete {
		return earlier
	}
	if r.lines[first] || r.layer.Covered == nil {
		return later
	}
	// Terms of a whole account change for all of its Subscriptions if the layer covers one.
	// Otherwise each part would get an allowance of its own.
	pooled := earlier != nil && earlier.PerAccount() || later != nil && later.PerAccount()
	if pooled && r.sharers[group] {
		return later
	}
	return earlier
}
