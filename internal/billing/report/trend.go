package report

import (
	"context"
	"errors"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// MaxMonths limits a bill by month.
const MaxMonths = 240

// A Coverage says whether a bill has amounts for a month.
type Coverage string

// The coverages. Only the total of a Charged month is an amount.
const (
	Charged   Coverage = "charged"
	NoCharges Coverage = "noCharges"
	Dropped   Coverage = "dropped" // Retention has dropped charges that have no usable sums, so all amounts of the month are left out.
)

// A Month describes one month of a bill by month.
type Month struct {
	Month    bill.Month `json:"month"`
	Closed   bool       `json:"closed"`
	Coverage Coverage   `json:"coverage"`
}

// Months are consecutive, oldest first.
type Months []Month

// Trend returns the query by month for the n months that end with q's. It returns a
// *bill.InputError.
func (q Query) Trend(n int) (Query, error) {
	if n < 1 || n > MaxMonths {
		return q, bill.Invalidf("invalid number of months %d: use 1 to %d", n, MaxMonths)
	}
	if !q.Period.IsMonth() {
		return q, bill.Invalidf("a number of months ends with a month: use a period such as 2027-01, or none")
	}
	q.Period.From = q.Period.To.AddDate(0, -n, 0)
	if !slices.Contains(q.By, bill.ByMonth) {
		q.By = append([]bill.Key{bill.ByMonth}, q.By...)
	}
	return q, nil
}

// ReadMonths returns the months of a query by month, and nil for any other query. None is Charged
// until [Summary.Add] gets one of its entries.
func ReadMonths(ctx context.Context, s *store.Snapshot, q Query) (Months, error) {
	if !slices.Contains(q.By, bill.ByMonth) {
		return nil, nil
	}
	if q.Period.To.After(q.Period.Month().Start().AddDate(0, MaxMonths, 0)) {
		return nil, bill.Invalidf("a bill by month covers at most %d months: choose a shorter period", MaxMonths)
	}
	all, err := s.Closes(ctx)
	if err != nil {
		return nil, err
	}
	anyDropped, err := isDropped(ctx, s, q, q.Period)
	if err != nil {
		return nil, err
	}
	var months Months
	for _, p := range q.Period.Split(false) {
		m := Month{Month: p.Month(), Closed: all.Closed(p.Month()), Coverage: NoCharges}
		if anyDropped {
			dropped, err := isDropped(ctx, s, q, p)
			if err != nil {
				return nil, err
			}
			if dropped {
				m.Coverage = Dropped
			}
		}
		months = append(months, m)
	}
	return months, nil
}

func isDropped(ctx context.Context, s *store.Snapshot, q Query, p bill.Period) (bool, error) {
	err := requireSummed(ctx, s, q, p)
	if _, refused := errors.AsType[*bill.RefusalError](err); refused {
		return true, nil
	}
	return false, err
}

// Merge returns the months of two clusters: closed if both have closed them, and dropped if
// one has dropped them. m may be nil.
func (m Months) Merge(other Months) Months {
	for i := range m {
		other[i].Closed = other[i].Closed && m[i].Closed
		if m[i].Coverage == Dropped {
			other[i].Coverage = Dropped
		}
	}
	return other
}

// of returns the month of an entry, or nil.
func (m Months) of(e bill.Entry) *Month {
	if len(m) == 0 {
		return nil
	}
	if i := int(bill.MonthOf(e.Time) - m[0].Month); i >= 0 && i < len(m) {
		return &m[i]
	}
	return nil
}

// SkipDropped returns a visitor that omits the entries of dropped months, such as their
// adjustments, which would read as the month's total.
func (m Months) SkipDropped(visit func(bill.Entry, bill.Micros) error) func(bill.Entry, bill.Micros) error {
	if len(m.Dropped()) == 0 {
		return visit
	}
	return func(e bill.Entry, provisional bill.Micros) error {
		if month := m.of(e); month != nil && month.Coverage == Dropped {
			return nil
		}
		return visit(e, provisional)
	}
}

// Dropped returns the names of the months that are left out.
func (m Months) Dropped() (names []string) {
	for _, month := range m {
		if month.Coverage == Dropped {
			names = append(names, month.Month.String())
		}
	}
	return names
}

// retained returns p without the dropped months at its start.
func (m Months) retained(p bill.Period) bill.Period {
	for i := 0; i < len(m) && m[i].Coverage == Dropped; i++ {
		p.From = p.Month().End()
		if p.From.After(p.To) {
			p.From = p.To
		}
	}
	return p
}
