package migrations_test

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// TestCustomPartitions checks that monthly partitioning tolerates a partition,
// "Own", that an administrator created with other bounds. It writes usage for June
// 2020 and then drops what ended by 1 July. Only uncovered time gets a new
// partition, and one with provisional (not yet final) rows is kept.
func TestCustomPartitions(t *testing.T) {
	for name, tc := range map[string]struct {
		bounds      string
		provisional bool
		created     int // Including June of the other tables.
		dropped     string
	}{
		"Month":       {bounds: "FOR VALUES FROM ('2020-06-01Z') TO ('2020-07-01Z')", created: 2, dropped: "Own"},
		"Provisional": {bounds: "FOR VALUES FROM ('2020-06-01Z') TO ('2020-07-01Z')", created: 2, provisional: true},
		"Year":        {bounds: "FOR VALUES FROM ('2020-01-01Z') TO ('2021-01-01Z')", created: 2},
		"OpenStart":   {bounds: "FOR VALUES FROM (MINVALUE) TO ('2020-07-01Z')", created: 2, dropped: "Own"},
		"Default":     {bounds: "DEFAULT", created: 3, dropped: "provider_allocations_2020_06"},
		"LocalTime": {
			bounds:  "FOR VALUES FROM ('2020-06-01 00:00+02') TO ('2020-07-01 00:00+02')",
			created: 3, dropped: "Own provider_allocations_2020_06_30_220000",
		},
	} {
		t.Run(name, func(t *testing.T) {
			db := pgtest.Database(t)
			db.Run(t, `CREATE SCHEMA parts; CREATE TABLE parts."Own" PARTITION OF provider_allocations `+tc.bounds)
			june := at(t, "2020-06-15T00:00:00Z")
			for _, want := range []int{tc.created, 0} {
				if got, err := postgres.EnsureMonths(t.Context(), db.Pool, june, june); err != nil || got != want {
					t.Fatalf("created %d partitions, want %d: %v", got, want, err)
				}
			}
			db.Run(t, allocation("2020-06-01T00:00:00Z", "default", true))
			db.Run(t, allocation("2020-06-30T23:00:00Z", "default", !tc.provisional))

			dropped, err := postgres.DropMonths(t.Context(), db.Pool, postgres.AllocationMonths, "default", 31, at(t, "2020-08-01T00:00:00Z"))
			if got := strings.Join(dropped, " "); err != nil || got != tc.dropped {
				t.Errorf("dropped %q, want %q: %v", got, tc.dropped, err)
			}
		})
	}
}
