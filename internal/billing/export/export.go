// Package export streams a month's charges and adjustments as CSV or Parquet, in the
// format of the FinOps Open Cost and Usage Specification (FOCUS). It holds the rows of
// one Subscription in memory at a time.
package export

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing"
	"github.com/provider-finops/provider-finops/internal/finops/bill"
	"github.com/provider-finops/provider-finops/internal/finops/focus"
)

// A Format is a file format.
type Format string

// Supported formats.
const (
	CSV     Format = "csv"
	Parquet Format = "parquet"
)

// A Request holds the arguments of the export command.
type Request struct {
	Month       bill.Period
	Format      Format
	Granularity focus.Granularity
	Version     focus.Version

	// IncludeProvisional adds charges that may still change. A closed month has none.
	IncludeProvisional bool
}

// Validate returns a *bill.InputError for each invalid field.
func (q Request) Validate() error {
	var errs []error
	if !q.Month.IsMonth() {
		errs = append(errs, bill.Invalidf("invalid --period %s: use a month, such as 2027-01", q.Month))
	}
	if q.Format != CSV && q.Format != Parquet {
		errs = append(errs, bill.Invalidf("invalid --format %q: use csv or parquet", q.Format))
	}
	if !slices.Contains(focus.Granularities(), q.Granularity) {
		errs = append(errs, bill.Invalidf("invalid --granularity %q: use hour, day or month", q.Granularity))
	}
	if !slices.Contains(focus.Versions(), q.Version) {
		errs = append(errs, bill.Invalidf("invalid --focus-version %q: use 1.2, 1.3 or 1.4", q.Version))
	}
	return errors.Join(errs...)
}

// An encoder writes nothing before its first call.
type encoder interface {
	encode(row *focus.Row) error
	finish() error
}

// Write exports the charges and adjustments on the month's statements, within the
// snapshot's scope. For an open month it exports those that closing would bill. It
// returns the number of rows.
//
// Nothing is written before a *bill.InputError or *bill.RefusalError. After any
// other error the output is incomplete.
func Write(ctx context.Context, snap *billing.Snapshot, q Request, w io.Writer) (rows int, err error) {
	if err := q.Validate(); err != nil {
		return 0, err
	}
	selected, err := selectMonth(ctx, snap, q.Month)
	if err != nil {
		return 0, err
	}
	var out encoder
	if q.Format == Parquet {
		out = newParquetEncoder(w, q.Version.Columns())
	} else {
		out = newCSVEncoder(w, q.Version.Columns())
	}
	dataset := focus.NewDataset(snap.ClusterID, selected.issuer, q.Month.From)
	err = readResources(ctx, snap, q, selected, func(r *resource) error {
		entries, err := r.entries(selected, q.Granularity)
		if err != nil {
			return err
		}
		for row := range dataset.Rows(entries) {
			if err := out.encode(row); err != nil {
				return err
			}
			rows++
		}
		return nil
	})
	if err == nil {
		err = out.finish()
	}
	if err != nil {
		return 0, fmt.Errorf("cannot export %s: %w", q.Month, err)
	}
	return rows, nil
}
