package unbilled

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// A span is a range of hours in which a Subscription has the same usage sources. Its
// Payer is its position among all spans.
type span struct {
	Subscription
	postgres.MeteredSubscription

	OfferingVersionID int64

	custom charge.Meters
}

func (s *span) namespace() string {
	namespace, _, _ := strings.Cut(s.Name, "/")
	return namespace
}

func uidsOf(spans []span) []string {
	uids := make([]string, len(spans))
	for i := range spans {
		uids[i] = spans[i].UID
	}
	return uids
}

// readSpans returns the spans that cover hours, which must be sorted and not empty.
func readSpans(ctx context.Context, snap *store.Snapshot, hours []storedHour) ([]span, error) {
	starts := make([]time.Time, len(hours))
	finalAt := make([]time.Time, len(hours))
	for i, h := range hours {
		starts[i] = h.Hour
		finalAt[i] = cmp.Or(h.CountedAt, h.Hour.Add(hour.Length))
	}
	spans, err := postgres.All[span](ctx, snap.Tx, snap.Query("the usage sources", sqlFile("spans"), pgx.NamedArgs{
		"from": starts[0], "to": starts[len(starts)-1].Add(hour.Length), "hours": starts, "final_at": finalAt,
	}))
	if err != nil {
		return nil, err
	}
	ids := make([]int64, len(spans))
	for i := range spans {
		ids[i] = spans[i].OfferingVersionID
	}
	slices.Sort(ids)
	offerings, err := postgres.OfferingVersions(ctx, snap.Tx, snap.ClusterID, slices.Compact(ids))
	if err != nil {
		return nil, err
	}
	terms := map[int64]charge.Terms{}
	for _, o := range offerings {
		terms[o.ID], _ = objects.RecordedTerms(o) // Invalid terms charge nothing, like empty ones.
	}
	var payer int32
	for i := range spans {
		t := terms[spans[i].OfferingVersionID]
		spans[i].Meters = t.Meters
		spans[i].custom = t.Custom
		spans[i].Payer = payer
		payer++
	}
	return spans, nil
}

// during yields the spans that have an hour in [first, end).
func during(spans []span, first, end time.Time) iter.Seq[postgres.MeteredSubscription] {
	return func(yield func(postgres.MeteredSubscription) bool) {
		for i := range spans {
			if s := &spans[i]; s.FirstWindow.Before(end) && s.EndWindow.After(first) && !yield(s.MeteredSubscription) {
				return
			}
		}
	}
}
