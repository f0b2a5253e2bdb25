package deployed

import (
	"context"

	"github.com/provider-finops/provider-finops/cluster/product"
)

// Found is an alias of Existing.
//
// Deprecated: Use Existing.
type Found = Existing

// NewFound calls NewExisting.
//
// Deprecated: Use NewExisting.
func NewFound(kubectl product.Kubectl, root, dir string) *Existing {
	return NewExisting(kubectl, root, dir)
}

// Look calls Discover.
//
// Deprecated: Use Discover.
func (f *Existing) Look(ctx context.Context) error {
	return f.Discover(ctx)
}
