package pricing

import (
	"fmt"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A Basis selects the quantity that a meter charges.
type Basis string

// The bases. Where no request was recorded, all of them charge the usage.
const (
	BasisUsage   Basis = "" // The default; "Usage" in the API.
	BasisRequest Basis = "Request"
	BasisMax     Basis = "Max" // The larger of request and usage, per allocation.
)

// ParseBasis reads the API value for a meter. It returns an error for an unknown
// value, or a meter that has no requests.
func ParseBasis(m meter.Name, text string) (Basis, error) {
	switch b := Basis(text); {
	case text == "":
		return BasisUsage, nil
	case !meter.Lookup(m).Requestable:
		return "", fmt.Errorf("basis applies only to %s; remove it from meter %q", meter.Join(meter.Requestable(), "and"), m)
	case text == BasisUsage.String():
		return BasisUsage, nil
	case b == BasisRequest || b == BasisMax:
		return b, nil
	}
	return "", fmt.Errorf("basis of meter %q must be Usage, Request or Max, not %.60q", m, text)
}

// String returns the API value.
func (b Basis) String() string {
	if b == BasisUsage {
		return "Usage"
	}
	return string(b)
}

// ChargesRequest reports whether an allocation is charged by its request. larger is
// true if the request exceeds the usage.
func (b Basis) ChargesRequest(larger bool) bool { return b == BasisRequest || b == BasisMax && larger }
