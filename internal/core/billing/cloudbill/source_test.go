package cloudbill

import (
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

func TestSourceState(t *testing.T) {
	month := bill.MonthNamed("2027-01")
	day := func(n int) time.Time { return time.Date(2027, time.February, n, 0, 0, 0, 0, time.UTC) }
	export := func(delivered, checked int) []Export {
		return []Export{{Month: month, DeliveredAt: day(delivered), CheckedAt: day(checked)}}
	}
	for name, tc := range map[string]struct {
		source Source
		now    int
		want   State
	}{
		"LaterCostJob":        {Source{FirstMonth: month + 1}, 9, NotExpected},
		"LaterFiles":          {Source{Exports: []Export{{Month: month + 1}}}, 9, NotExpected},
		"Retired":             {Source{FirstMonth: month, RetiredAt: day(2)}, 9, NotExpected},
		"TooEarly":            {Source{Exports: export(4, 4)}, 5, Pending},
		"NeverRan":            {Source{FirstMonth: month}, 6, Missing},
		"OnlyEarlierMonths":   {Source{Exports: []Export{{Month: month - 1}}}, 6, Missing},
		"DownloadedEarly":     {Source{Exports: export(4, 4)}, 6, Incomplete},
		"DownloadedAgain":     {Source{Exports: export(4, 6)}, 6, Complete},
		"NextRunIsDue":        {Source{FirstMonth: month, Exports: export(3, 5)}, 6, Pending},
		"RunsHaveStopped":     {Source{FirstMonth: month, Exports: export(3, 5)}, 7, Incomplete},
		"CloudHasStopped":     {Source{FirstMonth: month, Exports: export(0, 7)}, 7, Incomplete},
		"CheckedAfterTheWait": {Source{FirstMonth: month + 1, Exports: export(3, 6)}, 6, Complete},
	} {
		tc.source.CompleteAfter = 120 * time.Hour
		if got := tc.source.State(month, day(tc.now)); got != tc.want {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}
