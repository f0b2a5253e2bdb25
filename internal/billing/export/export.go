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

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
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
	Month       bill.Month
	Format      Format
	Granularity focus.Granularity
	Version     focus.Version

	// IncludeProvisional adds charges that may still change. A closed month has none.
	IncludeProvisional bool

	// Account, if set, limits the export to what is billed to the BillingAccount of this name.
	// The scope must then be the whole cluster.
	Account string
}

// Validate returns a *bill.InputError for each invalid field.
func (q Request) Validate() error {
	var errs []error
	if q.Month.IsZero() {
		errs = append(errs, bill.Invalidf("--period is missing: use a month, such as 2027-01"))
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
// snapshot's scope. For an open month it exports those that closing would bill, without
// what the close itself computes. It returns the number of rows.
//
// Nothing is written before a *bill.InputError, a *bill.RefusalError or store.ErrNotFound.
// After any other error the output is incomplete.
func Write(ctx context.Context, snap *store.Snapshot, q Request, w io.Writer) (rows int, err error) {
	file, err := NewFile(q, w)
	if err != nil {
		return 0, err
	}
	if err := file.Append(ctx, snap); err != nil {
		return 0, err
	}
	return file.Finish()
}

// A File is an export of one or more clusters.
type File struct {
	request Request
	out     encoder
	rows    int
	found   bool // Whether any cluster has the request's account.
}

// NewFile returns an empty File, or the errors of q.Validate.
func NewFile(q Request, w io.Writer) (*File, error) {
	if err := q.Validate(); err != nil {
		return nil, err
	}
	if q.Format == Parquet {
		return &File{request: q, out: newParquetEncoder(w, q.Version.Columns())}, nil
	}
	return &File{request: q, out: newCSVEncoder(w, q.Version.Columns())}, nil
}

// Append adds the rows of the snapshot's cluster. It adds none before a *bill.RefusalError.
func (f *File) Append(ctx context.Context, snap *store.Snapshot) error {
	q := f.request
	var accountUID string
	if q.Account != "" {
		if !snap.Scope.All() {
			return bill.Invalidf("an account has all of its namespaces: select no namespaces with it")
		}
		account, err := snap.Account(ctx, q.Account)
		if errors.Is(err, store.ErrNotFound) {
			return nil // Another cluster may have it.
		}
		if err != nil {
			return f.wrap(err)
		}
		accountUID = account.UID
		f.found = true
	}
	selected, err := selectMonth(ctx, snap, q.Month, accountUID)
	if err != nil {
		return err
	}
	return f.wrap(f.write(ctx, snap, selected))
}

func (f *File) write(ctx context.Context, snap *store.Snapshot, selected *selection) error {
	q := f.request
	ofAccounts, err := readAccountRecords(ctx, snap, q.Month, selected)
	if err != nil {
		return err
	}
	dataset := focus.NewDataset(snap.ClusterID, selected.issuer, q.Month)
	lines := newLedger(selected, ofAccounts.lines)
	encode := func(r *resource) error {
		entries, err := r.entries(selected, q.Granularity, lines)
		if err != nil {
			return err
		}
		for row := range dataset.Rows(entries) {
			if err := f.out.encode(row); err != nil {
				return err
			}
			f.rows++
		}
		return nil
	}
	if err := readResources(ctx, snap, q, selected, encode); err != nil {
		return err
	}
	return encode(ofAccounts)
}

// Finish completes the file and returns its number of rows. It writes nothing and returns
// store.ErrNotFound if no cluster had the request's account.
func (f *File) Finish() (int, error) {
	if f.request.Account != "" && !f.found {
		return 0, fmt.Errorf("BillingAccount %q %w", f.request.Account, store.ErrNotFound)
	}
	return f.rows, f.wrap(f.out.finish())
}

func (f *File) wrap(err error) error {
	if err != nil {
		return fmt.Errorf("cannot export %s: %w", f.request.Month, err)
	}
	return nil
}
