package chargerun_test

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/retention"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/billing/whatif"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// The last two hours of January 2027, and the run that finalizes them.
const (
	firstPooledHour = "2027-01-31T22:00:00Z"
	lastPooledHour  = "2027-01-31T23:00:00Z"
	afterJanuary    = "2027-02-01T00:00:00Z"
)

var january = bill.MonthNamed("2027-01")

// A poolScenario has two tenants, whose Subscriptions red and blue pay 1 EUR per core-hour.
type poolScenario struct {
	*scenario

	data  billingtest.MeterData
	store *store.Store
	book  int64
}

func newPoolScenario(t *testing.T) *poolScenario {
	t.Helper()
	s, data := newMeterScenario(t)
	p := &poolScenario{scenario: s, data: data, store: s.billingStore(nil), book: s.storeRates("EUR", 1_000_000)}
	s.createActivePriceBook()
	p.subscribe("red", "red", firstPooledHour, v1alpha1.MeterCPUHour)
	p.subscribe("blue", "blue", firstPooledHour, v1alpha1.MeterCPUHour)
	return p
}

// subscribe creates a Subscription, in a namespace of its own, to the usage of another.
func (p *poolScenario) subscribe(name, source, activated string, meters ...v1alpha1.MeterName) {
	p.Helper()
	own := p.namespace
	p.namespace = apitest.Namespace(p.T, p.api)
	p.createOffering("plan", withMeters(v1alpha1.OfferingSpec{}, meters...))
	p.createSubscription(name, "plan", activated, v1alpha1.UsageSource{Namespace: source})
	p.namespace = own
}

// pool stores a version of the SharedCost system. spec has further members of its JSON.
func (p *poolScenario) pool(spec string, namespaces ...string) {
	p.Helper()
	text := fmt.Sprintf(`{%s "namespaces": {}, "selected": [{"name": "%s"}]}`, spec, strings.Join(namespaces, `"}, {"name": "`))
	object := postgres.ClusterObject{UID: "00000000-0000-4000-8000-000000000001", Name: "system", Generation: 1, CreatedAt: january.Start(), Spec: []byte(text)}
	_, err := postgres.SharedCosts.Store(p.Context(), p.db.Pool, p.cluster, january.Start(), object, false)
	p.must(err)
}

// use stores an hour in which red uses 14 cores, blue 18, monitoring 9 and logging 1.
func (p *poolScenario) use(hourText string, state collection.State) {
	p.Helper()
	h := at(hourText)
	_, err := postgres.EnsureMonths(p.Context(), p.db.Pool, h, h)
	p.must(err)
	p.exec("DELETE FROM provider_allocations WHERE hour = $1", h)
	p.exec(`INSERT INTO provider_allocations (cluster_id, aggregation, hour, namespace, name, pod, controller, controller_kind,
			alloc_start, alloc_end, collected_at, is_finalized, cpu_core_usage_avg, pricebook_id, currency)
		SELECT $1, $2, $3, namespace, 'api', 'api', 'api', 'deployment', $3, $3::timestamptz + '1h', $3::timestamptz + '1h', $4, cores, $5, 'EUR'
		  FROM (VALUES ('red', 14), ('blue', 18), ('monitoring', 9), ('logging', 1)) AS u (namespace, cores)`,
		p.cluster, aggregation, h, state == collection.Final, p.book)
	p.exec(`INSERT INTO allocation_hours (cluster_id, aggregation, hour, state, row_count, updated_at) VALUES ($1, $2, $3, $4, 4, $3)
		ON CONFLICT (cluster_id, aggregation, hour) DO UPDATE SET state = excluded.state`, p.cluster, aggregation, h, state)
}

// chargeJanuary charges red 28 EUR and blue 36. The usage of monitoring costs 18.
func (p *poolScenario) chargeJanuary() {
	p.Helper()
	p.use(firstPooledHour, collection.Final)
	p.use(lastPooledHour, collection.Final)
	p.mustRun(afterJanuary)
}

func (p *poolScenario) read(read func(*store.Snapshot) error) {
	p.Helper()
	p.must(p.store.Read(p.Context(), store.Scope{}, read))
}

// wantStored checks the total that January's bills would take for some namespaces.
func (p *poolScenario) wantStored(want string, namespaces ...string) {
	p.Helper()
	p.read(func(snap *store.Snapshot) error {
		layers, err := snap.Layers(p.Context(), january)
		p.must(err)
		usage, err := snap.PooledUsage(p.Context(), january, namespaces, layers)
		p.expectLines("stored pool", []string{usage.Cost["EUR"].Decimal()}, want)
		return err
	})
}

// close returns January's shares, followed by the reasons of the blockers or warnings that concern
// the pool or unbilled usage. The warning about the hours before the first collection is left out.
func (p *poolScenario) close(dryRun bool, allow ...string) (lines []string) {
	p.Helper()
	result, err := statements.Close(p.Context(), p.store, statements.CloseRequest{Month: january, Now: january.End(), DryRun: dryRun, Allow: allow})
	kind := "warning"
	if refusal, refused := errors.AsType[*bill.RefusalError](err); refused {
		kind = "blocker"
		result.Warnings = refusal.Blockers
	} else {
		p.must(err)
	}
	for _, b := range result.Warnings {
		p.Log(b)
		if b.Reason != statements.ReasonNoUsage && (strings.HasSuffix(b.Subject, "system") || strings.HasPrefix(b.Reason, "Usage")) {
			lines = append(lines, fmt.Sprint(kind, " ", b.Reason, " ", b.Subject))
		}
	}
	for _, s := range result.Statements {
		for _, l := range s.Lines {
			if l.Kind == bill.KindShared {
				lines = append(lines, p.queryStrings("SELECT DISTINCT name FROM subscriptions WHERE uid = $1", l.UID)[0]+" "+l.Exact.Decimal())
			}
		}
	}
	return lines
}

// unbilled returns January's items, and checks that the summary finds the same quantities.
func (p *poolScenario) unbilled() (lines []string) {
	p.Helper()
	p.read(func(snap *store.Snapshot) error {
		r, err := unbilled.Build(p.Context(), snap, january.Period(), january.End())
		p.must(err)
		for prefix, items := range map[string][]unbilled.Item{"": r.Items, "pooled": r.Pooled} {
			for _, i := range items {
				lines = append(lines, strings.TrimSpace(fmt.Sprintf("%s %s %s %s %s %s", prefix, i.Namespace, i.Source(), i.Reason, i.Quantity, i.SharedCost)))
			}
		}
		var listed, found []string
		for _, m := range r.Meters {
			if m.Unclaimed.Quantity != "0" {
				listed = append(listed, string(m.Meter)+" "+m.Unclaimed.Quantity)
			}
		}
		summary, err := unbilled.Summarize(p.Context(), snap, january.Period(), january.End())
		for _, f := range summary.Findings {
			if f.Kind == unbilled.Unclaimed {
				found = append(found, string(f.Meter.Meter())+" "+f.Quantity)
			}
		}
		p.expectLines("summary", found, listed...)
		return err
	})
	return lines
}

const loggingUnbilled = "warning UsageUnbilled cpuHour"

// The figures are those of OpenCost's allocation tests.
func TestAPoolOfANamespaceIsDivided(t *testing.T) {
	for split, want := range map[string][]string{
		"Even": {"red 9.000000", "blue 9.000000", loggingUnbilled},
		"Cost": {"red 7.875000", "blue 10.125000", loggingUnbilled},
	} {
		t.Run(split, func(t *testing.T) {
			p := newPoolScenario(t)
			p.pool(`"split": "`+split+`",`, "monitoring", "red")
			p.chargeJanuary()
			p.wantStored("18.000000", "monitoring", "red")
			listed := []string{"logging cpuHour NoSubscription 2", "pooled monitoring cpuHour NoSubscription 18 system"}
			p.expectLines("unbilled", p.unbilled(), listed...)
			p.expectLines("close", p.close(false), want...)

			p.mustRun("2027-02-01T01:00:00Z")
			p.expectLines("rows of the charge runs", p.queryStrings("SELECT count(*)::text FROM pooled_hours WHERE NOT closed"), "0")
			p.expectLines("unbilled after the close", p.unbilled(), listed...)
		})
	}
}

func TestAPoolFollowsLaterChanges(t *testing.T) {
	p := newPoolScenario(t)
	p.chargeJanuary()
	p.pool(`"split": "Even",`, "monitoring")
	p.wantStored("0.000000", "monitoring")
	p.expectLines("close before a run", p.close(true), "red 9.000000", "blue 9.000000", loggingUnbilled)
	p.mustRun(afterJanuary)
	p.wantStored("18.000000", "monitoring")

	rows := "SELECT DISTINCT xmin::text FROM pooled_hours"
	before := p.queryStrings(rows)
	p.mustRun(afterJanuary)
	p.expectLines("rows after a repeated run", p.queryStrings(rows), before...)

	p.pool(`"split": "Even",`, "logging", "monitoring")
	p.mustRun(afterJanuary)
	p.wantStored("20.000000", "logging", "monitoring")

	// It pays for half an hour, and weighs one hour against two each.
	p.subscribe("late", "monitoring", "2027-01-31T23:30:00Z", v1alpha1.MeterCPUHour)
	p.mustRun(afterJanuary)
	p.wantStored("15.500000", "logging", "monitoring")
	p.expectLines("close", p.close(false), "red 6.200000", "blue 6.200000", "late 3.100000")
}

func TestChangesAfterTheCloseOfAPoolAreListed(t *testing.T) {
	p := newPoolScenario(t)
	p.pool(`"split": "Even",`, "logging", "monitoring")
	p.use(firstPooledHour, collection.Final)
	p.use(lastPooledHour, collection.Open)
	p.mustRun(afterJanuary)
	p.expectLines("close", p.close(false), "blocker HoursMissing SharedCost system")
	p.expectLines("waived close", p.close(false, statements.Waivable...), "red 5.000000", "blue 5.000000", "warning HoursMissing SharedCost system")

	p.use(lastPooledHour, collection.Final)
	p.subscribe("restored", "logging", firstPooledHour, v1alpha1.MeterCPUHour)
	p.mustRun("2027-02-01T01:00:00Z")
	p.expectLines("unbilled", p.unbilled(), "monitoring cpuHour NoSubscription 9", "logging cpuHour BilledTwice 1 system",
		"pooled logging cpuHour NoSubscription 1 system", "pooled monitoring cpuHour NoSubscription 9 system")
	p.expectLines("shares", p.close(false), "red 5.000000", "blue 5.000000")
}

func TestAPoolWithoutRecipientsStaysUnbilled(t *testing.T) {
	p := newPoolScenario(t)
	p.pool(`"recipients": {"matchLabels": {"stage": "prod"}},`, "monitoring")
	p.chargeJanuary()
	want := []string{"logging cpuHour NoSubscription 2", "monitoring cpuHour NoSubscription 18"}
	p.expectLines("unbilled", p.unbilled(), want...)
	p.expectLines("close", p.close(false), "warning SharedCostNotRecovered system", loggingUnbilled)
	p.expectLines("unbilled after the close", p.unbilled(), want...)
}

func TestAPoolOutlivesItsAllocations(t *testing.T) {
	p := newPoolScenario(t)
	p.pool(`"split": "Even",`, "monitoring")
	p.chargeJanuary()
	retain := func() {
		settings := retention.Settings{ClusterID: p.cluster, AllocationDays: 31}
		p.must(retention.Run(t.Context(), settings, true, clocktesting.NewFakePassiveClock(at("2027-03-10T00:00:00Z")), p.logger(), p.db.Pool))
	}
	retain()
	p.expectLines("allocations", p.queryStrings("SELECT count(*)::text FROM provider_allocations"), "0")
	p.mustRun(afterJanuary)
	p.wantStored("18.000000", "monitoring")
	p.expectLines("close", p.close(true), "red 9.000000", "blue 9.000000", loggingUnbilled)

	p.pool(`"split": "Even",`, "logging", "monitoring")
	p.expectLines("close with another namespace", p.close(false), "blocker DataDropped SharedCost system")
	p.expectLines("waived close", p.close(false, bill.ReasonDataDropped), "red 9.000000", "blue 9.000000", "warning DataDropped SharedCost system", loggingUnbilled)
	retain()
	p.expectLines("closed rows", p.queryStrings("SELECT count(*)::text FROM pooled_usage WHERE closed"), "0")
}

func (p *poolScenario) rerate(id, file string, scope store.Scope) {
	p.Helper()
	prices, err := whatif.ParsePrices([]byte(file))
	p.must(err)
	booking := statements.Booking{ID: id, Reason: "Prices", Now: january.End(), Scope: scope}
	result, err := statements.Rerate(p.Context(), p.store, statements.RerateRequest{Booking: booking, Month: january, Prices: prices, MaxAmount: math.MaxInt32})
	p.must(err)
	if !result.Created {
		p.Fatalf("re-rating %s was not stored", id)
	}
}

func (p *poolScenario) namespaceOf(name string) string {
	return p.queryStrings("SELECT DISTINCT namespace FROM subscriptions WHERE name = $1", name)[0]
}

func TestAReratingOfTheClusterRepricesAPool(t *testing.T) {
	const book = `{"apiVersion": "finops.stakater.com/v1alpha1", "kind": "PriceBook", "metadata": {"name": "new"},
		"spec": {"currency": "EUR", "valuationMode": "currency", "rates": {"cpuHour": "2"}}}`
	p := newPoolScenario(t)
	p.must(p.db.Pool.QueryRow(t.Context(), `INSERT INTO pricebooks (cluster_id, namespace, name, uid, generation, currency, content_hash, cpu_hour_micros, example)
		VALUES ($1, 'finops', 'example', gen_random_uuid(), 1, 'EUR', 'example', 1000000, true) RETURNING id`, p.cluster).Scan(&p.book))
	p.pool(`"split": "Even",`, "logging", "monitoring")
	p.chargeJanuary()

	p.rerate("tenants", book, store.Scope{Namespaces: []string{p.namespaceOf("red"), p.namespaceOf("blue")}})
	p.wantStored("20.000000", "logging", "monitoring")
	p.expectLines("close", p.close(false, statements.Waivable...), "blocker ExamplePrices SharedCost system")

	p.rerate("cluster", book, store.Scope{})
	p.wantStored("40.000000", "logging", "monitoring")
	p.expectLines("close", p.close(false), "red 20.000000", "blue 20.000000")
}

func TestAReratingThatChargesPooledUsageBlocksTheClose(t *testing.T) {
	p := newPoolScenario(t)
	p.subscribe("memory", "monitoring", firstPooledHour, "ramGbHour")
	p.pool(`"split": "Even",`, "logging", "monitoring")
	p.chargeJanuary()
	p.expectLines("unbilled", p.unbilled(), "pooled logging cpuHour NoSubscription 2 system", "pooled monitoring cpuHour NoMeter 18 system")
	p.rerate("cpu", `{"apiVersion": "finops.stakater.com/v1alpha1", "kind": "Offering", "metadata": {"name": "plan", "namespace": "`+p.namespaceOf("memory")+`"},
		"spec": {"pricing": {"resourcePricing": [{"name": "cpuHour"}]}}}`, store.Scope{})
	p.expectLines("close", p.close(false), "blocker ChargedTwice SharedCost system")
}

func TestAPoolHasCustomMeters(t *testing.T) {
	type series = billingtest.GaugeSeries
	p := newPoolScenario(t)
	p.data.Meter("gpu", meter.Gauge, at(firstPooledHour))
	book := p.data.Rates(`[{"meter": "gpu", "class": "t4", "price": "0.5"}]`)
	p.pool(`"split": "Even",`, "logging", "monitoring")
	p.data.Hour("gpu", at(firstPooledHour), collection.Final, book, series{Namespace: "monitoring", Class: "t4", Minutes: "4*60"})
	p.data.Hour("gpu", at(lastPooledHour), collection.Final, book,
		series{Namespace: "monitoring", Class: "t4", Minutes: "8*30 0*30"}, series{Namespace: "logging", Class: "h100", Minutes: "1*60"})
	p.exec(`INSERT INTO custom_doubts (cluster_id, meter, hour, since, namespace, class, cause, held, at_stake)
		VALUES ($1, 'gpu', $2, $2, 'monitoring', 't4', 'copies', true, 60)`, p.cluster, at(lastPooledHour))
	p.chargeJanuary()
	p.wantStored("22.000000", "logging", "monitoring")
	p.expectLines("close with a held hour", p.close(true), "blocker HoursMissing SharedCost system", "blocker HoursMissing SharedCost system")

	p.exec("UPDATE custom_doubts SET held = false")
	p.mustRun(afterJanuary)
	p.wantStored("24.000000", "logging", "monitoring")
	p.expectLines("unbilled quantities", p.unbilledQuantities())
	p.expectLogged(0, "series that no Subscription selects")
	p.expectLines("unbilled", p.unbilled(), "pooled logging cpuHour NoSubscription 2 system", "pooled logging gpu/h100 NoSubscription 1 system",
		"pooled monitoring cpuHour NoSubscription 18 system", "pooled monitoring gpu/t4 NoSubscription 8 system")
	p.expectLines("close with 0.50 at stake", p.close(true), "blocker HoursMissing SharedCost system")

	p.exec("UPDATE custom_doubts SET at_stake = 6")
	p.expectLines("close with 0.05 at stake", p.close(false),
		"red 12.000000", "blue 12.000000", "warning UsageDoubtful SharedCost system", "warning UsageUnbilled SharedCost system")
}

func TestPoolsAreCountedInBoundedSteps(t *testing.T) {
	p := newPoolScenario(t)
	p.chargeJanuary()
	p.pool("", "monitoring")
	for _, want := range []string{"9.000000", "18.000000"} {
		p.must(pgx.BeginFunc(t.Context(), p.db.Pool, func(tx pgx.Tx) error {
			snap, err := p.store.Within(t.Context(), tx, store.Scope{})
			p.must(err)
			return unbilled.UpdatePools(t.Context(), snap, january.End().Add(time.Hour), 4)
		}))
		p.wantStored(want, "monitoring")
	}
}
