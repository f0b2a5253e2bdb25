package provider

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

// TestValidatesCollectorVariables checks that the controller parses these variables as the collectors do.
// Otherwise it would start with values that fail every run.
func TestValidatesCollectorVariables(t *testing.T) {
	required := map[string]string{
		"POSTGRES_CONNECTION_STRING": "postgres://db", "OPENCOST_CONNECTION_STRING": "http://opencost:9003",
		"OPENCOST_DEPLOYMENT_NAME": "opencost", "OPENCOST_DEPLOYMENT_NAMESPACE": "opencost",
	}
	cases := map[string]struct {
		reason string
		env    map[string]string
		want   collection.Limits
		err    string
	}{
		"Nothing": {
			reason: "The lookback comes from the template, the other defaults from the collectors.",
			want:   collection.Limits{LookbackHours: 5, BackfillHours: 72, ConfirmAfter: 3 * time.Hour},
		},
		"Everything": {
			reason: "Every variable overrides its default.",
			env:    map[string]string{"HOURS_LOOKBACK": "8", "MAX_BACKFILL_HOURS": "240", "SETTLE_DELAY": "10m", "EMPTY_CONFIRM_AFTER": "6h"},
			want:   collection.Limits{LookbackHours: 8, BackfillHours: 240, SettleDelay: 10 * time.Minute, ConfirmAfter: 6 * time.Hour},
		},
		"TooFarBack": {
			reason: "A value out of range is rejected.",
			env:    map[string]string{"MAX_BACKFILL_HOURS": "100000"},
			err:    `environment variable MAX_BACKFILL_HOURS must be a number of hours from 0 to 8784, not "100000"`,
		},
		"TokenAsPath": {
			reason: "A token must not be copied into the CronJobs as a path.",
			env:    map[string]string{"OPENCOST_BEARER_TOKEN_FILE": "hunter2"},
			err:    "must be absolute paths",
		},
		"WithoutOpenCost": {
			reason: "OpenCost is optional.",
			env:    map[string]string{"OPENCOST_CONNECTION_STRING": "", "OPENCOST_DEPLOYMENT_NAME": "", "OPENCOST_DEPLOYMENT_NAMESPACE": "", "PROMETHEUS_URL": "http://prometheus"},
			want:   collection.Limits{LookbackHours: 5, BackfillHours: 72, ConfirmAfter: 3 * time.Hour},
		},
		"PartOfOpenCost": {
			reason: "One of its variables requires the others.",
			env:    map[string]string{"OPENCOST_CONNECTION_STRING": ""},
			err:    "OPENCOST_CONNECTION_STRING must be set",
		},
		"PrometheusHeaders": {
			reason: "They would fail every meter run.",
			env:    map[string]string{"PROMETHEUS_URL": "http://prometheus", "PROMETHEUS_HEADERS": "tenant"},
			err:    "PROMETHEUS_HEADERS must be a header",
		},
		"SecretMounts": {
			reason: "A Secret name alone is rejected.",
			env:    map[string]string{"COLLECTOR_SECRET_MOUNTS": "db-ca"},
			err:    "COLLECTOR_SECRET_MOUNTS must be a list",
		},
		"NoDuration": {
			reason: "An invalid duration is rejected.",
			env:    map[string]string{"SETTLE_DELAY": "ten minutes"},
			err:    `environment variable SETTLE_DELAY must be a duration such as 10m, not "ten minutes"`,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			e, err := readEnvironment(func(name string) string {
				if value, ok := tc.env[name]; ok {
					return value
				}
				return required[name]
			})
			if (err == nil) != (tc.err == "") || err != nil && !strings.Contains(err.Error(), tc.err) {
				t.Fatalf("%s\nreadEnvironment(...): want error %q, got %v", tc.reason, tc.err, err)
			}
			if diff := cmp.Diff(tc.want, e.limits); diff != "" {
				t.Errorf("%s\nreadEnvironment(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
