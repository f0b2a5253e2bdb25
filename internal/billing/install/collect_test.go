package install

import (
	"testing"
	"time"
)

func TestFirstRunWaitsForAWholeMinute(t *testing.T) {
	want := time.Date(2027, 1, 5, 6, 43, 5, 0, time.UTC)
	for _, second := range []int{1, 49, 59} {
		active := time.Date(2027, 1, 5, 6, 41, second, 0, time.UTC)
		if got := active.Add(untilMeasured(active)); !got.Equal(want) {
			t.Errorf("active at %s: the run starts at %s, want %s", active, got, want)
		}
	}
}
