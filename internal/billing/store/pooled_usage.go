package store

import (
	"context"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/pool"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

// PooledUsage is what the unbilled usage of some namespaces cost in a month, at the PriceBook's rates.
type PooledUsage struct {
	Cost        bill.Sums
	HasExamples bool // Some of it has an example rate.

	// From is the first hour that was counted, and Through the end of the last.
	From, Through time.Time
}

// A PooledMonth holds the counted hours of the namespaces that the SharedCosts of a month select.
type PooledMonth struct {
	Month bill.Month
	Hours []postgres.PooledHour // Oldest first.
}

// Of returns the hours of some namespaces, which must be sorted.
func (m PooledMonth) Of(namespaces []string) []postgres.PooledHour {
	return slices.DeleteFunc(slices.Clone(m.Hours), func(h postgres.PooledHour) bool {
		_, selected := slices.BinarySearch(namespaces, h.Namespace)
		return !selected
	})
}

// Usage returns the usage of some namespaces, which must be sorted.
func (m PooledMonth) Usage(namespaces []string) (usage []pool.Usage) {
	for _, h := range m.Of(namespaces) {
		usage = append(usage, h.Usage...)
	}
	return usage
}

// WithPooled returns a Snapshot of the same transaction whose PooledUsage takes a month from m
// instead of the database.
func (s *Snapshot) WithPooled(m PooledMonth) *Snapshot {
	counted := *s
	counted.pooled = m
	return &counted
}

// PooledUsage returns the unbilled usage of sorted namespaces that a SharedCost selects in an open
// month, as far as charge runs have counted it. layers are the month's re-ratings, oldest first.
// It ignores the scope.
func (s *Snapshot) PooledUsage(ctx context.Context, month bill.Month, namespaces []string, layers []*rerating.Layer) (PooledUsage, error) {
	usage, first, last, err := s.readPooled(ctx, month, namespaces, len(layers) > 0)
	if err != nil || first.IsZero() {
		return PooledUsage{}, err
	}
	books, err := postgres.RecordedPriceBooks(ctx, s.Tx, s.ClusterID)
	if err != nil {
		return PooledUsage{}, err
	}
	valuation, err := pool.Price(usage, books, layers)
	return PooledUsage{Cost: valuation.Total, HasExamples: len(valuation.Examples) > 0, From: first, Through: last.Add(hour.Length)}, err
}

// readPooled also returns the first and the last hour that was counted, or zero times.
func (s *Snapshot) readPooled(ctx context.Context, month bill.Month, namespaces []string, hourly bool) (usage []pool.Usage, first, last time.Time, err error) {
	if s.pooled.Month == month {
		if counted := s.pooled.Of(namespaces); len(counted) > 0 {
			return s.pooled.Usage(namespaces), counted[0].Hour, counted[len(counted)-1].Hour, nil
		}
		return nil, first, last, nil
	}
	rows := postgres.PooledRows{ClusterID: s.ClusterID}
	hours := postgres.Hours{First: month.Start(), End: month.End()}
	if first, last, err = rows.Span(ctx, s.Tx, hours, namespaces); err != nil {
		return nil, first, last, err
	}
	usage, err = rows.Sums(ctx, s.Tx, hours, namespaces, hourly)
	return usage, first, last, err
}
