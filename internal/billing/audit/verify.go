package audit

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"iter"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// batchHours is the number of hours recomputed per query.
const batchHours = 24

// maxShown limits the printed differences. All are counted.
const maxShown = 100

// A Result summarizes a verification.
type Result struct {
	Subscriptions int
	Rows          int64 // Final rows that were compared.
	Differences   int64

	// WithoutUsage counts the Rows of custom meters whose usage retention has dropped. Their
	// quantities are not checked.
	WithoutUsage int64

	// Amount is the sum of the recomputed rows in micros, regardless of currency.
	Amount *big.Int
	// ByCurrency holds the non-zero parts of Amount. The key XXX means no currency.
	ByCurrency map[string]*big.Int

	// Available is the range of the cluster's final rows, regardless of the request.
	// It is zero if there are none.
	Available postgres.Hours
}

// add counts a recomputed row. storedCurrency applies to a fee whose Offering sets none.
func (r *Result) add(row charge.Row, storedCurrency string) error {
	return row.EachCurrency(func(currency string, amount money.Micros) error {
		if amount == 0 {
			return nil
		}
		currency = cmp.Or(currency, storedCurrency, bill.UnknownCurrency)
		sum := cmp.Or(r.ByCurrency[currency], new(big.Int))
		r.ByCurrency[currency] = sum.Add(sum, big.NewInt(int64(amount)))
		r.Amount.Add(r.Amount, big.NewInt(int64(amount)))
		return nil
	})
}

// CurrencyNote returns a line that splits Amount by currency, or "" if there is only one.
func (r *Result) CurrencyNote() string {
	if len(r.ByCurrency) < 2 {
		return ""
	}
	parts := slices.Sorted(maps.Keys(r.ByCurrency))
	for i, currency := range parts {
		parts[i] = fmt.Sprintf("%s micros in %s", r.ByCurrency[currency], currency)
	}
	return "The sum below adds different currencies and is only a checksum: " + strings.Join(parts, ", ") + ".\n"
}

// A Request selects the final charges to verify.
type Request struct {
	From, To time.Time // To is exclusive. Zero means unbounded.
	UID      string    // Empty selects all Subscriptions.
}

// hours returns the requested range, rounded outward to whole hours.
func (q Request) hours() postgres.Hours {
	hours := postgres.Hours{First: hour.Of(q.From), End: endOfTime}
	if !q.To.IsZero() {
		hours.End = ceilHour(q.To)
	}
	return hours
}

// verification holds the state of one Verify call. Each of its spans is a range of hours
// in which one Subscription and its Offering did not change.
type verification struct {
	Settings

	pool         *pgxpool.Pool
	reader, rows *pgxpool.Conn
	books        charge.PriceBooks
	spans        []*versionSpan
	custom       customCheck
	out          *printer
	result       Result
}

// Verify recomputes final charges and prints one line per difference. Differences are
// counted in the Result and are not errors. It holds no snapshot, which would block
// VACUUM, and skips rows that are finalized while it runs.
func Verify(ctx context.Context, s Settings, q Request, out io.Writer) (Result, error) {
	pool, err := open(ctx, s)
	if err != nil {
		return Result{}, err
	}
	defer pool.Close()

	if q.UID, err = postgres.OriginalUID(ctx, pool, s.ClusterID, q.UID); err != nil {
		return Result{}, err
	}
	if err := requireKnown(ctx, pool, s.ClusterID, q.UID); err != nil {
		return Result{}, err
	}
	v := &verification{Settings: s, pool: pool, out: &printer{out: out}, result: Result{Amount: new(big.Int), ByCurrency: map[string]*big.Int{}}}
	hours, ok, err := v.hourRange(ctx, pool, q)
	if err != nil {
		return v.result, err
	}
	if !ok {
		return v.result, nil
	}
	if v.books, err = postgres.RecordedPriceBooks(ctx, pool, s.ClusterID); err != nil {
		return v.result, err
	}
	if v.spans, err = loadSpans(ctx, pool, s.ClusterID, q.UID, hours); err != nil {
		return v.result, err
	}
	v.countSubscriptions()

	if v.reader, err = pool.Acquire(ctx); err != nil {
		return v.result, fmt.Errorf("cannot connect to read usage: %w", err)
	}
	defer v.reader.Release()
	if v.rows, err = pool.Acquire(ctx); err != nil {
		return v.result, fmt.Errorf("cannot connect to read charges: %w", err)
	}
	defer v.rows.Release()
	if err := postgres.PrepareInlineUsage(ctx, v.reader); err != nil {
		return v.result, err
	}

	if err := v.batches(ctx, q.UID, hours); err != nil {
		return v.result, err
	}
	return v.result, v.out.err
}

func (v *verification) batches(ctx context.Context, uid string, hours postgres.Hours) error {
	release, err := v.connectCustom(ctx, uid)
	if err != nil {
		return err
	}
	defer release()
	for first := hours.First; first.Before(hours.End); first = first.Add(batchHours * hour.Length) {
		first, err = v.nextHour(ctx, uid, first)
		if err != nil {
			return err
		}
		if first.IsZero() || !first.Before(hours.End) {
			return nil
		}
		if err := v.batch(ctx, uid, postgres.Hours{First: first, End: hour.Earlier(first.Add(batchHours*hour.Length), hours.End)}); err != nil {
			return err
		}
	}
	return nil
}

// requireKnown returns an error for an unknown cluster ID, or a UID without versions
// or final charges. Otherwise a typo would pass with zero differences.
func requireKnown(ctx context.Context, db postgres.DB, clusterID, uid string) error {
	if uid == "" {
		return postgres.RequireCluster(ctx, db, clusterID)
	}
	named, err := postgres.NamedSubscriptions(ctx, db, clusterID, "", "", uid)
	if err != nil {
		return err
	}
	if len(named) > 0 {
		return nil
	}
	unknown := fmt.Errorf("cannot find subscription uid %q", uid)
	if uuid.Validate(uid) != nil {
		return unknown
	}
	charged, err := postgres.ChargedSubscriptions(ctx, db, clusterID, uid)
	if err != nil {
		return err
	}
	if len(charged) == 0 {
		return unknown
	}
	return nil
}

// open connects without running migrations.
func open(ctx context.Context, s Settings) (*pgxpool.Pool, error) {
	s.Database.RequiredConns = 3 // Two streams and occasional lookups.
	return postgres.NewPool(ctx, s.Database)
}

// hourRange intersects the request with the range of final rows. It returns false if
// the result is empty.
func (v *verification) hourRange(ctx context.Context, db postgres.DB, q Request) (postgres.Hours, bool, error) {
	span, ok, err := postgres.FinalSpan(ctx, db, v.ClusterID)
	if err != nil {
		return postgres.Hours{}, false, err
	}
	if !ok {
		return postgres.Hours{}, false, nil
	}
	v.result.Available = span
	if from := hour.Of(q.From); !q.From.IsZero() && span.First.Before(from) {
		span.First = from
	}
	if !q.To.IsZero() && q.To.Before(span.End) {
		span.End = q.To
	}
	return span, span.First.Before(span.End), nil
}

// nextHour returns the next hour to compare, or the zero time. Past the hours that
// charge runs have finalized, it jumps to the next final row: the last fee of a deleted
// Subscription is written in advance and can be centuries ahead.
func (v *verification) nextHour(ctx context.Context, uid string, from time.Time) (time.Time, error) {
	for _, t := range v.spans {
		if from.Before(t.finalEnd) {
			return from, nil
		}
	}
	return postgres.NextFinal(ctx, v.rows, v.ClusterID, uid, from)
}

// countSubscriptions counts the distinct UIDs of the spans, which are ordered by UID.
func (v *verification) countSubscriptions() {
	last := ""
	for _, t := range v.spans {
		if t.uid != last {
			v.result.Subscriptions++
			last = t.uid
		}
	}
}

func (v *verification) meteredSubscriptions() iter.Seq[postgres.MeteredSubscription] {
	return func(yield func(postgres.MeteredSubscription) bool) {
		for _, t := range v.spans {
			if t.usage < 0 {
				continue
			}
			u := postgres.MeteredSubscription{VersionID: t.versionID, Active: t.active, FirstWindow: t.first, EndWindow: t.end, Meters: t.calculator.Meters()}
			if !yield(u) {
				return
			}
		}
	}
}

// batch verifies a range of hours for all spans. Charges and usage stream in span
// order, so few rows are in memory at once.
func (v *verification) batch(ctx context.Context, uid string, hours postgres.Hours) error {
	if err := v.openCustom(ctx, uid, hours); err != nil {
		return err
	}
	defer v.custom.usage.Close()
	usage := objects.OpenUsage(ctx, v.reader, postgres.UsageQuery{
		ClusterID: v.ClusterID, Aggregation: v.Aggregation, First: hours.First, End: hours.End, Inline: v.meteredSubscriptions(),
	}, nil)
	defer usage.Close()
	stored := openCharges(ctx, v.rows, postgres.ChargeQuery{ClusterID: v.ClusterID, UID: uid, Hours: hours, OnlyFinal: true})
	defer stored.stop()

	for _, t := range v.spans {
		windows := t.windows(hours)
		for window := hour.Later(t.first, hours.First); window.Before(hour.Earlier(t.end, hours.End)); window = window.Add(hour.Length) {
			if err := v.checkHour(ctx, t, window, windows, usage, stored.take(t.uid, window)); err != nil {
				return err
			}
		}
		if usage.Err() != nil || v.custom.usage.Err() != nil || stored.err != nil {
			break
		}
	}
	return cmp.Or(usage.Err(), v.custom.usage.Err(), stored.err)
}
