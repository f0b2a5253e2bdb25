package compat

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/providertest"
)

var previous = flag.String("previous", "", "absolute path of the previous release's binary, whose collectors then also run on the upgraded schema")

// TestUpgrade migrates a database that a released version wrote and bills one more
// hour. Its 2,058 final charges, 484,699,690 micros (millionths of the currency) in
// total, must stay unchanged. The new hour adds five rows that sum to 445,400.
func TestUpgrade(t *testing.T) {
	t.Parallel()
	// The fixture ends at 05:00, with provisional rows for that hour.
	hour := time.Date(2027, 2, 1, 5, 0, 0, 0, time.UTC)
	in := providertest.Install(t, binary(t, "provider"), http.HandlerFunc(serveOnePod))
	tenant := map[string]string{"stakater.com/tenant": "acme"}
	for name, labels := range map[string]map[string]string{"catalogue": nil, "payments": nil, "shop": nil, "acme": tenant, "acme-labs": tenant} {
		in.Create(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: labels}})
	}
	loadFixture(t, in, "testdata/d2246c2")
	succeed := succeeds(t)
	verify := func(rows, micros int) {
		t.Helper()
		out := succeed(in.Run("verify", "--strict"))
		if !regexp.MustCompile(fmt.Sprintf(`\b%d\b.*\b%d\b`, rows, micros)).MatchString(out) {
			t.Errorf("want %d rows and %d micros verified, got:\n%s", rows, micros, out)
		}
	}
	changedCharges := trackRows(t, in, "subscription_charges", "finalized")
	changedAllocations := trackRows(t, in, "provider_allocations", "is_finalized")

	succeed(in.Run("migrate"))
	verify(2058, 484_699_690)

	in.StartController(hour.Add(10 * time.Minute))
	awaitReconcile(t, in, time.Date(2027, 1, 15, 8, 20, 13, 0, time.UTC))
	if *previous != "" {
		old := *in
		old.Binary = *previous
		succeed(old.Collect("allocations-hourly", hour.Add(61*time.Minute)))
		succeed(old.Collect("charges-hourly", hour.Add(61*time.Minute)))
	}
	succeed(in.Collect("allocations-hourly", hour.Add(65*time.Minute)))
	succeed(in.Collect("charges-hourly", hour.Add(65*time.Minute)))

	if changed := slices.Concat(changedCharges(), changedAllocations()); len(changed) > 0 {
		t.Errorf("%d final rows changed or disappeared, such as %s", len(changed), changed[0])
	}
	want := []string{
		"cpuHour 15500",   // 0.5 cores at 0.031
		"networkGb 20000", // 1 GiB at 0.02
		"pvGbHour 1500",   // 10 GiB at 0.00015
		"ramGbHour 8400",  // 2 GiB at 0.0042
		"subscription 400000",
	}
	got := in.Strings("SELECT charge_source || ' ' || amount_micros FROM subscription_charges WHERE finalized AND window_start = $1 ORDER BY 1", hour)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("charges of the first hour after the upgrade: -want, +got:\n%s", diff)
	}
	verify(2058+5, 484_699_690+445_400)

	var warnings corev1.EventList
	must(t, in.Client.List(t.Context(), &warnings, client.MatchingFields{"type": "Warning", "involvedObject.kind": "Subscription"}))
	for _, e := range warnings.Items {
		t.Errorf("unexpected warning on %s: %s: %s", e.InvolvedObject.Name, e.Reason, e.Message)
	}

	if *previous != "" {
		// The next hour must not become final once the Offerings have a custom meter.
		_, err := in.DB.Exec(t.Context(), `INSERT INTO offerings (cluster_id, uid, namespace, name, generation, content_hash, spec, valid_from)
			SELECT DISTINCT ON (uid) cluster_id, uid, namespace, name, generation, 'custom', jsonb_set(spec, '{pricing,customMeters}', '[{"name": "disk"}]'),
				valid_from + '1s' FROM offerings ORDER BY uid, id DESC`)
		must(t, err)
		old := *in
		old.Binary = *previous
		if out, err := old.Collect("charges-hourly", hour.Add(125*time.Minute)); err == nil || !strings.Contains(out+err.Error(), "too old for the terms") {
			t.Errorf("the previous charge collector was not refused: %v\n%s", err, out)
		}
		verify(2058+5, 484_699_690+445_400)
	}

	t.Run("DetectsChangedCharge", func(t *testing.T) {
		_, err := in.DB.Exec(t.Context(), `ALTER TABLE subscription_charges_2027_02 DISABLE TRIGGER USER;
			UPDATE subscription_charges SET amount_micros = amount_micros + 1 WHERE amount_micros = 300000000`)
		must(t, err)
		if changed := changedCharges(); len(changed) != 1 {
			t.Errorf("want 1 changed row, got %q", changed)
		}
		if out, err := in.Run("verify"); err == nil {
			t.Errorf("verify passed:\n%s", out)
		}
	})
}

// awaitReconcile waits until the controller has reconciled the Subscription. An
// up-to-date object causes no write, so it adds a label and waits for that to
// reach the database.
func awaitReconcile(t *testing.T, in *providertest.Installation, activatedAt time.Time) {
	t.Helper()
	var s v1alpha1.Subscription
	must(t, in.Client.Get(t.Context(), client.ObjectKey{Namespace: "acme", Name: "acme-platform"}, &s))
	patch := client.MergeFrom(s.DeepCopy())
	s.Labels = map[string]string{"upgraded": "true"}
	must(t, in.Client.Patch(t.Context(), &s, patch))
	apitest.Eventually(t, "a labelled version that is still active", func(ctx context.Context) error {
		return in.DB.QueryRow(ctx, `SELECT name FROM subscriptions
			WHERE labels ? 'upgraded' AND activated_at = $1 AND deactivated_at IS NULL`, activatedAt).Scan(new(string))
	})
}

// trackRows copies the matching rows of a table. The returned function lists
// those that have changed or disappeared since, ignoring added columns.
func trackRows(t *testing.T, in *providertest.Installation, table, condition string) func() []string {
	t.Helper()
	columns := in.Strings("SELECT quote_ident(attname) FROM pg_attribute WHERE attrelid = $1::regclass AND attnum > 0", table)
	query := fmt.Sprintf("SELECT ROW(%s)::text FROM %s WHERE %s", strings.Join(columns, ", "), table, condition)
	before := in.Strings(query)
	if len(before) == 0 {
		t.Fatalf("the fixture has no final rows in %s", table)
	}
	return func() []string { return in.Strings("SELECT unnest($1::text[]) EXCEPT "+query, before) }
}

// serveOnePod reports the same pod for every hour. That contradicts the final
// hours of the fixture, so a collector that rewrote them would be detected.
func serveOnePod(w http.ResponseWriter, r *http.Request) {
	from, to, _ := strings.Cut(r.URL.Query().Get("window"), ",")
	fmt.Fprintf(w, `{"code":200,"data":[{"payments/db-0/db":{"name":"payments/db-0/db",
		"properties":{"namespace":"payments","pod":"db-0","container":"db","controller":"db","controllerKind":"statefulset"},
		"window":{"start":%[1]q,"end":%[2]q},"start":%[1]q,"end":%[2]q,"minutes":60,"cpuCoreUsageAverage":0.5,
		"ramByteUsageAverage":2147483648,"pvByteHours":10737418240,"networkTransferBytes":1073741824}}]}`, from, to)
}
