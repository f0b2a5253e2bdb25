package series

import (
	"fmt"
	"math/big"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// Quantity converts a sum of minutes to the meter's unit, rounded to nine places.
func (d *Definition) Quantity(sum decimal.Decimal) string {
	text := new(big.Rat).Quo(sum.Rat(), d.SumPerUnit().Rat()).FloatString(9)
	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
}

// DescribeUncounted explains [Summary.Uncounted].
func (d *Definition) DescribeUncounted(f Finding, unit string) string {
	text := fmt.Sprintf("up to %s %s of %d series, such as of %.200q, are not counted because the samples do not prove them. "+
		"For new and restarted counters, set startTimeQuery; for replicas and relabelled ones, list the labels in ignoreLabels", d.Quantity(f.Amount), unit, f.Series, f.Example)
	if d.MinimumQuery == "" {
		return text
	}
	return text + ". After a gap in the samples, what the minimum has already billed is left out too, which needs no change"
}

// DescribeCopies explains [Summary.Copies].
func (d *Definition) DescribeCopies(f Finding, unit string) string {
	return fmt.Sprintf("%s %s of %d series, such as of %.200q, may be counted twice: they follow series of another instance. "+
		"If they are copies, select one in the query, or list the differing labels in ignoreLabels", d.Quantity(f.Amount), unit, f.Series, f.Example)
}
