package billingtest

import (
	"fmt"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// MeterData stores custom meters and their usage as the controller and the collector would.
type MeterData struct {
	T       testing.TB
	Pool    *pgxpool.Pool
	Cluster string
}

func (d MeterData) exec(sql string, args ...any) {
	d.T.Helper()
	_, err := d.Pool.Exec(d.T.Context(), sql, append([]any{d.Cluster}, args...)...)
	must(d.T, err)
}

// Meter stores a CustomMeter.
func (d MeterData) Meter(name string, kind meter.Kind, created time.Time) {
	d.T.Helper()
	spec := fmt.Sprintf(`{"unit": "Units", "prometheus": {"type": %q, "query": "up"}}`, kind)
	if kind == meter.Declared {
		spec = `{"unit": "Units", "declared": {}}`
	}
	d.exec(`INSERT INTO custom_meters (cluster_id, name, uid, generation, created_at, valid_from, spec)
		VALUES ($1, $2::text, md5($2::text)::uuid, 1, $3, $3, $4)`, name, created, spec)
}

// Rates stores a PriceBook version in EUR, given the JSON of its custom rates, and returns its id.
func (d MeterData) Rates(rates string) (id int64) {
	d.T.Helper()
	must(d.T, d.Pool.QueryRow(d.T.Context(), `
		INSERT INTO pricebooks (cluster_id, namespace, name, uid, generation, currency, content_hash, custom_rates)
		VALUES ($1, 'finops', 'custom', gen_random_uuid(), 1, 'EUR', gen_random_uuid(), $2) RETURNING id`, d.Cluster, rates).Scan(&id))
	return id
}

// A GaugeSeries is one workload's values in an hour, such as "2*60" for two unit-hours.
type GaugeSeries struct {
	Namespace, ControllerKind, Controller, Pod, Class string
	Minutes                                           charge.Minutes
}

// Hour replaces the ledger entry and the usage of one hour. A book of zero stores none.
func (d MeterData) Hour(name string, hour time.Time, state collection.State, book int64, series ...GaugeSeries) {
	d.T.Helper()
	_, err := postgres.EnsureMonths(d.T.Context(), d.Pool, hour, hour)
	must(d.T, err)
	d.exec(`UPDATE custom_meter_hours SET state = 'open', doubt = NULL WHERE cluster_id = $1 AND meter = $2 AND hour = $3`, name, hour) // Settled usage cannot be deleted.
	d.exec(`DELETE FROM custom_usage WHERE cluster_id = $1 AND meter = $2 AND hour = $3`, name, hour)
	for _, s := range series {
		total, err := s.Minutes.Sum(0, charge.MinutesPerHour)
		must(d.T, err)
		d.exec(`INSERT INTO custom_usage (cluster_id, meter, hour, namespace, controller_kind, controller, pod, class, total, minutes)
			VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9::text::numeric, $10)`,
			name, hour, s.Namespace, s.ControllerKind, s.Controller, s.Pod, s.Class, total.String(), s.Minutes)
	}
	d.exec(`INSERT INTO custom_meter_hours (cluster_id, meter, hour, updated_at, meter_version_id, state, pricebook_id, row_count, sum_per_unit)
		SELECT $1, $2, $3, $3, max(id), $4, nullif($5::bigint, 0), $6, 60 FROM custom_meters WHERE cluster_id = $1 AND name = $2
		ON CONFLICT (cluster_id, meter, hour) DO UPDATE SET state = excluded.state, pricebook_id = excluded.pricebook_id, row_count = excluded.row_count`,
		name, hour, state, book, len(series))
}
