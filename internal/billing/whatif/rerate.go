package whatif

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// The reasons for which Correct refuses a re-rating.
const (
	ReasonUsageChanged  = "UsageChanged"  // The stored usage does not reproduce the charges.
	ReasonUsageNotFinal = "UsageNotFinal" // It would price provisional usage.
)

// A Correction selects the charges that a re-rating applies its prices to.
type Correction struct {
	ID           string
	Month        bill.Month
	Hours        bill.Period
	Meters       []meter.Name // Nil for all that Prices name. A custom meter covers its classes.
	Prices       Prices
	Subscription string // As in a Request.
}

// A Corrected month is one after a Correction and its earlier re-ratings.
type Corrected struct {
	// Covered holds the meters and hours that the Correction sets, by Subscription uid.
	Covered map[string]rerating.Coverage
	Layer   *rerating.Layer

	// Differences are those between the covered meters' amounts and their charges, for the
	// whole month. The earlier re-ratings have booked a part of them.
	Differences []settlement.Line

	// Idle is what the Correction adds to the idle shares of the selected Subscriptions,
	// and Quantities what later settlements need to know of it.
	Idle       []settlement.Line
	Quantities []postgres.ReratedQuantity

	// LatentUID is one of the Subscriptions that get other prices than they had, or empty. Even if
	// no amount changes, those of a later re-rating can depend on them.
	LatentUID string

	Warnings []string
}

// Correct applies a Correction on top of the month's re-ratings. It only reads. Its errors
// are those of Compute. It also refuses to reprice an hour that it cannot reproduce.
func Correct(ctx context.Context, s *store.Snapshot, c Correction) (Corrected, error) {
	if err := s.RequireBilled(ctx, c.Month); err != nil {
		return Corrected{}, err
	}
	earlier, err := earlierLayers(ctx, s, c.Month)
	if err != nil {
		return Corrected{}, err
	}
	layer, err := c.Prices.layer()
	if err != nil {
		return Corrected{}, err
	}
	layer.ID = c.ID
	layer.From = c.Hours.From
	layer.Named = c.Meters
	layer.Covered = map[string]rerating.Coverage{}
	if c.Subscription == "" && s.Scope.All() {
		layer.PoolsEnd = c.Hours.To
	}
	r, err := newRepricer(ctx, s, Request{Period: c.Month.Period(), Prices: c.Prices, Subscription: c.Subscription}, layer)
	if err != nil {
		return Corrected{}, err
	}
	r.selection = c.Hours
	r.countsBilled = true
	if err := r.cover(ctx, c, earlier); err != nil {
		return Corrected{}, err
	}
	layers := append(slices.Clone(earlier), layer)
	if err := r.run(ctx, c.Month.Period(), layers); err != nil {
		return Corrected{}, err
	}
	if r.kept.charged > 0 {
		return Corrected{}, bill.Refuse(bill.Blocker{Reason: ReasonUsageChanged, Subject: r.kept.firstCharged, Message: fmt.Sprintf(
			"The stored usage does not reproduce the charges of %d Subscription-hours. "+
				"Unless an earlier re-rating covers them, leave them out with --from and --to. Correct the rest with adjust.",
			r.kept.charged)})
	}
	if err := r.requireFinalUsage(ctx); err != nil {
		return Corrected{}, err
	}
	if err := r.countCluster(ctx, c.Month, layers); err != nil {
		return Corrected{}, err
	}
	r.coverClasses(earlier)
	result := Corrected{Covered: layer.Covered, Quantities: r.quantities, Layer: layer, LatentUID: r.firstRepriced(earlier)}
	if result.Differences, err = r.differences(c.Month); err != nil {
		return Corrected{}, err
	}
	result.Warnings = slices.Concat(c.Prices.review(r.books, r.catalog), r.omissions(), r.severalPrices(result.Differences), overlaps(layer, earlier), r.keptWarning())
	if len(layer.Covered) == 0 {
		result.Warnings = append(result.Warnings, fmt.Sprintf("the file sets no price of a selected Subscription with final hours in %s; check --period", c.Hours))
	}
	idle, err := r.loader.IdleChange(ctx, c.Month, r.selected(), month.Proposal{Layer: layer, Quantities: r.quantities})
	if err != nil {
		return Corrected{}, err
	}
	result.Idle = idle.Lines
	factors, err := r.cloudFactorWarnings(ctx, c.Prices)
	if err != nil {
		return Corrected{}, err
	}
	result.Warnings = slices.Concat(result.Warnings, missingIdleWarning(idle.Missing), factors)
	return result, nil
}

// requireFinalUsage refuses to give a meter to a fee-only Subscription for provisional
// allocations. Its hours become final without waiting for them. The same holds for adding a
// custom meter to any Subscription.
func (r *repricer) requireFinalUsage(ctx context.Context) error {
	if err := r.requireSettled(ctx); err != nil {
		return err
	}
	if len(r.newlyMetered) == 0 {
		return nil
	}
	first, err := postgres.One[time.Time](ctx, r.snapshot.Tx, r.snapshot.Query("the provisional allocations", sqlFile("first_provisional"),
		pgx.NamedArgs{"aggregation": r.snapshot.Aggregation, "hours": slices.Collect(maps.Keys(r.newlyMetered))}))
	if err != nil {
		return err
	}
	if first.IsZero() {
		return nil
	}
	start := first.UTC().Format("2006-01-02T15")
	return bill.Refuse(bill.Blocker{
		Reason: ReasonUsageNotFinal, Subject: start,
		Message: "The file adds a meter to an Offering without any, and the usage of this hour may still change. Wait for it, or add --to " + start + ".",
	})
}

func earlierLayers(ctx context.Context, s *store.Snapshot, month bill.Month) ([]*rerating.Layer, error) {
	stored, err := s.Reratings(ctx, month)
	if err != nil {
		return nil, err
	}
	layers := make([]*rerating.Layer, len(stored))
	for i := range stored {
		parsed, err := decodeLayer(stored[i].Prices)
		if err != nil {
			return nil, fmt.Errorf("cannot read the prices of re-rating %s: %w", stored[i].ID, err)
		}
		layers[i] = &stored[i].Layer
		for name, o := range layers[i].Offerings {
			o.Terms = parsed.Offerings[name].Terms
			layers[i].Offerings[name] = o
		}
	}
	return layers, nil
}

// decodeLayer returns the layer of the prices that a re-rating stored.
func decodeLayer(stored json.RawMessage) (*rerating.Layer, error) {
	var prices Prices
	if err := json.Unmarshal(stored, &prices); err != nil {
		return nil, err
	}
	return prices.layer()
}

// cover sets which meters and hours of each Subscription the proposal applies to.
func (r *repricer) cover(ctx context.Context, c Correction, earlier []*rerating.Layer) error {
	selected, err := r.selectSources(c.Meters)
	if err != nil {
		return err
	}
	uids := make([]string, len(r.subscriptions))
	for i, s := range r.subscriptions {
		uids[i] = s.uid
	}
	// A closing fee can be final before the hours that precede it.
	lastFinal, err := postgres.All[time.Time](ctx, r.snapshot.Tx,
		r.snapshot.Query("the last final hours", sqlFile("last_final"), pgx.NamedArgs{"uids": uids, "from": c.Month.Start(), "to": c.Month.End()}))
	if err != nil {
		return err
	}
	for i, s := range r.subscriptions {
		end := slices.MaxFunc([]time.Time{s.finalEnd, lastFinal[i].Add(hour.Length)}, time.Time.Compare)
		if s.complete || end.After(c.Hours.To) {
			end = c.Hours.To
		}
		if !end.After(c.Hours.From) || !s.active.ActivatedAt.Before(end) || lastFinal[i].IsZero() && s.endedBy(c.Month.Start(), r.proposal) {
			continue
		}
		stack := rerating.StackOf(earlier, s.uid)
		s.sources = slices.DeleteFunc(slices.Clone(selected), func(source meter.Name) bool {
			return !slices.ContainsFunc(r.offeringsOf(s), func(o *storedOffering) bool {
				return r.proposal.Sets(source, o.name, o.terms, stack)
			})
		})
		// A rate, shareIdle or monthly also applies to a meter that a later re-rating adds.
		name := s.history[0].Version.properties.Offering
		if len(s.sources) > 0 || r.proposal.Book != nil || r.proposal.Offerings[name].ShareIdle != nil || hasMonthlyTerms(c.Prices.Offerings[name]) {
			r.proposal.Covered[s.uid] = rerating.Coverage{End: end, Meters: s.sources}
		}
	}
	return nil
}

// selectSources returns the named sources in their usual order, or all for nil.
func (r *repricer) selectSources(named []meter.Name) ([]meter.Name, error) {
	if named == nil {
		return r.catalog.Names(), nil
	}
	for _, source := range named {
		if !r.catalog.Known(source) {
			return nil, bill.Invalidf("invalid --meter %q: use any of %v", source, r.catalog.Names())
		}
	}
	return slices.SortedFunc(slices.Values(named), meter.Compare), nil
}

// coverClasses adds each class of the covered custom meters that has, or had, an amount.
// Adjustments are booked by class.
func (r *repricer) coverClasses(earlier []*rerating.Layer) {
	add := func(s *subscription, source meter.Name) {
		if c := r.proposal.Covered[s.uid]; rerating.Covers(s.sources, source) && !slices.Contains(c.Meters, source) {
			c.Meters = append(slices.Clip(c.Meters), source)
			r.proposal.Covered[s.uid] = c
		}
	}
	for _, k := range r.totals.keys() {
		add(k.version.subscription, k.meter)
	}
	for _, s := range r.subscriptions {
		for _, l := range earlier {
			for _, source := range l.Covered[s.uid].Meters {
				add(s, source)
			}
		}
	}
}

// differences returns a line per Subscription, source and currency whose amount changes.
func (r *repricer) differences(month bill.Month) ([]settlement.Line, error) {
	var lines [sides][]settlement.Line
	for _, k := range r.totals.keys() {
		for at, amount := range r.totals[k].amount {
			lines[at] = append(lines[at], settlement.Line{
				Kind: bill.KindRerate, UID: k.version.subscription.uid, Period: month, Meter: k.meter, Currency: k.currency, Amount: amount,
				VersionID: k.version.id, Quantity: decimal.FromBig(&r.totals[k].quantity[at], -charge.QuantityDigits),
			})
		}
	}
	return settlement.Difference(lines[proposed], lines[original])
}

// overlaps warns about each earlier re-rating that covers some of the same charges.
func overlaps(layer *rerating.Layer, earlier []*rerating.Layer) (found []string) {
	for _, e := range earlier {
		if layer.Overlaps(e) {
			found = append(found, "this replaces the prices of re-rating "+e.ID+" where both set them")
		}
	}
	return found
}

// severalPrices warns if the proposal replaces prices that changed within the selected
// hours, because that also undoes a change that was intended.
func (r *repricer) severalPrices(changed []settlement.Line) (found []string) {
	const advice = "; to keep a change that was intended, select other meters with --meter or fewer hours with --from and --to"
	sources := map[meter.Name]bool{}
	for _, l := range changed {
		sources[l.Meter] = true
	}
	for _, m := range slices.SortedFunc(maps.Keys(sources), meter.Compare) {
		used := r.booksUsed
		rates := map[rateKey]bool{}
		if m.Custom() {
			used = r.customBooks[m]
		}
		for id := range used {
			rates[rateKeyOf(new(r.books[id]), m)] = true
		}
		if len(rates) > 1 && r.hasOneRate(m) {
			found = append(found, fmt.Sprintf("%s had %d rates in %s, and all are replaced%s", m, len(rates), r.selection, advice))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.proposal.Offerings)) {
		used := slices.DeleteFunc(slices.Clone(r.byName[name]), func(o *storedOffering) bool { return len(o.charged) == 0 })
		if len(changed) > 0 && slices.ContainsFunc(used, func(o *storedOffering) bool { return !reflect.DeepEqual(o.terms, used[0].terms) }) {
			found = append(found, fmt.Sprintf("the Offering %s had several prices in %s, and all are replaced%s", name, r.selection, advice))
		}
	}
	return found
}

// hasOneRate reports whether the proposal has the same rate for a source in all selected hours.
func (r *repricer) hasOneRate(source meter.Name) bool {
	if r.proposal.Book == nil || r.lacksRate(source, r.selection.From) {
		return false
	}
	first := rateKeyOf(r.proposal.BookAt(r.selection.From), source)
	return !slices.ContainsFunc(r.proposal.Later, func(b rerating.DatedBook) bool { return r.selects(b.From) && rateKeyOf(&b.PriceBook, source) != first })
}

// A rateKey is equal for PriceBooks that price a source alike.
type rateKey struct {
	builtIn     rerating.Rate
	hasCustom   bool
	customPrice string
	perMonth    bool
}

func rateKeyOf(book *charge.PriceBook, source meter.Name) rateKey {
	custom, rated := book.Custom.Lookup(source)
	return rateKey{builtIn: rerating.RateOf(*book, source), hasCustom: rated, customPrice: custom.Price.String(), perMonth: custom.PerMonth}
}
