package reference

import (
	"cmp"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"
)

// MonthlyTerms are the field monthly of an Offering's meter.
type MonthlyTerms struct {
	Scope     string `json:"scope,omitempty"`
	Per       string `json:"per,omitempty"`
	RoundUpTo string `json:"roundUpTo,omitempty"`
	Included  string `json:"included,omitempty"`
	Tiers     Tiers  `json:"tiers,omitzero"`
}

// Tiers weight a quantity. Mode is Graduated or Volume.
type Tiers struct {
	Mode  string `json:"mode"`
	Steps []Tier `json:"steps"`
}

// A Tier ends at UpTo, inclusive. The last one has no end.
type Tier struct {
	UpTo        string `json:"upTo,omitempty"`
	FactorMilli int64  `json:"factorMilli"`
}

// A Contract holds the terms of a BillingAccount's spec.
type Contract struct {
	Discounts  []Term `json:"discounts,omitempty"`
	Surcharges []Term `json:"surcharges,omitempty"`
	Minimum    Term   `json:"minimum,omitzero"`
	Credits    []Term `json:"credits,omitempty"`
}

// A Term is a discount, a surcharge, a minimum or a credit. Months are written as 2027-01.
type Term struct {
	ID        string   `json:"id,omitempty"`
	Percent   string   `json:"percent,omitempty"`
	Amount    string   `json:"amount,omitempty"`
	Currency  string   `json:"currency,omitempty"`
	Meters    []string `json:"meters,omitempty"`
	Offerings []string `json:"offerings,omitempty"`
	Minimum   string   `json:"minimum,omitempty"`
	Recurring bool     `json:"recurring,omitempty"`
	From      string   `json:"from,omitempty"`
	Until     string   `json:"until,omitempty"`
}

// Micros returns the term's amount.
func (t Term) Micros() int64 { return floor(product(number(t.Amount), big.NewRat(1_000_000, 1))) }

func (t Term) active(month string) bool { return t.From <= month && month <= t.last() }

func (t Term) last() string { return cmp.Or(t.Until, "9999-12") }

// An item is a meter with its class, in an Offering. Both are empty for an account's own amounts.
type item struct{ source, offering string }

func (t Term) covers(i item) bool {
	if len(t.Offerings) > 0 && !slices.Contains(t.Offerings, i.offering) {
		return false
	}
	return len(t.Meters) == 0 || slices.Contains(t.Meters, i.source) || slices.Contains(t.Meters, meterOf(i.source))
}

// narrow reports whether the term names a class or an Offering.
func (t Term) narrow() bool {
	return len(t.Offerings) > 0 || strings.Contains(strings.Join(t.Meters, ""), "/")
}

// A Line sums the lines of one kind on an addressee's statements. Subject is a meter with
// its class, or the id of a term.
type Line struct{ Currency, Month, Kind, Subject string }

// An Entry is a charge, a correction, a re-rating, an idle share, a fee or a manual credit.
type Entry struct {
	Line

	Subscription, Offering string
	Quantity               string // Of a charge.
	Micros                 int64
}

// ofUsage reports whether the entry comes with an hour's usage, and is not booked by a user.
func (e Entry) ofUsage() bool { return e.Kind == "charge" || e.Kind == "idle" }

// afterTerms reports whether no term applies to the entry.
func (e Entry) afterTerms() bool { return e.Kind == "fee" || e.Kind == "credit" }

func meterOf(source string) string {
	name, _, _ := strings.Cut(source, "/")
	return name
}

// A Ledger issues the statements of one BillingAccount, or of a namespace without one. Each close
// computes all months again, oldest first, and bills the difference from the earlier statements.
type Ledger struct {
	terms     map[string]map[string]MonthlyTerms // By Offering and meter.
	contracts map[string]Contract                // By the month whose close stored them.
	entries   []Entry
	closed    int // How many entries the last close had.
	billed    map[Line]int64
	counted   map[string]map[string]int64 // By month and currency.
}

// NewLedger returns an empty Ledger, given the monthly terms by Offering and meter.
func NewLedger(terms map[string]map[string]MonthlyTerms) *Ledger {
	return &Ledger{terms: terms, contracts: map[string]Contract{}, billed: map[Line]int64{}, counted: map[string]map[string]int64{}}
}

// Add records an entry of the open month or of a closed one.
func (l *Ledger) Add(e Entry) { l.entries = append(l.entries, e) }

// Close returns the lines of a month's statements, in micros. They include the differences of
// the closed months that have changed.
func (l *Ledger) Close(month string, c Contract) map[Line]int64 {
	l.contracts[month] = c
	all := l.settle(l.entries)
	isLate := func(e Entry) bool { return e.ofUsage() && e.Month < month }
	timely := l.settle(slices.Concat(l.entries[:l.closed], slices.DeleteFunc(slices.Clone(l.entries[l.closed:]), isLate)))
	for line, micros := range difference(timely, l.billed) {
		l.count(month, line.Currency, micros)
	}
	for line, micros := range difference(all, timely) {
		l.count(line.Month, line.Currency, micros)
	}
	lines := difference(all, l.billed)
	l.billed = all
	l.closed = len(l.entries)
	return lines
}

// Bill returns the total of a closed month's bill, by currency. Late charges and all that follows
// from them count in their own month, and other changes in the month whose close bills them.
func (l *Ledger) Bill(month string) map[string]int64 { return l.counted[month] }

func (l *Ledger) count(month, currency string, micros int64) {
	if l.counted[month] == nil {
		l.counted[month] = map[string]int64{}
	}
	l.counted[month][currency] += micros
}

func difference(after, before map[Line]int64) map[Line]int64 {
	lines := maps.Clone(after)
	for line, micros := range before {
		lines[line] -= micros
	}
	maps.DeleteFunc(lines, func(_ Line, micros int64) bool { return micros == 0 })
	return lines
}

// settle returns the lines of all closed months.
func (l *Ledger) settle(entries []Entry) map[Line]int64 {
	lines := map[Line]int64{}
	currencies := map[string]bool{}
	for _, e := range entries {
		currencies[e.Currency] = true
		if e.afterTerms() {
			lines[e.Line] += e.Micros
		}
	}
	for _, month := range slices.Sorted(maps.Keys(l.contracts)) {
		currencies[l.contracts[month].Minimum.Currency] = true
		for _, surcharge := range l.contracts[month].Surcharges {
			currencies[surcharge.Currency] = true
		}
		for currency := range currencies {
			s := settlement{terms: l.terms, entries: entries, billed: lines, month: month, currency: currency, owed: map[item]int64{}}
			s.run(l.contracts[month])
		}
	}
	return lines
}

// A settlement computes one month in one currency.
type settlement struct {
	terms   map[string]map[string]MonthlyTerms
	entries []Entry
	billed  map[Line]int64 // Including the earlier months.

	month, currency string
	owed            map[item]int64 // Before prepaid credits.
}

func (s *settlement) drawn(credit string) (micros int64) {
	for line, amount := range s.billed {
		if line.Kind == "prepaid" && line.Subject == credit {
			micros -= amount
		}
	}
	return micros
}

func (s *settlement) book(kind, subject string, to item, micros int64) {
	s.billed[Line{s.currency, s.month, kind, subject}] += micros
	s.owed[to] += micros
}

func (s *settlement) total() (micros int64) {
	for _, amount := range s.owed {
		micros += amount
	}
	return micros
}

func (s *settlement) run(c Contract) {
	s.charges()
	s.discounts(c.Discounts)
	s.surcharges(c.Surcharges)
	if c.Minimum.Amount != "" && c.Minimum.Currency == s.currency && c.Minimum.active(s.month) {
		s.book("shortfall", "", item{}, max(0, c.Minimum.Micros()-s.total()))
	}
	s.credits(c.Credits)
}

// charges books charges, corrections and monthly terms.
func (s *settlement) charges() {
	type pool struct{ offering, subscription, source string }
	quantities := map[pool]*big.Rat{}
	amounts := map[pool]int64{}
	for _, e := range s.entries {
		if e.Month != s.month || e.Currency != s.currency || e.afterTerms() {
			continue
		}
		s.book(e.Kind, e.Subject, item{e.Subject, e.Offering}, e.Micros)
		if terms, has := s.terms[e.Offering][meterOf(e.Subject)]; has && e.Kind == "charge" {
			p := pool{e.Offering, e.Subscription, e.Subject}
			if terms.Scope == "Account" {
				p.subscription = ""
			}
			quantities[p] = new(big.Rat).Add(cmp.Or(quantities[p], new(big.Rat)), number(e.Quantity))
			amounts[p] += e.Micros
		}
	}
	for p, quantity := range quantities {
		weighted := s.terms[p.offering][meterOf(p.source)].weighIn(s.month, quantity)
		cost := floor(product(big.NewRat(amounts[p], 1), weighted, new(big.Rat).Inv(quantity)))
		s.book("terms", p.source, item{p.source, p.offering}, cost-amounts[p])
	}
}

// weighIn converts a quantity to unit-months and back, if the terms count those.
func (t MonthlyTerms) weighIn(month string, quantity *big.Rat) *big.Rat {
	if t.Per != "Month" {
		return t.weigh(quantity)
	}
	start, _ := time.Parse("2006-01", month)
	hours := big.NewRat(24*int64(start.AddDate(0, 1, -1).Day()), 1)
	return product(t.weigh(new(big.Rat).Quo(quantity, hours)), hours)
}

func (t MonthlyTerms) weigh(quantity *big.Rat) *big.Rat {
	rest := new(big.Rat).Set(quantity)
	if t.RoundUpTo != "" {
		for rest.SetInt64(0); rest.Cmp(quantity) < 0; {
			rest.Add(rest, number(t.RoundUpTo))
		}
	}
	if rest.Sub(rest, number(cmp.Or(t.Included, "0"))).Sign() < 0 {
		return new(big.Rat)
	}
	graduated := new(big.Rat)
	lower := new(big.Rat)
	for _, tier := range t.Tiers.Steps {
		factor := big.NewRat(tier.FactorMilli, 1000)
		upper := rest
		last := tier.UpTo == "" || rest.Cmp(number(tier.UpTo)) <= 0
		if !last {
			upper = number(tier.UpTo)
		}
		graduated.Add(graduated, product(new(big.Rat).Sub(upper, lower), factor))
		switch {
		case last && t.Tiers.Mode == "Volume":
			return product(rest, factor)
		case last:
			return graduated
		}
		lower = upper
	}
	return rest
}

// discounts rounds each discount once. Its items get the rounding in the order of their names.
func (s *settlement) discounts(all []Term) {
	bases := map[string]int64{}
	byName := func(a, b item) int {
		return cmp.Or(cmp.Compare(meterOf(a.source), meterOf(b.source)), cmp.Compare(a.source, b.source), cmp.Compare(a.offering, b.offering))
	}
	for _, each := range slices.SortedFunc(maps.Keys(s.owed), byName) {
		best := Term{Percent: "0"}
		for _, d := range all {
			if d.active(s.month) && d.covers(each) && number(d.Percent).Cmp(number(best.Percent)) > 0 {
				best = d
			}
		}
		bases[best.ID] += s.owed[each]
		sum := floor(product(big.NewRat(-bases[best.ID], 100), number(best.Percent)))
		s.book("discount", best.ID, each, sum-s.billed[Line{s.currency, s.month, "discount", best.ID}])
	}
}

// surcharges takes all bases before it books any. A minimum must have a currency.
func (s *settlement) surcharges(all []Term) {
	amounts := map[string]int64{}
	for _, t := range all {
		if !t.active(s.month) {
			continue
		}
		amounts[t.ID] = floor(product(big.NewRat(s.net(t), 100), number(t.Percent)))
		if t.Minimum != "" && t.Currency == s.currency {
			amounts[t.ID] = max(amounts[t.ID], Term{Amount: t.Minimum}.Micros())
		}
	}
	for id, micros := range amounts {
		s.book("surcharge", id, item{}, micros)
	}
}

// net adds up what a term covers.
func (s *settlement) net(t Term) (micros int64) {
	for each, amount := range s.owed {
		if t.covers(each) {
			micros += amount
		}
	}
	return micros
}

// credits draws as much of each credit as it can without lowering an earlier draw: no set of
// credits may pay more than the items that they cover.
func (s *settlement) credits(all []Term) {
	credits := slices.DeleteFunc(slices.Clone(all), func(c Term) bool { return c.Currency != s.currency || !c.active(s.month) })
	for i := range credits {
		if credits[i].Recurring {
			credits[i].Until = s.month
		}
	}
	slices.SortFunc(credits, func(a, b Term) int { return cmp.Or(cmp.Compare(a.last(), b.last()), cmp.Compare(a.ID, b.ID)) })
	left := s.total()
	draws := make([]int64, len(credits))
	for i, credit := range credits {
		draw := min(left, s.limit(credit, credits))
		for subset := range 1 << i {
			set := []Term{credit}
			paid := int64(0)
			for j := range i {
				if subset>>j&1 == 1 {
					set = append(set, credits[j])
					paid += draws[j]
				}
			}
			draw = min(draw, s.covered(set, credits)-paid)
		}
		draws[i] = max(0, draw)
		left -= draws[i]
		s.billed[Line{s.currency, s.month, "prepaid", credit.ID}] = -draws[i]
	}
}

// limit returns the most that one of the month's credits can pay.
func (s *settlement) limit(credit Term, all []Term) int64 {
	micros := credit.Micros()
	if !credit.Recurring {
		micros -= s.drawn(credit.ID)
	}
	if slices.ContainsFunc(all, Term.narrow) {
		return min(micros, s.net(credit))
	}
	return micros
}

// covered returns what a set of the month's credits may pay. Refunds offset the amounts of their
// meter or, if any credit is narrow, all that the same credits cover.
func (s *settlement) covered(set, all []Term) (micros int64) {
	groups := map[string]int64{}
	for each, amount := range s.owed {
		if !slices.ContainsFunc(set, func(c Term) bool { return c.covers(each) }) {
			continue
		}
		group := meterOf(each.source)
		if slices.ContainsFunc(all, Term.narrow) {
			group = fmt.Sprint(slices.DeleteFunc(slices.Clone(all), func(c Term) bool { return !c.covers(each) }))
		}
		groups[group] += amount
	}
	for _, amount := range groups {
		micros += max(0, amount)
	}
	return micros
}
