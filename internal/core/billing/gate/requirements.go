package gate

import "github.com/provider-finops/provider-finops/internal/core/billing/ref"

// Requirements returns the Offerings that the Subscription's Offering requires, both in
// its current spec and in the one stored in the database.
func (in Input) Requirements() []ref.Key {
	var required []ref.Key
	if o, err := in.Offering.Get(); err == nil && o != nil {
		required = append(required, o.Terms.Requires...)
	}
	if r, err := in.Recorded.Get(); err == nil && r != nil {
		required = append(required, r.Terms.Requires...)
	}
	return required
}
