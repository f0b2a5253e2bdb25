package reference

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"strconv"
)

// RandomMonthlyTerms returns terms that matter for monthly quantities of up to about 100.
func RandomMonthlyTerms(r *rand.Rand) MonthlyTerms {
	t := MonthlyTerms{
		Scope: pick(r, []string{"", "Subscription", "Account", "Account"}), RoundUpTo: pick(r, []string{"", "0.5", "1", "10"}),
		Included: pick(r, []string{"", "2.5", "10", "30"}),
	}
	if r.IntN(3) > 0 || t.RoundUpTo+t.Included == "" {
		t.Tiers = Tiers{Mode: pick(r, []string{"Graduated", "Volume"}), Steps: []Tier{
			{UpTo: "10", FactorMilli: 1000 + r.Int64N(200)}, {UpTo: "30", FactorMilli: r.Int64N(1000)}, {FactorMilli: r.Int64N(1500)},
		}}
	}
	if r.IntN(3) == 0 {
		t.Per = "Month"
		t.RoundUpTo = thousandth(t.RoundUpTo)
		t.Included = thousandth(t.Included)
		for i, step := range t.Tiers.Steps {
			t.Tiers.Steps[i].UpTo = thousandth(step.UpTo)
		}
	}
	return t
}

// thousandth returns a number of unit-months that is near a number of unit-hours.
func thousandth(text string) string {
	if text == "" {
		return ""
	}
	return product(number(text), big.NewRat(1, 1000)).FloatString(4)
}

// Choices are what random terms can name.
type Choices struct{ Months, Meters, Offerings, Currencies []string }

// RandomDiscounts returns up to three discounts with different percentages.
func RandomDiscounts(r *rand.Rand, from Choices) (all []Term) {
	for i := range r.IntN(4) {
		d := randomTerm(r, from)
		d.ID = fmt.Sprint("discount-", i)
		d.Percent = fmt.Sprintf("%d.%d", r.IntN(60), i+1)
		all = append(all, d)
	}
	return all
}

// RandomContract returns terms that matter for monthly totals of a few hundred.
func RandomContract(r *rand.Rand, from Choices) Contract {
	c := Contract{Discounts: RandomDiscounts(r, from)}
	for i := range r.IntN(3) {
		s := randomTerm(r, from)
		s.ID = fmt.Sprint("surcharge-", i)
		s.Percent = fmt.Sprintf("%d.%d", r.IntN(30), r.IntN(10))
		if r.IntN(2) == 0 {
			s.Minimum = strconv.Itoa(1 + r.IntN(30))
			s.Currency = pick(r, from.Currencies)
		}
		c.Surcharges = append(c.Surcharges, s)
	}
	if r.IntN(2) == 0 {
		c.Minimum = randomTerm(r, Choices{Months: from.Months})
		c.Minimum.Amount = strconv.Itoa(1 + r.IntN(500))
		c.Minimum.Currency = pick(r, from.Currencies)
	}
	for _, id := range r.Perm(r.IntN(5)) {
		credit := randomTerm(r, from)
		credit.Recurring = r.IntN(3) == 0
		credit.ID = fmt.Sprint("credit-", id)
		credit.Amount = fmt.Sprintf("%d.%02d", 1+r.IntN(400), r.IntN(100))
		credit.Currency = pick(r, from.Currencies)
		c.Credits = append(c.Credits, credit)
	}
	return c
}

func randomTerm(r *rand.Rand, from Choices) (t Term) {
	months := from.Months
	meters := from.Meters
	if len(from.Offerings) > 0 && r.IntN(3) == 0 {
		t.Offerings = []string{pick(r, from.Offerings)}
	}
	first := 0
	if r.IntN(3) == 0 {
		first = r.IntN(len(months))
		t.From = months[first]
	}
	if r.IntN(2) == 0 {
		t.Until = pick(r, months[first:])
	}
	if len(meters) > 0 {
		for _, i := range r.Perm(len(meters))[:r.IntN(3)] {
			t.Meters = append(t.Meters, meters[i])
		}
	}
	return t
}
