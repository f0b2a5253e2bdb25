package statements

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// meterLabels finds the unit and display name of a line's meter. A CustomMeter cannot be deleted
// while a Subscription uses it, so a line has the meter that its Subscription began with.
type meterLabels struct {
	history   meter.History
	activated map[string]time.Time // By uid. Empty unless a name has had several units or types.
}

func readMeterLabels(ctx context.Context, snap *store.Snapshot) (meterLabels, error) {
	history, err := postgres.MeterHistory(ctx, snap.Tx, snap.ClusterID)
	if err != nil {
		return meterLabels{}, err
	}
	labels := meterLabels{history: history, activated: map[string]time.Time{}}
	if !history.Redefined() {
		return labels, nil
	}
	type row struct {
		UID         string
		ActivatedAt time.Time
	}
	const sql = "SELECT uid::text, max(activated_at) AS activated_at FROM subscriptions WHERE cluster_id = @cluster_id GROUP BY uid"
	return labels, postgres.Each(ctx, snap.Tx, snap.Query("the activation times", sql, nil), func(r *row) error {
		labels.activated[r.UID] = r.ActivatedAt
		return nil
	})
}

// since returns the time as of which a line's meter is described.
func (m meterLabels) since(l *statement.Line) time.Time {
	return hour.Later(m.activated[l.UID], l.Period.Start())
}

// label sets the custom meters that the statement's lines name.
func (m meterLabels) label(s *statement.Statement) {
	latest := map[meter.Name]time.Time{}
	for i := range s.Lines {
		l := &s.Lines[i]
		for _, name := range append([]meter.Name{meter.Name(l.Meter)}, l.Meters...) {
			latest[name] = hour.Later(latest[name], m.since(l))
		}
	}
	named := meter.Catalog{}
	for name, at := range latest {
		if described, custom := m.history.At(name, at); custom {
			named[name] = described
		}
	}
	s.CustomMeters = slices.SortedFunc(maps.Values(named), func(a, b meter.Custom) int { return cmp.Compare(a.Name, b.Name) })

	s.ReplacedMeters = nil
	for i := range s.Lines {
		l := &s.Lines[i]
		described, custom := m.history.At(meter.Name(l.Meter), m.since(l))
		replaced := statement.ReplacedMeter{Custom: described, UID: l.UID}
		if custom && described != named[described.Name] && !slices.Contains(s.ReplacedMeters, replaced) {
			s.ReplacedMeters = append(s.ReplacedMeters, replaced)
		}
	}
}
