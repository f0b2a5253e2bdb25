package offer

import (
	"cmp"
	"maps"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// Input is the state that [Decide] evaluates.
type Input struct {
	Self   Offering
	Terms  pricing.Terms
	Lookup Lookup

	// Published is nil until a price is published.
	Published *Published

	// Books lists all PriceBooks as they are now. It is ignored if BooksErr is set.
	Books    []pricing.PriceBook
	BooksErr error

	// Meters lists the CustomMeters, and Deleting those of them that are being deleted.
	// Both are ignored if MetersErr is set.
	Meters    meter.Catalog
	Deleting  map[meter.Name]bool
	MetersErr error
}

// Published is the price in an Offering's status.
type Published struct {
	Units  []pricing.UnitPrice
	Custom []pricing.CustomPrice

	// Message is the pricing condition's message, the only record of which PriceBook
	// the price came from.
	Message string
}

// A Decision is the result of evaluating an Offering.
type Decision struct {
	// Blocked is why the Offering is not ready, or zero if it is.
	Blocked Verdict

	// Pricing is the pricing condition's message. It is also set when blocked.
	Pricing string

	// Publish is the price to publish, or nil if one is already published or none can
	// be resolved. Publishing is irreversible.
	Publish *pricing.Price

	// Retry is the error of a failed read, if any.
	Retry error
}

// Decide returns an Offering's readiness and price. The price is published once;
// later changes to PriceBooks do not affect it. Custom meters are checked every time,
// because usage without a meter or a rate would be free.
func Decide(in Input) Decision {
	if failure := in.Terms.CheckMonthly(); failure != (pricing.Failure{}) {
		return in.blocked(Verdict{Reason(failure.Reason), failure.Message}, nil)
	}
	verdict, err := requirements(in.Self, in.Lookup)
	if err != nil {
		return in.blocked(Verdict{ValidationError, err.Error()}, err)
	}
	if !verdict.Passes() {
		return in.blocked(verdict, nil)
	}

	if failure := in.checkCustom(); failure != (pricing.Failure{}) {
		return in.blocked(Verdict{Reason(failure.Reason), failure.Message}, nil)
	}

	unread := cmp.Or(in.BooksErr, in.MetersErr)
	if in.Published != nil {
		changed := in.BooksErr == nil && pricing.PriceChanged(in.Published.Units, in.Published.Custom, in.Terms, in.Books)
		return Decision{Pricing: pricing.PublishedMessage(in.origin(), changed), Retry: unread}
	}
	if unread != nil {
		return in.blocked(Verdict{ValidationError, unread.Error()}, unread)
	}
	price, failure := pricing.Resolve(in.Terms, in.Books)
	if failure != (pricing.Failure{}) {
		return in.blocked(Verdict{Reason(failure.Reason), failure.Message}, nil)
	}
	return Decision{Pricing: pricing.PublishedMessage(price.Origin, false), Publish: &price}
}

// checkCustom passes after a failed read. A meter that is being deleted keeps serving the
// Offerings that already use it.
func (in Input) checkCustom() pricing.Failure {
	if len(in.Terms.Custom) == 0 || in.BooksErr != nil || in.MetersErr != nil {
		return pricing.Failure{}
	}
	usable := maps.Clone(in.Meters)
	maps.DeleteFunc(usable, func(name meter.Name, _ meter.Custom) bool { return in.Deleting[name] && in.Published == nil })
	return pricing.CheckCustom(in.Terms, usable, in.Books)
}

func (in Input) blocked(v Verdict, retry error) Decision {
	return Decision{Blocked: v, Pricing: pricing.BlockedMessage(v.Message, in.origin()), Retry: retry}
}

func (in Input) origin() string {
	if in.Published == nil {
		return ""
	}
	return pricing.ParseOrigin(in.Published.Message)
}
