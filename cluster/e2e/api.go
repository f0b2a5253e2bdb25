package e2e

import (
	"context"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/billingapi"
	"github.com/provider-finops/provider-finops/cluster/product"
)

// billingURL is the variable with which test steps can reach the billing API directly.
const billingURL = "BILLING_API"

// startBillingAPI installs the billing API if the fixture asks for it: as pods of image or,
// if that is empty, as a process. Its clock starts at startTime and ignores "harness time".
// Call stop even after an error.
func (fix *fixture) startBillingAPI(ctx context.Context, p *product.Product, image string) (variable string, stop func(), err error) {
	api := billingapi.New(p, func() time.Time { return startTime })
	var url string
	switch {
	case !fix.BillingAPI:
	case image == "":
		url, err = api.StartProcess(ctx)
	default:
		url, err = api.StartPods(ctx, image)
	}
	return billingURL + "=" + url, api.Stop, err
}
