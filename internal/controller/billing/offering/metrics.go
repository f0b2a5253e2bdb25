package offering

import (
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
)

// mirrorErrors counts failures to record a version of an Offering in the database.
var mirrorErrors = mirror.Errors.WithLabelValues("Offering")
