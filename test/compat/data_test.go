package compat

import (
	"net/http"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/providertest"
)

// recordedAt is the time of the last collection in a record, and of its reports.
var recordedAt = time.Date(2027, 2, 1, 3, 10, 0, 0, time.UTC)

// firstWithReports is the only record with reports that lacks contents.txtar and closing.txtar.
const firstWithReports = "testdata/c9f3c12"

// TestReleasedData upgrades the installations that releases recorded. With -record, it
// first records that of the source tree.
func TestReleasedData(t *testing.T) {
	t.Parallel()
	if *record != "" && !t.Run("Record", recordData) {
		return
	}
	for _, input := range glob(t, "testdata/*/input") {
		dir := filepath.Dir(input)
		t.Run(filepath.Base(dir), func(t *testing.T) {
			in := providertest.Install(t, binary(t, "provider"), http.HandlerFunc(serveOnePod))
			t.Run("Billing", func(t *testing.T) { upgradeBilling(t, in, dir) })
			if has(dir, "input/catalog.yaml") {
				t.Run("Catalog", func(t *testing.T) { upgradeCatalog(t, in, dir) })
			}
		})
	}
}

// upgradeBilling migrates a database with a closed month and bills one more hour.
func upgradeBilling(t *testing.T, in *providertest.Installation, dir string) {
	loadFixture(t, in, dir)
	if dir != firstWithReports {
		t.Run("Contents", func(t *testing.T) { checkContents(t, in, dir) })
		t.Run("Closing", func(t *testing.T) {
			newReporter(t, withRestoredDatabase(t, *in, dir), dir).check(t, "closing.txtar", fieldsOf, valuesOfWrite)
		})
	}
	var platform v1alpha1.Subscription
	must(t, in.Client.Get(t.Context(), client.ObjectKey{Namespace: "acme", Name: "acme-platform"}, &platform))
	changedCharges := trackRows(t, in, "subscription_charges", "finalized")
	changedAllocations := trackRows(t, in, "provider_allocations", "is_finalized")
	changedAdjustments := trackRows(t, in, "adjustments", "true")
	succeed := succeeds(t)

	succeed(in.Run("migrate"))
	succeed(in.Run("verify", "--strict"))
	addFleetServer(t, in)
	r := newReporter(t, in, dir)
	t.Run("OpenMonth", func(t *testing.T) { r.check(t, "open.txtar", fieldsOf, valuesOf) })
	t.Run("Fields", func(t *testing.T) { r.check(t, "fields.txtar", fieldsOf) })

	stop := in.StartController(recordedAt.Add(5 * time.Minute))
	awaitReconcile(t, in, platform.Status.ActivatedAt.Time)
	collect(t, in, recordedAt.Add(time.Hour))
	stop()
	if len(in.Strings("SELECT charge_source FROM subscription_charges WHERE finalized AND window_start = $1", recordedAt.Truncate(time.Hour))) == 0 {
		t.Error("the charge run did not finalize the first hour after the upgrade")
	}
	if changed := slices.Concat(changedCharges(), changedAllocations(), changedAdjustments()); len(changed) > 0 {
		t.Errorf("%d final rows changed or disappeared, such as %s", len(changed), changed[0])
	}
	succeed(in.Run("verify", "--strict"))
	t.Run("ClosedMonth", func(t *testing.T) { r.check(t, "closed.txtar", valuesOf) })
	t.Run("Statements", func(t *testing.T) {
		for _, diff := range r.changedBytes(t, "statements.txtar") {
			t.Error(diff)
		}
	})

	t.Run("DetectsChangedStatement", func(t *testing.T) {
		_, err := in.DB.Exec(t.Context(), `ALTER TABLE statement_lines DISABLE TRIGGER USER;
			UPDATE statement_lines SET exact_micros = exact_micros + 1 WHERE kind = 'idle'`)
		must(t, err)
		if len(r.changedBytes(t, "statements.txtar")) == 0 {
			t.Error("no statement differs")
		}
		if out, err := in.Run("verify"); err == nil {
			t.Errorf("verify passed:\n%s", out)
		}
	})
}

func collect(t *testing.T, in *providertest.Installation, now time.Time) {
	t.Helper()
	succeeds(t)(in.Collect("allocations-hourly", now))
	succeeds(t)(in.Collect("charges-hourly", now))
}
