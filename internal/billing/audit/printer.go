package audit

import (
	"cmp"
	"fmt"
	"io"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// A printer writes lines and keeps the first write error.
type printer struct {
	out io.Writer
	err error
}

func (p *printer) linef(format string, args ...any) {
	if p.err != nil {
		return
	}
	_, p.err = fmt.Fprintf(p.out, format+"\n", args...)
}

func (p *printer) heading(sub postgres.NamedSubscription, earlier []postgres.NamedSubscription, q ExplainRequest) {
	p.linef("Subscription %s/%s, uid %s", sub.Namespace, sub.Name, sub.UID)
	if sub.ActivatedAt != nil {
		line := "activated " + instant(*sub.ActivatedAt)
		if sub.DeactivatedAt != nil {
			line += ", deactivated " + instant(*sub.DeactivatedAt)
		}
		p.linef("%s", line)
	}
	for _, n := range earlier {
		p.linef("Another Subscription had this name: uid %s", n.UID)
	}
	p.linef("Charges for the %s from %s to %s\n", q.Period.Granularity, instant(q.Period.Start), instant(q.Period.End))
}

// sums prints the non-zero hourly charges and the totals by source and currency.
func (p *printer) sums(rows []postgres.RecordedCharge, period Period) {
	type key struct {
		source   meter.Name
		currency string
	}
	sums := map[key]*big.Int{}
	total := new(big.Int)
	for _, row := range rows {
		k := key{row.Source, row.Currency}
		if sums[k] == nil {
			sums[k] = new(big.Int)
		}
		amount := big.NewInt(int64(row.Amount))
		sums[k].Add(sums[k], amount)
		total.Add(total, amount)
		if row.Amount != 0 {
			p.linef("  %s  %-12s %20d micros  %s%s", instant(row.Window), row.Source, row.Amount, row.Currency, provisionalSuffix(row))
		}
	}

	keys := make([]key, 0, len(sums))
	for k := range sums {
		keys = append(keys, k)
	}
	slices.SortFunc(keys, func(a, b key) int {
		return cmp.Or(meter.Compare(a.source, b.source), cmp.Compare(a.currency, b.currency))
	})
	p.linef("")
	for _, k := range keys {
		p.linef("  %-34s %20s micros  %s", "sum of "+k.source, sums[k], k.currency)
	}
	if mixesCurrencies(rows) {
		p.linef("  No total: the charges are in more than one currency.")
	} else {
		p.linef("  %-34s %20s micros", string(period.Granularity)+" total", total)
	}
	p.linef("\nFor details, pass an hour such as %s.", rows[0].Window.UTC().Format("2006-01-02T15"))
}

// mixesCurrencies reports whether the non-zero amounts are in several currencies.
// A usage row without a currency was itself priced in several; a fee without one
// was charged while no PriceBook was active.
func mixesCurrencies(rows []postgres.RecordedCharge) bool {
	currencies := map[string]bool{}
	for _, row := range rows {
		switch {
		case row.Amount == 0:
		case row.Currency != "":
			currencies[row.Currency] = true
		case row.Source != meter.Subscription:
			return true
		}
	}
	return len(currencies) > 1
}

// provisionalSuffix marks a row that is not final.
func provisionalSuffix(row postgres.RecordedCharge) string {
	if row.Finalized {
		return ""
	}
	return "  not final"
}

// measured prints the contribution of one allocation.
func (p *printer) measured(m charge.Meter, l UsageLine) {
	p.linef("  Measured    %s in %s, %s to %s, %d of %d seconds billable", l.Name, l.Namespace, instant(l.Start), instant(l.End), l.SpanSeconds, l.WholeSeconds)
	if l.WindowAverage != nil && l.End.Sub(l.Start) < time.Hour {
		p.linef("              %s %s averaged over the whole hour, so the run time is already included", decimal(l.WindowAverage), meter.Lookup(m.Name).ValueUnit)
	}
	switch {
	case m.Basis == pricing.BasisUsage || l.SpanSeconds == 0:
	case l.Requested == nil:
		p.linef("              no request was recorded, so the usage counts")
	default:
		p.linef("              %s used, %s requested", decimal(l.Used), decimal(l.Requested))
	}
	if l.BookID == 0 {
		p.linef("              %s, not billed: it was measured without a price book", decimal(l.Quantity))
		return
	}
	if !l.Rated {
		p.linef("              %s, not billed: price book %d has no rate for it", decimal(l.Quantity), l.BookID)
		return
	}
	p.linef("              %s x %s = %s micros (price book %d: rate %d, with the margin %d)",
		decimal(l.Quantity), p.micros(l.Price, l.Currency), decimal(l.Amount), l.BookID, l.Rate, l.Price)
}

// verdict prints the recomputed amount and whether it matches the stored one.
func (p *printer) verdict(row postgres.RecordedCharge, micros money.Micros) {
	if row.Amount == micros {
		p.linef("  Amount      %d micros, as recorded\n", micros)
		return
	}
	if !row.Finalized {
		p.linef("  Amount      %d micros from what is stored now; the next run will write it\n", micros)
		return
	}
	p.linef("  Amount      %d micros, but %d are recorded: DIFFERENT\n", micros, row.Amount)
}

// micros formats an amount in currency units with at least two decimals.
func (*printer) micros(amount money.Micros, currency string) string {
	text := strings.TrimRight(big.NewRat(int64(amount), 1_000_000).FloatString(6), "0")
	whole, part, _ := strings.Cut(text, ".")
	for len(part) < 2 {
		part += "0"
	}
	return strings.TrimSpace(whole + "." + part + " " + currency)
}

func margin(m money.Margin) string {
	switch {
	case m.AbsoluteMicros != nil:
		return fmt.Sprintf("the rate plus %d micros", *m.AbsoluteMicros)
	case m.FactorMilli != nil:
		return fmt.Sprintf("the rate times %d / 1000, rounded down", *m.FactorMilli)
	}
	return "none"
}

// decimal formats q. Beyond twelve decimals it truncates and appends "...".
func decimal(q *big.Rat) string {
	digits, exact := q.FloatPrec()
	if exact && digits <= charge.QuantityDigits {
		return q.FloatString(digits)
	}
	return truncateQuantity(q).FloatString(charge.QuantityDigits) + "..."
}

func instant(t time.Time) string { return t.UTC().Format(time.RFC3339) }

func ordinal(n int64) string {
	suffix := "th"
	if n%100 < 11 || n%100 > 13 {
		switch n % 10 {
		case 1:
			suffix = "st"
		case 2:
			suffix = "nd"
		case 3:
			suffix = "rd"
		}
	}
	return fmt.Sprintf("%d%s", n, suffix)
}
