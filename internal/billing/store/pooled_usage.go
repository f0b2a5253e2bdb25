package store

import (
	"context"
	"errors"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

// PooledUsage is what the unbilled usage of some namespaces cost in a month, at the PriceBook's rates.
type PooledUsage struct {
	Cost bill.Sums

	// Covered is the time from the first hour that was counted to the end of the last.
	From, Through time.Time
}

// PooledUsage returns the unbilled usage of namespaces that a SharedCost selects. layers are the
// month's re-ratings, oldest first. It ignores the scope.
func (s *Snapshot) PooledUsage(_ context.Context, _ bill.Month, _ []string, _ []*rerating.Layer) (PooledUsage, error) {
	return PooledUsage{}, errors.New("pools of namespaces are not implemented")
}
