package metering

import (
	"context"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// A drift is by how much a row of a final hour would be higher if it were measured now.
type drift struct {
	total      decimal.Decimal // Apart from carried.
	lastMinute decimal.Decimal // A Gauge's part of total in the last minute.
	carried    decimal.Decimal // What the stored row bills for the hour before.
}

type drifts map[series.Key]drift

// The difference of a gauge or a minimum is rounding if it is this many times smaller than the value. Prometheus
// adds floating-point numbers in no fixed order.
var gaugePrecision = decimal.FromInt(1_000_000_000)

// driftsOf measures a final hour again and compares it with its rows. Held namespaces have no
// difference, because a review replaces their rows.
func (m *meterRun) driftsOf(ctx context.Context, h time.Time) (drifts, error) {
	const last = charge.MinutesPerHour - 1
	gauge := m.meter.Kind == meter.Gauge
	held := m.heldAt(h)
	all := drifts{}
	err := m.ledger.EachRow(ctx, m.Pool, h, nil, func(row *postgres.StoredRow) error {
		d := drift{carried: row.Carried}
		if !held.has(row.Namespace) {
			d.total = row.Carried.Sub(row.Total)
		}
		if gauge {
			value, err := row.Minutes.Sum(last, charge.MinutesPerHour)
			if err != nil {
				return err
			}
			d.lastMinute = d.lastMinute.Sub(value)
		}
		all[row.Key] = d
		return nil
	})
	if err != nil {
		return nil, err
	}
	_, err = m.meter.Usage(ctx, series.Elapsed(h, m.Started), nil, func(row *series.Row) error {
		if held.has(row.Namespace) {
			return nil
		}
		d := all[row.Key]
		d.total = d.total.Add(row.Total)
		if gauge {
			d.lastMinute = d.lastMinute.Add(row.Minutes[last])
		}
		all[row.Key] = d
		if gauge && isRounding(d.total, row.Total) {
			delete(all, row.Key)
		}
		if m.meter.MinimumQuery != "" && isRounding(d.total, row.Total) {
			all[row.Key] = drift{carried: d.carried}
		}
		return nil
	})
	return all, err
}

func isRounding(difference, value decimal.Decimal) bool {
	scaled := difference.Mul(gaugePrecision)
	return scaled.Cmp(value) < 0 && scaled.Add(value).Sign() > 0
}

// takeShortfall removes and returns by how much rows are too low. It leaves the namespaces in
// which other rows are too high, because usage may have moved between them.
func (all drifts) takeShortfall() map[series.Key]decimal.Decimal {
	moved := map[string]bool{}
	for key, d := range all {
		if d.total.Sign() < 0 {
			moved[key.Namespace] = true
		}
	}
	missing := map[series.Key]decimal.Decimal{}
	for key, d := range all {
		if d.total.Sign() > 0 && !moved[key.Namespace] {
			missing[key] = d.total
			delete(all, key)
		}
	}
	return missing
}

// unbilled returns by how much each namespace and class is too low, less what a Counter's next
// hour has billed of that. A Gauge's last minute alone does not count: its sample is often
// still on its way, and the one before stands in.
func (all drifts) unbilled(next drifts) (late []series.Doubt) {
	sums := map[doubtKey]drift{}
	add := func(key series.Key, d drift) {
		share := doubtKey{namespace: key.Namespace, class: key.Class}
		sums[share] = drift{total: sums[share].total.Add(d.total), lastMinute: sums[share].lastMinute.Add(d.lastMinute)}
	}
	for key, d := range all {
		add(key, d)
	}
	for key, d := range next {
		if d.total.Sign() > 0 {
			d.total = decimal.Decimal{}
		}
		add(key, drift{total: d.total.Sub(d.carried)})
	}
	for share, sum := range sums {
		if sum.total.Sign() > 0 && sum.total.Cmp(sum.lastMinute) > 0 {
			late = append(late, series.Doubt{
				Namespace: share.namespace, Class: share.class, Cause: series.LateSamples, AtStake: sum.total,
				Detail: "samples arrived after the hour was final; raise SETTLE_DELAY",
			})
		}
	}
	return late
}
