package hour

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestEarlierAndLater(t *testing.T) {
	for name, tc := range map[string]struct {
		reason, a, b, earlier, later string
	}{
		"InOrder": {
			reason: "The first argument is the earlier one.",
			a:      "2027-01-01T10:00:00Z", b: "2027-01-01T10:00:01Z",
			earlier: "2027-01-01T10:00:00Z", later: "2027-01-01T10:00:01Z",
		},
		"Reversed": {
			reason: "The order of the arguments does not matter.",
			a:      "2027-01-01T10:00:01Z", b: "2027-01-01T10:00:00Z",
			earlier: "2027-01-01T10:00:00Z", later: "2027-01-01T10:00:01Z",
		},
		"SameInstant": {
			reason: "Both return the first argument, in its time zone.",
			a:      "2027-01-01T12:00:00+02:00", b: "2027-01-01T10:00:00Z",
			earlier: "2027-01-01T12:00:00+02:00", later: "2027-01-01T12:00:00+02:00",
		},
		"Zero": {
			reason: "The zero time does not stand for an open end.",
			a:      "2027-01-01T10:00:00Z", b: "0001-01-01T00:00:00Z",
			earlier: "0001-01-01T00:00:00Z", later: "2027-01-01T10:00:00Z",
		},
	} {
		t.Run(name, func(t *testing.T) {
			a, err := time.Parse(time.RFC3339, tc.a)
			if err != nil {
				t.Fatal(err)
			}
			b, err := time.Parse(time.RFC3339, tc.b)
			if err != nil {
				t.Fatal(err)
			}
			got := []string{Earlier(a, b).Format(time.RFC3339), Later(a, b).Format(time.RFC3339)}
			if diff := cmp.Diff([]string{tc.earlier, tc.later}, got); diff != "" {
				t.Errorf("%s\nEarlier, Later: -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}
