package whatif

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

// A side selects the original or the proposed prices.
type side int

const (
	original side = iota
	proposed
	sides
)

// inputs holds what is needed for repricing past charges: the PriceBooks, the Offerings and
// the selected Subscriptions.
type inputs struct {
	proposal *rerating.Layer
	books    charge.PriceBooks
	currency string // For a new fee that has no other.

	offerings map[int64]*storedOffering    // By version id.
	latest    map[string]*storedOffering   // By uid and by NAMESPACE/NAME.
	byName    map[string][]*storedOffering // All versions, by NAMESPACE/NAME.
	meters    map[meter.Name]bool          // Those whose usage is repriced.
	requested map[meter.Name]bool          // Those of them whose requests are needed.

	catalog      meter.Catalog
	customMeters map[meter.Name]bool // Those whose usage is repriced.
	monthly      bool                // A recorded Offering has monthly terms.

	properties    map[int64]*bill.Version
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

// A version is one stored version of a Subscription.
type version struct {
	id           int64
	properties   *bill.Version
	subscription *subscription
	offering     *storedOffering // Nil if none was recorded.
	sources      []charge.Source
}

func loadInputs(ctx context.Context, s *store.Snapshot, q Request, proposal *rerating.Layer) (in *inputs, err error) {
	in = &inputs{
		proposal: proposal, currency: bill.UnknownCurrency,
		offerings: map[int64]*storedOffering{}, latest: map[string]*storedOffering{}, byName: map[string][]*storedOffering{},
		meters: map[meter.Name]bool{}, requested: map[meter.Name]bool{}, versions: map[int64]*version{}, words: map[string]string{},
		customMeters: map[meter.Name]bool{},
	}
	if in.books, err = postgres.RecordedPriceBooks(ctx, s.Tx, s.ClusterID); err != nil {
		return nil, err
	}
	if in.catalog, err = postgres.MeterCatalog(ctx, s.Tx, s.ClusterID); err != nil {
		return nil, err
	}
	if proposal.Book != nil {
		in.currency = proposal.Book.Currency
	} else if len(in.books) > 0 {
		in.currency = in.books[slices.Max(slices.Collect(maps.Keys(in.books)))].Currency
	}
	if err := in.loadOfferings(ctx, s); err != nil {
		return nil, err
	}
	if in.uids, err = s.UIDs(ctx, q.Subscription); err != nil {
		return nil, err
	}
	if in.properties, err = s.Versions(ctx, q.By); err != nil {
		return nil, err
	}
	return in, in.loadSubscriptions(ctx, s)
}

func (in *inputs) loadOfferings(ctx context.Context, s *store.Snapshot) error {
	q := postgres.NewQuery("read the Offerings", "SELECT id, uid::text, namespace, name, spec FROM offerings WHERE cluster_id = $1 ORDER BY id", s.ClusterID)
	err := postgres.Each(ctx, s.Tx, q, func(row *postgres.RecordedOffering) error {
		o := &storedOffering{id: row.ID, name: row.Namespace + "/" + row.Name, charged: map[meter.Name]bool{}, variants: map[variantKey]*offering{}}
		spec, _ := objects.RecordedSpec(*row)
		o.terms, _ = objects.Terms(spec.Pricing) // Invalid terms were never charged, like empty ones.
		in.monthly = in.monthly || hasMonthlyTerms(spec.Pricing)
		in.offerings[row.ID] = o
		in.latest[row.UID] = o
		in.latest[o.name] = o
		in.byName[o.name] = append(in.byName[o.name], o)
		return nil
	})
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(in.proposal.Offerings)) {
		if in.latest[name] == nil {
			return bill.Invalidf("no Offering %q is recorded: use the namespace and name of the one to replace, as listed by bill --by offering", name)
		}
	}
	return nil
}

func hasMonthlyTerms(p v1alpha1.Pricing) bool {
	return slices.ContainsFunc(p.ResourcePricing, func(m v1alpha1.Meter) bool { return m.Monthly != nil }) ||
		slices.ContainsFunc(p.CustomMeters, func(m v1alpha1.CustomMeterPricing) bool { return m.Monthly != nil })
}

// offeringsOf returns the Offering versions that the charges of s can name.
func (in *inputs) offeringsOf(s *subscription) []*storedOffering {
	return in.byName[s.history[0].Version.properties.Offering] // The reference is immutable.
}

func (in *inputs) loadSubscriptions(ctx context.Context, s *store.Snapshot) error {
	type row struct {
		postgres.Progress

		ID                   int64
		ValidFrom            time.Time
		OfferingUID          string
		Sources              []v1alpha1.UsageSource
		Released, Superseded bool
	}
	byUID := make(map[string]*subscription, len(in.properties))
	q := postgres.NewQuery("read the Subscriptions", sqlFile("versions"), pgx.StrictNamedArgs{"cluster_id": s.ClusterID, "uids": in.uids})
	return postgres.Each(ctx, s.Tx, q, func(r *row) error {
		p := in.properties[r.ID]
		if p == nil { // Just added, and visible only if the caller's transaction is READ COMMITTED.
			return nil
		}
		sub := byUID[p.UID]
		if sub == nil {
			sub = &subscription{uid: p.UID, feeCurrency: in.currency}
			byUID[p.UID] = sub
			in.subscriptions = append(in.subscriptions, sub)
		}
		v := &version{id: r.ID, properties: p, subscription: sub, offering: in.latest[cmp.Or(r.OfferingUID, p.Offering)], sources: objects.Sources(r.Sources)}
		in.versions[r.ID] = v
		sub.history = append(sub.history, charge.Revision[*version]{From: r.ValidFrom, Version: v})
		sub.active = r.ActivePeriod
		sub.finalEnd = r.FinalEnd()
		// An ended Subscription is fully charged once its finalizer was removed (released) or
		// its last billable hour is final. The exception is a superseded one: a copy restored
		// from a backup owes its remaining fee.
		sub.complete = sub.active.Ended() && !r.Superseded &&
			(r.Released || v.offering != nil && charge.NewCalculator(v.offering.terms, sub.active, false).EndedBy(sub.finalEnd))
		return nil
	})
}
