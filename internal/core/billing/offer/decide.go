package offer

import (
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// Input is the state that [Decide] evaluates.
type Input struct {
	Self   Offering
	Terms  pricing.Terms
	Lookup Lookup

	// Published is nil until a price is published.
	Published *Published

	// Books lists all PriceBooks. It is ignored if BooksErr is set.
	Books    []pricing.PriceBook
	BooksErr error
}

// Published is the price in an Offering's status.
type Published struct {
	Units []pricing.UnitPrice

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
// later changes to PriceBooks do not affect it.
func Decide(in Input) Decision {
	verdict, err := requirements(in.Self, in.Lookup)
	if err != nil {
		return in.blocked(Verdict{ValidationError, err.Error()}, err)
	}
	if !verdict.Passes() {
		return in.blocked(verdict, nil)
	}

	if in.Published != nil {
		changed := in.BooksErr == nil && pricing.PriceChanged(in.Published.Units, in.Terms, in.Books)
		return Decision{Pricing: pricing.PublishedMessage(in.origin(), changed), Retry: in.BooksErr}
	}
	if in.BooksErr != nil {
		return in.blocked(Verdict{ValidationError, in.BooksErr.Error()}, in.BooksErr)
	}
	price, failure := pricing.Resolve(in.Terms, in.Books)
	if failure != (pricing.Failure{}) {
		return in.blocked(Verdict{Reason(failure.Reason), failure.Message}, nil)
	}
	return Decision{Pricing: pricing.PublishedMessage(price.Origin, false), Publish: &price}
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
