package focus

import (
	"bytes"
	"math/big"
	"strconv"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// Decimal places. A price times a quantity is exact at productScale.
const (
	amountScale   = 6
	quantityScale = charge.QuantityDigits
	productScale  = amountScale + quantityScale
)

// oneUnit is the quantity 1.
var oneUnit = new(big.Int).Exp(big.NewInt(10), big.NewInt(quantityScale), nil)

func formatMicros(m money.Micros) string { return formatFixed(big.NewInt(int64(m)), amountScale) }

func formatProduct(quantity *big.Int, price money.Micros) string {
	return formatFixed(new(big.Int).Mul(quantity, big.NewInt(int64(price))), productScale)
}

// formatFixed returns n / 10^scale with exactly scale decimal places.
func formatFixed(n *big.Int, scale int) string {
	digits := make([]byte, 0, 48)
	text := make([]byte, 0, 48)
	if n.IsInt64() {
		digits = strconv.AppendInt(digits, n.Int64(), 10) // Does not allocate.
	} else {
		digits = n.Append(digits, 10)
	}
	digits, negative := bytes.CutPrefix(digits, []byte("-"))
	if negative {
		text = append(text, '-')
	}
	whole := max(0, len(digits)-scale)
	if whole == 0 {
		text = append(text, '0')
	}
	text = append(append(text, digits[:whole]...), '.')
	for range scale - len(digits) {
		text = append(text, '0')
	}
	return string(append(text, digits[whole:]...))
}
