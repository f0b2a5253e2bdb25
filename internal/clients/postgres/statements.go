package postgres

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"reflect"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// ErrStaleSnapshot means that the transaction must be started again.
var ErrStaleSnapshot = errors.New("the previous holder of the billing lock committed after the snapshot was taken")

// LockBilling takes the lock that closes and adjustments share until tx ends. PostgreSQL
// takes the snapshot of tx before the wait, so LockBilling compares it with a second
// connection and may return [ErrStaleSnapshot]. A session lock would avoid that, but is
// unsafe behind a transaction pooler.
func LockBilling(ctx context.Context, tx pgx.Tx, second DB, clusterID string) error {
	const purpose = "take the lock that close, adjust and rerate share"
	// Every transaction that writes under the lock adds a row to one of these append-only
	// tables, or gives a cloud's delivery a higher id.
	const countWrites = "SELECT (SELECT count(*) FROM billing_periods WHERE cluster_id = $1) + (SELECT count(*) FROM adjustments WHERE cluster_id = $1)" +
		" + (SELECT coalesce(max(id), 0) FROM cloud_deliveries WHERE cluster_id = $1)"
	visible, err := One[int64](ctx, tx, NewQuery(purpose, countWrites+" FROM pg_advisory_xact_lock(hashtext('finops_billing'), hashtext($1))", clusterID))
	if err != nil {
		return err
	}
	committed, err := One[int64](ctx, second, NewQuery(purpose, countWrites, clusterID))
	if err == nil && visible != committed {
		return ErrStaleSnapshot
	}
	return err
}

// LockCloudBills takes the lock of [LockBilling] in a READ COMMITTED transaction, so that no month
// is closed while its deliveries change.
func LockCloudBills(ctx context.Context, tx pgx.Tx, clusterID string) error {
	return exec(ctx, tx, NewQuery("take the lock that close and imports share", "SELECT pg_advisory_xact_lock(hashtext('finops_billing'), hashtext($1))", clusterID))
}

// A Closing is what closing a month stores.
type Closing struct {
	Month                   bill.Month
	ClosedAt                time.Time
	Issuer, AssumedCurrency string
	Grace                   time.Duration
	Allowed                 []string
	Waived                  []bill.Blocker

	IssuerDetails statement.IssuerDetails
	NumberPrefix  string

	IdleHoursMissing *int                // Nil if no Subscription shares idle cost in Month.
	IdleAwaited      []time.Time         // The hours of all settled months that lacked idle cost.
	Settlements      []settlement.Record // One for each month whose idle cost the close divided.
	Contracts        []contract.Record   // One for each month whose contracts the close applied.

	CloudDeliveries []int64 // The ids of the current deliveries, of Month and all earlier months.

	Cutoffs    []Cutoff
	Statements []statement.Statement
}

// A Cutoff is the hours of a Subscription that a close bills, both included.
type Cutoff struct {
	UID, NamespaceUID   string
	FirstHour, LastHour time.Time
}

// AddClosing stores a close with its statements, which must be numbered.
func AddClosing(ctx context.Context, tx pgx.Tx, clusterID string, c Closing) error {
	var headers, lines, cutoffs [][]any
	for _, s := range c.Statements {
		headers = append(headers, []any{
			clusterID, s.Serial, string(s.Number), c.Month.Start(), s.Namespace, binaryUID(s.NamespaceUID), s.Currency, int64(s.Exact), int64(s.Rounded), s.Digits,
			nullable(s.AccountName), binaryUID(s.AccountUID), s.BillTo, unlessZero(s.Details),
		})
		for _, l := range s.Lines {
			lines = append(lines, append([]any{
				clusterID, s.Serial, l.Position, l.Period.Start(), binaryUID(l.UID), optionalID(l.VersionID), l.Name, l.Offering,
				string(l.Kind), nullable(l.Source()), nullable(l.AdjustmentID), int64(l.Exact), int64(l.Rounded), nullable(l.LineNamespace), nullable(l.TermID),
			}, detailColumns(l.LineDetails)...))
		}
	}
	for _, b := range c.Cutoffs {
		cutoffs = append(cutoffs, []any{clusterID, c.Month.Start(), binaryUID(b.UID), binaryUID(b.NamespaceUID), b.FirstHour, b.LastHour})
	}
	period := []any{
		clusterID, c.Month.Start(), c.ClosedAt, c.Issuer, c.Grace, nullable(c.AssumedCurrency), append([]string{}, c.Allowed...), c.Waived,
		len(c.Statements), statement.FormatVersion, c.IdleHoursMissing, c.IdleAwaited, c.Settlements, c.Contracts,
		unlessZero(c.IssuerDetails), nullable(c.NumberPrefix), c.CloudDeliveries,
	}

	for _, t := range []struct {
		table, columns string
		rows           [][]any
	}{
		{"billing_periods", "cluster_id period closed_at issuer grace assumed_currency allowed waived statement_count format_version " +
			"idle_hours_missing idle_awaited settlements contracts issuer_details number_prefix cloud_deliveries", [][]any{period}},
		{"billing_cutoffs", "cluster_id period subscription_uid namespace_uid first_hour last_hour", cutoffs},
		{"statements", "cluster_id serial number period namespace namespace_uid currency exact_micros total_micros minor_digits account account_uid bill_to details", headers},
		{"statement_lines", "cluster_id serial line period subscription_uid subscription_version_id name offering " +
			"kind meter adjustment_id exact_micros amount_micros namespace term_id service_from service_to quantity unit_price details", lines},
	} {
		if err := insert(ctx, tx, t.table, t.columns, t.rows...); err != nil {
			return err
		}
	}
	return nil
}

// detailColumns returns the last five columns of statement_lines.
func detailColumns(d statement.LineDetails) []any {
	if len(d.Prices) != 1 {
		return []any{nil, nil, nil, nil, unlessZero(d)}
	}
	p := d.Prices[0]
	var price pgtype.Numeric
	if p.UnitPrice != nil {
		price = exactNumeric(*p.UnitPrice)
	}
	d.Prices = nil
	return []any{p.From, p.To, exactNumeric(p.Quantity), price, unlessZero(d)}
}

func exactNumeric(d decimal.Decimal) pgtype.Numeric {
	digits, exponent := d.AppendDigits([]byte{'0'})
	coefficient, _ := new(big.Int).SetString(string(digits), 10)
	if d.Sign() < 0 {
		coefficient.Neg(coefficient)
	}
	return pgtype.Numeric{Int: coefficient, Exp: exponent, Valid: true}
}

// unlessZero maps the zero value to NULL.
func unlessZero(value any) any {
	if reflect.ValueOf(value).IsZero() {
		return nil
	}
	return value
}

// AddAdjustments stores the rows of one id.
func AddAdjustments(ctx context.Context, tx pgx.Tx, clusterID string, rows []statement.Adjustment, now time.Time) error {
	const columns = "cluster_id id item kind subscription_uid subscription_version_id meter period billing_period " +
		"currency amount_micros reason reverses created_at account account_uid term_id late_micros quantity"
	values := make([][]any, len(rows))
	for i, a := range rows {
		values[i] = []any{
			clusterID, a.ID, i + 1, string(a.Kind), binaryUID(a.UID), optionalID(a.VersionID), nullable(a.Source()), a.Period.Start(),
			a.BillingPeriod.Start(), a.Currency, int64(a.Amount), a.Reason, nullable(a.Reverses), now.Truncate(time.Second),
			nullable(a.AccountName), binaryUID(a.AccountUID), nullable(a.TermID), unlessZero(int64(a.Late)), nil,
		}
		if a.Quantity.Sign() != 0 {
			values[i][len(values[i])-1] = truncatedNumeric(a.Quantity.Rat())
		}
	}
	return insert(ctx, tx, "adjustments", columns, values...)
}

// manyRows is the number of rows above which insert allows generic plans for the rest of the transaction.
// A report forces custom plans, with which PostgreSQL plans the foreign key check of each row anew.
const manyRows = 100

// insert copies rows into a table. columns is separated by spaces.
func insert(ctx context.Context, db DB, table, columns string, rows ...[]any) error {
	if len(rows) > manyRows {
		if err := exec(ctx, db, NewQuery("write to table "+table, "SET LOCAL plan_cache_mode = auto")); err != nil {
			return err
		}
	}
	if _, err := db.CopyFrom(ctx, pgx.Identifier{table}, strings.Fields(columns), pgx.CopyFromRows(rows)); err != nil {
		return fmt.Errorf("cannot write to table %s: %w", table, err)
	}
	return nil
}

// nullable maps the empty string to NULL.
func nullable[T ~string](text T) any {
	if text == "" {
		return nil
	}
	return string(text)
}

// optionalID maps zero to NULL.
func optionalID(id int64) pgtype.Int8 { return pgtype.Int8{Int64: id, Valid: id != 0} }

// binaryUID converts a uid that was read from the database, or "" for NULL. COPY
// encodes it several times faster than a string.
func binaryUID[T ~string](text T) pgtype.UUID {
	if text == "" {
		return pgtype.UUID{}
	}
	id, err := uuid.Parse(string(text))
	return pgtype.UUID{Bytes: id, Valid: err == nil}
}
