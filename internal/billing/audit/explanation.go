package audit

import (
	"cmp"
	"context"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// maxLines limits the listed allocations of a charge. Its totals include all of them.
const maxLines = 200

// An Explanation holds the charges of one Subscription in a period.
type Explanation struct {
	Subscription     postgres.NamedSubscription
	Namesakes        []postgres.NamedSubscription // Others that had the requested name.
	UnmatchedSources []string                     // Usage sources that selected no workload in the period.
	Charges          []ExplainedCharge
	IdleShares       []postgres.BookedShare // Only for a closed month.
}

// An ExplainedCharge is a stored charge. The steps of its computation are set only if
// the period is one hour.
type ExplainedCharge struct {
	Stored  postgres.RecordedCharge
	Details charge.Details

	Offering   postgres.RecordedOffering
	Fee        *FeeSteps    // Nil unless the charge is a fee that the Offering has.
	Usage      *UsageSteps  // Nil unless the charge is of a built-in meter that the Offering has.
	Custom     *CustomSteps // Nil unless it is of a custom meter that the Offering has.
	Recomputed money.Micros
}

// FeeSteps explain a fee. Its price is due at each boundary, the end of a fee period.
type FeeSteps struct {
	Terms          tick.Terms
	ChargedUntil   time.Time   // The last boundary. Zero while the Subscription is active.
	MinimumTerm    bool        // The hour has a tick that billMinPeriods charges beyond the deactivation.
	Pending        bool        // The hour is still open, so its boundaries are not charged yet.
	Earlier, Count int64       // The number of boundaries before and in the hour.
	Boundaries     []time.Time // The first ten in the hour.
}

// UsageSteps explain the charge for one meter from its allocations.
type UsageSteps struct {
	Meter           charge.Meter
	Lines           []UsageLine   // At most maxLines.
	Count, Unrated  int           // All allocations, and those without a rate.
	Quantity, Exact *big.Rat      // Exact is the amount in micros before rounding.
	Cluster         *charge.Claim // The cluster's totals; nil until the hour is final.
}

// A UsageLine is the contribution of one allocation.
type UsageLine struct {
	charge.Line

	Name, Namespace, Currency string
}

// An explainer reads the allocations and charges of one cluster.
type explainer struct {
	postgres.Scope

	db      postgres.DB
	history meter.History
	catalog meter.Catalog
}

// BuildExplanation collects what Explain prints. It only reads, one statement at a time.
// It returns a *bill.InputError for a meter that was never recorded.
func BuildExplanation(ctx context.Context, db postgres.DB, scope postgres.Scope, q ExplainRequest) (x Explanation, err error) {
	e := explainer{Scope: scope, db: db}
	if e.history, err = postgres.MeterHistory(ctx, db, e.ClusterID); err != nil {
		return x, err
	}
	e.catalog = e.history.Catalog(q.Period.End)
	if q.Source != "" && !e.catalog.Known(q.Source) {
		return x, bill.Invalidf("invalid meter %q: use one of %v, a CustomMeter or METER/CLASS", q.Source, meter.Sources())
	}
	if x.Subscription, x.Namesakes, err = find(ctx, db, e.ClusterID, q.Subscription); err != nil {
		return x, err
	}
	rows, err := chargesOf(ctx, db, e.ClusterID, x.Subscription.UID, q)
	if err != nil {
		return x, err
	}
	for _, row := range rows {
		c := ExplainedCharge{Stored: row}
		if c.Details, err = detailsOf(row); err != nil {
			return x, err
		}
		if q.Period.isHour() {
			if err := e.addSteps(ctx, x.Subscription, &c); err != nil {
				return x, err
			}
		}
		x.Charges = append(x.Charges, c)
	}
	if x.IdleShares, err = e.idleShares(ctx, x.Subscription.UID, q); err != nil {
		return x, err
	}
	if x.UnmatchedSources, err = e.unmatchedSources(ctx, x.Subscription, q); err != nil {
		return x, err
	}
	return x, nil
}

// idleShares returns a Subscription's shares of idle cost, if the request is for a closed month.
func (e explainer) idleShares(ctx context.Context, uid string, q ExplainRequest) ([]postgres.BookedShare, error) {
	period := bill.Period{From: q.Period.Start, To: q.Period.End}
	if !period.IsMonth() {
		return nil, nil
	}
	month := postgres.IdleMonth{DB: e.db, ClusterID: e.ClusterID, Month: period.Month()}
	shares, err := month.BookedShares(ctx, uid)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(shares, func(s postgres.BookedShare) bool { return q.Source != "" && s.Meter != q.Source }), nil
}

// addSteps recomputes a charge from the versions that it references.
func (e explainer) addSteps(ctx context.Context, sub postgres.NamedSubscription, c *ExplainedCharge) error {
	offerings, err := postgres.OfferingVersions(ctx, e.db, e.ClusterID, []int64{c.Stored.OfferingVersionID})
	if err != nil {
		return err
	}
	if len(offerings) == 0 {
		return nil
	}
	c.Offering = offerings[0]
	terms, err := objects.RecordedTerms(c.Offering)
	if err != nil {
		return fmt.Errorf("cannot use version %d of offering \"%s/%s\": %w", c.Offering.ID, c.Offering.Namespace, c.Offering.Name, err)
	}
	var sources []charge.Source
	err = eachSources(ctx, e.db, e.ClusterID, []int64{c.Stored.SubscriptionVersionID}, func(_ int64, all []charge.Source) { sources = all })
	if err != nil {
		return err
	}
	b := charge.NewCalculator(terms, activePeriod(sub), len(sources) > 0)
	if c.Stored.Source == meter.Subscription {
		return c.addFeeSteps(b)
	}
	if c.Stored.Source.Custom() {
		if c.Custom, err = e.customSteps(ctx, sub, b, sources, c.Stored); err != nil {
			return err
		}
		if c.Custom == nil {
			return nil
		}
		c.Recomputed, err = money.Floor(c.Custom.Exact)
		return err
	}
	m, billed := b.Meter(c.Stored.Source)
	if !billed {
		return nil
	}
	if c.Usage, err = e.usageSteps(ctx, b, m, sources, c.Stored.Window); err != nil {
		return err
	}
	c.Recomputed, err = money.Floor(c.Usage.Exact)
	return err
}

func activePeriod(sub postgres.NamedSubscription) tick.ActivePeriod {
	var unset time.Time
	return tick.ActivePeriod{ActivatedAt: *cmp.Or(sub.ActivatedAt, &unset), DeactivatedAt: *cmp.Or(sub.DeactivatedAt, &unset)}
}

func (c *ExplainedCharge) addFeeSteps(b charge.Calculator) error {
	terms, fee, ok := b.Fee()
	if !ok {
		return nil
	}
	due, err := fee.Due(c.Stored.Window, c.Stored.Window.Add(hour.Length))
	if err != nil {
		return err
	}
	c.Fee = &FeeSteps{Terms: terms, Earlier: fee.Ticks(c.Stored.Window)}
	c.Fee.ChargedUntil, _ = fee.Snap()
	c.Fee.Pending = !c.Stored.Finalized && c.Stored.Amount == 0 && due.Ticks > 0
	if c.Fee.Pending {
		return nil
	}
	c.Fee.Count = due.Ticks
	c.Recomputed = due.Amount
	last := c.Fee.Earlier + due.Ticks
	active := b.Active()
	if terms.BillMinPeriods && active.Ended() && due.Ticks > 0 {
		c.Fee.MinimumTerm = last <= terms.MinPeriods && fee.Boundary(last).After(active.DeactivatedAt)
	}
	for n := range min(due.Ticks, 10) {
		c.Fee.Boundaries = append(c.Fee.Boundaries, fee.Boundary(c.Fee.Earlier+n+1))
	}
	return nil
}

func (e explainer) usageSteps(ctx context.Context, b charge.Calculator, m charge.Meter, sources []charge.Source, window time.Time) (*UsageSteps, error) {
	books, err := postgres.RecordedPriceBooks(ctx, e.db, e.ClusterID)
	if err != nil {
		return nil, err
	}
	claims, err := postgres.UsageClaims(ctx, e.db, e.Scope, window)
	if err != nil {
		return nil, err
	}
	q := postgres.AllocationQuery{Scope: e.Scope, Meters: []meter.Name{m.Name}, Requested: []meter.Name{m.Name}, Named: true}
	allocations, err := postgres.OpenAllocations(ctx, e.db, q, postgres.Hours{First: window, End: window.Add(hour.Length)})
	if err != nil {
		return nil, err
	}
	defer func() { _ = allocations.Close() }() // For a single hour, Next has already returned any error.

	u := &UsageSteps{Meter: m, Quantity: new(big.Rat), Exact: new(big.Rat), Cluster: claims[m.Name]}
	for a, err := range allocations.Next {
		if err != nil {
			return nil, fmt.Errorf("cannot read the allocations of hour %s: %w", window.Format(time.RFC3339), err)
		}
		workload := a.Workload()
		if !workload.SelectedBy(sources) {
			continue
		}
		l, err := b.Line(&a.Allocation, window, m, books)
		if err != nil {
			return nil, err
		}
		if l.Rated {
			u.Quantity.Add(u.Quantity, l.Quantity)
			u.Exact.Add(u.Exact, l.Amount)
		} else {
			u.Unrated++
		}
		u.Count++
		if u.Count <= maxLines {
			u.Lines = append(u.Lines, UsageLine{Line: l, Name: a.Name(), Namespace: workload.Namespace, Currency: books[l.BookID].Currency})
		}
	}
	return u, nil
}
