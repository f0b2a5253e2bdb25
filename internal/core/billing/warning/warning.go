// Package warning detects settings that are valid but probably unintended. A
// warning never changes what is admitted or charged.
package warning

import (
	"fmt"
	"strconv"
	"strings"
)

// A Reason identifies a check in conditions, events and admission warnings.
type Reason string

// The reasons. docs/reference/conditions.md#warnings gives the cause and fix of each.
const (
	ReasonInvalidUsageSource       Reason = "InvalidUsageSource"
	ReasonUsageSourceAllNamespaces Reason = "UsageSourceAllNamespaces"
	ReasonUsageSourcesOverlap      Reason = "UsageSourcesOverlap"
	ReasonUsageAlreadyBilled       Reason = "UsageAlreadyBilled"
	ReasonNoUsageSources           Reason = "NoUsageSources"
	ReasonNoWholeNamespace         Reason = "NoWholeNamespace"
	ReasonUsageSourcesChanged      Reason = "UsageSourcesChanged"
	ReasonTargetChanged            Reason = "TargetChanged"
	ReasonFeeBeyondEndDate         Reason = "FeeBeyondEndDate"
	ReasonShortFeePeriod           Reason = "ShortFeePeriod"
	ReasonTinyAmount               Reason = "TinyAmount"
	ReasonLargeDiscount            Reason = "LargeDiscount"
	ReasonMarginLostToRounding     Reason = "MarginLostToRounding"
	ReasonRateRoundedToZero        Reason = "RateRoundedToZero"
	ReasonRateRounded              Reason = "RateRounded"
	ReasonDuplicateMeter           Reason = "DuplicateMeter"
	ReasonExamplePrices            Reason = "ExamplePrices"
	ReasonFeeCurrencyMismatch      Reason = "FeeCurrencyMismatch"
	ReasonIdleWithoutMeter         Reason = "IdleWithoutMeter"
	ReasonCurrencyChanged          Reason = "CurrencyChanged"
	ReasonLargeRateChange          Reason = "LargeRateChange"
	ReasonActiveMarkerIgnored      Reason = "ActiveMarkerIgnored"
	ReasonUnknownMeter             Reason = "UnknownMeter"
	ReasonMonthlyCounterRate       Reason = "MonthlyCounterRate"
	ReasonPastRatesChanged         Reason = "PastRatesChanged"
	ReasonRateOverridden           Reason = "RateOverridden"
	ReasonNoQuantity               Reason = "NoQuantity"
	ReasonQuantityIgnored          Reason = "QuantityIgnored"
)

// A Warning is the result of a failed check.
type Warning struct {
	Reason  Reason
	Message string // One line. The same input gives the same text.
}

// String returns "Reason: message".
func (w Warning) String() string { return string(w.Reason) + ": " + w.Message }

func newf(r Reason, format string, args ...any) Warning {
	return Warning{r, fmt.Sprintf(format, args...)}
}

// maxListed bounds the warnings per reason, and the items in one message.
const maxListed = 5

// Limit keeps the first five warnings of each reason. The last one kept states
// how many were omitted.
func Limit(all []Warning) []Warning {
	total := map[Reason]int{}
	seen := map[Reason]int{}
	for _, w := range all {
		total[w.Reason]++
	}
	var kept []Warning
	for _, w := range all {
		seen[w.Reason]++
		if seen[w.Reason] == maxListed && total[w.Reason] > maxListed {
			w.Message += fmt.Sprintf(" (and %d more)", total[w.Reason]-maxListed)
		}
		if seen[w.Reason] <= maxListed {
			kept = append(kept, w)
		}
	}
	return kept
}

// quote shortens and escapes user input. The API server drops admission warnings
// that contain control characters.
func quote(s string) string {
	const maxBytes = 128
	if len(s) > maxBytes {
		s = strings.ToValidUTF8(s[:maxBytes], "") + "…"
	}
	return strconv.Quote(s)
}
