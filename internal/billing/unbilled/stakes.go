package unbilled

import (
	"cmp"
	"context"
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// A Stake is what a doubt may have kept off, or for [series.Overbilled] added to, the charges of one Subscription.
type Stake struct {
	charge.Stake

	UID       string
	VersionID int64
	Namespace string // Of the usage. Empty if the Subscription's sources name none and select no usage.
	Currency  string
}

// EachStake calls visit with each doubt of a period that concerns a Subscription, and with its
// stakes, ordered by meter and hour. Unknown minutes are estimated from the period's usage.
func EachStake(ctx context.Context, snap *store.Snapshot, p bill.Period, now time.Time, visit func(*postgres.PricedDoubt, []Stake) error) error {
	a := appraisal{hours: postgres.Hours{First: p.From, End: p.To}}
	doubts, err := readDoubts(ctx, snap, a.hours)
	if err != nil {
		return err
	}
	if len(doubts) == 0 {
		return nil
	}
	if err := a.readPayers(ctx, snap, p, hour.Later(now, p.From)); err != nil {
		return err
	}
	if err := a.readPeaks(ctx, snap, doubts); err != nil {
		return err
	}
	a.sumOutages(doubts)
	if a.books, err = postgres.RecordedPriceBooks(ctx, snap.Tx, snap.ClusterID); err != nil {
		return err
	}
	for i := range doubts {
		stakes := a.stakes(&doubts[i])
		if len(stakes) == 0 {
			continue
		}
		if err := visit(&doubts[i], stakes); err != nil {
			return err
		}
	}
	return nil
}

// readDoubts returns the doubts of some hours that can have a stake. Some are recorded with a
// later hour than they concern.
func readDoubts(ctx context.Context, snap *store.Snapshot, hours postgres.Hours) ([]postgres.PricedDoubt, error) {
	all, err := postgres.PricedDoubts(ctx, snap.Tx, snap.ClusterID, postgres.Hours{First: hours.First, End: hours.End.Add(series.MaxAbsence)})
	if err != nil {
		return nil, err
	}
	doubts := all[:0]
	for i := range all {
		d := all[i]
		if d.Cause == series.Overbilled {
			// If the rise precedes the period, its month may be closed, so it counts here too.
			d.Hour = hour.Later(hours.First, hour.Of(d.Hour.Add(-time.Duration(d.UnknownMinutes)*time.Minute)))
			d.UnknownMinutes = 0
		}
		d = until(d, hours.End)
		if d.Hour.Before(hours.End) && d.Cause != series.UntracedOutage {
			doubts = append(doubts, d)
		}
	}
	slices.SortStableFunc(doubts, func(a, b postgres.PricedDoubt) int {
		return cmp.Or(cmp.Compare(a.Meter, b.Meter), a.Hour.Compare(b.Hour))
	})
	return doubts, nil
}

// until moves a doubt about an exporter that was absent at end to the last hour before that, with
// the minutes that precede end. They are recorded with the hour of its return.
func until(d postgres.PricedDoubt, end time.Time) postgres.PricedDoubt {
	elapsed := int(d.Hour.Sub(end) / time.Minute)
	if d.Hour.Before(end) || d.Cause != series.ExporterDown || d.UnknownMinutes <= max(elapsed, charge.MinutesPerHour) {
		return d
	}
	d.UnknownMinutes -= elapsed
	d.Hour = hour.Of(end.Add(-time.Nanosecond))
	return d
}

// An appraisal holds what is needed to price the doubts of a period.
type appraisal struct {
	hours  postgres.Hours
	books  charge.PriceBooks
	payers charge.NamespaceIndex[*span]
	named  map[*span][]string // The namespace of each source of a payer, which may be empty.
	peaks  map[meter.Name]map[string]charge.Peaks

	outages map[outageKey]int // Unknown minutes.
}

// An outageKey has no namespace for the outages of a whole meter.
type outageKey struct {
	meter     meter.Name
	namespace string
}

func (a *appraisal) sumOutages(doubts []postgres.PricedDoubt) {
	a.outages = map[outageKey]int{}
	for i := range doubts {
		if d := &doubts[i]; d.Cause == series.ExporterDown {
			a.outages[outageKey{meter: d.Meter, namespace: d.Namespace}] += d.UnknownMinutes
		}
	}
}

// observed reports whether a namespace's exporters were scraped for 99% of a Subscription's time.
func (a *appraisal) observed(s *span, name meter.Name, namespace string) bool {
	const percent = 100
	unknown := a.outages[outageKey{meter: name}]
	if namespace != "" {
		unknown += a.outages[outageKey{meter: name, namespace: namespace}]
	}
	end := a.hours.End
	if s.Active.Ended() {
		end = hour.Earlier(end, s.Active.DeactivatedAt)
	}
	return unknown*percent <= int(end.Sub(hour.Later(a.hours.First, s.Active.ActivatedAt))/time.Minute)
}

// unused reports whether a stake is unknown only because the namespace does not use the meter.
func (a *appraisal) unused(stake charge.Stake, d *postgres.PricedDoubt, s *span, namespace string) bool {
	return stake.Unbounded && d.Cause == series.ExporterDown && a.observed(s, d.Meter, namespace)
}

func (a *appraisal) readPayers(ctx context.Context, snap *store.Snapshot, p bill.Period, now time.Time) error {
	hours, err := readHours(ctx, snap, p, now)
	if err != nil {
		return err
	}
	spans, err := readSpans(ctx, snap, hours)
	if err != nil {
		return err
	}
	a.payers = charge.NamespaceIndex[*span]{}
	a.named = map[*span][]string{}
	spans = slices.DeleteFunc(spans, func(s span) bool { return len(s.custom) == 0 })
	return eachSources(ctx, snap, spans, func(s *span, sources []charge.Source) {
		a.payers.Add(sources, s)
		for _, source := range sources {
			a.named[s] = append(a.named[s], source.Namespace)
		}
	})
}

// readPeaks reads the largest hours of the namespaces whose usage is unknown for some time.
func (a *appraisal) readPeaks(ctx context.Context, snap *store.Snapshot, doubts []postgres.PricedDoubt) error {
	wanted := map[meter.Name][]string{}
	all := map[meter.Name]bool{}
	for i := range doubts {
		if d := &doubts[i]; d.UnknownMinutes > 0 || d.AllNamespaces {
			wanted[d.Meter] = append(wanted[d.Meter], d.Namespace)
			all[d.Meter] = all[d.Meter] || d.AllNamespaces
		}
	}
	a.peaks = map[meter.Name]map[string]charge.Peaks{}
	for name, namespaces := range wanted {
		slices.Sort(namespaces)
		if all[name] {
			namespaces = nil
		}
		peaks, err := postgres.MeterLedger{ClusterID: snap.ClusterID, Meter: name}.Peaks(ctx, snap.Tx, a.hours, slices.Compact(namespaces))
		if err != nil {
			return err
		}
		byNamespace := map[string]charge.Peaks{}
		for _, p := range peaks {
			if byNamespace[p.Namespace] == nil {
				byNamespace[p.Namespace] = charge.Peaks{}
			}
			byNamespace[p.Namespace][p.Class] = p.Quantity
		}
		a.peaks[name] = byNamespace
	}
	return nil
}

// stakes returns the stakes that are not zero.
func (a *appraisal) stakes(d *postgres.PricedDoubt) (stakes []Stake) {
	book := a.books[d.BookID]
	add := func(s *span, namespace string) {
		d := d
		if s.Active.Ended() {
			d = new(until(*d, s.Active.DeactivatedAt))
		}
		first, end := charge.ActiveMinutes(s.Active, d.Hour)
		i := slices.IndexFunc(s.custom, func(m charge.Meter) bool { return m.Name == d.Meter })
		if i < 0 || first == end || d.Hour.Before(s.FirstWindow) || !d.Hour.Before(s.EndWindow) {
			return
		}
		stake := a.price(d, namespace, s.custom[i], book.Custom)
		if !stake.IsZero() && !a.unused(stake, d, s, namespace) {
			stakes = append(stakes, Stake{Stake: stake, UID: s.UID, VersionID: s.VersionID, Namespace: namespace, Currency: book.Currency})
		}
	}
	if !d.AllNamespaces {
		for _, s := range a.payers.Owners(d.Namespace) {
			add(s, d.Namespace)
		}
		return stakes
	}

	hasUsage := map[*span]bool{}
	for namespace := range a.peaks[d.Meter] {
		for _, s := range a.payers.Owners(namespace) {
			hasUsage[s] = true
			add(s, namespace)
		}
	}
	for s, namespaces := range a.named {
		if !hasUsage[s] {
			add(s, namespaces[0])
		}
	}
	return stakes
}

func (a *appraisal) price(d *postgres.PricedDoubt, namespace string, m charge.Meter, rates pricing.CustomRates) charge.Stake {
	peaks := a.peaks[d.Meter][namespace]
	if namespace == "" {
		peaks = nil // Series without a namespace say nothing about a payer.
	}
	missing := charge.Shortfall{Hour: d.Hour, Class: d.Class, Quantity: new(big.Rat).Quo(d.AtStake.Rat(), d.SumPerUnit), UnknownMinutes: d.UnknownMinutes}
	return missing.Price(m, rates, peaks)
}
