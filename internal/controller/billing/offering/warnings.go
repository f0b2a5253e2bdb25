package offering

import (
	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/billing/warnings"
	"github.com/provider-finops/provider-finops/internal/core/billing/offer"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// setWarnings updates the SpecWarning condition and returns the new warnings.
func setWarnings(o *v1alpha1.Offering, in offer.Input) []warning.Warning {
	if in.BooksErr != nil {
		return nil // A failed read must not clear a warning.
	}
	return warnings.SetCondition(&o.Status.Conditions, o.Generation, warning.Offering(in.Terms, in.Books))
}
