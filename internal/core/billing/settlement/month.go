package settlement

import (
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A Month holds the inputs for settling one month.
type Month struct {
	Record

	// Contract is nil if the month has neither monthly terms nor accounts.
	Contract *Contract

	// Charges visits the final charges of the meters that have idle cost, for at least the
	// selected Subscriptions that may share it. It is nil if none can.
	Charges func(visit func(*Charge) error) error

	// Layers are the re-ratings that Record names, and Changes their quantities by id.
	Layers  []*rerating.Layer
	Changes map[string][]Change

	Booked []Line // The idle shares that were booked for the month.

	// Selected limits the result to some Subscriptions, and Through to the last hour to
	// bill of each. Both are keyed by uid, and nil sets no limit.
	Selected map[string]bool
	Through  map[string]time.Time
}

// A Record holds those inputs of a Month that can change later. A close stores its JSON, so
// that its lines can be verified.
type Record struct {
	Period    bill.Period `json:"period"`
	Hours     []idle.Hour `json:"hours"`
	Reratings []string    `json:"reratings"` // The ids of those in effect, oldest first.

	// Waived means that the month's idle shares were reversed, so that none is due.
	Waived bool `json:"waived,omitempty"`

	// Monthly means that the month was closed in statement format 1, which divided it as a
	// whole. Its shares stay, and change only in proportion to later re-ratings.
	Monthly bool `json:"monthly,omitempty"`
}

// A Charge is the final charge of one Subscription, hour and meter. Its Rate is not set.
type Charge struct {
	idle.Usage

	Offering   string // NAMESPACE/NAME.
	SharesIdle bool   // As stored with the Offering.
}

// A Change is a charge whose quantity differs after a re-rating, as when it changes the
// basis, or adds a meter or a rate. Quantity is the new one. Billed and Unbilled are what
// it adds to those of the [idle.Hour].
type Change struct {
	Charge

	Billed, Unbilled *big.Int
}

type chargeKey struct {
	uid   string
	start int64 // Unix time.
	meter meter.Name
}

// A sharing is the state of one call of shareIdle.
type sharing struct {
	*Month

	stacks   map[string]rerating.Stack
	division *idle.Division
	rerated  bool // The division applies the layers.
}

// shareIdle returns the idle shares that are due and not booked.
func (m *Month) shareIdle() ([]Line, IdleTotals, error) {
	if m.Charges == nil {
		return nil, IdleTotals{Period: m.Period.Month()}, nil
	}
	s := sharing{Month: m, stacks: map[string]rerating.Stack{}}
	due, totals, err := s.shares(true)
	booked := slices.DeleteFunc(slices.Clone(m.Booked), func(l Line) bool { return m.Selected != nil && !m.Selected[l.UID] })
	if err == nil && m.Monthly && !m.Waived {
		var charged []Line
		if charged, _, err = s.shares(false); err == nil {
			due, err = scaleMonthly(slices.DeleteFunc(slices.Clone(booked), func(l Line) bool { return l.AdjustmentID != idle.ID(m.Period.Month()) }), charged, due)
		}
	}
	if err != nil {
		return nil, IdleTotals{}, err
	}
	lines, err := Difference(due, booked)
	return lines, totals, err
}

// shares divides the month hour by hour, with or without its re-ratings.
func (s sharing) shares(rerated bool) (lines []Line, totals IdleTotals, err error) {
	var changes map[chargeKey]*Change
	s.rerated = rerated
	if rerated {
		changes = s.changes()
	}
	s.division = idle.NewDivision(changedHours(s.Hours, changes))
	if err := s.divide(changes); err != nil {
		return nil, totals, err
	}
	for _, share := range s.division.Shares() {
		lines = append(lines, Line{
			Kind: statement.Idle, UID: share.UID, VersionID: share.VersionID, Period: s.Period.Month(), Meter: share.Meter,
			Currency: share.Currency, Amount: share.Amount,
		})
	}
	totals = IdleTotals{Period: s.Period.Month(), Missing: s.division.Missing()}
	totals.Pools, err = s.division.Pools()
	return lines, totals, err
}

func (s sharing) stack(uid string) rerating.Stack {
	if len(s.Layers) == 0 {
		return nil
	}
	stack, cached := s.stacks[uid]
	if !cached {
		stack = rerating.StackOf(s.Layers, uid)
		s.stacks[uid] = stack
	}
	return stack
}

// divides reports whether the hourly shares of a Subscription's meter are needed.
func (s sharing) divides(uid string, m meter.Name) bool {
	if s.Selected != nil && !s.Selected[uid] {
		return false
	}
	if !s.Monthly {
		return true
	}
	newest := s.stack(uid).Newest(m)
	return newest != nil && !newest.Complete
}

// changes returns the quantities in effect. A re-rating records all of a meter's changed
// hours in the cluster, including those of earlier ones, so only the newest counts.
func (s sharing) changes() map[chargeKey]*Change {
	current := map[chargeKey]*Change{}
	newest := map[meter.Name]*rerating.Layer{}
	for _, l := range s.Layers {
		for _, m := range meter.Requestable() {
			if l.Reprices(m) {
				newest[m] = l
			}
		}
	}
	for _, l := range s.Layers {
		for i := range s.Changes[l.ID] {
			if c := &s.Changes[l.ID][i]; newest[c.Meter] == l {
				current[chargeKey{c.UID, c.Start.Unix(), c.Meter}] = c
			}
		}
	}
	return current
}

func changedHours(stored []idle.Hour, changes map[chargeKey]*Change) []idle.Hour {
	hours := slices.Clone(stored)
	index := make(map[chargeKey]*idle.Hour, len(stored))
	for i := range hours {
		h := &hours[i]
		h.Billed = new(big.Int).Set(h.Billed)
		h.Unbilled = new(big.Int).Set(h.Unbilled)
		index[chargeKey{start: h.Start.Unix(), meter: h.Meter}] = h
	}
	for key, c := range changes {
		if h := index[chargeKey{start: key.start, meter: key.meter}]; h != nil {
			h.Billed.Add(h.Billed, c.Billed)
			h.Unbilled.Add(h.Unbilled, c.Unbilled)
		}
	}
	return hours
}

func (s sharing) divide(changes map[chargeKey]*Change) error {
	if s.Waived || s.Monthly && len(s.Layers) == 0 {
		return nil
	}
	for _, c := range changes {
		if err := s.add(c.Charge); err != nil {
			return err
		}
	}
	return s.Charges(func(c *Charge) error {
		if changes[chargeKey{c.UID, c.Start.Unix(), c.Meter}] != nil || s.Through != nil && c.Start.After(s.Through[c.UID]) {
			return nil
		}
		return s.add(*c)
	})
}

func (s sharing) add(c Charge) error {
	var stack rerating.Stack
	if s.rerated {
		stack = s.stack(c.UID)
	}
	if !s.divides(c.UID, c.Meter) || !stack.SharesIdle(c.Start, c.Meter, c.Offering, c.SharesIdle) {
		return nil
	}
	rate, replaced := stack.Rate(c.Start, c.Meter)
	if !replaced {
		rate = c.Charged
	} else if !rate.Known { // The usage has become free.
		return nil
	}
	c.Rate = rate
	return s.division.Add(&c.Usage)
}
