package export

import (
	"math/big"
	"strings"
	"testing"
)

func TestDecimal128(t *testing.T) {
	largest := strings.Repeat("9", 20) + "." + strings.Repeat("9", 18)
	// 18446744073709551616 is 2^64.
	for _, text := range []string{"0.000000", "0.000001", "-0.000001", "18.446744073709551616", "-18.446744073709551616", largest, "-" + largest} {
		want, _ := new(big.Int).SetString(strings.Replace(text, ".", "", 1), 10)
		want.Mod(want, new(big.Int).Lsh(big.NewInt(1), 128))
		if got, err := decimal128(text); err != nil || len(got) != 16 || new(big.Int).SetBytes(got).Cmp(want) != 0 {
			t.Errorf("decimal128(%s) = %x, %v; want %x", text, got, err, want)
		}
	}
	if _, err := decimal128("1" + largest); err == nil {
		t.Error("39 digits were accepted")
	}
}
