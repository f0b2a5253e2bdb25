package pricebook

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// document is the exact pricing document for the default test PriceBook.
const document = `{
  "CPU": "0.025",
  "GPU": "0",
  "RAM": "0.0035",
  "customPricesEnabled": "true",
  "description": "Pricebook from: tariff-a",
  "internetNetworkEgress": "0",
  "provider": "custom",
  "regionNetworkEgress": "0",
  "spotCPU": "0",
  "spotRAM": "0",
  "storage": "0",
  "zoneNetworkEgress": "0"
}
`

var rolledOut = map[string]string{"kept": "yes", "finops.stakater.com/restartedAt": restartedAt}

// TestPush checks the ConfigMap, the restart and the status after a push.
func TestPush(t *testing.T) {
	env := newTestEnv(t)
	env.createDeployment(t)
	r := env.manualReconciler(t)
	book := env.createBook(t, env.nsA, "tariff-a", nil)
	apitest.Converge(t, r, book, env.writes, env.hasStatus(book, winner))

	cm := env.configMap(t)
	if diff := cmp.Diff(map[string]string{"default.json": document}, cm.Data); diff != "" {
		t.Errorf("data: -want, +got:\n%s", diff)
	}
	if len(cm.Annotations) > 0 {
		t.Errorf("want no restart to be pending, got %v", cm.Annotations)
	}
	if diff := cmp.Diff(rolledOut, env.podAnnotations(t)); diff != "" {
		t.Errorf("pod template: -want, +got:\n%s", diff)
	}
	want := map[string]string{
		"CPU": "0.025", "GPU": "0", "RAM": "0.0035", "description": "Pricebook from: tariff-a", "internetNetworkEgress": "0", "provider": "custom",
		"regionNetworkEgress": "0", "spotCPU": "0", "spotRAM": "0", "storage": "0", "zoneNetworkEgress": "0", "customPricesEnabled": "true",
	}
	if diff := cmp.Diff(want, book.Status.ActivePricing); diff != "" {
		t.Errorf("activePricing: -want, +got:\n%s", diff)
	}
	env.waitForEvent(t, book, "OpenCostRestarted")
	apitest.AssertNoWrites(t, r, book, env.writes)

	// A rate change must preserve foreign keys and labels in the ConfigMap.
	cm.Data["other.json"] = "{}"
	cm.Labels = map[string]string{"theirs": ""}
	if err := env.c.Update(t.Context(), cm); err != nil {
		t.Fatal(err)
	}
	env.advanceClock(time.Minute)
	env.edit(t, book, func(p *v1alpha1.PriceBook) { p.Spec.Rates.CPUHour = "1.80" })
	apitest.Converge(t, r, book, env.writes, env.hasStatus(book, winner))
	cm = env.configMap(t)
	wantData := map[string]string{"default.json": strings.Replace(document, "0.025", "1.80", 1), "other.json": "{}"}
	if diff := cmp.Diff(wantData, cm.Data); diff != "" {
		t.Errorf("data after the edit: -want, +got:\n%s", diff)
	}
	if _, ok := cm.Labels["theirs"]; !ok {
		t.Error("the foreign label was removed")
	}
}

// TestSameDocument checks that a reformatted but equivalent document causes
// neither a write nor a restart.
func TestSameDocument(t *testing.T) {
	env := newTestEnv(t)
	r := env.manualReconciler(t)
	env.createDeployment(t)
	book := env.createBook(t, env.nsA, "tariff-a", nil)
	apitest.Converge(t, r, book, env.writes, env.hasStatus(book, winner))

	cm := env.configMap(t)
	cm.Data["default.json"] = strings.ReplaceAll(strings.ReplaceAll(document, "\n", ""), "  ", "")
	if err := env.c.Update(t.Context(), cm); err != nil {
		t.Fatal(err)
	}
	apitest.AssertNoWrites(t, r, book, env.writes)
}

// Earlier releases wrote no customPricesEnabled. An upgrade adds it, with one restart.
func TestDocumentOfAnEarlierRelease(t *testing.T) {
	env := newTestEnv(t)
	r := env.manualReconciler(t)
	env.createDeployment(t)
	book := env.createBook(t, env.nsA, "tariff-a", nil)
	apitest.Converge(t, r, book, env.writes, env.hasStatus(book, winner))

	cm := env.configMap(t)
	cm.Data["default.json"] = strings.Replace(document, `"customPricesEnabled": "true",`, "", 1)
	if err := env.c.Update(t.Context(), cm); err != nil {
		t.Fatal(err)
	}
	env.advanceClock(time.Minute)
	apitest.Converge(t, r, book, env.writes, env.hasStatus(book, winner))
	if got := env.configMap(t).Data["default.json"]; got != document || cmp.Equal(rolledOut, env.podAnnotations(t)) {
		t.Errorf("want the current document and a restart, got %s and %v", got, env.podAnnotations(t))
	}
	apitest.AssertNoWrites(t, r, book, env.writes)
}

// TestFailedRestart checks that a failed restart is reported and retried.
func TestFailedRestart(t *testing.T) {
	env := newTestEnv(t)
	r := env.manualReconciler(t)
	book := env.createBook(t, env.nsA, "tariff-a", nil)
	failed := winner
	failed.Synced, failed.Priced, failed.ActiveMessage = "False", false, messageRestartDue

	apitest.Eventually(t, "the failure", func(ctx context.Context) error {
		if _, err := r.Reconcile(ctx, requestFor(book)); err != nil {
			return err
		}
		return env.hasStatus(book, failed)(ctx)
	})
	wantMessage := fmt.Sprintf(`cannot restart OpenCost, Deployment "%s/opencost": deployments.apps "opencost" not found`, env.opencost.Namespace)
	if got := message(book, v1alpha1.TypeSynced); !strings.HasSuffix(got, wantMessage) {
		t.Errorf("want a message that ends in %q, got %q", wantMessage, got)
	}
	env.waitForEvent(t, book, "OpenCostRestartFailed")
	cm := env.configMap(t)
	if cm.Data["default.json"] != document {
		t.Errorf("want the document to be stored, got %q", cm.Data["default.json"])
	}
	if len(cm.Annotations["finops.stakater.com/restart-pending"]) != 64 {
		t.Errorf("want the hash of the document to be pending, got %v", cm.Annotations)
	}

	env.createDeployment(t)
	apitest.Converge(t, r, book, env.writes, env.hasStatus(book, winner))
	if diff := cmp.Diff(rolledOut, env.podAnnotations(t)); diff != "" {
		t.Errorf("pod template: -want, +got:\n%s", diff)
	}
	if cm := env.configMap(t); len(cm.Annotations) > 0 {
		t.Errorf("want no restart to be pending any more, got %v", cm.Annotations)
	}
	apitest.AssertNoWrites(t, r, book, env.writes)
}

// TestNotPushed edits the active PriceBook so that it cannot be pushed. The
// previous document must remain.
func TestNotPushed(t *testing.T) {
	unready := statusSummary{Active: true, ActiveReason: "Activated", ActiveMessage: messageUnready, Ready: "False", ReadyReason: "PricebookParseFailed", Synced: "True"}
	percent := statusSummary{Active: true, ActiveReason: "Activated", ActiveMessage: "valuationMode percent is not rendered", Ready: "True", ReadyReason: "ValidationSucceeded", Synced: "True"}

	cases := map[string]struct {
		reason  string
		edit    func(*v1alpha1.PriceBook)
		want    statusSummary
		message string
	}{
		"RateTooLarge": {
			reason:  "A rate that overflows makes the PriceBook not ready, but it stays active.",
			edit:    func(p *v1alpha1.PriceBook) { p.Spec.Rates.GPUHour = "9223372036854.775808" },
			want:    unready,
			message: `rate "gpuHour" ("9223372036854.775808"): larger than 9223372036854.775807`,
		},
		"NoRates": {
			reason:  "Currency mode requires rates.",
			edit:    func(p *v1alpha1.PriceBook) { p.Spec.Rates = nil },
			want:    unready,
			message: "rates must be set when valuationMode is currency",
		},
		"Percent": {
			reason:  "Percent weights are not pushed.",
			edit:    func(p *v1alpha1.PriceBook) { p.Spec.ValuationMode = v1alpha1.ValuationModePercent },
			want:    percent,
			message: "the rates are valid",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			env := newTestEnv(t)
			env.createDeployment(t)
			r := env.manualReconciler(t)
			book := env.createBook(t, env.nsA, "tariff-a", nil)
			apitest.Converge(t, r, book, env.writes, env.hasStatus(book, winner))
			before := env.configMap(t)

			env.edit(t, book, tc.edit)
			apitest.Converge(t, r, book, env.writes, env.hasStatus(book, tc.want))
			if got := message(book, v1alpha1.TypeReady); got != tc.message {
				t.Errorf("\n%s\nmessage of Ready: want %q, got %q", tc.reason, tc.message, got)
			}
			if after := env.configMap(t); after.ResourceVersion != before.ResourceVersion {
				t.Errorf("\n%s\nthe document was written: %v", tc.reason, after.Data)
			}
			if tc.want.Ready == "False" {
				env.waitForEvent(t, book, "ParseFailed")
			}
			apitest.AssertNoWrites(t, r, book, env.writes)
		})
	}
}

// TestValidation covers a rate that rounds to zero and an empty rates block.
func TestValidation(t *testing.T) {
	env := newTestEnv(t)
	env.createDeployment(t)
	r := env.manualReconciler(t)
	book := env.createBook(t, env.nsA, "tariff-a", func(p *v1alpha1.PriceBook) { p.Spec.Rates.PVGbHour = "0.0000004" })
	apitest.Converge(t, r, book, env.writes, env.hasStatus(book, winner))
	want := `rate "pvGbHour" ("0.0000004") rounded to 0 micros`
	if got := message(book, v1alpha1.TypeReady); got != want {
		t.Errorf("Ready message: want %q, got %q", want, got)
	}

	env.advanceClock(time.Minute)
	env.edit(t, book, func(p *v1alpha1.PriceBook) { p.Spec.Rates = &v1alpha1.PriceRates{} })
	apitest.Converge(t, r, book, env.writes, env.hasStatus(book, winner))
	if got := book.Status.ActivePricing["CPU"]; got != "0" {
		t.Errorf("want an empty block to price everything at zero, got %q", got)
	}
}

// TestRestoresPricingDocument checks that a deleted or edited ConfigMap is
// restored without waiting for a resync.
func TestRestoresPricingDocument(t *testing.T) {
	env := newTestEnv(t)
	env.createDeployment(t)
	env.startController(t)
	env.await(t, env.createBook(t, env.nsA, "tariff-a", nil), winner)
	if err := env.c.Delete(t.Context(), env.configMap(t)); err != nil {
		t.Fatal(err)
	}
	apitest.Eventually(t, "the recreated document", func(ctx context.Context) error {
		cm := env.configMapOrNil(ctx)
		if cm == nil || cm.Data["default.json"] != document {
			return fmt.Errorf("not yet")
		}
		return nil
	})

	apitest.Eventually(t, "an edit", func(ctx context.Context) error {
		cm := env.configMapOrNil(ctx)
		if cm == nil {
			return fmt.Errorf("the ConfigMap does not exist")
		}
		cm.Data["default.json"] = "{}"
		return env.c.Update(ctx, cm)
	})
	apitest.Eventually(t, "the reverted document", func(ctx context.Context) error {
		if cm := env.configMapOrNil(ctx); cm == nil || cm.Data["default.json"] != document {
			return fmt.Errorf("not yet")
		}
		return nil
	})
}
