package pricing

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

func TestParseBasis(t *testing.T) {
	for name, tc := range map[string]struct {
		meter   meter.Name
		text    string
		want    Basis
		problem string
	}{
		"Omitted":         {meter: meter.NetworkGb, want: BasisUsage},
		"UsageIsDefault":  {meter: meter.CPUHour, text: "Usage", want: BasisUsage},
		"Request":         {meter: meter.GPUHour, text: "Request", want: BasisRequest},
		"Max":             {meter: meter.RAMGbHour, text: "Max", want: BasisMax},
		"LowerCase":       {meter: meter.CPUHour, text: "max", problem: `must be Usage, Request or Max, not "max"`},
		"WithoutRequests": {meter: meter.PVGbHour, text: "Request", problem: `remove it from meter "pvGbHour"`},
	} {
		got, err := ParseBasis(tc.meter, tc.text)
		if got != tc.want || (err != nil) != (tc.problem != "") || err != nil && !strings.Contains(err.Error(), tc.problem) {
			t.Errorf("%s: got %q and %v, want %q and %q", name, got, err, tc.want, tc.problem)
		}
	}
}
