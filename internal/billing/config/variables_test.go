package config

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// TestInvalidValues checks that each error names the variable and the rejected value.
func TestInvalidValues(t *testing.T) {
	cases := map[string]struct {
		reason string
		value  string
		read   func(*Variables)
		want   string
	}{
		"Missing": {
			"A required variable must be set.", "",
			func(v *Variables) { v.Required("A_NAME") },
			"environment variable A_NAME must be set",
		},
		"Choice": {
			"An unknown choice must not silently become the default.", "newest",
			func(v *Variables) { v.Choice("A_NAME", "namespace", "active") },
			`environment variable A_NAME must be "namespace" or "active", not "newest"`,
		},
		"Exponent": {
			"Only decimal integers are accepted.", "1e3",
			func(v *Variables) { v.Int("A_NAME", "days", 31, 0) },
			`environment variable A_NAME must be a number of days of at least 31, not "1e3"`,
		},
		"BelowMinimum": {
			"The value is one below the minimum.", "30",
			func(v *Variables) { v.Int("A_NAME", "days", 31, 0) },
			`environment variable A_NAME must be a number of days of at least 31, not "30"`,
		},
		"TooLarge": {
			"The value overflows int64.", "9223372036854775808",
			func(v *Variables) { v.Int("A_NAME", "micros", 1, 0) },
			`environment variable A_NAME must be a number of micros of at least 1, not "9223372036854775808"`,
		},
		"NoUnit": {
			"A duration needs a unit.", "10",
			func(v *Variables) { v.Duration("A_NAME", 0) },
			`environment variable A_NAME must be a duration such as 10m, not "10"`,
		},
		"Negative": {
			"A duration must not be negative.", "-1m",
			func(v *Variables) { v.Duration("A_NAME", 0) },
			`environment variable A_NAME must be a duration such as 10m, not "-1m"`,
		},
		"TooLong": {
			"The duration exceeds the maximum.", "61m",
			func(v *Variables) { v.DurationInRange("A_NAME", "1m", "at most an hour", time.Second, time.Hour) },
			`environment variable A_NAME must be at most an hour, not "61m"`,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			v := New(func(string) string { return tc.value })
			tc.read(v)
			if err := v.Err(); err == nil || err.Error() != tc.want {
				t.Errorf("%s\nwant %s, got %v", tc.reason, tc.want, err)
			}
		})
	}
}

// TestValidValues covers valid values, defaults and an ignored invalid timeout.
func TestValidValues(t *testing.T) {
	env := map[string]string{"DAYS": "31", "WAIT": "soon", "TIMEOUT": "90s", "DELAY": "0", "STEP": "60m", "WORD": "active", "EMPTY": ""}
	v := New(func(name string) string { return env[name] })
	got := []any{
		v.Int("DAYS", "days", 31, 0), v.Int("EMPTY", "days", 31, 0), v.Timeout("WAIT", time.Minute), v.Timeout("TIMEOUT", time.Minute),
		v.Timeout("EMPTY", time.Minute), v.Duration("DELAY", time.Hour), v.Duration("EMPTY", time.Hour), v.DurationInRange("STEP", "1h", "an hour", time.Hour, time.Hour),
		v.Choice("WORD", "namespace", "active"), v.Choice("EMPTY", "namespace", "active"), v.Text("EMPTY", "fallback"),
	}
	want := []any{
		int64(31), int64(0), time.Minute, 90 * time.Second, time.Minute, time.Duration(0), time.Hour, "60m", "active", "namespace", "fallback",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	if err := v.Err(); err != nil {
		t.Errorf("Err() = %v, want nil", err)
	}
	wantNotes := []string{`WAIT is "soon", which is not a positive duration; using 1m0s`}
	if diff := cmp.Diff(wantNotes, v.Warnings()); diff != "" {
		t.Errorf("Warnings(): -want, +got:\n%s", diff)
	}
}

func TestErrorsOmitSecrets(t *testing.T) {
	v := New(func(name string) string {
		if name == "POSTGRES_CONNECTION_STRING" || name == "COSTJOB_NAME" {
			return "postgres://me:hunter2@db"
		}
		return "wrong"
	})
	v.Database("test")
	v.Aggregation()
	v.Limits()
	v.DatabaseInitTimeout()
	if err := v.Err(); err == nil || len(strings.Split(err.Error(), "\n")) != 5 || strings.Contains(err.Error()+strings.Join(v.Warnings(), ""), "hunter2") {
		t.Errorf("Err() = %v, want five errors without the password", err)
	}
}
