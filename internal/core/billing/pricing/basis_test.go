package pricing

import (
	"strings"
	"testing"
)

func TestParseBasis(t *testing.T) {
	for name, tc := range map[string]struct {
		meter   Meter
		text    string
		want    Basis
		problem string
	}{
		"Omitted":         {meter: MeterNetworkGb, want: BasisUsage},
		"UsageIsDefault":  {meter: MeterCPUHour, text: "Usage", want: BasisUsage},
		"Request":         {meter: MeterGPUHour, text: "Request", want: BasisRequest},
		"Max":             {meter: MeterRAMGbHour, text: "Max", want: BasisMax},
		"LowerCase":       {meter: MeterCPUHour, text: "max", problem: `must be Usage, Request or Max, not "max"`},
		"WithoutRequests": {meter: MeterPVGbHour, text: "Request", problem: `remove it from meter "pvGbHour"`},
	} {
		got, err := ParseBasis(tc.meter, tc.text)
		if got != tc.want || (err != nil) != (tc.problem != "") || err != nil && !strings.Contains(err.Error(), tc.problem) {
			t.Errorf("%s: got %q and %v, want %q and %q", name, got, err, tc.want, tc.problem)
		}
	}
}
