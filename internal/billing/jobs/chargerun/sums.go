package chargerun

import (
	"context"
	"fmt"
	"math/big"
	"slices"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// sums are the stored totals of one Subscription.
type sums struct {
	totals   []charge.Total
	currency currency
	err      error // Set if any total is invalid; then none is published.
}

// A currency summarizes the currencies of a month's rows. The code is empty if no
// row has one.
type currency struct {
	code      string
	mixed     bool
	someUnset bool // Some rows have no currency.
}

// with adds a group of rows, given its lowest and highest currency code and
// whether any row has none.
func (c currency) with(first, last string, someUnset bool) currency {
	sum := currency{code: c.code, someUnset: c.someUnset || someUnset}
	if sum.code == "" {
		sum.code = first
	}
	sum.mixed = c.mixed || first != last || first != "" && first != sum.code || sum.someUnset && sum.code != ""
	return sum
}

// mixedCurrency is reported if the rows differ in currency, or only some have one.
const mixedCurrency = "mixed"

// String returns the suffix of the CostsResolved message.
func (c currency) String() string {
	switch {
	case c.mixed:
		return ", currency=" + mixedCurrency
	case c.code != "":
		return ", currency=" + c.code
	}
	return ""
}

// loadSums reads the hour, day and month totals into subs. An error fails the run,
// but costs are still published, calculated from the fee alone.
func (p publisher) loadSums(ctx context.Context, subs []*subscriptionState) error {
	byUID := make(map[string]*subscriptionState, len(subs))
	for _, s := range subs {
		byUID[s.uid] = s
	}
	q := postgres.SummaryQuery{ClusterID: p.db.clusterID, Hour: p.pinned.Hour}

	if p.scope.kind != scopeAll {
		if p.scope.kind == scopeMissing || len(subs) == 0 {
			return nil // There is no status to publish.
		}
		q.SubscriptionUID = subs[0].uid
	}
	for row, err := range postgres.Summaries(ctx, p.db.pool, q) {
		if err != nil {
			return err
		}
		if s := byUID[row.UID]; s != nil {
			s.addSummary(row)
		}
	}
	return nil
}

// addSummary adds the totals of one charge source to those of its meter.
func (s *subscriptionState) addSummary(row postgres.Summary) {
	if s.sums == nil {
		s.sums = &sums{}
	}
	if !meter.Known(row.Source) && !row.Source.Custom() {
		s.sums.err = fmt.Errorf("cannot sum charges: unknown source %q", row.Source)
		return
	}
	i := slices.IndexFunc(s.sums.totals, func(t charge.Total) bool { return t.Source == row.Source.Meter() })
	if i < 0 {
		i = len(s.sums.totals)
		s.sums.totals = append(s.sums.totals, charge.Total{Source: row.Source.Meter()})
	}
	total := &s.sums.totals[i]
	amounts := [...]*money.Micros{&total.Hour, &total.Day, &total.Month}
	for g, sum := range []*big.Int{row.Hour, row.Day, row.Month} {
		if err := addTo(amounts[g], sum); err != nil {
			s.sums.err = fmt.Errorf("cannot compute the %s total for %s: %w", charge.Granularities()[g], row.Source, err)
			return
		}
	}
	s.sums.currency = s.sums.currency.with(row.FirstCurrency, row.LastCurrency, row.SomeWithoutCurrency)
}

// addTo adds a sum of micros to total. On overflow it leaves total unchanged.
func addTo(total *money.Micros, sum *big.Int) error {
	amount, err := money.FromInt(sum)
	if err != nil {
		return err
	}
	amount, err = money.Sum(amount, *total)
	if err != nil {
		return err
	}
	*total = amount
	return nil
}
