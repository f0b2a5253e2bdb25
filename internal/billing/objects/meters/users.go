package meters

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// maxNamed limits the Offerings that a message names.
const maxNamed = 5

// Uses reports whether an Offering charges for a CustomMeter.
func Uses(o *v1alpha1.Offering, name string) bool {
	return slices.ContainsFunc(o.Spec.Pricing.CustomMeters, func(m v1alpha1.CustomMeterPricing) bool { return string(m.Name) == name })
}

// InUse returns why a CustomMeter cannot be deleted, or "". A cached Offering is enough to
// block the deletion; allowing it takes an uncached read.
func InUse(ctx context.Context, cache, live client.Reader, name string) (string, error) {
	for _, reader := range []client.Reader{cache, live} {
		list := &v1alpha1.OfferingList{}
		if err := reader.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
			return "", fmt.Errorf("cannot list the Offerings that use CustomMeter %s: %w", name, err)
		}
		var users []string
		for i := range list.Items {
			if o := &list.Items[i]; Uses(o, name) {
				users = append(users, o.Namespace+"/"+o.Name)
			}
		}
		slices.Sort(users)
		if n := len(users); n > maxNamed {
			users = append(users[:maxNamed], fmt.Sprintf("and %d more", n-maxNamed))
		}
		if len(users) > 0 {
			return fmt.Sprintf("CustomMeter %s is used by Offerings; delete them first: %s", name, strings.Join(users, ", ")), nil
		}
	}
	return "", nil
}
