package chargerun

import (
	"context"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/convert"
)

// openUsage opens the stream of a batch. Without anybody metered in it there is
// nothing to ask the database for.
func (d *batchWriter) openUsage(ctx context.Context, b batch) *convert.UsageStream {
	for _, s := range d.metered {
		if s.chargeable() && b.windows(s).Count() > 0 {
			return convert.OpenUsage(ctx, d.readConn, postgres.UsageQuery{
				ClusterID: d.ClusterID, Aggregation: d.Aggregation, First: b.hours.First, End: b.hours.End, Count: d.counted,
			}, d.countUsage)
		}
	}
	return convert.NoUsage()
}
