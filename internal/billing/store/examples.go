package store

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

// ExampleCharges are the hours of one month in which a Subscription pays an example rate for a source.
type ExampleCharges struct {
	UID    string
	Source meter.Name
	BookID int64
	Hours  []time.Time // Ascending, and not empty.
}

// ExampleCharges returns the charges in scope, final or not, at example rates that no re-rating
// has replaced. It scans the period's charges if the cluster has ever had such rates.
func (s *Snapshot) ExampleCharges(ctx context.Context, p bill.Period) ([]ExampleCharges, error) {
	ids, err := postgres.All[int64](ctx, s.Tx, s.Query("the example prices", "SELECT id FROM pricebooks WHERE cluster_id = @cluster_id AND example", nil))
	if err != nil || len(ids) == 0 {
		return nil, err
	}
	uids, err := s.UIDs(ctx, "")
	if err != nil {
		return nil, err
	}
	all, err := postgres.All[ExampleCharges](ctx, s.Tx,
		s.Query("the charges at example prices", sqlFile("example_charges"), pgx.NamedArgs{"books": ids, "uids": uids, "from": p.From, "to": p.To}))
	if err != nil {
		return nil, err
	}
	return s.withoutRerated(ctx, all)
}

func (s *Snapshot) withoutRerated(ctx context.Context, all []ExampleCharges) ([]ExampleCharges, error) {
	books, err := postgres.RecordedPriceBooks(ctx, s.Tx, s.ClusterID)
	if err != nil {
		return nil, err
	}
	layers := map[bill.Month][]*rerating.Layer{}
	var left []ExampleCharges
	for _, c := range all {
		month := bill.MonthOf(c.Hours[0])
		if _, read := layers[month]; !read {
			if layers[month], err = s.Layers(ctx, month); err != nil {
				return nil, err
			}
		}
		stack := rerating.StackOf(layers[month], c.UID)
		c.Hours = slices.DeleteFunc(c.Hours, func(hour time.Time) bool { return !stack.KeepsExample(hour, c.Source, books[c.BookID]) })
		if len(c.Hours) > 0 {
			left = append(left, c)
		}
	}
	return left, nil
}

// Layers returns the layers of [Snapshot.Reratings].
func (s *Snapshot) Layers(ctx context.Context, month bill.Month) ([]*rerating.Layer, error) {
	stored, err := s.Reratings(ctx, month)
	if err != nil {
		return nil, err
	}
	layers := make([]*rerating.Layer, len(stored))
	for i := range stored {
		layers[i] = &stored[i].Layer
	}
	return layers, nil
}

// ShowsExamplePrices reports whether a report on a period has ExampleCharges. To keep reports
// fast, it ignores the hours after the last example prices were first replaced.
func (s *Snapshot) ShowsExamplePrices(ctx context.Context, p bill.Period) (bool, error) {
	ends, err := postgres.All[time.Time](ctx, s.Tx, s.Query("the end of the example prices", sqlFile("examples_end"), pgx.NamedArgs{"to": p.To}))
	if err != nil || len(ends) == 0 || !p.From.Before(ends[0]) {
		return false, err
	}
	found, err := s.ExampleCharges(ctx, bill.Period{From: p.From, To: ends[0]})
	return len(found) > 0, err
}
