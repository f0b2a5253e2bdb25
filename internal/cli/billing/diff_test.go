package billing

import (
	"regexp"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

func TestDiffTableIsSortedByName(t *testing.T) {
	d := bill.Diff{By: []bill.Key{bill.BySubscription, bill.ByMeter}, Names: map[string]string{"1": "a/web", "2": "a/db", "3": "a/web"}}
	for _, row := range [][2]string{{"1", "ramGbHour"}, {"2", "cpuHour"}, {"2", "gpuHour"}, {"3", "cpuHour"}} {
		d.Items = append(d.Items, bill.DiffItem{Keys: map[bill.Key]string{bill.BySubscription: row[0], bill.ByMeter: row[1]}})
	}
	var out strings.Builder
	diffResult(d, "BEFORE", "AFTER").table(&out)
	words := strings.Join(strings.Fields(out.String()), " ")
	wantEqual(t, []string{"a/db cpuHour", "a/db gpuHour", "a/web ramGbHour", "a/web cpuHour"}, regexp.MustCompile(`a/\w+ \w+`).FindAllString(words, -1))
}
