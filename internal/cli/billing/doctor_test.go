package billing

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/doctor"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// TestDoctor runs "kubectl finops doctor" after each change to an installation. expect
// lists only the checks whose status changes; all others must keep theirs.
func TestDoctor(t *testing.T) {
	server, db := apitest.NewServer(t), billingtest.Released(t)
	c, kubeconfig := server.Client(t), server.Kubeconfig(t, "admin")
	dsn, now, want := "", billingtest.At("2027-02-01T06"), map[string]doctor.Status{}
	expect := func(changes string, args ...string) {
		t.Helper()
		for change := range strings.FieldsSeq(changes) {
			name, status, _ := strings.Cut(change, "=")
			want[name] = doctor.Status(status)
		}
		args = append([]string{"doctor", "--kubeconfig", kubeconfig, fmt.Sprint("--clock-offset=", now.Sub(testNow))}, args...)
		apitest.Eventually(t, changes, func(context.Context) error {
			out, got := runPlugin(t, dsn, append(args, "-ojson")...), map[string]doctor.Status{}
			for _, check := range decodeJSON[map[string][]doctor.Check](t, out.stdout)["checks"] {
				if got[check.Name] = check.Status; check.Remedy == nil && (check.Status == doctor.Warn || check.Status == doctor.Fail) {
					t.Errorf("%s has no remedy", check.Name)
				}
			}
			wantEqual(t, slices.Contains(slices.Collect(maps.Values(got)), doctor.Fail), out.code == exitFailed)
			if diff := cmp.Diff(want, got); diff != "" {
				return errors.New(diff + out.stdout)
			}
			return nil
		})
	}

	expect("crds=ok webhooks=skipped pricebook=skipped costjobs=skipped custommeters=skipped api=skipped parked=skipped stuck-deletions=skipped cannot-bill=skipped "+
		"isolation=skipped selectors=skipped currencies=skipped sharedcosts=skipped shared-contracts=skipped false-resets=skipped held-usage=skipped "+
		"schema=skipped missing-hours=skipped charge-lag=skipped unclaimed-usage=skipped double-billing=skipped close=skipped", "--as=unprivileged")
	expect("webhooks=warn pricebook=fail costjobs=fail custommeters=ok parked=ok stuck-deletions=ok cannot-bill=ok isolation=ok selectors=ok currencies=ok sharedcosts=ok")

	createNamespaces(t, c, "a")
	createObject(t, c, "PriceBook", "a/prices", euroPrices, "active: true, ready: 'True'")
	for name, jobType := range map[string]string{"a/charges": "SubscriptionChargeCollection", "a/usage": "ResourceCostCollection"} {
		createObject(t, c, "CostJob", name, "interval: 1h, type: "+jobType, "lastSuccessfulExecutionTime: '2027-02-01T05:00:00Z'")
	}
	dsn = db.DSN
	leak := func(reason string, share float64) {
		db.Exec(`UPDATE usage_claims SET unbilled = jsonb_build_array(jsonb_build_object(
			'reason', $1::text, 'quantity', (measured * $2)::text, 'pricebookId', (SELECT max(id) FROM pricebooks))) WHERE measured > 0`, reason, share)
	}
	leak("NoSubscription", 0.2)
	expect("pricebook=ok costjobs=ok schema=ok missing-hours=ok charge-lag=ok unclaimed-usage=ok double-billing=ok close=ok shared-contracts=ok false-resets=ok held-usage=ok")
	createObject(t, c, "Offering", "a/shared", "pricing: {shareIdle: true}", "")
	expect("costjobs=warn")

	leak("NoMeter", 0.2)
	expect("unclaimed-usage=warn")
	leak("BilledTwice", 0.2)
	expect("unclaimed-usage=ok double-billing=warn")

	now = testNow // No collector has run for two days.
	expect("costjobs=fail missing-hours=fail charge-lag=fail")

	// Cause three problems: over half of the usage belongs to no Subscription (unclaimed),
	// a January charge is not final, so the month cannot be invoiced (close), and a
	// Subscription is not charged because its amount is implausible (parked).
	leak("NoSubscription", 0.6)
	db.Charge(db.Subscription(billingtest.Subscription{Namespace: "a", Name: "late"}), billingtest.Charge{Hour: billingtest.At("2027-01-20"), Provisional: true})
	s := createObject(t, c, "Subscription", "a/parked", "offeringRef: {namespace: a, name: o}", conditionYAML(v1alpha1.TypeChargesParked, "True", "ImplausibleCharge", ""))
	expect("unclaimed-usage=warn close=warn parked=fail cannot-bill=warn double-billing=ok")
	noError(t, c.Delete(t.Context(), s))

	// Neither Service exists, so the API server has no address to call.
	noError(t, c.Create(t.Context(), apitest.ShippedWebhooks(t)))
	var service unstructured.Unstructured
	noError(t, yaml.Unmarshal([]byte(`{apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1alpha1.billing.finops.stakater.com},
  spec: {group: billing.finops.stakater.com, version: v1alpha1, groupPriorityMinimum: 1, versionPriority: 1, service: {namespace: a, name: absent}}}`), &service))
	noError(t, c.Create(t.Context(), &service))
	// Version 17 is older than the schema that the plugin needs.
	db.Exec("UPDATE finops_schema_migrations SET version = 17")
	expect("parked=ok cannot-bill=ok webhooks=fail api=fail schema=fail missing-hours=skipped charge-lag=skipped unclaimed-usage=skipped double-billing=skipped close=skipped " +
		"shared-contracts=skipped false-resets=skipped held-usage=skipped")
}
