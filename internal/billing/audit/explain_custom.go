package audit

import (
	"cmp"
	"context"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// CustomSteps explain the charge for one class of a custom meter.
type CustomSteps struct {
	Meter      charge.Meter
	Definition meter.Custom
	Lines      []CustomLine // At most maxLines.
	Count      int
	Dropped    bool // Retention has dropped the series.

	// Of a measured meter: the minutes [FirstMinute, EndMinute) count. Divisor is nil
	// without any series.
	FirstMinute, EndMinute int
	Divisor                *big.Rat

	BookID     int64
	Currency   string
	Rate       *pricing.CustomRate // Nil if the class has none.
	MonthHours int64               // Zero unless the rate is per month.

	// Price is that of one unit, and Exact the amount before rounding. Both are in micros.
	Quantity, Price, Exact *big.Rat
}

// A CustomLine is the contribution of one series or declaration.
type CustomLine struct {
	Name, Namespace string // Empty for a declaration.
	Start, End      time.Time

	// Value is the sum of a series' active minutes, or the declared value.
	Value, Quantity *big.Rat
}

// customSteps returns nil if the Offering lacks the meter.
func (e explainer) customSteps(ctx context.Context, sub postgres.NamedSubscription, b charge.Calculator, sources []charge.Source, row postgres.RecordedCharge) (*CustomSteps, error) {
	i := slices.IndexFunc(b.Custom(), func(m charge.Meter) bool { return m.Name.Covers(row.Source) })
	if i < 0 {
		return nil, nil //nolint:nilnil // The row is then explained as unexpected.
	}
	definition, _ := e.history.At(row.Source.Meter(), hour.Later(row.Window, b.Active().ActivatedAt))
	u := &CustomSteps{Meter: b.Custom()[i], Definition: definition, Quantity: new(big.Rat), Price: new(big.Rat)}
	q := postgres.CustomQuery{ClusterID: e.ClusterID, Meters: []meter.Name{u.Meter.Name}, First: row.Window, End: row.Window.Add(hour.Length)}
	hours, err := postgres.PricedHours(ctx, e.db, q)
	if err != nil {
		return nil, err
	}
	for _, h := range hours { // There is at most one.
		u.BookID = h.BookID
		if h.Declared {
			err = e.addDeclarations(ctx, u, sub, row)
		} else {
			err = e.addSeries(ctx, u, q, activePeriod(sub), sources, row.Source)
		}
		if err != nil {
			return nil, err
		}
	}
	for _, l := range u.Lines {
		u.Quantity.Add(u.Quantity, l.Quantity)
	}
	u.Count = len(u.Lines)
	u.Lines = u.Lines[:min(len(u.Lines), maxLines)]

	books, err := postgres.RecordedPriceBooks(ctx, e.db, e.ClusterID)
	if err != nil {
		return nil, err
	}
	if rate, rated := books[u.BookID].Custom.Lookup(row.Source); rated {
		u.Rate = &rate
		u.Currency = books[u.BookID].Currency
		u.Price = rate.UnitPrice(u.Meter.Margin, row.Window)
		if rate.PerMonth {
			start, end := charge.Month.Span(row.Window)
			u.MonthHours = int64(end.Sub(start) / hour.Length)
		}
	}
	u.Exact = new(big.Rat).Mul(u.Quantity, u.Price)
	return u, nil
}

// addSeries adds a line for each series of source that the usage sources select.
func (e explainer) addSeries(ctx context.Context, u *CustomSteps, q postgres.CustomQuery, active tick.ActivePeriod, sources []charge.Source, source meter.Name) error {
	dropped, err := postgres.ReadDroppedSeries(ctx, e.db, q)
	if err != nil {
		return err
	}
	u.Dropped = len(dropped) > 0
	u.FirstMinute, u.EndMinute = charge.ActiveMinutes(active, q.First)
	start := q.First.Add(time.Duration(u.FirstMinute) * time.Minute)
	end := q.First.Add(time.Duration(u.EndMinute) * time.Minute)
	err = postgres.EachSeries(ctx, e.db, q, namespacesOf(sources), func(s *charge.Series) error {
		if s.Source != source || !s.SelectedBy(sources) {
			return nil
		}
		quantity, err := s.Quantity(u.FirstMinute, u.EndMinute)
		if err != nil {
			return err
		}
		u.Divisor = new(big.Rat).Set(s.SumPerUnit)
		if u.Definition.Kind == meter.Gauge {
			u.Divisor.Quo(u.Divisor, big.NewRat(charge.MinutesPerHour, 1))
		}
		u.Lines = append(u.Lines, CustomLine{
			Name: seriesName(s.Workload), Namespace: s.Namespace, Start: start, End: end, Value: new(big.Rat).Mul(quantity, s.SumPerUnit), Quantity: quantity,
		})
		return nil
	})
	if err != nil {
		return err
	}
	slices.SortFunc(u.Lines, func(a, b CustomLine) int { return cmp.Or(cmp.Compare(a.Name, b.Name), a.Value.Cmp(b.Value)) })
	return nil
}

// addDeclarations adds a line for each value that applied while the Subscription was active.
func (e explainer) addDeclarations(ctx context.Context, u *CustomSteps, sub postgres.NamedSubscription, row postgres.RecordedCharge) error {
	declarations, err := postgres.Declarations(ctx, e.db, e.ClusterID, []string{sub.UID})
	if err != nil {
		return err
	}
	history := declarations[sub.UID]
	active := activePeriod(sub)
	for i, d := range history {
		start := hour.Later(row.Window, active.ActivatedAt)
		end := row.Window.Add(hour.Length)
		if i > 0 {
			start = hour.Later(start, d.From)
		}
		if i+1 < len(history) {
			end = hour.Earlier(end, history[i+1].From)
		}
		if active.Ended() {
			end = hour.Earlier(end, active.DeactivatedAt)
		}
		span := tick.ActivePeriod{ActivatedAt: start.Truncate(time.Second), DeactivatedAt: end.Truncate(time.Second)}
		if quantity := charge.Declared(history[i:i+1], span, row.Window)[row.Source]; quantity != nil {
			u.Lines = append(u.Lines, CustomLine{Start: span.ActivatedAt.UTC(), End: span.DeactivatedAt.UTC(), Value: d.Quantities[row.Source].Rat(), Quantity: quantity})
		}
	}
	return nil
}

// seriesName joins the labels that a series has, as in acme/Deployment:web/web-0.
func seriesName(w charge.Workload) string {
	parts := []string{w.Namespace, strings.Trim(w.ControllerKind+":"+w.Controller, ":"), w.Pod}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "/")
}

// customSteps prints the series or declarations behind a charge.
func (p *printer) customSteps(c ExplainedCharge) {
	u := c.Custom
	p.linef("  Meter       %s, %s, in %s", u.Meter.Name, u.Definition.Kind, u.Definition.Unit)
	if u.Dropped {
		p.linef("  Measured    retention has dropped the series; the recorded quantity is %s\n", decimal(c.Stored.Quantity))
		return
	}
	if u.Definition.Kind != meter.Declared {
		p.linef("  Minutes     %d of 60 count, from minute %d", u.EndMinute-u.FirstMinute, u.FirstMinute)
	}
	for _, l := range u.Lines {
		switch u.Definition.Kind {
		case meter.Declared:
			p.linef("  Declared    %s to %s: %s x %d / 3600 seconds = %s", instant(l.Start), instant(l.End), exact(l.Value), l.End.Unix()-l.Start.Unix(), decimal(l.Quantity))
		case meter.Gauge:
			p.linef("  Measured    %q: sum %s / 60 / divisor %s = %s", l.Name, exact(l.Value), exact(u.Divisor), decimal(l.Quantity))
		case meter.Counter:
			p.linef("  Measured    %q: increase %s / divisor %s = %s", l.Name, exact(l.Value), exact(u.Divisor), decimal(l.Quantity))
		}
	}
	if more := u.Count - len(u.Lines); more > 0 {
		p.linef("              ... and %d more", more)
	}
	p.linef("  Quantity    %s", decimal(u.Quantity))
	p.customPrice(u)
	p.verdict(c.Stored, c.Recomputed)
}

func (p *printer) customPrice(u *CustomSteps) {
	if u.Rate == nil {
		p.linef("  Rate        none in price book %d, so it is not billed", u.BookID)
		return
	}
	per := "unit"
	if u.Rate.PerMonth {
		per = "month"
	}
	p.linef("  Rate        %s %s per %s (price book %d, %s)", u.Rate.Price, u.Currency, per, u.BookID, u.Rate.Meter.WithClass(u.Rate.Class))
	p.linef("  Margin      %s", strings.TrimSuffix(margin(u.Meter.Margin), ", rounded down"))
	if u.Rate.PerMonth {
		p.linef("  Month       divided by its %d hours", u.MonthHours)
	}
	p.linef("  Unit price  %s micros", decimal(u.Price))
	p.linef("  Exact       %s micros, rounded down once", decimal(u.Exact))
}

// exact formats a stored decimal in full.
func exact(q *big.Rat) string {
	if digits, finite := q.FloatPrec(); finite {
		return q.FloatString(digits)
	}
	return decimal(q)
}
