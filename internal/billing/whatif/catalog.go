package whatif

import (
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

//go:embed sql/versions.sql
var versionsSQL string

// A side selects the original or the proposed prices.
type side int

const (
	original side = iota
	proposed
	sides
)

// A catalog holds the input for repricing past charges: the PriceBooks and Offerings,
// each at the original and the proposed prices, and the selected Subscriptions.
type catalog struct {
	books    [sides]charge.PriceBooks
	currency string // For a new fee that has no other.

	offerings map[int64]*offering    // By version id.
	latest    map[string]*offering   // By uid and by NAMESPACE/NAME.
	meters    map[pricing.Meter]bool // Those whose usage is repriced.
	requested map[pricing.Meter]bool // Those of them whose requests are needed.

	uids          []string // Nil for the whole cluster.
	subscriptions []*subscription
	versions      map[int64]*version

	words map[string]string
}

// intern returns a shared copy of a meter or currency, which compares faster.
func (c *catalog) intern(word string) string {
	if _, known := c.words[word]; !known {
		c.words[word] = word
	}
	return c.words[word]
}

// An offering is one stored version of an Offering.
type offering struct {
	terms                    [sides]charge.Terms
	bases                    [sides]pricing.Bases
	tariffs                  [sides][]*charge.Tariff // Empty unless repriceUsage.
	repriceFee, repriceUsage bool
}

// tallies returns how many sides sum their usage separately. Equal bases share a sum.
func (o *offering) tallies() side {
	if o.bases[original] == o.bases[proposed] {
		return 1
	}
	return sides
}

// A version is one stored version of a Subscription.
type version struct {
	id           int64
	properties   *bill.Version
	subscription *subscription
	offering     *offering // Nil if none was recorded.
	validFrom    time.Time
	sources      []charge.Source
}

func loadCatalog(ctx context.Context, s *report.Snapshot, q Request) (*catalog, error) {
	c := &catalog{
		currency: bill.UnknownCurrency, offerings: map[int64]*offering{}, latest: map[string]*offering{},
		meters: map[pricing.Meter]bool{}, requested: map[pricing.Meter]bool{}, versions: map[int64]*version{}, words: map[string]string{},
	}
	books, err := postgres.RecordedPriceBooks(ctx, s.Tx, s.ClusterID)
	if err != nil {
		return nil, err
	}
	c.setBooks(books, q.Prices.PriceBook)
	if err := c.loadOfferings(ctx, s, q.Prices); err != nil {
		return nil, err
	}
	if c.uids, err = s.UIDs(ctx, q.Subscription); err != nil {
		return nil, err
	}
	return c, c.loadSubscriptions(ctx, s, q.By)
}

func (c *catalog) setBooks(stored []postgres.RecordedPriceBook, replacement *PriceBook) {
	c.books[original], c.books[proposed] = objects.PriceBooks(stored), objects.PriceBooks(stored)
	if len(stored) > 0 {
		c.currency = stored[len(stored)-1].Currency
	}
	if replacement == nil {
		return
	}
	book := charge.PriceBook{Currency: replacement.Currency, Rates: replacement.Rates}
	c.currency = book.Currency
	c.books[proposed][0] = book // For usage that was collected without a PriceBook.
	for _, b := range stored {
		c.books[proposed][b.ID] = book
	}
}

func (c *catalog) loadOfferings(ctx context.Context, s *report.Snapshot, p Prices) error {
	var row postgres.RecordedOffering
	rows, _ := s.Tx.Query(ctx, "SELECT id, uid::text, namespace, name, spec FROM offerings WHERE cluster_id = $1 ORDER BY id", s.ClusterID)
	_, err := pgx.ForEachRow(rows, []any{&row.ID, &row.UID, &row.Namespace, &row.Name, &row.Spec}, func() (err error) {
		name := row.Namespace + "/" + row.Name
		stored, _ := objects.RecordedTerms(row) // Invalid terms were never charged, like empty ones.
		changed := stored
		if replacement, ok := p.Offerings[name]; ok {
			changed, err = objects.Terms(replacement)
		}
		o := c.newOffering(stored, changed, p.PriceBook != nil)
		c.offerings[row.ID], c.latest[row.UID], c.latest[name] = o, o, o
		return err
	})
	if err != nil {
		return fmt.Errorf("cannot read the Offerings: %w", err)
	}
	for _, name := range slices.Sorted(maps.Keys(p.Offerings)) {
		if c.latest[name] == nil {
			return bill.Invalidf("no Offering %q is recorded: use the namespace and name of the one to replace, as listed by bill --by offering", name)
		}
	}
	return nil
}

// newOffering compares the stored pricing with the proposed one to find what must be
// recomputed. If usage must, it pairs each meter (such as cpuHour) with the PriceBooks.
func (c *catalog) newOffering(stored, changed charge.Terms, newRates bool) *offering {
	o := &offering{terms: [sides]charge.Terms{stored, changed}, bases: [sides]pricing.Bases{stored.Bases(), changed.Bases()}}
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
			m.Name = pricing.Meter(c.intern(string(m.Name)))
			c.meters[m.Name] = true
			if m.Basis != pricing.BasisUsage {
				c.requested[m.Name] = true
			}
			o.tariffs[at] = append(o.tariffs[at], &charge.Tariff{Meter: m, Books: c.books[at]})
		}
	}
	return o
}

func (c *catalog) loadSubscriptions(ctx context.Context, s *report.Snapshot, keys []bill.Key) error {
	properties, err := s.Versions(ctx, keys)
	if err != nil {
		return err
	}
	var (
		id                                int64
		validFrom                         time.Time
		activated, deactivated, lastFinal pgtype.Timestamptz
		offeringUID                       string
		sources                           []v1alpha1.UsageSource
		released, superseded              bool
	)
	byUID := make(map[string]*subscription, len(properties))
	rows, _ := s.Tx.Query(ctx, versionsSQL, pgx.StrictNamedArgs{"cluster_id": s.ClusterID, "uids": c.uids})
	_, err = pgx.ForEachRow(rows, []any{&id, &validFrom, &activated, &deactivated, &offeringUID, &sources, &lastFinal, &released, &superseded}, func() error {
		p := properties[id]
		if p == nil { // Just added, and visible only if the caller's transaction is READ COMMITTED.
			return nil
		}
		sub := byUID[p.UID]
		if sub == nil {
			sub = &subscription{uid: p.UID, feeCurrency: c.currency}
			byUID[p.UID], c.subscriptions = sub, append(c.subscriptions, sub)
		}
		v := &version{id: id, properties: p, subscription: sub, offering: c.latest[cmp.Or(offeringUID, p.Offering)], validFrom: validFrom, sources: objects.Sources(sources)}
		c.versions[id], sub.versions = v, append(sub.versions, v)
		sub.active = tick.ActivePeriod{ActivatedAt: activated.Time, DeactivatedAt: deactivated.Time}
		sub.finalEnd = lastFinal.Time.Add(hour.Length)
		// An ended Subscription is fully charged once its finalizer was removed (released) or
		// its last billable hour is final. The exception is a superseded one: a copy restored
		// from a backup owes its remaining fee.
		sub.complete = sub.active.Ended() && !superseded &&
			(released || v.offering != nil && charge.NewBill(v.offering.terms[original], sub.active, false).EndedBy(sub.finalEnd))
		return nil
	})
	if err != nil {
		return fmt.Errorf("cannot read the Subscriptions: %w", err)
	}
	return nil
}
