package billing

import (
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// formatAmount rounds to the currency's minor unit, as in "180.21 EUR". An amount that
// would round to zero keeps its decimals, so that it does not look free.
func formatAmount(currency string, amount bill.Micros) number {
	digits := statement.MinorDigits(currency)
	rounded, err := statement.Round([]money.Micros{money.Micros(amount)}, digits)
	if err != nil || rounded.Total == 0 && amount != 0 {
		return number(strings.TrimRight(amount.Decimal(), "0") + " " + currency)
	}
	return number(statement.Format(rounded.Total, digits) + " " + currency)
}

// formatSums lists the amount of each currency, or returns "-" if there is none.
func formatSums(sums bill.Sums) number { return joinAmounts(sums, "") }

// formatDelta is formatSums with a sign on every amount.
func formatDelta(sums bill.Sums) number { return joinAmounts(sums, "+") }

func joinAmounts(sums bill.Sums, plus string) number {
	if len(sums) == 0 {
		return "-"
	}
	parts := make([]string, len(sums))
	for i, currency := range bill.Currencies(sums) {
		parts[i] = string(formatAmount(currency, sums[currency]))
		if sums[currency] > 0 {
			parts[i] = plus + parts[i]
		}
	}
	return number(strings.Join(parts, ", "))
}
