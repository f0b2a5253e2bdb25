package chargerun_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"

	"github.com/go-logr/logr"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
	"github.com/provider-finops/provider-finops/internal/testkit/memtest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// If collectorVariable is set to a DSN, the test binary performs one run instead of
// the tests, so that the run's memory can be measured in isolation.
const (
	collectorVariable = "FINOPS_TEST_COLLECTOR_DSN"
	sizeVariable      = "FINOPS_TEST_COLLECTOR_SIZE"
	sourcesVariable   = "FINOPS_TEST_COLLECTOR_SOURCES"

	// syntheticHour is one day after the activation of the synthetic Subscriptions.
	syntheticHour = "2026-03-06T00:00:00Z"
)

// newMeteredAPI serves Subscriptions with a fee, two meters, one matching usage source
// and extraSources that match nothing.
func newMeteredAPI(size, extraSources int) *syntheticAPI {
	c := &syntheticAPI{size: size, generate: func(n int) v1alpha1.Subscription {
		sources := []v1alpha1.UsageSource{{Namespace: fmt.Sprintf("ns-%d", n)}}
		for i := range extraSources {
			name := fmt.Sprintf("%s-%d-%d", strings.Repeat("x", 100), n, i)
			sources = append(sources, v1alpha1.UsageSource{ResourceType: "Deployment", Name: name, Namespace: name})
		}
		return syntheticSubscription(n, "both", at("2026-03-05T00:00:00Z"), sources...)
	}}
	c.addOffering("both", withMeters(fee(v1alpha1.TickAlignmentHourBoundary, "1", 1000), v1alpha1.MeterCPUHour, v1alpha1.MeterRAMGbHour))
	return c
}

// subprocessMain performs one run.
func subprocessMain(dsn string) error {
	size, err := strconv.Atoi(os.Getenv(sizeVariable))
	if err != nil {
		return err
	}
	extraSources, err := strconv.Atoi(os.Getenv(sourcesVariable))
	if err != nil {
		return err
	}
	settings := syntheticSettings(dsn)
	settings.Schedule.Scheduled = syntheticHour
	debug.SetGCPercent(30) // Same as the provider binary uses for jobs.
	return chargerun.Run(context.Background(), settings, chargerun.Dependencies{
		Client: newMeteredAPI(size, extraSources).client(), Clock: clocktesting.NewFakePassiveClock(at(settings.Schedule.Scheduled)), Log: logr.Discard(),
	})
}

// runSubprocess runs subprocessMain in a new process and returns its peak anonymous memory in KiB.
func runSubprocess(t testing.TB, dsn string, size, extraSources int) int64 {
	t.Helper()
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), collectorVariable+"="+dsn, sizeVariable+"="+strconv.Itoa(size), sourcesVariable+"="+strconv.Itoa(extraSources))
	out, peak, err := memtest.CombinedOutput(cmd)
	if err != nil {
		t.Fatalf("cannot run a collector: %v\n%s", err, out)
	}
	return peak.Anonymous >> 10
}

// TestConformanceMemory bounds the memory needed to charge 3,000 Subscriptions for a day, in both
// the first run and a replay.
func TestConformanceMemory(t *testing.T) {
	const (
		size   = 3_000
		maxKiB = 24 << 10
	)
	db := pgtest.Database(t)
	seedAllocations(t, db, size, at("2026-03-05T00:00:00Z"), 24)
	seedMirror(t, db, size)

	idle := runSubprocess(t, db.DSN, 0, 0)
	first := runSubprocess(t, db.DSN, size, 0)
	again := runSubprocess(t, db.DSN, size, 0)
	var rows int
	if err := db.Pool.QueryRow(t.Context(), "SELECT count(*) FROM subscription_charges").Scan(&rows); err != nil {
		t.Fatal(err)
	}
	t.Logf("%d rows: peak %d KiB, again %d KiB; without Subscriptions %d KiB", rows, first, again, idle)
	if want := size * (25 + 2*24); rows != want {
		t.Errorf("rows for 25 hours of fee and 24 hours of two meters: want %d, got %d", want, rows)
	}
	if first-idle > maxKiB || again-idle > maxKiB {
		t.Errorf("peak anonymous memory above an idle run (%d KiB): want at most %d KiB, got %d (first run) and %d (replay)", idle, maxKiB, first-idle, again-idle)
	}
}

// TestConformanceMemoryOfSources checks that a run holds only one page of usage sources. It
// charges 500 Subscriptions with 300 sources of 200 bytes each, 30 MB in total.
func TestConformanceMemoryOfSources(t *testing.T) {
	const (
		size, extraSources = 500, 300
		maxKiB             = 20 << 10
	)
	db := pgtest.Database(t)
	seedAllocations(t, db, size, at("2026-03-05T00:00:00Z"), 1)

	few := runSubprocess(t, db.DSN, size, 0)
	many := runSubprocess(t, db.DSN, size, extraSources) // The new sources add a version to each Subscription.
	again := runSubprocess(t, db.DSN, size, extraSources)
	t.Logf("%d sources each: peak %d KiB, again %d KiB; with one %d KiB", 1+extraSources, many, again, few)
	var versions, rows int
	if err := db.Pool.QueryRow(t.Context(), "SELECT (SELECT count(*) FROM subscriptions), (SELECT count(*) FROM subscription_charges)").Scan(&versions, &rows); err != nil {
		t.Fatal(err)
	}
	if wantVersions, want := 2*size, size*(25+2); versions != wantVersions || rows != want {
		t.Errorf("versions and charge rows: want %d and %d, got %d and %d", wantVersions, want, versions, rows)
	}
	if many-few > maxKiB || again-few > maxKiB {
		t.Errorf("peak anonymous memory above a run with one source each (%d KiB): want at most %d KiB, got %d (first run) and %d (replay)", few, maxKiB, many-few, again-few)
	}
}

// seedMirror stores a version of each synthetic Subscription, as the controller would.
func seedMirror(t testing.TB, db pgtest.DB, size int) {
	t.Helper()
	_, err := db.Pool.Exec(t.Context(), `
		INSERT INTO subscriptions (cluster_id, namespace, name, uid, generation, content_hash, valid_from, offering_namespace,
		       offering_name, spec)
		SELECT 'synthetic', 'synthetic', 'sub-' || n, ('00000000-0000-4000-8000-' || lpad(n::text, 12, '0'))::uuid, 1, 'seeded',
		       '2026-03-05T00:00:00Z', 'catalogue', 'both', '{}'
		  FROM generate_series(0, $1::int - 1) AS n`, size)
	if err != nil {
		t.Fatal(err)
	}
}
