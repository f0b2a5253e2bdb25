package installation

import (
	"context"

	"github.com/provider-finops/provider-finops/cluster/control"
)

// InstallDefinitions calls InstallCRDsAndRBAC.
//
// Deprecated: Use InstallCRDsAndRBAC.
func (i *Installation) InstallDefinitions(ctx context.Context) error {
	return i.InstallCRDsAndRBAC(ctx)
}

// OfferFunctions calls ServeFunctions.
//
// Deprecated: Use ServeFunctions.
func (i *Installation) OfferFunctions(ctx context.Context, program string) error {
	return i.ServeFunctions(ctx, program)
}

// Commanded calls ControlTarget.
//
// Deprecated: Use ControlTarget.
func (i *Installation) Commanded() control.Product {
	return i.ControlTarget()
}

// CommandedPods calls ControlTargetFor.
//
// Deprecated: Use ControlTargetFor.
func (i *Installation) CommandedPods(p control.Product) control.Product {
	return i.ControlTargetFor(p)
}
