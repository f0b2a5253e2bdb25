package money

import (
	"math/big"
	"slices"
)

// Apportion divides an amount in proportion to weights, which must not be negative. The
// parts add up to the amount, and each is within a micro of its exact share: the largest
// remainders are rounded away from zero, the earlier one on a tie. It returns nil if the
// weights add up to zero.
func Apportion(amount Micros, weights []*big.Int) []Micros {
	var total, share big.Int
	for _, w := range weights {
		total.Add(&total, w)
	}
	if total.Sign() == 0 {
		return nil
	}
	parts := make([]Micros, len(weights))
	remainders := make([]big.Int, len(weights))
	order := make([]int, len(weights))
	whole := big.NewInt(int64(amount))
	missing := amount
	for i, w := range weights {
		share.QuoRem(share.Mul(whole, w), &total, &remainders[i])
		parts[i] = Micros(share.Int64()) // It fits, because no share exceeds the amount.
		order[i] = i
		missing -= parts[i]
	}
	slices.SortStableFunc(order, func(a, b int) int { return remainders[b].CmpAbs(&remainders[a]) })
	step := Micros(whole.Sign())
	for _, i := range order[:missing*step] {
		parts[i] += step
	}
	return parts
}
