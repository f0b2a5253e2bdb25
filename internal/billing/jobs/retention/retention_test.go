package retention

import (
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/testr"
	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

func TestFromEnvironment(t *testing.T) {
	cases := map[string]struct {
		reason string
		env    map[string]string
		want   Settings
		err    string
	}{
		"Unset":      {reason: "Retention is disabled by default.", want: Settings{ClusterID: "default"}},
		"Both":       {reason: "Each table has its own retention period.", env: map[string]string{"CLUSTER_ID": "blue", "ALLOCATION_RETENTION_DAYS": "90", "CHARGE_RETENTION_DAYS": "3650"}, want: Settings{ClusterID: "blue", AllocationDays: 90, ChargeDays: 3650}},
		"TooShort":   {reason: "The current month's totals need 31 days of charges.", env: map[string]string{"CHARGE_RETENTION_DAYS": "30"}, err: `environment variable CHARGE_RETENTION_DAYS must be a number of days of at least 31, not "30"`},
		"NotANumber": {reason: "An invalid value is rejected, not treated as zero.", env: map[string]string{"ALLOCATION_RETENTION_DAYS": "90d"}, err: `environment variable ALLOCATION_RETENTION_DAYS must be a number of days of at least 31, not "90d"`},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := FromEnvironment(func(name string) string { return tc.env[name] })
			if tc.err != "" {
				if err == nil || err.Error() != tc.err {
					t.Errorf("%s\ngot error %v, want %s", tc.reason, err, tc.err)
				}
				return
			}
			if diff := cmp.Diff(tc.want, got); diff != "" || err != nil {
				t.Errorf("%s\n%v\n-want, +got:\n%s", tc.reason, err, diff)
			}
		})
	}
}

// TestRun sets the run's clock a year ahead of the database's clock, so all partitions
// are old. Only tables with a shorter retention period lose them.
func TestRun(t *testing.T) {
	db := pgtest.Database(t)
	later := clocktesting.NewFakePassiveClock(time.Now().AddDate(1, 0, 0)) //nolint:forbidigo // The migrations create partitions by the database's clock.
	months := func() string {
		t.Helper()
		rows, err := db.Pool.Query(t.Context(), "SELECT inhparent::regclass::text FROM pg_inherits WHERE inhparent IN ('provider_allocations'::regclass, 'subscription_charges'::regclass) GROUP BY 1 ORDER BY 1")
		if err != nil {
			t.Fatal(err)
		}
		tables, err := pgx.CollectRows(rows, pgx.RowTo[string])
		if err != nil {
			t.Fatal(err)
		}
		return strings.Join(tables, " ")
	}

	for _, step := range []struct {
		reason     string
		settings   Settings
		allCharged bool
		want       string
	}{
		{"Nothing is dropped without a retention period.", Settings{ClusterID: "default"}, true, "provider_allocations subscription_charges"},
		{"No partition is older than the retention period.", Settings{ClusterID: "default", ChargeDays: 3650}, true, "provider_allocations subscription_charges"},
		{"Allocations are kept while charges are outstanding.", Settings{ClusterID: "default", AllocationDays: 31}, false, "provider_allocations subscription_charges"},
		{"Expired allocation partitions are dropped.", Settings{ClusterID: "default", AllocationDays: 31}, true, "subscription_charges"},
	} {
		if err := Run(t.Context(), step.settings, step.allCharged, later, testr.New(t), db.Pool); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(step.want, months()); diff != "" {
			t.Errorf("%s\ntables with partitions: -want, +got:\n%s", step.reason, diff)
		}
	}
}

// TestCustomUsage checks that a month is kept while the ledger has an unsettled hour in it.
func TestCustomUsage(t *testing.T) {
	db := billingtest.New(t)
	data := billingtest.MeterData{T: t, Pool: db.Pool, Cluster: billingtest.Cluster}
	data.Meter("gpu", meter.Gauge, billingtest.At("2020-01"))
	series := billingtest.GaugeSeries{Namespace: "app", Minutes: "1*60"}
	data.Hour("gpu", billingtest.At("2020-01-31T23"), collection.Final, 0, series)
	data.Hour("gpu", billingtest.At("2020-02"), collection.Failed, 0, series)
	data.Hour("gpu", billingtest.At("2020-03"), collection.Final, 0, series)

	for _, want := range []string{"2020-02", ""} {
		now := clocktesting.NewFakePassiveClock(billingtest.At("2020-06"))
		if err := Run(t.Context(), Settings{ClusterID: billingtest.Cluster, AllocationDays: 31}, true, now, testr.New(t), db.Pool); err != nil {
			t.Fatal(err)
		}
		var got string
		err := db.Pool.QueryRow(t.Context(), "SELECT coalesce(string_agg(to_char(hour AT TIME ZONE 'UTC', 'YYYY-MM'), ' '), '') FROM custom_usage").Scan(&got)
		if err != nil || got != want {
			t.Errorf("months with usage = %q, %v, want %q", got, err, want)
		}
		db.Exec("UPDATE custom_meter_hours SET doubt = 'missed' WHERE state = 'failed' AND doubt IS NULL")
	}
}
