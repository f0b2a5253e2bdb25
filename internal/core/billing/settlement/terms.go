package settlement

import (
	"maps"
	"math/big"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A Pool is the usage to which monthly terms were applied together.
type Pool struct {
	contract.Weighing

	UIDs       []string
	AccountUID string // Set if the pool is that of a BillingAccount.
	Meter      meter.Name
	Currency   string
	Terms      *contract.Monthly // In the meter's unit.
	MonthHours int64             // The hours of the month, if the terms were given in unit-months.
	Charged    money.Micros      // Before the terms.
}

// A poolKey identifies a Pool. It has the uid of the first in a line of Subscriptions, and their
// account. For terms of a whole account, it has the Offering and either the account or the namespace.
type poolKey struct {
	terms    *contract.Monthly
	source   meter.Name
	currency string

	first, payer                 string
	offering, account, namespace string
}

// applyTerms returns what monthly terms add to the charges and re-ratings.
func (s *settling) applyTerms() (due []Line, _ error) {
	var keys []poolKey
	members := map[poolKey][]Line{}
	namespaces := map[string]string{}
	maps.Copy(namespaces, s.contract.Namespaces)
	createdLater := s.contract.CreatedLater()
	for _, l := range s.contract.Base {
		key := s.contract.poolOf(l, createdLater)
		if key.terms == nil {
			continue
		}
		if key.namespace != "" {
			namespaces[l.UID] = key.namespace
		}
		if members[key] == nil {
			keys = append(keys, key)
		}
		members[key] = append(members[key], l)
	}
	s.contractResult.Record.Namespaces = namespaces

	for _, key := range keys {
		pool, err := newPool(key, members[key])
		if err != nil {
			return nil, err
		}
		if pool.Quantity.Sign() <= 0 {
			continue
		}
		// A pool with the quantity Q, the weighted quantity W and the charges A costs A × W ÷ Q.
		pool.Terms, pool.MonthHours = key.terms.In(s.month)
		pool.Weighing = pool.Terms.Weigh(pool.Quantity)
		factor := new(big.Rat).Quo(pool.Weighted.Sub(pool.Quantity).Rat(), pool.Quantity.Rat())
		lines, err := apportion(members[key], Line{Kind: bill.KindTerms, AccountUID: key.account}, factor, byMeterName)
		if err != nil {
			return nil, err
		}
		due = append(due, lines...)
		s.contractResult.Pools = append(s.contractResult.Pools, pool)
	}
	return due, nil
}

// poolOf returns the zero key for a line to which no monthly terms apply.
func (c *Contract) poolOf(l Line, createdLater map[string]bool) poolKey {
	if l.Kind != bill.KindCharge && l.Kind != bill.KindRerate {
		return poolKey{}
	}
	applied := c.Terms.Of(l.UID, l.Meter)
	if applied.Monthly == nil {
		return poolKey{}
	}
	key := poolKey{terms: applied.Monthly, source: l.Meter, currency: l.Currency}
	account := c.Members[l.UID]
	if createdLater[account] {
		account = ""
	}
	switch {
	case !applied.Monthly.PerAccount():
		key.first = c.First(l.UID)
		key.payer = account
	case account != "":
		key.offering = applied.Offering
		key.account = account
	default:
		key.offering = applied.Offering
		key.namespace = applied.Namespace
	}
	return key
}

// newPool adds up the lines of a pool. It sets no terms, and only the Quantity of the Weighing.
func newPool(key poolKey, lines []Line) (Pool, error) {
	charged, err := sum(lines, key.currency)
	if err != nil {
		return Pool{}, err
	}
	pool := Pool{AccountUID: key.account, Meter: key.source, Currency: key.currency, Charged: charged}
	for _, l := range lines {
		pool.Quantity = pool.Quantity.Add(l.Quantity)
		pool.UIDs = append(pool.UIDs, l.UID)
	}
	slices.Sort(pool.UIDs)
	pool.UIDs = slices.Compact(pool.UIDs)
	return pool, nil
}
