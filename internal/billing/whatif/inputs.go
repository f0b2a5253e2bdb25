package whatif

import (
	"cmp"
	"context"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// A side selects the original or the proposed prices.
type side int

const (
	original side = iota
	proposed
	sides
)

// inputs holds what is needed for repricing past charges: the PriceBooks and Offerings,
// each at the original and the proposed prices, and the selected Subscriptions.
type inputs struct {
	books    [sides]charge.PriceBooks
	currency string // For a new fee that has no other.

	offerings map[int64]*offering  // By version id.
	latest    map[string]*offering // By uid and by NAMESPACE/NAME.
	meters    map[meter.Name]bool  // Those whose usage is repriced.
	requested map[meter.Name]bool  // Those of them whose requests are needed.

	uids          []string // Nil for the whole cluster.
	subscriptions []*subscription
	versions      map[int64]*version

	words map[string]string
}

// intern returns a shared copy of a meter or currency, which compares faster.
func (in *inputs) intern(word string) string {
	if _, known := in.words[word]; !known {
		in.words[word] = word
	}
	return in.words[word]
}

// An offering is one stored version of an Offering.
type offering struct {
	name    string              // NAMESPACE/NAME.
	charged map[meter.Name]bool // The sources that have stored amounts, if the file replaces it.

	terms                    [sides]charge.Terms
	tariffs                  [sides][]*charge.Tariff // Empty unless repriceUsage.
	repriceFee, repriceUsage bool

	// tallies is how many sides sum their usage separately. Equal bases share a sum.
	tallies side
}

// A version is one stored version of a Subscription.
type version struct {
	id           int64
	properties   *bill.Version
	subscription *subscription
	offering     *offering // Nil if none was recorded.
	sources      []charge.Source
}

func loadInputs(ctx context.Context, s *report.Snapshot, q Request) (*inputs, error) {
	in := &inputs{
		currency: bill.UnknownCurrency, offerings: map[int64]*offering{}, latest: map[string]*offering{},
		meters: map[meter.Name]bool{}, requested: map[meter.Name]bool{}, versions: map[int64]*version{}, words: map[string]string{},
	}
	if err := in.loadBooks(ctx, s, q.Prices.PriceBook); err != nil {
		return nil, err
	}
	if err := in.loadOfferings(ctx, s, q.Prices); err != nil {
		return nil, err
	}
	var err error
	if in.uids, err = s.UIDs(ctx, q.Subscription); err != nil {
		return nil, err
	}
	return in, in.loadSubscriptions(ctx, s, q.By)
}

func (in *inputs) loadBooks(ctx context.Context, s *report.Snapshot, replacement *pricing.Prices) error {
	stored, err := postgres.RecordedPriceBooks(ctx, s.Tx, s.ClusterID)
	if err != nil {
		return err
	}
	in.books = [sides]charge.PriceBooks{stored, stored}
	if len(stored) > 0 {
		in.currency = stored[slices.Max(slices.Collect(maps.Keys(stored)))].Currency
	}
	if replacement == nil {
		return nil
	}
	book := charge.PriceBook{Currency: replacement.Currency, Rates: charge.RatesOf(replacement.Rates)}
	in.currency, in.books[proposed] = book.Currency, charge.PriceBooks{0: book} // Zero is for usage without a PriceBook.
	for id := range stored {
		in.books[proposed][id] = book
	}
	return nil
}

func (in *inputs) loadOfferings(ctx context.Context, s *report.Snapshot, p Prices) error {
	q := postgres.NewQuery("read the Offerings", "SELECT id, uid::text, namespace, name, spec FROM offerings WHERE cluster_id = $1 ORDER BY id", s.ClusterID)
	err := postgres.Each(ctx, s.Tx, q, func(row *postgres.RecordedOffering) (err error) {
		name := row.Namespace + "/" + row.Name
		stored, _ := objects.RecordedTerms(*row) // Invalid terms were never charged, like empty ones.
		changed := stored
		replacement, replaced := p.Offerings[name]
		if replaced {
			changed, err = objects.Terms(replacement)
		}
		o := in.newOffering(stored, changed, p.PriceBook != nil)
		if o.name = name; replaced {
			o.charged = map[meter.Name]bool{}
		}
		in.offerings[row.ID], in.latest[row.UID], in.latest[name] = o, o, o
		return err
	})
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(p.Offerings)) {
		if in.latest[name] == nil {
			return bill.Invalidf("no Offering %q is recorded: use the namespace and name of the one to replace, as listed by bill --by offering", name)
		}
	}
	return nil
}

// newOffering compares the stored pricing with the proposed one to find what must be
// recomputed. If usage must, it pairs each meter with the PriceBooks.
func (in *inputs) newOffering(stored, changed charge.Terms, newRates bool) *offering {
	o := &offering{terms: [sides]charge.Terms{stored, changed}, tallies: 1}
	for _, t := range o.terms {
		slices.SortFunc(t.Meters, func(a, b charge.Meter) int { return cmp.Compare(a.Name, b.Name) })
	}
	o.repriceFee = !reflect.DeepEqual(stored.Fee, changed.Fee) || stored.FeeCurrency != changed.FeeCurrency
	o.repriceUsage = !reflect.DeepEqual(stored.Meters, changed.Meters) || newRates && len(stored.Meters) > 0
	if !o.repriceUsage {
		return o
	}
	for at, t := range o.terms {
		for _, m := range t.Meters {
			m.Name = meter.Name(in.intern(string(m.Name)))
			in.meters[m.Name] = true
			if stored.Meters.Basis(m.Name) != changed.Meters.Basis(m.Name) {
				o.tallies = sides
			}
			if m.Basis != pricing.BasisUsage {
				in.requested[m.Name] = true
			}
			o.tariffs[at] = append(o.tariffs[at], &charge.Tariff{Meter: m, Books: in.books[at]})
		}
	}
	return o
}

func (in *inputs) loadSubscriptions(ctx context.Context, s *report.Snapshot, keys []bill.Key) error {
	properties, err := s.Versions(ctx, keys)
	if err != nil {
		return err
	}
	type row struct {
		postgres.Progress

		ID                   int64
		ValidFrom            time.Time
		OfferingUID          string
		Sources              []v1alpha1.UsageSource
		Released, Superseded bool
	}
	byUID := make(map[string]*subscription, len(properties))
	q := postgres.NewQuery("read the Subscriptions", sqlFile("versions"), pgx.StrictNamedArgs{"cluster_id": s.ClusterID, "uids": in.uids})
	return postgres.Each(ctx, s.Tx, q, func(r *row) error {
		p := properties[r.ID]
		if p == nil { // Just added, and visible only if the caller's transaction is READ COMMITTED.
			return nil
		}
		sub := byUID[p.UID]
		if sub == nil {
			sub = &subscription{uid: p.UID, feeCurrency: in.currency}
			byUID[p.UID], in.subscriptions = sub, append(in.subscriptions, sub)
		}
		v := &version{id: r.ID, properties: p, subscription: sub, offering: in.latest[cmp.Or(r.OfferingUID, p.Offering)], sources: objects.Sources(r.Sources)}
		in.versions[r.ID], sub.history = v, append(sub.history, charge.Revision[*version]{From: r.ValidFrom, Version: v})
		sub.active, sub.finalEnd = r.ActivePeriod, r.FinalEnd()
		// An ended Subscription is fully charged once its finalizer was removed (released) or
		// its last billable hour is final. The exception is a superseded one: a copy restored
		// from a backup owes its remaining fee.
		sub.complete = sub.active.Ended() && !r.Superseded &&
			(r.Released || v.offering != nil && charge.NewCalculator(v.offering.terms[original], sub.active, false).EndedBy(sub.finalEnd))
		return nil
	})
}
