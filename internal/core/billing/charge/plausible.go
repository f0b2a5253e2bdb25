package charge

import (
	"errors"
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// ErrImplausible is returned when a charge exceeds a sanity limit. Such a charge
// is probably wrong, so the Subscription is parked: nothing is stored, a condition
// reports the error, and the next run tries again.
var ErrImplausible = errors.New("implausible charge")

// DefaultMaxAmount is the default limit for one row: a billion currency units per
// hour.
const DefaultMaxAmount money.Micros = 1_000_000_000_000_000

// CheckPlausible validates the number and amounts of the rows computed for the
// given number of hours. The error wraps [ErrImplausible].
func (c Calculator) CheckPlausible(rows []Row, hours int, maxAmount money.Micros) error {
	// Custom rows are not counted: edits within an hour can declare any number of classes.
	count := 0
	sources := c.SourceCount() - len(c.terms.Custom)
	for i := range rows {
		if !c.terms.Custom.Cover(rows[i].Source) {
			count++
		}
	}
	if count > hours*sources {
		return fmt.Errorf("%d rows for %d hours of %d sources: %w", count, hours, sources, ErrImplausible)
	}
	for _, row := range rows {
		if row.Amount > maxAmount {
			return fmt.Errorf("%s of hour %s is %d micros, more than %d: %w",
				row.Source, row.Window.Format(time.RFC3339), row.Amount, maxAmount, ErrImplausible)
		}
	}
	return nil
}

// IsParked reports whether err means that the charge must be parked because it is
// implausible or overflows.
func IsParked(err error) bool {
	return errors.Is(err, ErrImplausible) || errors.Is(err, money.ErrOverflow)
}
