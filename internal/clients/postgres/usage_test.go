package postgres_test

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

const (
	billingCluster = "billed"
	aggregation    = "namespace,pod,container"
)

var chargeHour = time.Date(2026, 3, 5, 12, 0, 0, 0, time.UTC)

// seedPriceBook stores a PriceBook and returns its ID.
func seedPriceBook(t *testing.T, pool *pgxpool.Pool, book *reference.PriceBook) int64 {
	t.Helper()
	rate := func(meter string) *int64 {
		if micros, ok := book.Rates[meter]; ok {
			return &micros
		}
		return nil
	}
	var id int64
	err := pool.QueryRow(t.Context(), `
		INSERT INTO pricebooks (cluster_id, namespace, name, uid, generation, currency, content_hash, cpu_hour_micros,
		       gpu_hour_micros, ram_gb_hour_micros, pv_gb_hour_micros, network_gib_micros)
		VALUES ($1, 'finops', 'tariff', $2, 1, 'EUR', $3, $4, $5, $6, $7, $8)
		RETURNING id`,
		billingCluster, uuid.NewString(), uuid.NewString(), rate("cpuHour"), rate("gpuHour"), rate("ramGbHour"), rate("pvGbHour"), rate("networkGb"),
	).Scan(&id)
	if err != nil {
		t.Fatalf("cannot insert the PriceBook: %v", err)
	}
	return id
}

// seedAllocations stores the final allocations of one hour.
func seedAllocations(t *testing.T, pool *pgxpool.Pool, hour time.Time, rows []reference.Allocation, ids map[*reference.PriceBook]int64) {
	t.Helper()
	if _, err := postgres.EnsureMonths(t.Context(), pool, hour, hour); err != nil {
		t.Fatal(err)
	}
	batch := &pgx.Batch{}
	for i, r := range rows {
		var book *int64
		var currency *string
		if r.PriceBook != nil {
			id, code := ids[r.PriceBook], "EUR"
			book, currency = &id, &code
		}
		batch.Queue(`
			INSERT INTO provider_allocations (cluster_id, aggregation, hour, namespace, name, pod, controller, controller_kind,
			       alloc_start, alloc_end, collected_at, is_finalized, cpu_core_usage_avg, ram_bytes_usage_avg, gpu_usage_avg,
			       pv_byte_hours, network_transfer_bytes, network_receive_bytes, pricebook_id, currency)
			VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $3, true, $11::text::numeric, $12::text::numeric,
			       $13::text::numeric, $14::text::numeric, $15::text::numeric, $16::text::numeric, $17, $18)`,
			billingCluster, aggregation, hour, r.Namespace, fmt.Sprintf("row-%d", i), r.Pod, r.Controller, r.Kind, r.Start, r.End,
			r.CPU, r.RAM, r.GPU, r.PVByteHours, r.Sent, r.Received, book, currency)
	}
	if err := pool.SendBatch(t.Context(), batch).Close(); err != nil {
		t.Fatalf("cannot insert allocations: %v", err)
	}
	// Copy the rows to another cluster to detect queries that ignore cluster_id.
	_, err := pool.Exec(t.Context(), `
		INSERT INTO provider_allocations (cluster_id, aggregation, hour, namespace, name, pod, controller, controller_kind,
		       alloc_start, alloc_end, collected_at, is_finalized, cpu_core_usage_avg, ram_bytes_usage_avg, gpu_usage_avg,
		       pv_byte_hours, network_transfer_bytes, network_receive_bytes)
		SELECT 'elsewhere', aggregation, hour, namespace, name, pod, controller, controller_kind,
		       alloc_start, alloc_end, collected_at, is_finalized, cpu_core_usage_avg, ram_bytes_usage_avg, gpu_usage_avg,
		       pv_byte_hours, network_transfer_bytes, network_receive_bytes
		  FROM provider_allocations
		 WHERE cluster_id = $1 AND hour = $2`, billingCluster, hour)
	if err != nil {
		t.Fatalf("cannot insert the allocations of another cluster: %v", err)
	}
}

// seedSources stores a Subscription version with the given sources and returns its ID.
func seedSources(t *testing.T, pool *pgxpool.Pool, sources []reference.Source) int64 {
	t.Helper()
	list := make([]map[string]string, len(sources))
	for i, s := range sources {
		list[i] = map[string]string{}
		for field, value := range map[string]string{"resourceType": s.Kind, "name": s.Name, "namespace": s.Namespace} {
			if value != "" || i%2 == 0 { // Cover both omitted and empty fields.
				list[i][field] = value
			}
		}
	}
	spec := map[string]any{}
	if len(list) > 0 {
		spec["usageSources"] = list
	}
	var id int64
	err := pool.QueryRow(t.Context(), `
		INSERT INTO subscriptions (cluster_id, namespace, name, uid, generation, content_hash, valid_from, offering_namespace, offering_name, spec)
		VALUES ($1, 'red', 'metered', gen_random_uuid(), 1, 'seeded', $2, 'red', 'offering', $3)
		RETURNING id`, billingCluster, chargeHour, spec).Scan(&id)
	if err != nil {
		t.Fatalf("cannot insert usage sources: %v", err)
	}
	return id
}

// A usageSum holds the quantities of postgres.Usage, prorated to the time in which the
// Subscription was active.
type usageSum struct{ cores, gpus, bytes, pv, network *big.Rat }

func (c *usageSum) add(cores, gpus, bytes, pv, network *big.Rat) {
	c.cores.Add(c.cores, cores)
	c.gpus.Add(c.gpus, gpus)
	c.bytes.Add(c.bytes, bytes)
	c.pv.Add(c.pv, pv)
	c.network.Add(c.network, network)
}

func (c *usageSum) String() string {
	return fmt.Sprintf("%s cores, %s gpus, %s bytes, %s pv, %s network", c.cores.RatString(), c.gpus.RatString(), c.bytes.RatString(), c.pv.RatString(), c.network.RatString())
}

type usageKey struct {
	index int
	hour  time.Time
	book  int64
}

type usageTotals map[usageKey]*usageSum

func (l usageTotals) at(p usageKey) *usageSum {
	if l[p] == nil {
		l[p] = &usageSum{new(big.Rat), new(big.Rat), new(big.Rat), new(big.Rat), new(big.Rat)}
	}
	return l[p]
}

func number(t *testing.T, text string) *big.Rat {
	t.Helper()
	n, ok := new(big.Rat).SetString(text)
	if !ok {
		t.Fatalf("invalid number %q", text)
	}
	return n
}

// addSubscription adds the billable share of each row that sub's sources select.
func (l usageTotals) addSubscription(t *testing.T, p usageKey, sub reference.Subscription, rows []reference.Allocation, ids map[*reference.PriceBook]int64) {
	t.Helper()
	for _, row := range rows {
		if !slices.ContainsFunc(sub.Sources, func(s reference.Source) bool { return s.Selects(row) }) {
			continue
		}
		start, end := max(row.Start.Unix(), sub.Activated.Unix()), row.End.Unix()
		if !sub.Deactivated.IsZero() {
			end = min(end, sub.Deactivated.Unix())
		}
		if end <= start {
			continue
		}
		p.book = ids[row.PriceBook]
		span := new(big.Rat).SetInt64(end - start)
		share := big.NewRat(end-start, row.End.Unix()-row.Start.Unix())
		times := func(text string, factor *big.Rat) *big.Rat { return new(big.Rat).Mul(number(t, text), factor) }
		network := new(big.Rat).Add(times(row.Sent, share), times(row.Received, share))
		cores := times(row.CPU, span)
		if row.CPUOverWindow {
			cores.Mul(times(row.CPU, share), big.NewRat(3600, 1))
		}
		l.at(p).add(cores, times(row.GPU, span), times(row.RAM, span), times(row.PVByteHours, share), network)
	}
}

// addClaims adds each row of an hour to a cluster total: Claimed if any Subscription is
// billed for it, otherwise Unclaimed. OpenCost's reserved namespaces, such as __idle__,
// never count as Unclaimed.
func (l usageTotals) addClaims(t *testing.T, hour time.Time, rows []reference.Allocation, subscriptions []reference.Subscription, metered []postgres.MeteredSubscription, ids map[*reference.PriceBook]int64) {
	t.Helper()
	for _, row := range rows {
		p := usageKey{index: postgres.Unclaimed, hour: hour, book: ids[row.PriceBook]}
		for n, sub := range subscriptions {
			inWindow := !hour.Before(metered[n].FirstWindow) && hour.Before(metered[n].EndWindow)
			start, end := max(row.Start.Unix(), sub.Activated.Unix()), row.End.Unix()
			if !sub.Deactivated.IsZero() {
				end = min(end, sub.Deactivated.Unix())
			}
			if inWindow && start < end && slices.ContainsFunc(sub.Sources, func(s reference.Source) bool { return s.Selects(row) }) {
				p.index = postgres.Claimed
			}
		}
		reserved := strings.HasPrefix(row.Namespace, "__")
		if !row.Start.Before(row.End) || p.index == postgres.Unclaimed && reserved {
			continue
		}
		span := new(big.Rat).SetInt64(row.End.Unix() - row.Start.Unix())
		times := func(text string) *big.Rat { return new(big.Rat).Mul(number(t, text), span) }
		network := new(big.Rat).Add(number(t, row.Sent), number(t, row.Received))
		cores := times(row.CPU)
		if row.CPUOverWindow {
			cores.Mul(number(t, row.CPU), big.NewRat(3600, 1))
		}
		l.at(p).add(cores, times(row.GPU), times(row.RAM), number(t, row.PVByteHours), network)
	}
}

// compare reports every total in got that is wrong, missing or unexpected.
func (l usageTotals) compare(t *testing.T, got usageTotals) {
	t.Helper()
	for p, c := range l {
		if got[p] == nil || got[p].String() != c.String() {
			t.Errorf("index %d, hour %s, book %d: want %s, got %v", p.index, p.hour, p.book, c, got[p])
		}
	}
	for p := range got {
		if l[p] == nil {
			t.Errorf("index %d, hour %s, book %d: want nothing, got %s", p.index, p.hour, p.book, got[p])
		}
	}
}

// withUnclaimedRows adds rows that no source selects, some in a reserved namespace.
func withUnclaimedRows(rows []reference.Allocation) []reference.Allocation {
	for i, namespace := range []string{"unclaimed", "unclaimed", "__idle__", "__idle__"} {
		row := rows[i]
		row.Namespace, row.Controller, row.Kind, row.Pod = namespace, "nothing", "nothing", "nothing"
		rows = append(rows, row)
	}
	return rows
}

// TestUsageMatchesReference compares the usage query, including its claim totals, with
// a row-by-row computation. The random input has overlapping sources, similar names,
// and arbitrary allocation intervals and active periods.
func TestUsageMatchesReference(t *testing.T) {
	db := pgtest.Database(t)
	r := rand.New(rand.NewPCG(11, 12))

	books := []*reference.PriceBook{reference.RandomPriceBook(r), reference.RandomPriceBook(r)}
	ids := map[*reference.PriceBook]int64{books[0]: seedPriceBook(t, db.Pool, books[0]), books[1]: seedPriceBook(t, db.Pool, books[1])}
	measured := map[time.Time][]reference.Allocation{}
	for n := range 4 {
		hour := chargeHour.Add(time.Duration(n) * time.Hour)
		measured[hour] = withUnclaimedRows(reference.RandomRows(r, hour, books, 150))
		seedAllocations(t, db.Pool, hour, measured[hour], ids)
		if n > 0 { // The first hour has no recorded rules.
			recordRules(t, db.Pool, hour, measured[hour], collection.Rules{CPUOverWindow: n != 2, Matching: collection.MatchOpenCost})
		}
	}

	metered := make([]postgres.MeteredSubscription, 0, 400)
	var subscriptions []reference.Subscription
	want := usageTotals{}
	for range 400 {
		sub := reference.RandomSubscription(r, chargeHour, 3)
		m := postgres.MeteredSubscription{Active: tick.ActivePeriod{ActivatedAt: sub.Activated, DeactivatedAt: sub.Deactivated}, FirstWindow: chargeHour, EndWindow: chargeHour.Add(4 * time.Hour)}
		if r.IntN(4) == 0 {
			m.FirstWindow = chargeHour.Add(time.Hour) // The first hour is final already.
		}
		if r.IntN(4) == 0 {
			m.EndWindow = chargeHour.Add(2 * time.Hour)
		}
		m.VersionID = seedSources(t, db.Pool, sub.Sources)
		n := len(metered)
		metered = append(metered, m)

		subscriptions = append(subscriptions, sub)
		for hour, rows := range measured {
			if !hour.Before(m.FirstWindow) && hour.Before(m.EndWindow) {
				want.addSubscription(t, usageKey{index: n, hour: hour}, sub, rows, ids)
			}
		}
	}

	query := postgres.UsageQuery{
		ClusterID: billingCluster, Aggregation: aggregation, First: chargeHour, End: chargeHour.Add(4 * time.Hour),
		TotalsFor: postgres.Hours{First: chargeHour.Add(2 * time.Hour), End: chargeHour.Add(9 * time.Hour)},
	}
	for hour, rows := range measured {
		if !hour.Before(query.TotalsFor.First) {
			want.addClaims(t, hour, rows, subscriptions, metered, ids)
		}
	}

	conn, err := db.Pool.Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Release()
	if err := postgres.StageUsage(t.Context(), conn, billingCluster, slices.Values(metered)); err != nil {
		t.Fatal(err)
	}
	got := usageTotals{}
	last := usageKey{index: postgres.Unclaimed}
	for u, err := range postgres.ReadUsage(t.Context(), conn, query) {
		if err != nil {
			t.Fatal(err)
		}
		p := usageKey{u.SubscriptionIndex, u.Hour, u.Meters[0].BookID}
		if p.index < last.index || p.index == last.index && p.hour.Before(last.hour) {
			t.Fatalf("%v follows %v, want results ordered by index and hour", p, last)
		}
		last = p
		sum := func(name meter.Name, perUnit int64) *big.Rat {
			i := slices.IndexFunc(u.Meters, func(m charge.Usage) bool { return m.Meter == name })
			return new(big.Rat).Mul(u.Meters[i].Quantity, big.NewRat(perUnit, 1))
		}
		got.at(p).add(sum("cpuHour", 3600), sum("gpuHour", 3600), sum("ramGbHour", 3600<<30), sum("pvGbHour", 1<<30), sum("networkGb", 1<<30))
	}

	for _, index := range []int{postgres.Claimed, postgres.Unclaimed} {
		if p := (usageKey{index, chargeHour.Add(3 * time.Hour), ids[books[0]]}); want[p] == nil && want[usageKey{p.index, p.hour, ids[books[1]]}] == nil {
			t.Errorf("the random input has no usage for index %d", index)
		}
	}
	if len(want) < 300 {
		t.Errorf("the random input yields %d totals, want at least 300", len(want))
	}
	want.compare(t, got)
}
