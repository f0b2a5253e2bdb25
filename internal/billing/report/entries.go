package report

import (
	"context"
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// These SQL fragments find the currencies of a row c of subscription_charges. A row has
// none if it is a fee charged without an active PriceBook, or usage priced by PriceBooks
// of different currencies. They are slow, so apply them only to such rows or, if unit
// prices matter, to all rows with several PriceBooks (details.books).
var (
	// ChargePartsSQL is a lateral subquery that splits c into one part per PriceBook. Its
	// columns are currency (NULL if unknown), amount_micros, quantity and
	// unit_price_micros.
	//
	//go:embed sql/charge_parts.sql
	ChargePartsSQL string

	// AssumedCurrencySQL is a scalar subquery for the --assume-currency that was given when
	// c was invoiced. If it is NULL too, a part without a currency is in
	// bill.UnknownCurrency (XXX), or ignored if its amount is zero.
	//
	//go:embed sql/assumed_currency.sql
	AssumedCurrencySQL string
)

const (
	selectedChargesSQL = `
 WHERE c.cluster_id = @cluster_id AND c.window_start >= @from AND c.window_start < @to
   AND (@uids::uuid[] IS NULL OR c.subscription_uid = ANY (@uids))
   AND (NOT @final_only::boolean OR c.finalized)`

	// Keep this a single scan with few grouping columns, or the planner gives up the
	// parallel hash aggregate.
	chargeSumsSQL = `
SELECT c.subscription_version_id, CASE WHEN @by_meter::boolean THEN c.charge_source ELSE '' END, coalesce(c.currency, 'XXX'),
       sum(c.amount_micros)::bigint, coalesce(sum(c.amount_micros) FILTER (WHERE NOT c.finalized), 0)::bigint, @from::timestamptz
  FROM subscription_charges AS c` + selectedChargesSQL + `
 GROUP BY 1, 2, c.currency`

	adjustmentsSQL = `
SELECT subscription_version_id, coalesce(meter, ''), currency, amount_micros, 0, billing_period
  FROM adjustments
 WHERE cluster_id = @cluster_id AND billing_period >= @from AND billing_period < @to
   AND (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids))`
)

var partSumsSQL = `
SELECT c.subscription_version_id, c.charge_source, coalesce(part.currency, (` + AssumedCurrencySQL + `), 'XXX'),
       sum(part.amount_micros)::bigint, coalesce(sum(part.amount_micros) FILTER (WHERE NOT c.finalized), 0)::bigint, @from::timestamptz
  FROM subscription_charges AS c CROSS JOIN LATERAL (` + ChargePartsSQL + `) AS part` + selectedChargesSQL + `
   AND (c.currency IS NULL OR c.currency = 'XXX') AND c.amount_micros <> 0
 GROUP BY 1, 2, 3`

// A Query selects the entries of a bill: charges, which count in their hour, and
// adjustments (credits and corrections), which count in the first hour of the month that
// bills them.
type Query struct {
	Period       bill.Period
	Subscription string // The root of a subtree, as for Resolve. Empty selects all.
	FinalOnly    bool
	By           []bill.Key // The keys to group by.
	Forecast     bool       // See CheckForecast.
}

// CheckForecast returns a *bill.InputError if q asks for a forecast that is undefined.
func (q Query) CheckForecast(now time.Time) error {
	switch month := bill.MonthOf(now); {
	case !q.Forecast:
		return nil
	case !q.Period.IsMonth() || !q.Period.From.Equal(month.From):
		return bill.Invalidf("only the current month, %s, has a forecast: leave out the period", month)
	case q.FinalOnly:
		return bill.Invalidf("a forecast covers charges that are not final: leave out final-only")
	}
	return nil
}

// Entries calls visit with sums of the selected entries, in no order. provisional is
// the part of the amount that may still change. visit must not use the Snapshot.
// Entries returns the errors of Resolve and RequireRetained.
func (s *Snapshot) Entries(ctx context.Context, q Query, visit func(e bill.Entry, provisional bill.Micros) error) error {
	r, err := s.selectEntries(ctx, q)
	if err != nil {
		return err
	}
	return r.readAll(ctx, visit)
}

// An entryReader reads the entries of some Subscriptions.
type entryReader struct {
	snapshot *Snapshot
	query    Query
	uids     []string // Nil selects all.
	versions map[int64]*bill.Version
}

type entryVisitor = func(e bill.Entry, provisional bill.Micros) error

func (s *Snapshot) selectEntries(ctx context.Context, q Query) (*entryReader, error) {
	uids, err := s.UIDs(ctx, q.Subscription)
	if err != nil {
		return nil, err
	}
	if err := s.RequireRetained(ctx, q.Period); err != nil {
		return nil, err
	}
	return s.newEntryReader(ctx, q, uids)
}

func (s *Snapshot) newEntryReader(ctx context.Context, q Query, uids []string) (*entryReader, error) {
	versions, err := s.Versions(ctx, q.By)
	return &entryReader{snapshot: s, query: q, uids: uids, versions: versions}, err
}

func (r *entryReader) readAll(ctx context.Context, visit entryVisitor) error {
	if err := r.read(ctx, adjustmentsSQL, r.query.Period, r.uids, visit); err != nil {
		return err
	}
	if slices.Contains(r.query.By, bill.ByDay) {
		return r.readDays(ctx, visit)
	}
	return r.readCharges(ctx, r.query.Period, visit)
}

// readDays runs one aggregation per day with charges. A single one would exceed work_mem.
func (r *entryReader) readDays(ctx context.Context, visit entryVisitor) error {
	const day = 24 * time.Hour
	for rest := r.query.Period; ; {
		var next *time.Time
		err := r.snapshot.Tx.QueryRow(ctx,
			"SELECT min(window_start) FROM subscription_charges WHERE cluster_id = $1 AND window_start >= $2 AND window_start < $3",
			r.snapshot.ClusterID, rest.From, rest.To).Scan(&next)
		if err != nil {
			return fmt.Errorf("cannot find the next day with charges: %w", err)
		}
		if next == nil {
			return nil
		}
		if rest.From = next.Truncate(day).Add(day); rest.From.After(rest.To) {
			rest.From = rest.To
		}
		if err := r.readCharges(ctx, bill.Period{From: *next, To: rest.From}, visit); err != nil {
			return err
		}
	}
}

// readCharges sums the charges with a currency, then splits the rare ones without.
func (r *entryReader) readCharges(ctx context.Context, p bill.Period, visit entryVisitor) error {
	withoutCurrency := map[string]bool{}
	err := r.read(ctx, chargeSumsSQL, p, r.uids, func(e bill.Entry, provisional bill.Micros) error {
		if e.Currency != bill.UnknownCurrency {
			return visit(e, provisional)
		}
		if e.Amount != 0 {
			withoutCurrency[e.Version.UID] = true
		}
		return nil
	})
	if err != nil || len(withoutCurrency) == 0 {
		return err
	}
	return r.read(ctx, partSumsSQL, p, slices.Collect(maps.Keys(withoutCurrency)), visit)
}

func (r *entryReader) read(ctx context.Context, sql string, p bill.Period, uids []string, visit entryVisitor) error {
	args := r.snapshot.Args()
	args["from"], args["to"], args["uids"] = p.From, p.To, uids
	args["final_only"], args["by_meter"] = r.query.FinalOnly, slices.Contains(r.query.By, bill.ByMeter)
	var (
		e                            bill.Entry
		version, amount, provisional int64
	)
	rows, _ := r.snapshot.Tx.Query(ctx, sql, args) // ForEachRow returns the error.
	_, err := pgx.ForEachRow(rows, []any{&version, &e.Meter, &e.Currency, &amount, &provisional, &e.Time}, func() error {
		if e.Version, e.Amount = r.versions[version], bill.Micros(amount); e.Version == nil {
			return fmt.Errorf("version %d is missing from table subscriptions; run \"provider-finops verify\"", version)
		}
		return visit(e, bill.Micros(provisional))
	})
	if err != nil {
		return fmt.Errorf("cannot add up the entries of %s: %w", p, err)
	}
	return nil
}
