package opencost

import (
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/testkit/fuzztest"
)

// FuzzInstant checks that parseTime agrees with time.Parse and that timeEquals ignores
// the time zone.
func FuzzInstant(f *testing.F) {
	for _, text := range []string{
		"2026-11-29T10:00:00Z", "2026-11-29T11:00:00Z", "2026-11-29T15:30:00+05:30", "2026-11-29T10:00:00.000Z", "2026-11-29T10:00:00,5Z",
		"", "null", "2026-11-29T10:00:00", "2026-11-29 10:00:00Z", "0000-01-01T00:00:00Z", "9999-12-31T23:59:60Z", "2026-11-29T24:00:00Z",
	} {
		fuzztest.Add(f, text)
	}
	q := prepareQuery(hour10)
	f.Fuzz(func(t *testing.T, text string) {
		got, err := q.parseTime([]byte(text))
		want, wantErr := time.Parse(time.RFC3339, text)
		if (err == nil) != (wantErr == nil) || err == nil && !got.Equal(want) {
			t.Fatalf("parseTime(%q) = %s, %v; want %s, %v", text, got, err, want, wantErr)
		}
		if err != nil {
			return
		}
		otherZone := got.In(time.FixedZone("", -9*3600-1800)).Format(time.RFC3339Nano)
		if is := q.timeEquals(hour10.Start, []byte(text)); is != got.Equal(hour10.Start) || is != q.timeEquals(hour10.Start, []byte(otherZone)) {
			t.Fatalf("timeEquals(start, %q) = %t, which is wrong or depends on the time zone", text, is)
		}
	})
}
