package api

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

func TestTenantsLearnOnlyOfTheirMeters(t *testing.T) {
	db, hour := billingtest.New(t), billingtest.At("2027-01")
	storage := meter.Custom{Name: "storage", Title: "<b>Block</b> storage", Unit: "GiB-Hours", Kind: meter.Gauge}
	hidden := meter.Custom{Name: "hidden", Unit: "Seat-Hours", Kind: meter.Declared}
	for namespace, m := range map[string]meter.Custom{"acme": storage, "labs": hidden} {
		db.CustomMeter(m, hour)
		s := db.Subscription(billingtest.Subscription{Namespace: namespace, Name: "web", Offering: "catalogue/" + namespace, CustomMeters: []string{string(m.Name)}})
		db.Charge(s, billingtest.Charge{Hour: hour, Meter: string(m.Name.WithClass("large")), Micros: 1e6, ExactPrice: "1000000"})
	}
	if _, err := statements.Close(t.Context(), db.Store, statements.CloseRequest{Month: bill.MonthNamed("2027-01"), Now: testNow, Allow: statements.Waivable}); err != nil {
		t.Fatal(err)
	}

	const explain = "namespaces/acme/explanations?period=2027-01&subscription=acme/web"
	for path, want := range map[string][]meter.Custom{
		"bills?period=2027-01&by=meter":                       {hidden, storage},
		"bills?period=2027-01&by=namespace":                   nil,
		"namespaces/acme/bills?period=2027-01&by=meter,class": {storage},
		"namespaces/acme/bills?compare=2027-01":               {storage},
		"namespaces/acme/statements":                          {storage},
		explain:                                               {storage},
		explain + "&meter=storage":                            {storage},
		explain + "&meter=storage/large":                      {storage},
	} {
		w := call(t.Context(), handlerOf(db.Store), http.MethodGet, path)
		var got meterDescriptions
		if err := json.Unmarshal(w.Body.Bytes(), &got); err != nil || w.Code != http.StatusOK {
			t.Fatalf("%s: %d %s: %v", path, w.Code, w.Body, err)
		}
		if diff := cmp.Diff(want, got.CustomMeters); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", path, diff)
		}
	}

	existing, absent := call(t.Context(), handlerOf(db.Store), http.MethodGet, explain+"&meter=hidden"), call(t.Context(), handlerOf(db.Store), http.MethodGet, explain+"&meter=absent")
	if body := absent.Body.String(); absent.Code != http.StatusBadRequest || !strings.Contains(body, "networkGb storage]") ||
		body != strings.ReplaceAll(existing.Body.String(), "hidden", "absent") {
		t.Errorf("want the same 400 for another tenant's meter and for none, got:\n%s%s", existing.Body, body)
	}
}
