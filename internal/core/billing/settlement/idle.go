package settlement

import (
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

// Idle holds the inputs for dividing one month's idle cost.
type Idle struct {
	Record

	Charges Charges

	// Layers are the re-ratings that Record names, and Changes their quantities by id.
	Layers  []*rerating.Layer
	Changes map[string][]Change

	Booked []Line // The idle shares that were booked for the month.

	Selected bill.Selection // Limits the result.

	// Through has the last hour to bill of each Subscription, by uid. Nil sets no limit.
	Through map[string]time.Time
}

// Charges iterates over a month's final charges of the meters that have idle cost, for at least
// the selected Subscriptions that may share it, until visit returns an error. It is the only
// input of Settle that is not held in memory, because it has a row per Subscription, meter and
// hour. It can be called more than once, and must yield the same charges each time.
type Charges func(visit func(*Charge) error) error

// An IdleResult describes the division of one month's idle cost.
type IdleResult struct {
	Record  Record
	Pools   []idle.Pool
	Missing []time.Time // See [idle.Division.Missing].
	Booked  []Line      // The booked shares of the selected Subscriptions.
}

// Shared reports whether any Subscription shares the month's idle cost.
func (r IdleResult) Shared() bool { return len(r.Pools)+len(r.Missing) > 0 }

// A Record holds those inputs of an Idle that can change later. A close stores its JSON, so
// that its lines can be verified.
type Record struct {
	Period    bill.Period `json:"period"` // A whole month.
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

// shareIdle returns the idle shares that are due and not booked. The booked ones are in the
// Base of the month's Contract.
func (s *settling) shareIdle() ([]Line, error) {
	if s.idle == nil {
		return nil, nil
	}
	booked := slices.DeleteFunc(slices.Clone(s.idle.Booked), func(l Line) bool { return !s.idle.Selected.Has(l.UID) })
	division, err := s.idle.divide(true)
	if err != nil {
		return nil, err
	}
	pools, err := division.Pools()
	if err != nil {
		return nil, err
	}
	s.idleResult = IdleResult{Record: s.idle.Record, Pools: pools, Missing: division.Missing(), Booked: booked}

	due := shareLines(division, s.month)
	if s.idle.Monthly && !s.idle.Waived {
		charged, err := s.idle.divide(false)
		if err != nil {
			return nil, err
		}
		issued := slices.DeleteFunc(slices.Clone(booked), func(l Line) bool { return l.AdjustmentID != idle.ID(s.month) })
		if due, err = scaleMonthly(issued, shareLines(charged, s.month), due); err != nil {
			return nil, err
		}
	}
	return Difference(due, booked)
}

func shareLines(division *idle.Division, month bill.Month) (lines []Line) {
	for _, share := range division.Shares() {
		lines = append(lines, Line{
			Kind: bill.KindIdle, UID: share.UID, VersionID: share.VersionID, Period: month, Meter: share.Meter,
			Currency: share.Currency, Amount: share.Amount,
		})
	}
	return lines
}

// A sharing is the state of one call of divide.
type sharing struct {
	*Idle

	stacks   map[string]rerating.Stack
	division *idle.Division
	rerated  bool // The division applies the layers.
}

// divide divides the month hour by hour, with or without its re-ratings.
func (m *Idle) divide(rerated bool) (*idle.Division, error) {
	s := sharing{Idle: m, stacks: map[string]rerating.Stack{}, rerated: rerated}
	var changes map[chargeKey]*Change
	if rerated {
		changes = s.changes()
	}
	s.division = idle.NewDivision(changedHours(s.Hours, changes))
	if err := s.addAll(changes); err != nil {
		return nil, err
	}
	return s.division, nil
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
	if !s.Selected.Has(uid) {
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

// addAll adds the month's charges to the division, with the changed ones in place of their originals.
func (s sharing) addAll(changes map[chargeKey]*Change) error {
	if s.Waived || s.Monthly && len(s.Layers) == 0 {
		return nil
	}
	for _, c := range changes {
		if err := s.add(c.Charge); err != nil {
			return err
		}
	}
	return s.Charges(func(c *Charge) error {
		changed := changes[chargeKey{c.UID, c.Start.Unix(), c.Meter}] != nil
		afterCutoff := s.Through != nil && c.Start.After(s.Through[c.UID])
		if changed || afterCutoff {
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
