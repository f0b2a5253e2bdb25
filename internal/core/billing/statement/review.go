package statement

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// maxSources is how many meters a [Change] names.
const maxSources = 3

// A Threshold selects the changes of a total that exceed both of its fields, in either direction.
type Threshold struct {
	Percent decimal.Decimal // Of the earlier total.
	Amount  decimal.Decimal // In units of each statement's currency.
}

func (t Threshold) exceeded(before, after decimal.Decimal) bool {
	change := magnitude(after.Sub(before))
	return change.Cmp(t.Amount) > 0 && change.Mul(decimal.FromInt(100)).Cmp(t.Percent.Mul(magnitude(before))) > 0
}

func magnitude(d decimal.Decimal) decimal.Decimal {
	if d.Sign() < 0 {
		return decimal.Decimal{}.Sub(d)
	}
	return d
}

// A Payer identifies the totals that are compared from month to month. It has no namespace uid,
// because that of a statement can change with an upgrade or a restore.
type Payer struct {
	AccountName, AccountUID string
	Namespace               string
	Currency                string
}

// Name returns text such as "account acme" or "namespace labs".
func (p Payer) Name() string {
	if p.AccountUID != "" {
		return "account " + p.AccountName
	}
	return "namespace " + p.Namespace
}

// A Subtotal is what a Payer's statements of one month bill for one source.
type Subtotal struct {
	Payer

	Period bill.Month
	Source string          // A meter with its class or, for lines without one, their kind.
	Amount decimal.Decimal // In currency units.
}

// A Change is the difference between a Payer's draft and its last statement.
type Change struct {
	Payer

	Since         bill.Month // Of the last statement; zero if there is none.
	Before, After decimal.Decimal

	sources map[string]decimal.Decimal
}

// Changes returns the changes that exceed the threshold, the largest first. last has the subtotals
// of each Payer's last statement. A Payer without a draft has fallen to zero if that statement is
// of lastClosed; an older one was compared by an earlier close.
func (t Threshold) Changes(drafts []Statement, last []Subtotal, lastClosed bill.Month) []Change {
	byPayer := map[Payer]*Change{}
	of := func(p Payer) *Change {
		if byPayer[p] == nil {
			byPayer[p] = &Change{Payer: p, sources: map[string]decimal.Decimal{}}
		}
		return byPayer[p]
	}
	for i := range drafts {
		s := &drafts[i]
		c := of(Payer{AccountName: s.AccountName, AccountUID: s.AccountUID, Namespace: s.Namespace, Currency: s.Currency})
		for j := range s.Lines {
			l := &s.Lines[j]
			source := cmp.Or(string(l.Source()), string(l.Kind))
			amount := decimal.FromMicros(int64(l.Rounded))
			c.After = c.After.Add(amount)
			c.sources[source] = c.sources[source].Add(amount)
		}
	}
	for _, s := range last {
		if byPayer[s.Payer] == nil && s.Period != lastClosed {
			continue
		}
		c := of(s.Payer)
		c.Since = s.Period
		c.Before = c.Before.Add(s.Amount)
		c.sources[s.Source] = c.sources[s.Source].Sub(s.Amount)
	}
	var all []Change
	for _, c := range byPayer {
		if t.exceeded(c.Before, c.After) {
			all = append(all, *c)
		}
	}
	slices.SortFunc(all, func(a, b Change) int {
		return cmp.Or(magnitude(b.After.Sub(b.Before)).Cmp(magnitude(a.After.Sub(a.Before))),
			cmp.Compare(a.Name(), b.Name()), cmp.Compare(a.AccountUID, b.AccountUID), cmp.Compare(a.Currency, b.Currency))
	})
	return all
}

// Format returns an amount with the decimals of the currency, such as "-1.01".
func (c Change) Format(amount decimal.Decimal) string {
	return amount.Rat().FloatString(MinorDigits(c.Currency))
}

// Sources returns the sources that changed most, such as "cpuHour +900.00".
func (c Change) Sources() []string {
	names := slices.SortedFunc(maps.Keys(c.sources), func(a, b string) int {
		return cmp.Or(magnitude(c.sources[b]).Cmp(magnitude(c.sources[a])), cmp.Compare(a, b))
	})
	var all []string
	for _, name := range names[:min(len(names), maxSources)] {
		switch change := c.sources[name]; change.Sign() {
		case 1:
			all = append(all, name+" +"+c.Format(change))
		case -1:
			all = append(all, name+" "+c.Format(change))
		}
	}
	return all
}

// Describe returns both totals and the sources that changed most, as sentences.
func (c Change) Describe() string {
	earlier := "with no earlier statement"
	if !c.Since.IsZero() {
		earlier = fmt.Sprintf("after %s for %s", c.Format(c.Before), c.Since)
	}
	return fmt.Sprintf("The total of %s is %s %s, %s. Largest changes: %s.", c.Name(), c.Format(c.After), c.Currency, earlier, strings.Join(c.Sources(), ", "))
}

// Approval returns the value that approves exactly these totals of a month, such as
// 2027-01-3f2a9c0d51b7e846. It is empty if there are no changes.
func Approval(month bill.Month, changes []Change) string {
	if len(changes) == 0 {
		return ""
	}
	var totals []byte
	for _, c := range changes {
		totals = fmt.Appendf(totals, "%q %q %q %s\n", c.AccountUID, c.Namespace, c.Currency, c.After)
	}
	sum := sha256.Sum256(totals)
	return fmt.Sprintf("%s-%x", month, sum[:8])
}
