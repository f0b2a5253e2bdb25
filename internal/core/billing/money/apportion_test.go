package money

import (
	"math"
	"math/big"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestApportion(t *testing.T) {
	for name, tc := range map[string]struct {
		reason  string
		amount  Micros
		weights []int64
		want    []Micros
	}{
		"Remainders": {"The shares are 1.43, 2.86 and 5.71.", 10, []int64{1, 2, 4}, []Micros{1, 3, 6}},
		"Tie":        {"The earlier share is rounded up.", 10, []int64{0, 1, 1, 1}, []Micros{0, 4, 3, 3}},
		"Negative":   {"It mirrors the positive amount.", -10, []int64{1, 2, 4}, []Micros{-1, -3, -6}},
		"Largest":    {"Products exceed 64 bits.", math.MaxInt64, []int64{math.MaxInt64, math.MaxInt64}, []Micros{1 << 62, 1<<62 - 1}},
		"NoWeight":   {"There is no proportion.", 10, []int64{0}, nil},
	} {
		var weights []*big.Int
		for _, w := range tc.weights {
			weights = append(weights, big.NewInt(w))
		}
		if diff := cmp.Diff(tc.want, Apportion(tc.amount, weights)); diff != "" {
			t.Errorf("%s: %s -want, +got:\n%s", name, tc.reason, diff)
		}
	}
}
