package focus

import (
	"math/big"
	"testing"
)

func TestBlockPrice(t *testing.T) {
	for name, tc := range map[string]struct {
		stored     string // Micros per unit, truncated to 12 places.
		monthHours int64
		unit, want string
	}{
		"Whole":        {"400", 0, "Requests", "0.000400 per Requests"},
		"Free":         {"0", 0, "Requests", "0.000000 per Requests"},
		"Fine":         {"8.7890625", 0, "GiB-Hours", "87.890625 per 10000000 GiB-Hours"},
		"Smallest":     {"0.000000000001", 0, "Bytes", "0.000001 per 1000000000000 Bytes"},
		"ManyDigits":   {"666666.666666666666", 0, "Requests", "666666.666667 per 1000000 Requests"},
		"Monthly":      {"134.408602150537", 744, "GiB-Hours", "0.100000 per GiB-Months"},
		"SmallMonthly": {"0.000744047619", 672, "GiB hours", "0.000005 per 10 GiB-Months"},
		"NoSuffix":     {"10000", 720, "Seats", "7.200000 per Seats-Months"},
		"OnlyHours":    {"10000", 720, "Hours", "7.200000 per Months"},
	} {
		stored, _ := new(big.Rat).SetString(tc.stored)
		block, price, err := BlockPrice(stored, tc.monthHours)
		if got := formatMicros(price) + " per " + block.unit(tc.unit); got != tc.want || err != nil {
			t.Errorf("%s: got %s, %v, want %s", name, got, err, tc.want)
		}
	}
}
