package series

import (
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// A share is the unit within which one counter is subtracted from another.
type share struct{ namespace, class string }

func (k Key) share() share { return share{namespace: k.Namespace, class: k.Class} }

// RowsLess is like [Counters.Rows], but subtracts the increases of other within each namespace
// and class, down to zero. It holds the rows of one namespace in memory.
func (c *Counters) RowsLess(other *Counters, yield func(*Row) error) (Summary, error) {
	c.awaitLagging(other)
	var subtracted Summary
	var otherErr error
	next, stop := iter.Pull(func(send func(Row) bool) {
		subtracted, otherErr = other.Rows(func(r *Row) error {
			send(*r)
			return nil
		})
	})
	defer stop()

	s := subtraction{from: c, other: other, next: next, yield: yield}
	s.ahead, s.hasAhead = next()
	summary, err := c.Rows(s.add)
	if err != nil {
		return Summary{}, err
	}
	if err := s.flush(); err != nil {
		return Summary{}, err
	}
	for s.hasAhead {
		_, s.hasAhead = next()
	}
	if otherErr != nil {
		return Summary{}, otherErr
	}

	summary.Rows = s.yielded
	summary.Total = s.total
	summary.Uncounted.Add(subtracted.Uncounted)
	summary.Copies.Add(subtracted.Copies)
	for _, d := range subtracted.Doubts {
		if d.Cause == Overbilled { // Too much was subtracted, so the bill is too low.
			d.Cause = Ambiguous
			d.UnknownMinutes = 0
			d.Detail = fmt.Sprintf("a series of subtractQuery in namespace %.63q took back a jump that an earlier hour may have subtracted; check the exporter", d.Namespace)
		}
		c.doubts.add(d)
	}
	summary.Doubts = c.doubts.sorted()
	return summary, nil
}

// maxLag is for how long after an hour the samples of a subtracted counter are awaited.
const maxLag = 3 * time.Hour

// awaitLagging raises a doubt if a counter of other ends before one of the same workload and
// target. Remote write sends each series on its own, and a late sample of other would lower a final hour.
func (c *Counters) awaitLagging(other *Counters) {
	if c.window.Now.IsZero() || c.window.Now.Sub(c.window.End()) >= maxLag {
		return
	}
	type source struct {
		key      Key
		instance uint64
	}
	scraped := map[source]int64{}
	for _, one := range c.all {
		from := source{key: *one.key, instance: one.hashes.instance}
		scraped[from] = max(scraped[from], one.last)
	}
	for _, one := range other.all {
		if !one.outlasts && one.last < scraped[source{key: *one.key, instance: one.hashes.instance}] {
			c.doubts.add(Doubt{
				Namespace: one.key.Namespace, Class: one.key.Class, Cause: Unconfirmed,
				Detail: fmt.Sprintf("a series of %.200q in subtractQuery lacks its last samples", one.key),
			})
		}
	}
}

// A subtraction joins two streams of rows by namespace.
type subtraction struct {
	from, other *Counters
	yield       func(*Row) error

	next     func() (Row, bool)
	ahead    Row // The first row of other that was not used.
	hasAhead bool

	rows    []*Row // Of the current namespace, in the order of their keys.
	yielded int64
	total   decimal.Decimal
}

func (s *subtraction) add(r *Row) error {
	if len(s.rows) > 0 && s.rows[0].Namespace != r.Namespace {
		if err := s.flush(); err != nil {
			return err
		}
	}
	s.rows = append(s.rows, new(*r))
	return nil
}

// flush subtracts from the rows of the current namespace and yields them.
func (s *subtraction) flush() error {
	if len(s.rows) == 0 {
		return nil
	}
	rest := s.subtractMatches(s.rows[0].Namespace)
	seen := map[share]bool{}
	for _, r := range s.rows {
		key := r.share()
		if !seen[key] {
			seen[key] = true
			rest[key] = rest[key].Add(s.unseen(key))
		}
		for minute := range r.Minutes {
			rest[key] = r.deduct(minute, rest[key])
		}
		if r.Total.Sign() == 0 {
			continue
		}
		s.yielded++
		s.total = s.total.Add(r.Total)
		if err := s.yield(r); err != nil {
			return err
		}
	}
	s.rows = s.rows[:0]
	return nil
}

// subtractMatches subtracts each minute of other from the same workload and minute. It returns
// what is left to subtract.
func (s *subtraction) subtractMatches(namespace string) map[share]decimal.Decimal {
	rest := map[share]decimal.Decimal{}
	for ; s.hasAhead && s.ahead.Namespace <= namespace; s.ahead, s.hasAhead = s.next() {
		key := s.ahead.share()
		i, found := slices.BinarySearchFunc(s.rows, &s.ahead.Key, func(r *Row, k *Key) int { return compareKeys(&r.Key, k) })
		for minute, amount := range &s.ahead.Minutes {
			if found {
				amount = s.rows[i].deduct(minute, amount)
			}
			rest[key] = rest[key].Add(amount)
		}
	}
	return rest
}

// unseen returns how much more the second counter has left out than the first. The lowest
// reading subtracts that too.
func (s *subtraction) unseen(key share) decimal.Decimal {
	excess := s.other.leftOut[key].Sub(s.from.leftOut[key])
	if excess.Sign() < 0 {
		return decimal.Decimal{}
	}
	return excess
}

// deduct lowers a minute by up to amount, and returns the remainder. What was carried stays.
func (r *Row) deduct(minute int, amount decimal.Decimal) decimal.Decimal {
	taken := r.Minutes[minute]
	if minute == 0 {
		taken = taken.Sub(r.Carried)
	}
	if amount.Cmp(taken) < 0 {
		taken = amount
	}
	r.Minutes[minute] = r.Minutes[minute].Sub(taken)
	r.Total = r.Total.Sub(taken)
	return amount.Sub(taken)
}
