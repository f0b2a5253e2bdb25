package margin

import (
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// maxYears bounds the queries of one report.
const maxYears = 5

// Keys are those that a Report can be grouped by.
var Keys = []bill.Key{bill.ByMeter, bill.ByMonth, bill.ByAccount, bill.ByTenant, bill.ByNamespace}

// A Query selects a Report.
type Query struct {
	Period  bill.Period
	By      []bill.Key // Some of Keys.
	Accrued bool       // Revenue is as in report.Query.
}

// ParseKeys is bill.ParseKeys for [Keys].
func ParseKeys(text string) ([]bill.Key, error) {
	for name := range strings.SplitSeq(text, ",") {
		if !slices.Contains(Keys, bill.Key(strings.TrimSpace(name))) {
			return nil, bill.Invalidf("invalid key %q: use meter, month, account, tenant or namespace, such as month,meter", name)
		}
	}
	return bill.ParseKeys(text)
}

// Check returns a *bill.InputError if the period is too long.
func (q Query) Check() error {
	if q.Period.To.After(q.Period.From.AddDate(maxYears, 0, 0)) {
		return bill.Invalidf("the period %s is too long: choose at most %d years", q.Period, maxYears)
	}
	return nil
}

// ByCustomer reports whether a key depends on the Subscription.
func (q Query) ByCustomer() bool { return slices.ContainsFunc(q.By, ofCustomer) }

func ofCustomer(key bill.Key) bool { return key != bill.ByMeter && key != bill.ByMonth }
