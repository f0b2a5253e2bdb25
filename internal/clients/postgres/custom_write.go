package postgres

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// ErrSettled means that another run has settled the hour.
var ErrSettled = errors.New("the hour is already settled")

// A MeterLedger reads and writes the hours of one custom meter that Prometheus measures.
type MeterLedger struct {
	ClusterID string
	Meter     meter.Name
	VersionID int64 // The version that the run measures with.
}

func (l MeterLedger) query(purpose, sql string, args pgx.StrictNamedArgs) Query {
	args["cluster_id"] = l.ClusterID
	args["meter"] = string(l.Meter)
	return NewQuery(fmt.Sprintf("%s of meter %q", purpose, l.Meter), sql, args)
}

// A MeasuredHour is the ledger's record of an hour, as the collector needs it.
type MeasuredHour struct {
	Hour      time.Time
	State     collection.State
	Doubt     collection.Doubt
	BookID    int64 // Zero without a PriceBook.
	VersionID int64
	UpdatedAt time.Time
	LastError string

	// SameSource is true if the hour was measured with the spec.prometheus of the run's version.
	SameSource bool

	// Revisable is true if the run's version has the same unit, type, divisor and namespace label,
	// so that its rows can replace some of the hour's.
	Revisable bool

	Rows, Samples int64
	Digest        []byte // Of the rows.
	FinalSamples  *int64 // How many samples of a counter Prometheus had when last compared.
	Uncounted     decimal.Decimal
}

// Settled reports whether the hour is never collected again, apart from its held namespaces.
func (h MeasuredHour) Settled() bool { return collection.Settled(h.State, h.Doubt) }

// Hours returns the records from first on, in ascending order.
func (l MeterLedger) Hours(ctx context.Context, db DB, first time.Time) ([]MeasuredHour, error) {
	return All[MeasuredHour](ctx, db, l.query("read the ledger", sqlFile("measured_hours"), pgx.StrictNamedArgs{"first_hour": first, "version_id": l.VersionID}))
}

// GiveUp records the hours in [first, end) that are not settled as missed. It returns each
// to one caller only, in ascending order. The hours between two CustomMeters of the name are
// recorded as empty instead, whatever the range.
func (l MeterLedger) GiveUp(ctx context.Context, db DB, first, end, at time.Time) ([]time.Time, error) {
	absent := l.query("record the hours without a CustomMeter", sqlFile("skip_absent_hours"), pgx.StrictNamedArgs{"version_id": l.VersionID, "updated_at": at})
	if err := exec(ctx, db, absent); err != nil {
		return nil, err
	}
	return All[time.Time](ctx, db, l.query("record the missed hours", sqlFile("give_up_measured_hours"),
		pgx.StrictNamedArgs{"first_hour": first, "end_hour": end, "version_id": l.VersionID, "updated_at": at}))
}

// Fail records a failed attempt. The rows of an earlier one stay.
func (l MeterLedger) Fail(ctx context.Context, db DB, hour time.Time, bookID int64, cause error, at time.Time) error {
	return exec(ctx, db, l.query("record a failed hour", sqlFile("fail_measured_hour"), pgx.StrictNamedArgs{
		"hour": hour, "version_id": l.VersionID, "book_id": bookID, "last_error": sanitizeMessage(cause.Error()), "updated_at": at,
	}))
}

// A Measurement is the new content of an hour.
type Measurement struct {
	MeasuredHour // VersionID, SameSource and Revisable are ignored.

	SumPerUnit decimal.Decimal
	Doubts     []series.Ruling // Only for an hour that becomes settled.

	// Usage is the output of [MeterLedger.AppendRow]. If it is nil, the stored rows stay.
	Usage io.Reader

	// Rechecked are the settled hours in which late samples were found.
	Rechecked []Recheck
}

// A Recheck is what has arrived for a settled hour.
type Recheck struct {
	Hour     time.Time
	Samples  *int64
	Unbilled bool            // The late samples were not carried forward.
	Doubts   []series.Ruling // Their amounts, if known.
}

// Store writes an hour in one transaction. It fails with [ErrSettled] instead of changing a
// settled one.
func (l MeterLedger) Store(ctx context.Context, pool *pgxpool.Pool, m *Measurement) error {
	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		if err := l.replaceUsage(ctx, tx, m.Hour, nil, m.Usage); err != nil {
			return err
		}
		for _, r := range m.Rechecked {
			if err := l.storeRecheck(ctx, tx, r, m.UpdatedAt); err != nil {
				return err
			}
		}
		if err := l.storeDoubts(ctx, tx, m.Hour, m.Doubts, false, m.UpdatedAt); err != nil {
			return err
		}
		_, err := One[bool](ctx, tx, l.query("record an hour", sqlFile("record_measured_hour"), pgx.StrictNamedArgs{
			"hour": m.Hour, "state": string(m.State), "doubt": string(m.Doubt), "version_id": l.VersionID, "book_id": m.BookID,
			"updated_at": m.UpdatedAt, "row_count": m.Rows, "sample_count": m.Samples, "final_samples": m.FinalSamples, "digest": m.Digest,
			"sum_per_unit": m.SumPerUnit.String(), "uncounted": m.Uncounted.String(),
		}))
		if errors.Is(err, pgx.ErrNoRows) {
			return ErrSettled
		}
		return err
	})
}

func (l MeterLedger) storeRecheck(ctx context.Context, tx pgx.Tx, r Recheck, at time.Time) error {
	args := pgx.StrictNamedArgs{"hour": r.Hour, "final_samples": r.Samples, "unbilled": r.Unbilled}
	if err := exec(ctx, tx, l.query("record late samples", sqlFile("recheck_measured_hour"), args)); err != nil {
		return err
	}
	return l.storeDoubts(ctx, tx, r.Hour, r.Doubts, false, at)
}

// replaceUsage replaces the rows of some namespaces or, with nil, of all. Without rows, it does nothing.
func (l MeterLedger) replaceUsage(ctx context.Context, tx pgx.Tx, hour time.Time, namespaces []string, rows io.Reader) error {
	if rows == nil {
		return nil
	}
	if err := exec(ctx, tx, l.query("replace the usage", sqlFile("delete_measured_usage"), pgx.StrictNamedArgs{"hour": hour, "namespaces": namespaces})); err != nil {
		return err
	}
	if _, err := copyInto(ctx, tx, sqlFile("copy_measured_usage"), rows); err != nil {
		return fmt.Errorf("cannot store the usage of meter %q: %w", l.Meter, err)
	}
	return nil
}

// AppendRow appends a row in binary COPY format, in the order of sql/copy_measured_usage.sql.
func (l MeterLedger) AppendRow(to []byte, hour time.Time, r *series.Row) []byte {
	const columns = 11
	to = appendTimestamp(binary.BigEndian.AppendUint16(to, columns), hour)
	for _, text := range [...]string{l.ClusterID, string(l.Meter), r.Namespace, r.ControllerKind, r.Controller, r.Pod, r.Class} {
		to = appendText(to, text)
	}
	to = appendText(appendNumeric(to, r.Total), string(charge.EncodeMinutes(&r.Minutes)))
	if r.Carried.Sign() == 0 {
		return appendNull(to)
	}
	return appendNumeric(to, r.Carried)
}

// A StoredRow is a row of custom_usage.
type StoredRow struct {
	series.Key

	Total, Carried decimal.Decimal
	Minutes        charge.Minutes
}

// EachRow calls visit with the stored rows of an hour, in the order of their keys. If namespaces
// is not nil, it reads only those.
func (l MeterLedger) EachRow(ctx context.Context, db DB, hour time.Time, namespaces []string, visit func(*StoredRow) error) error {
	return Each(ctx, db, l.query("read the usage", sqlFile("measured_usage"), pgx.StrictNamedArgs{"hour": hour, "namespaces": namespaces}), visit)
}
