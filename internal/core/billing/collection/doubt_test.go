package collection

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// TestDescribeHours checks that consecutive hours are merged into ranges and that
// a long list is cut after eight. span(a, b) returns the hours a to b, counted
// from midnight on 1 April.
func TestDescribeHours(t *testing.T) {
	for want, hours := range map[string][]time.Time{
		"hour 2026-04-01T03:00:00Z": span(3, 3),
		"4 hours (2026-04-01T01:00:00Z to 2026-04-01T03:00:00Z, 2026-04-01T05:00:00Z)": slices.Concat(span(1, 3), span(5, 5)),
	} {
		if got := DescribeHours(hours); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	scattered := slices.DeleteFunc(span(0, 999), func(h time.Time) bool { return h.Hour()%2 == 1 })
	if got := DescribeHours(scattered); !strings.HasPrefix(got, "500 hours") || !strings.HasSuffix(got, "2026-04-01T14:00:00Z, and more)") {
		t.Errorf("got %q, want the count and eight ranges", got)
	}
}
