package postgres

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"math/big"
	"reflect"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// A Query is a statement and its arguments. Errors start with "cannot " and its Purpose,
// such as "read the watermarks". Without a Purpose they are returned unchanged.
type Query struct {
	Purpose string
	SQL     string
	Args    []any
}

// NewQuery returns a Query.
func NewQuery(purpose, sql string, args ...any) Query {
	return Query{Purpose: purpose, SQL: sql, Args: args}
}

func (q Query) wrap(err error) error {
	if err == nil || q.Purpose == "" {
		return err
	}
	return fmt.Errorf("cannot %s: %w", q.Purpose, err)
}

// exec runs a statement that returns no rows.
func exec(ctx context.Context, db DB, q Query) error {
	_, err := db.Exec(ctx, q.SQL, q.Args...)
	return q.wrap(err)
}

// Each calls visit with each row until it returns an error. The pointer is valid during
// the call; what the fields refer to may be kept.
//
// If T is a struct other than time.Time, every column is scanned into the exported field
// of the same name, ignoring case and underscores. The column "a.b" selects the field B of
// the field A. Other types take a single column. A bill.Month takes a timestamptz within
// it. NULL becomes zero in a time.Time, a bill.Month, a *big.Rat, a *big.Int and a decimal.Decimal.
func Each[T any](ctx context.Context, db DB, q Query, visit func(*T) error) error {
	var row, zero T
	return scanRows(ctx, db, q, func(c pgconn.FieldDescription) any { return target(&row, c) }, func() error {
		err := visit(&row)
		row = zero
		return err
	})
}

// All returns the rows, scanned as by [Each]. The result is nil only with an error.
func All[T any](ctx context.Context, db DB, q Query) ([]T, error) {
	all := []T{}
	err := Each(ctx, db, q, func(row *T) error {
		all = append(all, *row)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return all, nil
}

// One returns the only row, scanned as by [Each]. Otherwise the error wraps pgx.ErrNoRows
// or pgx.ErrTooManyRows.
func One[T any](ctx context.Context, db DB, q Query) (row T, err error) {
	all, err := All[T](ctx, db, q)
	switch {
	case err != nil:
		return row, err
	case len(all) == 0:
		return row, q.wrap(pgx.ErrNoRows)
	case len(all) > 1:
		return row, q.wrap(pgx.ErrTooManyRows)
	}
	return all[0], nil
}

// Stream yields the rows, scanned as by [Each]. The connection is busy until the
// iteration ends.
func Stream[T any](ctx context.Context, db DB, q Query) iter.Seq2[T, error] {
	return iterate(func(visit func(*T) error) error { return Each(ctx, db, q, visit) })
}

var errStopped = errors.New("the iteration was stopped")

// iterate yields what each visits, and then its error.
func iterate[T any](each func(visit func(*T) error) error) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		err := each(func(row *T) error {
			if !yield(*row, nil) {
				return errStopped
			}
			return nil
		})
		if err != nil && !errors.Is(err, errStopped) {
			var zero T
			yield(zero, err)
		}
	}
}

// scanRows calls visit after scanning each row. It asks bind once per query where a
// column goes, and fails if the answer is nil.
func scanRows(ctx context.Context, db DB, q Query, bind func(pgconn.FieldDescription) any, visit func() error) error {
	rows, err := db.Query(ctx, q.SQL, q.Args...)
	if err != nil {
		return q.wrap(err)
	}
	defer rows.Close()

	columns := rows.FieldDescriptions()
	targets := make([]any, len(columns))
	for i, c := range columns {
		if targets[i] = bind(c); targets[i] == nil {
			return q.wrap(fmt.Errorf("column %q has no field", c.Name))
		}
	}
	_, err = pgx.ForEachRow(rows, targets, visit)
	return q.wrap(err)
}

// target returns the part of *row that a column is scanned into, or nil.
func target(row any, c pgconn.FieldDescription) any {
	v := reflect.ValueOf(row).Elem()
	if v.Kind() == reflect.Struct && v.Type() != reflect.TypeFor[time.Time]() {
		for name := range strings.SplitSeq(strings.ReplaceAll(c.Name, "_", ""), ".") {
			v = v.FieldByNameFunc(func(field string) bool { return strings.EqualFold(field, name) })
			if !v.CanSet() {
				return nil
			}
		}
	}
	pointer := v.Addr()
	switch p := pointer.Interface().(type) {
	case *time.Time:
		if c.DataTypeOID == pgtype.TimestamptzOID {
			return timeScanner{p}
		}
	case *bill.Month:
		return monthScanner{p}
	case **big.Rat:
		return numericScanner(func(n *big.Rat) { *p = n })
	case *decimal.Decimal:
		return decimalScanner{p}
	case **big.Int:
		return numericScanner(func(n *big.Rat) { *p = n.Num() })
	}
	// For a named type, pgx would convert the pointer again in every row.
	if plain := plainTypes[c.DataTypeOID]; plain != nil && pointer.CanConvert(plain) {
		pointer = pointer.Convert(plain)
	}
	return pointer.Interface()
}

var plainTypes = map[uint32]reflect.Type{pgtype.TextOID: reflect.TypeFor[*string](), pgtype.Int8OID: reflect.TypeFor[*int64]()}

type monthScanner struct{ into *bill.Month }

func (s monthScanner) ScanTimestamptz(t pgtype.Timestamptz) error {
	if t.InfinityModifier != pgtype.Finite {
		return fmt.Errorf("the month is %s", t.InfinityModifier)
	}
	*s.into = 0
	if t.Valid {
		*s.into = bill.MonthOf(t.Time)
	}
	return nil
}

type timeScanner struct{ into *time.Time }

func (s timeScanner) ScanTimestamptz(t pgtype.Timestamptz) error {
	if t.InfinityModifier != pgtype.Finite {
		return fmt.Errorf("the time is %s", t.InfinityModifier)
	}
	*s.into = t.Time.UTC()
	return nil
}
