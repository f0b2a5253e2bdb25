package allocation

import (
	"encoding/json"
	"fmt"
	"math/big"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
)

const listCosts = `SELECT concat_ws(' ', extract(hour FROM hour AT TIME ZONE 'UTC'), whole, currency, kind, namespace, amount)
	FROM allocation_costs, unnest(namespaces, amounts_micros) AS c (namespace, amount) ORDER BY hour, kind, namespace`

// TestRecordedCosts compares the stored costs with a recorded response, added up independently.
func TestRecordedCosts(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(recorded, "hour10-ns-pod-container.json"))
	if err != nil {
		t.Fatal(err)
	}
	var answer struct {
		Data []map[string]map[string]json.RawMessage `json:"data"`
	}
	if err := json.Unmarshal(text, &answer); err != nil {
		t.Fatal(err)
	}
	n := int(time.Date(2026, 11, 29, 10, 0, 0, 0, time.UTC).Sub(at(0)) / time.Hour)
	w := newFixture(t)
	w.settings.Limits.LookbackHours = 1
	w.opencost.respond(n, func(rw http.ResponseWriter, _ *http.Request) { _, _ = rw.Write(text) })
	w.collect(n + 1)

	for field, kinds := range map[string]string{
		"cpuCost": "cpuHour", "gpuCost": "gpuHour", "ramCost": "ramGbHour", "pvCost": "pvGbHour", "networkCost": "networkGb",
		"loadBalancerCost": "loadBalancer", "totalCost": "%",
	} {
		for _, namespace := range []string{"__unmounted__", "batch", "ml", "monitoring", "payments", "shop"} {
			want := new(big.Rat)
			for name, item := range answer.Data[0] {
				if cost, _ := new(big.Rat).SetString(string(item[field])); strings.HasPrefix(name, namespace+"/") {
					want.Add(want, cost.Mul(cost, big.NewRat(1e6, 1)))
				}
			}
			got := w.list(fmt.Sprintf(`SELECT coalesce(sum(amount), 0)::text FROM allocation_costs, unnest(namespaces, amounts_micros) AS c (namespace, amount)
				WHERE whole AND currency = 'EUR' AND kind LIKE '%s' AND namespace = '%s'`, kinds, namespace))
			if got[0] != want.RatString() {
				t.Errorf("%s of %s: got %s micros, want %s", field, namespace, got[0], want.RatString())
			}
		}
	}
}

// respondCosts gives hour n a workload in the namespace shop for each list of JSON members.
func (w *fixture) respondCosts(n int, costs ...string) {
	workloads := make([]string, len(costs))
	for i := range costs {
		workloads[i] = fmt.Sprintf("shop/web-%d/app web 1", i)
	}
	body := document(at(n), workloads...)
	for _, members := range costs {
		body = strings.Replace(body, `"minutes":60,"cpuCoreUsage`, `"minutes":60,`+members+`,"cpuCoreUsage`, 1)
	}
	w.opencost.respond(n, func(rw http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(rw, body) })
}

func TestCosts(t *testing.T) {
	const one = `"cpuCost":1,"totalCost":1`
	w := newFixture(t)
	w.settings.Limits.LookbackHours = 5
	w.respondCosts(5, `"cpuCost":0.1,"cpuCostAdjustment":-0.03,"sharedCost":2,"natGatewayCost":7e-05,"totalCost":2.07007`, `"cpuCost":0.2,"totalCost":0.2`)
	w.respondCosts(6, one, `"cpuCost":"NaN","totalCost":1`)
	w.respondCosts(7, `"cpuCost":null,"totalCost":null`)
	w.respondCosts(8, `"cpuCost":1,"ramCost":1e12,"totalCost":1000000000001`)
	w.respondCosts(9, one)
	w.respondCosts(10, one)
	w.collect(10)
	want := []string{
		"5 t EUR cpuHour shop 270000", "5 t EUR otherCost shop 2000070", "6 f EUR cpuHour shop 1000000", "8 f EUR cpuHour shop 1000000",
		"9 t EUR cpuHour shop 1000000", "10 f EUR cpuHour shop 1000000",
	}
	if diff := cmp.Diff(want, w.list(listCosts)); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}

	const versions = "SELECT DISTINCT concat_ws(' ', hour, xmin, xmax) FROM allocation_costs ORDER BY 1"
	before := w.list(versions)
	w.collect(10)
	if diff := cmp.Diff(before, w.list(versions)); diff != "" {
		t.Errorf("a replay wrote or locked rows:\n%s", diff)
	}

	// OpenCost's prices change. Only the hour that is not final follows.
	w.respondCosts(5, `"cpuCost":9,"totalCost":9`, `"cpuCost":9,"totalCost":9`)
	w.respondCosts(10, `"ramCost":3,"totalCost":3`)
	w.settings.Limits.LookbackHours = 6
	w.collect(11)
	want[len(want)-1] = "10 t EUR ramGbHour shop 3000000"
	if diff := cmp.Diff(want, w.list(listCosts)); diff != "" {
		t.Errorf("after a change of prices: -want, +got:\n%s", diff)
	}
}

// OpenCost computes every hour with the rate of 0.062, which is due from hour 10 on.
func TestCostsOfScheduledRates(t *testing.T) {
	book := priceBook("finops", "tariff", true)
	book.Status.ActivePricing = map[string]string{"CPU": "0.062", "RAM": "0", "GPU": "0"}
	book.Spec.Scheduled = []v1alpha1.ScheduledRates{{From: metav1.NewTime(at(10)), Rates: &v1alpha1.ScheduledPriceRates{CPUHour: "0.062"}}}
	w := newFixture(t, book)
	w.settings.Limits.LookbackHours = 2
	w.respondCosts(9, `"cpuCost":3,"totalCost":3`)
	w.respondCosts(10, `"cpuCost":3,"totalCost":3`)
	w.collect(11)
	if diff := cmp.Diff([]string{"9 t EUR cpuHour shop 1500000", "10 t EUR cpuHour shop 3000000"}, w.list(listCosts)); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestCostsAtOwnPrices(t *testing.T) {
	book := priceBook("finops", "tariff", true)
	book.Status.Conditions = append(book.Status.Conditions, metav1.Condition{Type: objects.TypePricingMounted, Status: metav1.ConditionFalse})
	w := newFixture(t, book)
	w.respondCosts(9, `"cpuCost":3,"totalCost":3`)
	w.collect(10)
	if diff := cmp.Diff([]string{"true"}, w.list("SELECT DISTINCT own_prices::text FROM allocation_costs")); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
