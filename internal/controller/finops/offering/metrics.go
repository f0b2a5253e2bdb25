package offering

import (
	"github.com/provider-finops/provider-finops/internal/controller/mirror"
)

// mirrorErrors counts versions that could not be stored.
var mirrorErrors = mirror.Errors.WithLabelValues("Offering")
