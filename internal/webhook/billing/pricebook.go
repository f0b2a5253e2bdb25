package billing

import (
	"context"
	"net/http"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/objects/meters"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// catalogTimeout bounds the read behind the warnings about meters.
const catalogTimeout = time.Second

// priceBooks rejects invalid PriceBooks that have custom or scheduled rates, and warns
// about those rates. Other invalid PriceBooks were always admitted, and still are.
type priceBooks struct {
	live  client.Reader
	clock clock.PassiveClock
}

// Handle implements admission.Handler.
func (v *priceBooks) Handle(ctx context.Context, req admission.Request) admission.Response {
	var invalid error
	found := inspect(req, func(before, after *v1alpha1.PriceBook) []warning.Warning {
		book := objects.PriceBook(after)
		now := v.clock.Now()
		if len(book.Custom)+len(book.Scheduled) > 0 {
			_, invalid = book.Validate()
		}
		found := warning.Schedule(book, now)
		if req.Operation == admissionv1.Update {
			found = append(found, warning.ScheduleEdited(objects.PriceBook(before), book, now)...)
		}
		if invalid != nil || !book.HasCustomRates() {
			return found
		}
		ctx, cancel := context.WithTimeout(ctx, catalogTimeout)
		defer cancel()
		if catalog, _, err := meters.Catalog(ctx, v.live); err == nil {
			found = append(found, warning.CustomRates(book, catalog, now)...)
		}
		return found
	})
	if invalid != nil {
		return deny(http.StatusForbidden, denial{v1alpha1.ReasonPricebookParseFailed, invalid.Error()})
	}
	response := admission.Allowed("")
	for _, w := range warning.Limit(found) {
		response.Warnings = append(response.Warnings, w.String())
	}
	return response
}
