package focus

import (
	"math/big"
	"regexp"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// significantMicros is the smallest price with 12 significant digits. Below ten times that,
// truncating a pricing quantity changes the list cost by less than a micro.
const significantMicros = 100_000_000_000

var hoursSuffix = regexp.MustCompile(`(?i)(^|[- ])hours?$`)

// A Block is the amount of a meter's unit to which a price refers. The zero Block is one
// unit. The price columns have six decimal places, so a finer price is that of a larger block.
type Block struct {
	Zeros      int   // The block is 10^Zeros units.
	MonthHours int64 // If set, the units are unit-months of this many hours.
}

// BlockPrice returns the smallest block whose price is whole micros, and that price, rounded
// to 12 significant digits. stored is the price of one unit in micros, truncated like a
// quantity. monthHours is zero unless the rate is per month. It can return money.ErrOverflow.
func BlockPrice(stored *big.Rat, monthHours int64) (Block, money.Micros, error) {
	hours := max(monthHours, 1)
	ten := big.NewRat(10, 1)
	// The price before the truncation is in [low, low+width).
	low := new(big.Rat).Mul(stored, big.NewRat(hours, 1))
	width := new(big.Rat).SetFrac(big.NewInt(hours), oneUnit)
	for b := (Block{MonthHours: monthHours}); ; b.Zeros++ {
		price, err := money.Floor(low)
		if err != nil {
			return b, 0, err
		}
		rest := new(big.Rat).Sub(low, big.NewRat(int64(price), 1))
		switch {
		case rest.Sign() == 0:
			return b, price, nil
		case price >= significantMicros:
			price, err = money.Floor(low.Add(low, big.NewRat(1, 2)))
			return b, price, err
		case rest.Add(rest, width).Cmp(big.NewRat(1, 1)) > 0:
			return b, price + 1, nil
		}
		low.Mul(low, ten)
		width.Mul(width, ten)
	}
}

// quantity converts units to blocks, and truncates.
func (b Block) quantity(units *big.Int) *big.Int {
	if b == (Block{}) {
		return units
	}
	size := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(b.Zeros)), nil)
	return size.Quo(units, size.Mul(size, big.NewInt(max(b.MonthHours, 1))))
}

// unit returns the block's name in the unit format of FOCUS, such as "1000 GiB-Months".
func (b Block) unit(unit string) string {
	if b.MonthHours != 0 {
		unit = strings.TrimPrefix(hoursSuffix.ReplaceAllString(unit, "")+"-Months", "-")
	}
	if b.Zeros > 0 {
		unit = "1" + strings.Repeat("0", b.Zeros) + " " + unit
	}
	return unit
}
