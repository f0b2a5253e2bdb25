package registry

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/catalog/discovery"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/notification"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

func TestQueueLimit(t *testing.T) {
	var q queue
	for i := range 10_001 {
		check.OK(t, expect(q.add(time.Time{}, notification.Event{Tag: strconv.Itoa(i)}), i < 10_000))
	}
}

// Each case lists the seconds after a push notification at which the tag is looked up.
func TestQueueRepeats(t *testing.T) {
	for name, tc := range map[string]struct {
		result discovery.Result
		want   string
	}{
		"confirmed": {discovery.Result{Complete: true, Changed: []*entry.Entry{{ID: entry.ID{Version: "v1+a"}}}}, "[0]"},
		"no change": {discovery.Result{Complete: true}, "[0 0.05 0.2 0.8 3.2 12.8]"},
		"failing":   {discovery.Result{}, "[0 1 2 4 8 16 32 64 128 256 512 812 1112 1412 1712 2012 2312 2612 2912 3212 3512 3812]"},
	} {
		t.Run(name, func(t *testing.T) {
			var q queue
			var got []float64
			start, end := time.Unix(0, 0), time.Unix(9999, 0)
			q.add(start, notification.Event{Tag: "v1.build-a"})
			for now := start; now.Before(end); now = q.nextDue(end) {
				got = append(got, now.Sub(start).Seconds())
				q.repeat(now, q.take(now), &tc.result)
			}
			check.Equal(t, fmt.Sprint(got), tc.want)
		})
	}
}
