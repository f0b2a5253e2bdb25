package report

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/forecast"
)

// A Query selects the entries of a bill: charges, which count in their hour, and
// adjustments, which count in the first hour of the month that bills them. So do the
// estimates of what closing an open month would add, unless FinalOnly is set. The part of either
// that follows from late charges counts in their month.
type Query struct {
	Period       bill.Period
	Subscription string // The root of a subtree, as for [store.Snapshot.Resolve]. Empty selects all.

	// Account is the name of a BillingAccount, as for [store.Snapshot.Account]. What follows from an
	// account's contract is on its bill and the cluster's, but not on those of namespaces.
	Account string

	FinalOnly bool
	By        []bill.Key // The keys to group by.
	Forecast  bool       // See CheckForecast.

	// Accrued counts each fee over the time that it pays for, and the amounts of a whole month
	// over its hours, both until Now. See package accrual and CheckAccrued.
	Accrued bool

	// Now also limits the accounts' minimums to the months that have begun. Without it, the
	// estimated shortfalls and prepaid credits can be wrong.
	Now time.Time

	ChargesOnly bool // Leaves out the adjustments and estimates.
}

// CheckAccrued returns a *bill.InputError if q asks for an accrued view that is undefined.
func (q Query) CheckAccrued() error {
	if q.Accrued && (q.Forecast || q.FinalOnly) {
		return bill.Invalidf("forecast and final-only apply to amounts as they are billed: leave them out of an accrued bill")
	}
	return nil
}

// CheckForecast returns a *bill.InputError if q asks for a forecast that is undefined.
func (q Query) CheckForecast(now time.Time) error {
	current := bill.MonthOf(now)
	switch {
	case !q.Forecast:
		return nil
	case !q.Period.IsMonth() || q.Period.Month() != current:
		return bill.Invalidf("only the current month, %s, has a forecast: select no other period or number of months", current)
	case q.FinalOnly:
		return bill.Invalidf("a forecast covers charges that are not final: leave out final-only")
	case bill.ByOrigin(q.By):
		return bill.Invalidf("only Subscriptions have a forecast: leave out the keys %s and %s", bill.ByWorkload, bill.ByUsageNamespace)
	}
	return nil
}

// Entries calls visit with sums of the selected entries, in no order. provisional is
// the part of the amount that may still change. visit must not use the Snapshot.
// Entries returns the errors of [store.Snapshot.Resolve], and that of
// [store.Snapshot.RequireRetained] unless stored sums replace the dropped charges. A query by
// month leaves out such months instead; see [ReadMonths].
func Entries(ctx context.Context, s *store.Snapshot, q Query, visit func(e bill.Entry, provisional bill.Micros) error) error {
	r, err := selectEntries(ctx, s, q)
	if err != nil {
		return err
	}
	return r.readAll(ctx, visit)
}

// An entryReader reads the entries of some Subscriptions.
type entryReader struct {
	snapshot *store.Snapshot
	query    Query
	uids     []string // Nil selects all.
	versions map[int64]*bill.Version

	cohorts *cohorts // Nil if every entry needs its own version.

	// period is the part of the bill that is retained. query.Period equals it, except in an
	// accrued view, where it starts with the month, whose adjustments are spread.
	period bill.Period
	months Months

	shares map[string]map[forecast.Source]bill.Micros // By uid: the idle shares of the open month.

	loader       *month.Loader
	withAccounts bool   // The lines of BillingAccounts are included.
	accountUID   string // The selected account.
	inAccount    map[accountVersion]*bill.Version

	estimate  month.Estimate
	draws     contract.Balances // What the estimate takes from each prepaid credit.
	lastDraws contract.Balances // The same for the last month alone.

	fees map[string]*subscriptionFee // See readFees.

	origins *originReader // Nil unless the keys need origins.
}

type entryVisitor = func(e bill.Entry, provisional bill.Micros) error

func selectEntries(ctx context.Context, s *store.Snapshot, q Query) (*entryReader, error) {
	uids, err := s.UIDs(ctx, q.Subscription)
	if err != nil {
		return nil, err
	}
	months, err := ReadMonths(ctx, s, q)
	if err != nil {
		return nil, err
	}
	if months == nil {
		if err := requireSummed(ctx, s, q, q.Period); err != nil {
			return nil, err
		}
	}
	q.Period = months.retained(q.Period)
	r, err := newEntryReader(ctx, s, q, uids)
	if err != nil {
		return nil, err
	}
	r.months = months
	return r, nil
}

func newEntryReader(ctx context.Context, s *store.Snapshot, q Query, uids []string) (*entryReader, error) {
	versions, err := s.Versions(ctx, q.By)
	if err != nil {
		return nil, err
	}
	r := &entryReader{
		snapshot: s, query: q, uids: uids, versions: versions,
		period: q.Period, withAccounts: uids == nil, inAccount: map[accountVersion]*bill.Version{},
	}
	if q.Accrued {
		r.query.Period.From = q.Period.Month().Start()
	}
	if r.loader, err = month.NewLoader(ctx, s, month.Options{TermsOnly: !r.namesAccounts()}); err != nil {
		return nil, err
	}
	if q.Account == "" {
		return r, nil
	}
	if err := r.selectAccount(ctx); err != nil {
		return nil, err
	}
	return r, nil
}

func (r *entryReader) readAll(ctx context.Context, visit entryVisitor) error {
	if bill.ByOrigin(r.query.By) {
		r.origins = newOriginReader(r)
		visit = withOrigin(visit, func(bill.Entry) bill.Origin { return bill.Fees })
	}
	visit = r.months.SkipDropped(visit)
	if r.query.Accrued {
		return r.readAccrued(ctx, visit)
	}
	if err := r.readMonthly(ctx, visit); err != nil {
		return err
	}
	return r.readCharges(ctx, r.period, func(read func(entryVisitor) error) error { return r.addressed(ctx, visit, read) })
}

// readMonthly visits the amounts of whole months: the adjustments and the estimates.
func (r *entryReader) readMonthly(ctx context.Context, visit entryVisitor) error {
	if r.query.ChargesOnly {
		return nil
	}
	if r.origins != nil {
		visit = withOrigin(visit, bill.Entry.AdjustmentOrigin)
	}
	uids := r.uids
	if r.withAccounts { // Read all, because an adjustment can be billed to another account than its Subscription has now.
		uids = nil
	}
	return r.addressed(ctx, visit, func(visit entryVisitor) error {
		if err := r.read(ctx, sqlFile("adjustments"), r.query.Period, uids, visit); err != nil {
			return err
		}
		return r.readEstimates(ctx, visit)
	})
}

// readRows visits the charge rows of at most a day.
func (r *entryReader) readRows(ctx context.Context, p bill.Period, visit entryVisitor) error {
	if r.origins != nil {
		return r.origins.readCharges(ctx, p, visit)
	}
	return r.sumCharges(ctx, p, visit)
}

// sumCharges visits the sums of the charge rows that have a currency. The rare rows without one
// need a second query, which splits them by currency.
func (r *entryReader) sumCharges(ctx context.Context, p bill.Period, visit entryVisitor) error {
	withoutCurrency := map[string]bool{}
	err := r.read(ctx, sqlFile("charge_sums"), p, r.uids, func(e bill.Entry, provisional bill.Micros) error {
		if e.Currency != bill.UnknownCurrency {
			return visit(e, provisional)
		}
		if e.Amount != 0 {
			withoutCurrency[e.Version.UID] = true
		}
		return nil
	})
	if err != nil {
		return err
	}
	if len(withoutCurrency) == 0 {
		return nil
	}
	return r.read(ctx, sqlFile("part_sums"), p, slices.Collect(maps.Keys(withoutCurrency)), visit)
}

func (r *entryReader) read(ctx context.Context, sql string, p bill.Period, uids []string, visit entryVisitor) error {
	type row struct {
		bill.Entry

		VersionID   int64
		Provisional bill.Micros
	}
	q := postgres.NewQuery("add up the entries of "+p.String(), sql, pgx.NamedArgs{
		"cluster_id": r.snapshot.ClusterID, "from": p.From, "to": p.To, "uids": uids, "with_accounts": r.withAccounts,
		"final_only": r.query.FinalOnly, "by_meter": r.bySource(),
	})
	return postgres.Each(ctx, r.snapshot.Tx, q, func(e *row) error {
		e.Version = r.versions[e.VersionID]
		if e.Version == nil && e.VersionID != 0 {
			return missingVersion(e.VersionID)
		}
		return visit(e.Entry, e.Provisional)
	})
}

// bySource reports whether entries need their meter and class.
func (r *entryReader) bySource() bool {
	return r.query.Accrued || r.origins != nil || bill.BySource(r.query.By)
}
