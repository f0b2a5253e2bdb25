package charge

import (
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A Series is what one workload used of a custom meter's class in one hour.
type Series struct {
	Workload

	Hour       time.Time
	Source     meter.Name
	BookID     int64 // Zero without a PriceBook.
	Total      *big.Rat
	Minutes    Minutes
	SumPerUnit *big.Rat // How much of Total makes one unit.
}

// SelectedBy reports whether any source matches the series. A series without a namespace is never
// selected.
func (s *Series) SelectedBy(sources []Source) bool {
	return s.Namespace != "" && s.Workload.SelectedBy(sources)
}

// Quantity returns the units of the minutes [first, end); see [ActiveMinutes]. It fails if
// the stored minutes are malformed.
func (s *Series) Quantity(first, end int) (*big.Rat, error) {
	if first == 0 && end == MinutesPerHour {
		return new(big.Rat).Quo(s.Total, s.SumPerUnit), nil
	}
	sum, err := s.Minutes.Sum(first, end)
	if err != nil {
		return nil, fmt.Errorf("cannot read %s of namespace %q: %w", s.Source, s.Namespace, err)
	}
	return new(big.Rat).Quo(sum.Rat(), s.SumPerUnit), nil
}

// A Declaration is a Subscription's spec.quantities from a time on.
type Declaration struct {
	From       time.Time
	Quantities map[meter.Name]decimal.Decimal // By source.
}

// Declared returns the unit-hours that a Subscription declared for an hour, by source and
// without zeros. history is oldest first. Each entry applies from the second of its From,
// and the first also before.
func Declared(history []Declaration, active tick.ActivePeriod, window time.Time) map[meter.Name]*big.Rat {
	start := max(window.Unix(), active.ActivatedAt.Unix())
	end := window.Add(hour.Length).Unix()
	if active.Ended() {
		end = min(end, active.DeactivatedAt.Unix())
	}
	sums := map[meter.Name]*big.Rat{}
	for i, d := range history {
		from := start
		to := end
		if i > 0 {
			from = max(from, d.From.Unix())
		}
		if i+1 < len(history) {
			to = min(to, history[i+1].From.Unix())
		}
		for source, value := range d.Quantities {
			if from >= to || value.Sign() == 0 {
				continue
			}
			part := new(big.Rat).Mul(value.Rat(), big.NewRat(to-from, int64(hour.Length/time.Second)))
			if sum := sums[source]; sum != nil {
				part.Add(part, sum)
			}
			sums[source] = part
		}
	}
	return sums
}

// CustomRows prices one hour of a Subscription's usage of the custom meters ms, and returns
// a provisional row per source that has a rate and a quantity above zero, in the order of the
// sources. A Usage's Meter is its source, and all usage of a source has one PriceBook. The
// only error wraps [money.ErrOverflow].
func (ms Meters) CustomRows(window time.Time, usage []Usage, books PriceBooks) ([]Row, error) {
	var rows []Row
	for _, u := range usage {
		m := slices.IndexFunc(ms, func(m Meter) bool { return m.Name.Covers(u.Meter) })
		if m < 0 || u.Quantity.Sign() == 0 {
			continue
		}
		if i := slices.IndexFunc(rows, func(r Row) bool { return r.Source == u.Meter }); i >= 0 {
			rows[i].Quantity.Add(rows[i].Quantity, u.Quantity)
		} else if rate, rated := books[u.BookID].Custom.Lookup(u.Meter); rated {
			rows = append(rows, Row{
				Window: window, Source: u.Meter, Quantity: new(big.Rat).Set(u.Quantity), BookID: u.BookID, Currency: books[u.BookID].Currency,
				ExactPrice: rate.UnitPrice(ms[m].Margin, window),
			})
		}
	}
	for i := range rows {
		var err error
		if rows[i].Amount, err = money.Floor(new(big.Rat).Mul(rows[i].Quantity, rows[i].ExactPrice)); err != nil {
			return nil, fmt.Errorf("cannot charge %s of hour %s: %w", rows[i].Source, window.Format(time.RFC3339), err)
		}
	}
	slices.SortFunc(rows, func(a, b Row) int { return meter.Compare(a.Source, b.Source) })
	return rows, nil
}
