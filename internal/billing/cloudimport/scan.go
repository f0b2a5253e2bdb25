// Package cloudimport finds the newest version of each month among the files of a cloud's bill,
// and stores it.
//
// The unit of replacement is the Export: the files that a source has for one month. They can also
// hold rows of other billing months, such as corrections. The delivery of a month, which the
// settlement reads, is the sum of all exports' rows of that month.
package cloudimport

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/focusfile"
	"github.com/provider-finops/provider-finops/internal/billing/spool"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

const spoolBuffer = 64 << 10

// An Export is one version of a source's month.
type Export struct {
	Month       bill.Month
	DeliveredAt time.Time
	Listed      bool // A manifest shows that it is whole.

	Files   []File // A manifest is the last.
	Skipped []File // Older versions that were found beside it.

	Overlapping []File // Those that only Scan.Force has added.
	Mixed       bool   // A file is also part of a later month's export, so it may only have late rows of this one.

	Bill    focusfile.Bill
	Options focusfile.Options // With which it was read.
}

func (e *Export) rows() (n int64) {
	for _, m := range e.Bill {
		n += m.Rows
	}
	return n
}

// A Scan reads the exports among a set of files.
type Scan struct {
	Open    func(context.Context, File) (io.ReadCloser, error)
	Options focusfile.Options

	Local  bool       // The files may be copies, whose times do not show the order of writing.
	Period bill.Month // If set, files without a manifest are the export of this month.
	Force  bool       // Add up files that have a few rows in common.

	// Progress, if set, lets the scan skip what has not changed. The scan updates its Files.
	Progress *Progress
}

// Progress is what a CostJob remembers between runs.
type Progress struct {
	Files  map[string]FileProgress      `json:"files,omitempty"` // Those without a manifest, by name.
	Months map[bill.Month]MonthProgress `json:"months,omitempty"`
}

// FileProgress says which exports a file is part of.
type FileProgress struct {
	Fingerprint string       `json:"fingerprint"`
	Months      []bill.Month `json:"months"`
}

// MonthProgress is the outcome of importing a revision.
type MonthProgress struct {
	Revision string `json:"revision"`
	Refusal  string `json:"refusal,omitempty"` // Why it was not stored.
}

// Found is what a Scan has for a month. Without an Export and an error, the month is unchanged.
// With both, a newer version than the Export is incomplete.
type Found struct {
	Month    bill.Month // Zero if a file of an unknown month is unreadable.
	Revision string     // Changes with the month's files and the settings.
	Export   *Export
	Err      error
}

// Exports yields each month once, and reads it only then.
func (s *Scan) Exports(ctx context.Context, files []File) iter.Seq[Found] {
	return func(yield func(Found) bool) {
		listed, others := splitByLayout(files)
		plain := &plainFiles{Scan: s}
		if err := plain.classify(ctx, others); err != nil && !yield(Found{Err: err}) {
			return
		}
		months := slices.AppendSeq(slices.Collect(maps.Keys(listed)), maps.Keys(plain.byMonth))
		slices.Sort(months)
		for _, month := range slices.Compact(months) {
			if ctx.Err() != nil {
				yield(Found{Err: ctx.Err()})
				return
			}
			if !yield(s.find(ctx, month, listed[month], plain)) {
				return
			}
		}
	}
}

func (s *Scan) find(ctx context.Context, month bill.Month, listed []File, plain *plainFiles) Found {
	unlisted := plain.byMonth[month]
	f := Found{Month: month, Revision: shortHash(Fingerprint(slices.Concat(listed, unlisted)) + s.Options.Settings.String())}
	switch {
	case s.Progress != nil && s.Progress.Months[month].Revision == f.Revision:
	case len(listed) > 0 && len(unlisted) > 0:
		f.Err = fmt.Errorf("%s holds rows of %s, which also has an export with a manifest: keep one of the two", unlisted[0].Name, month)
	case len(listed) > 0:
		f.Export, f.Err = s.readListed(ctx, month, listed)
	default:
		f.Export, f.Err = plain.export(ctx, month)
	}
	return f
}

// splitByLayout returns the files in the months' folders of an export with manifests, and the others.
func splitByLayout(files []File) (listed map[bill.Month][]File, others []File) {
	hasManifests := slices.ContainsFunc(files, func(f File) bool { return f.isManifest() && !placeOf(f.Name).month.IsZero() })
	listed = map[bill.Month][]File{}
	for _, f := range files {
		switch month := placeOf(f.Name).month; {
		case hasManifests && !month.IsZero():
			listed[month] = append(listed[month], f)
		case f.isData() || f.isManifest():
			others = append(others, f)
		}
	}
	return listed, others
}

func (s *Scan) newExport(month bill.Month) *Export {
	return &Export{Month: month, Bill: focusfile.Bill{}, Options: s.Options}
}

// read adds up a file. mayBeEmpty is for AWS, which blanks the parts that it no longer needs.
func (s *Scan) read(ctx context.Context, f File, mayBeEmpty bool) (focusfile.Bill, error) {
	r, err := s.Open(ctx, f)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f.Name, err)
	}
	rows, err := s.readContent(ctx, r, f.Size)
	if mayBeEmpty && errors.Is(err, focusfile.ErrEmpty) {
		err = nil
	}
	if err := errors.Join(err, r.Close()); err != nil {
		return nil, fmt.Errorf("%s: %w", f.Name, err)
	}
	return rows, nil
}

func (s *Scan) readContent(ctx context.Context, r io.Reader, size int64) (focusfile.Bill, error) {
	in := bufio.NewReader(cancelable{err: ctx.Err, Reader: r})
	head, err := in.Peek(len(focusfile.ParquetMagic))
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if string(head) != focusfile.ParquetMagic {
		return focusfile.ReadCSV(in, s.Options)
	}
	if file, ok := r.(io.ReaderAt); ok && size > 0 {
		return focusfile.ReadParquet(cancelableAt{err: ctx.Err, ReaderAt: file}, size, s.Options)
	}
	file, err := spool.New(spoolBuffer)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if _, err := io.Copy(file, in); err != nil {
		return nil, fmt.Errorf("cannot copy the file to TMPDIR: %w", err)
	}
	return focusfile.ReadParquet(cancelableAt{err: ctx.Err, ReaderAt: file}, file.Size(), s.Options)
}

type cancelable struct {
	io.Reader

	err func() error
}

func (c cancelable) Read(p []byte) (int, error) {
	if err := c.err(); err != nil {
		return 0, err
	}
	return c.Reader.Read(p)
}

type cancelableAt struct {
	io.ReaderAt

	err func() error
}

func (c cancelableAt) ReadAt(p []byte, offset int64) (int, error) {
	if err := c.err(); err != nil {
		return 0, err
	}
	return c.ReaderAt.ReadAt(p, offset)
}
