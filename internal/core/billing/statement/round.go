package statement

import (
	"cmp"
	"math/big"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// Rounded is the result of [Round]. All amounts are in millionths of a currency unit.
type Rounded struct {
	Exact   money.Micros   // The sum of the lines before rounding.
	Total   money.Micros   // Exact, rounded half away from zero.
	Amounts []money.Micros // One per line. They add up to Total.
}

// Round rounds invoice lines to a minor unit, such as cents, with 0 to 6 decimals.
// It rounds every line down, then gives the units that the total still needs to
// the lines with the largest remainders, the earlier line on a tie: three lines of
// 0.005 become 0.01, 0.01 and 0.00. The only error is [money.ErrOverflow].
func Round(lines []money.Micros, digits int) (Rounded, error) {
	exact, err := money.Sum(lines...)
	if err != nil {
		return Rounded{}, err
	}
	unit := minorUnit(digits)
	total := exact/unit + 2*(exact%unit)/unit // In minor units; division truncates toward zero.

	missing := total
	units := make([]money.Micros, len(lines))
	remainders := make([]money.Micros, len(lines))
	order := make([]int, len(lines))
	for i, line := range lines {
		units[i] = line / unit
		remainders[i] = line % unit
		order[i] = i
		if remainders[i] < 0 {
			units[i]--
			remainders[i] += unit
		}
		missing -= units[i]
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(remainders[b], remainders[a]) })
	for _, i := range order[:missing] {
		units[i]++
	}

	rounded := Rounded{Exact: exact, Amounts: make([]money.Micros, len(lines))}
	for i, n := range units {
		if rounded.Amounts[i], err = money.FromInt(unit.Times(int64(n))); err != nil {
			return Rounded{}, err
		}
	}
	rounded.Total, err = money.Sum(rounded.Amounts...)
	return rounded, err
}

// Format returns a rounded amount with the given number of decimals, such as "-1.01".
func Format(amount money.Micros, digits int) string {
	return big.NewRat(int64(amount), money.PerUnit).FloatString(digits)
}

// minorUnit returns the micros in a unit with the given number of decimals.
func minorUnit(digits int) money.Micros {
	unit := money.Micros(money.PerUnit)
	for range digits {
		unit /= 10
	}
	return unit
}
