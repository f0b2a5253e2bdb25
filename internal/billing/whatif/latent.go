package whatif

import (
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

// firstRepriced returns the uid of a Subscription whose rates or terms the proposal may change,
// whatever its usage, or "".
func (r *repricer) firstRepriced(earlier []*rerating.Layer) string {
	otherRates := slices.ContainsFunc(r.catalog.Names(), r.changesRate)
	for _, s := range r.subscriptions {
		stack := rerating.StackOf(earlier, s.uid)
		if _, covered := r.proposal.Covered[s.uid]; !covered || stack.Restates(r.proposal, s.uid) {
			continue
		}
		otherTerms := func(o *storedOffering) bool { return r.proposal.ChangesTerms(o.name, o.terms) }
		if len(stack) > 0 || otherRates || slices.ContainsFunc(r.offeringsOf(s), otherTerms) {
			return s.uid
		}
	}
	return ""
}

// changesRate reports whether the proposal has a rate for a meter that differs from a recorded one,
// or that may confirm an example rate.
func (r *repricer) changesRate(name meter.Name) bool {
	if !r.proposal.Rates(name) {
		return false
	}
	proposed := []*charge.PriceBook{r.proposal.Book}
	for i := range r.proposal.Later {
		proposed = append(proposed, &r.proposal.Later[i].PriceBook)
	}
	for recorded := range maps.Values(r.books) {
		if recorded.Example || slices.ContainsFunc(proposed, func(book *charge.PriceBook) bool { return !sameRates(book, &recorded, name) }) {
			return true
		}
	}
	return false
}

// sameRates reports whether recorded has each rate that proposed has for a meter and its classes.
func sameRates(proposed, recorded *charge.PriceBook, name meter.Name) bool {
	if !name.Custom() {
		return rateKeyOf(proposed, name) == rateKeyOf(recorded, name)
	}
	for _, rate := range proposed.Custom {
		source := rate.Meter.WithClass(rate.Class)
		if name.Covers(source) && rateKeyOf(proposed, source) != rateKeyOf(recorded, source) {
			return false
		}
	}
	return true
}
