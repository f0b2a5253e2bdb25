package reference

import (
	"cmp"
	"maps"
	"math/big"
	"slices"
	"strings"
)

// MonthlyTerms are the field monthly of an Offering's meter.
type MonthlyTerms struct {
	Scope     string `json:"scope,omitempty"`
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
	Discounts []Term `json:"discounts,omitempty"`
	Minimum   Term   `json:"minimum,omitzero"`
	Credits   []Term `json:"credits,omitempty"`
}

// A Term is a discount, a minimum or a credit. Months are written as 2027-01.
type Term struct {
	ID       string   `json:"id,omitempty"`
	Percent  string   `json:"percent,omitempty"`
	Amount   string   `json:"amount,omitempty"`
	Currency string   `json:"currency,omitempty"`
	Meters   []string `json:"meters,omitempty"`
	From     string   `json:"from,omitempty"`
	Until    string   `json:"until,omitempty"`
}

// Micros returns the term's amount.
func (t Term) Micros() int64 { return floor(product(number(t.Amount), big.NewRat(1_000_000, 1))) }

func (t Term) active(month string) bool { return t.From <= month && month <= t.last() }

func (t Term) last() string { return cmp.Or(t.Until, "9999-12") }

func (t Term) covers(meter string) bool {
	return len(t.Meters) == 0 || slices.Contains(t.Meters, meter)
}

// A Line sums the lines of one kind on an addressee's statements. Subject is a meter with
// its class, or the id of a discount or prepaid credit.
type Line struct{ Currency, Month, Kind, Subject string }

// An Entry is a charge, a correction, a re-rating, an idle share or a manual credit.
type Entry struct {
	Line

	Subscription, Offering string
	Quantity               string // Of a charge.
	Micros                 int64
}

// ofUsage reports whether the entry comes with an hour's usage, and is not booked by a user.
func (e Entry) ofUsage() bool { return e.Kind == "charge" || e.Kind == "idle" }

func meterOf(source string) string {
	name, _, _ := strings.Cut(source, "/")
	return name
}

// A Ledger issues the statements of one BillingAccount, or of a namespace without one. Each close
// computes all months anew, oldest first, and bills the difference from the earlier statements.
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
		if e.Kind == "credit" {
			lines[e.Line] += e.Micros
		}
	}
	for _, month := range slices.Sorted(maps.Keys(l.contracts)) {
		currencies[l.contracts[month].Minimum.Currency] = true
		for currency := range currencies {
			s := settlement{terms: l.terms, entries: entries, billed: lines, month: month, currency: currency, owed: map[string]int64{}}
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
	owed            map[string]int64 // By meter, before prepaid credits. The empty name has the rest.
}

func (s *settlement) drawn(credit string) (micros int64) {
	for line, amount := range s.billed {
		if line.Kind == "prepaid" && line.Subject == credit {
			micros -= amount
		}
	}
	return micros
}

func (s *settlement) book(kind, subject, meter string, micros int64) {
	s.billed[Line{s.currency, s.month, kind, subject}] += micros
	s.owed[meter] += micros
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
	if c.Minimum.Amount != "" && c.Minimum.Currency == s.currency && c.Minimum.active(s.month) {
		s.book("shortfall", "", "", max(0, c.Minimum.Micros()-s.total()))
	}
	s.credits(c.Credits)
}

// charges books charges, corrections and monthly terms.
func (s *settlement) charges() {
	type pool struct{ offering, subscription, source string }
	quantities := map[pool]*big.Rat{}
	amounts := map[pool]int64{}
	for _, e := range s.entries {
		if e.Month != s.month || e.Currency != s.currency || e.Kind == "credit" {
			continue
		}
		s.book(e.Kind, e.Subject, meterOf(e.Subject), e.Micros)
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
		weighted := s.terms[p.offering][meterOf(p.source)].weigh(quantity)
		cost := floor(product(big.NewRat(amounts[p], 1), weighted, new(big.Rat).Inv(quantity)))
		s.book("terms", p.source, meterOf(p.source), cost-amounts[p])
	}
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

// discounts rounds each discount once. Its meters get the rounding in the order of their names.
func (s *settlement) discounts(all []Term) {
	bases := map[string]int64{}
	for _, meter := range slices.Sorted(maps.Keys(s.owed)) {
		best := Term{Percent: "0"}
		for _, d := range all {
			if d.active(s.month) && d.covers(meter) && number(d.Percent).Cmp(number(best.Percent)) > 0 {
				best = d
			}
		}
		bases[best.ID] += s.owed[meter]
		sum := floor(product(big.NewRat(-bases[best.ID], 100), number(best.Percent)))
		s.book("discount", best.ID, meter, sum-s.billed[Line{s.currency, s.month, "discount", best.ID}])
	}
}

// credits draws as much of each credit as it can without lowering an earlier draw: no set of
// credits may pay more than the meters that they cover.
func (s *settlement) credits(all []Term) {
	credits := slices.DeleteFunc(slices.Clone(all), func(c Term) bool { return c.Currency != s.currency || !c.active(s.month) })
	slices.SortFunc(credits, func(a, b Term) int { return cmp.Or(cmp.Compare(a.last(), b.last()), cmp.Compare(a.ID, b.ID)) })
	left := s.total()
	draws := make([]int64, len(credits))
	for i, credit := range credits {
		line := Line{s.currency, s.month, "prepaid", credit.ID}
		draw := min(left, credit.Micros()-s.drawn(credit.ID))
		for subset := range 1 << i {
			set := []Term{credit}
			paid := int64(0)
			for j := range i {
				if subset>>j&1 == 1 {
					set = append(set, credits[j])
					paid += draws[j]
				}
			}
			draw = min(draw, s.covered(set)-paid)
		}
		draws[i] = max(0, draw)
		left -= draws[i]
		s.billed[line] = -draws[i]
	}
}

func (s *settlement) covered(credits []Term) (micros int64) {
	for meter, amount := range s.owed {
		if slices.ContainsFunc(credits, func(c Term) bool { return c.covers(meter) }) {
			micros += max(0, amount)
		}
	}
	return micros
}
