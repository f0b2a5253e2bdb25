package doctor

import (
	"fmt"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
)

func TestLeakCheckCountsUncheckedHours(t *testing.T) {
	for _, hours := range []int{0, 5} {
		got := fmt.Sprint(leakCheck(unbilled.Summary{Hours: hours, Unchecked: 3}, OK, "", "all usage is billed"))
		if want := "3 more hours were not checked"; !strings.Contains(got, want) {
			t.Errorf("with %d checked hours, %q lacks %q", hours, got, want)
		}
	}
}
