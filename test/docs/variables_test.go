package docs_test

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/jobs/allocation"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/metering"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/retention"
)

// settingsReader parses env and formats the settings and error for comparison.
type settingsReader func(env map[string]string) string

// readers is keyed by the values of the table's "Read by" column.
var readers = map[string]settingsReader{
	"allocation": func(env map[string]string) string {
		s, err := allocation.FromEnvironment(func(name string) string { return env[name] })
		return fmt.Sprintf("%+v %v", s, err)
	},
	"charge": func(env map[string]string) string {
		getenv := func(name string) string { return env[name] }
		s, err := chargerun.FromEnvironment(getenv)
		kept, unreadable := retention.FromEnvironment(getenv)
		return fmt.Sprintf("%+v %+v %v", s, kept, errors.Join(err, unreadable))
	},
	"meter": func(env map[string]string) string {
		s, err := metering.FromEnvironment(func(name string) string { return env[name] })
		return fmt.Sprintf("%+v %v", s, err)
	},
}

// TestCollectorVariables checks the "Read by" and "Default" columns of the
// configuration reference. A collector reads a variable if a bogus value changes
// its parsed settings, and a default is right if setting it changes nothing.
func TestCollectorVariables(t *testing.T) {
	inManual(t)
	page := read(t, "reference/configuration.md")
	_, table, found := strings.Cut(page, "\n## Collector variables\n")
	if !found {
		t.Fatal("the page has no table of the collectors' variables")
	}
	table, _, _ = strings.Cut(table, "\n## ")
	required := map[string]string{
		"POSTGRES_CONNECTION_STRING": "host=db", "OPENCOST_CONNECTION_STRING": "http://opencost:9003", "COSTJOB_NAME": "n", "COSTJOB_NAMESPACE": "ns",
		"PROMETHEUS_URL": "http://prometheus:9090",
	}
	with := func(name, value string) map[string]string {
		env := map[string]string{name: value}
		for n, v := range required {
			if n != name {
				env[n] = v
			}
		}
		return env
	}

	code := regexp.MustCompile("`([^`]+)`")
	checked := 0
	for line := range strings.Lines(table) {
		cells := strings.Split(line, "|")
		if len(cells) != 6 || !strings.HasPrefix(strings.TrimSpace(cells[1]), "`") {
			continue
		}
		by, fallback := strings.TrimSpace(cells[2]), code.FindStringSubmatch(cells[3])
		for _, m := range code.FindAllStringSubmatch(cells[1], -1) {
			name := m[1]
			if slices.Contains([]string{"TMPDIR", "GOMEMLIMIT", "LEGACY_REFERENCE_NAMESPACES"}, name) {
				continue // Read by Go or by cmd/provider, not by the parsers.
			}
			checked++
			var readBy []string
			for _, job := range []string{"allocation", "charge", "meter"} {
				if readers[job](with(name, "no-such-value")) != readers[job](required) {
					readBy = append(readBy, job)
				}
				if fallback != nil && readers[job](with(name, fallback[1])) != readers[job](required) {
					t.Errorf("%s: the %s run does not default to %q", name, job, fallback[1])
				}
			}
			got := strings.Join(readBy, ", ")
			if len(readBy) == len(readers) {
				got = "all"
			}
			if diff := cmp.Diff(by, got); diff != "" {
				t.Errorf("%s: readers: -documented, +actual:\n%s", name, diff)
			}
		}
	}
	if checked < 24 {
		t.Errorf("found only %d variables", checked)
	}
}
