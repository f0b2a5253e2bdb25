package whatif

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A subscription is the state of one Subscription while its final charges are recomputed,
// hour by hour, at both the original and the proposed prices. A version is a stored
// snapshot of the object; each charge references the one it was based on.
type subscription struct {
	uid      string
	history  charge.History[*version]
	active   tick.ActivePeriod
	finalEnd time.Time // The end of its last final hour.
	complete bool      // It has ended and no charge is outstanding, so later hours are final too.

	stack   rerating.Stack // The re-ratings and the proposal.
	sources []meter.Name   // Those to reprice.

	// The day or hour that is being repriced. The same layers apply to all of it.
	from    time.Time
	key     variantKey
	stored  []storedRange
	lines   []line
	custom  []customRange
	pending []postgres.ReratedQuantity // Counted only for idle shares.

	// The hour that is being repriced.
	hour        time.Time
	unbilled    map[meter.Name]*big.Rat // What the proposal adds to the unbilled usage.
	version     *version
	offering    *offering // Nil if the hour is not final.
	feeCurrency string    // Of the most recent fee.
	metered     bool      // The hour's usage is needed.
	usage       [sides]charge.Tally
}

// A storedRange is the hours, both included, in which final charges name the same versions.
type storedRange struct {
	first, last int64 // Unix time.
	version     *version
	offering    *offering
	feeCurrency string // Empty for usage.
}

// A line holds the stored and recomputed amounts of one version, source and currency.
type line struct {
	lineKey

	stored   money.Micros
	computed [sides]money.Micros
	quantity [sides]big.Int // As stored, and at the proposed prices.
}

// line finds or adds a line. The pointer is valid until the next call.
func (s *subscription) line(v *version, source meter.Name, currency string) *line {
	for i := range s.lines {
		if l := &s.lines[i]; l.version == v && l.meter == source && l.currency == currency {
			return l
		}
	}
	s.lines = append(s.lines, line{lineKey: lineKey{v, source, currency}})
	return &s.lines[len(s.lines)-1]
}

// enter prepares for the hours from a time to the next boundary of a layer.
func (s *subscription) enter(from time.Time) {
	s.from = from
	s.key = variantKey{sources: fmt.Sprint(s.sources), layers: s.stack.Key(from)}
	s.stored = s.stored[:0]
	s.lines = s.lines[:0]
	s.custom = s.custom[:0]
	s.pending = s.pending[:0]
}

// endedBy reports whether no charge is due from t on, unless it is a closing fee. The
// proposal may add a billed minimum term.
func (s *subscription) endedBy(t time.Time, proposal *rerating.Layer) bool {
	if fee := proposal.Offerings[s.history[0].Version.properties.Offering].Terms.Fee; fee != nil && fee.BillMinPeriods && fee.Apply(s.active).PaidUntil().After(t) {
		return false
	}
	return s.complete && s.active.DeactivatedAt.Before(t)
}

// reproduced reports whether the original prices give the stored amounts.
func (s *subscription) reproduced() bool {
	return !slices.ContainsFunc(s.lines, func(l line) bool { return l.stored != l.computed[original] })
}

// origin returns the same name for the sources that are computed from the same data: the
// fee, all built-in meters, or the classes of a custom meter.
func origin(source meter.Name) meter.Name {
	if source != meter.Subscription && meter.Known(source) {
		return builtIn
	}
	return source.Meter()
}

const builtIn meter.Name = ""

// keepUnreproduced resets each origin's sources to the stored amounts if any of them is not
// reproduced. It reports whether any of those amounts is not zero.
func (s *subscription) keepUnreproduced() (charged bool) {
	differs := map[meter.Name]bool{}
	for _, l := range s.lines {
		if l.stored != l.computed[original] {
			differs[origin(l.meter)] = true
		}
	}
	for i := range s.lines {
		if l := &s.lines[i]; differs[origin(l.meter)] {
			l.computed[proposed] = l.stored
			charged = charged || l.stored != 0
			l.quantity[proposed].Set(&l.quantity[original])
		}
	}
	if differs[builtIn] {
		s.pending = s.pending[:0]
	}
	return charged
}

// addStored adds a sum of final charges. If the proposal does not change their price,
// the sum is also taken as the result at both the original and the proposed prices.
func (s *subscription) addStored(hours storedRange, sum charge.Row) error {
	reprice := hours.offering.reprices(sum.Source)
	if sum.Source == meter.Subscription {
		hours.feeCurrency = sum.Currency
	} else if sum.Quantity != nil {
		s.addStoredQuantity(hours.version, sum, reprice)
	}
	if !slices.Contains(s.stored, hours) {
		s.stored = append(s.stored, hours)
	}
	return sum.EachCurrency(func(currency string, amount money.Micros) error {
		l := s.line(hours.version, sum.Source, currency)
		if reprice {
			return addTo(amount, &l.stored)
		}
		return addTo(amount, &l.stored, &l.computed[original], &l.computed[proposed])
	})
}

// selectHour sets the versions that apply to an hour: those that its charges name,
// or for a final hour without charges those that were current at its end. A version
// without an Offering is skipped.
func (s *subscription) selectHour(in *inputs, start, end time.Time) {
	s.hour = start
	s.offering = nil
	clear(s.unbilled)
	for i := range s.stored {
		if r := &s.stored[i]; r.first <= start.Unix() && start.Unix() <= r.last {
			s.version = r.version
			s.offering = r.offering
			s.feeCurrency = cmp.Or(r.feeCurrency, s.feeCurrency)
		}
	}
	if from := s.active.ActivatedAt; s.offering == nil && !from.IsZero() && from.Before(end) && (s.complete || start.Before(s.finalEnd)) {
		for i := s.history.Index(end); i < len(s.history) && s.offering == nil; i++ {
			s.offering = in.variant(s.history[i].Version.offering, s)
			s.version = s.history[i].Version
		}
	}
	s.metered = s.offering != nil && s.offering.repriceUsage && len(s.version.sources) > 0 &&
		(!s.active.Ended() || start.Before(s.active.DeactivatedAt))
	if s.offering != nil {
		for at := range s.offering.tallies {
			s.usage[at].Reset(s.offering.terms[at].Meters)
		}
	}
}

// tally returns the selected hour's usage on the original or the proposed bases.
func (s *subscription) tally(at side) *charge.Tally { return &s.usage[min(at, s.offering.tallies-1)] }

// priceHour adds the charges of the selected hour at the original or the proposed
// prices.
func (s *subscription) priceHour(acc *charge.Accumulator, start time.Time, at side) error {
	source := meter.Subscription
	add := func(currency string, amount money.Micros) error {
		if amount == 0 {
			return nil
		}
		return addTo(amount, &s.line(s.version, source, currency).computed[at])
	}
	if terms := &s.offering.terms[at]; s.offering.repriceFee && terms.Fee != nil {
		amount, err := terms.Fee.Apply(s.active).Amount(start, start.Add(hour.Length))
		if err != nil {
			return err
		}
		if err := add(cmp.Or(terms.FeeCurrency, s.feeCurrency), amount); err != nil {
			return err
		}
	}
	for _, tariff := range s.offering.tariffs[at] {
		source = tariff.Name
		if err := acc.Price(s.tally(at), tariff, add); err != nil {
			return err
		}
	}
	return nil
}

func (s *subscription) describe(start time.Time) string {
	p := s.history[0].Version.properties
	return fmt.Sprintf("%s/%s at %s", p.Namespace, p.Name, start.Format(time.RFC3339))
}

func (s *subscription) cannotReprice(start time.Time, err error) error {
	return fmt.Errorf("cannot reprice %s: %w", s.describe(start), err)
}

// addTo adds a charge to each sum, or returns money.ErrOverflow. Charges are never negative.
func addTo(amount money.Micros, sums ...*money.Micros) error {
	for _, sum := range sums {
		*sum += amount
		if *sum < 0 {
			return money.ErrOverflow
		}
	}
	return nil
}
