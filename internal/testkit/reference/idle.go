package reference

import "math/big"

// IdleShare returns what a Subscription pays of an idle cost, in micros. own is its billed
// quantity, measured the cluster's usage, and billed the quantities of everything that
// ran, including own.
func IdleShare(idleMicros int64, own, measured string, billed []string) int64 {
	sum := new(big.Rat)
	for _, quantity := range billed {
		sum.Add(sum, number(quantity))
	}
	// The larger divisor gives the smaller share.
	share := int64(-1)
	for _, divisor := range []*big.Rat{number(measured), sum} {
		if divisor.Sign() == 0 {
			continue
		}
		exact := product(big.NewRat(idleMicros, 1), number(own), new(big.Rat).Inv(divisor))
		if micros := new(big.Int).Div(exact.Num(), exact.Denom()); micros.IsInt64() && (share < 0 || micros.Int64() < share) {
			share = micros.Int64()
		}
	}
	return max(share, 0)
}
