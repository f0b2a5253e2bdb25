package crossplane

import "context"

// OfferFunctions calls ServeFunctions.
//
// Deprecated: Use ServeFunctions.
func (c *Crossplane) OfferFunctions(ctx context.Context, program string, report func(error)) (*Functions, error) {
	return c.ServeFunctions(ctx, program, report)
}
