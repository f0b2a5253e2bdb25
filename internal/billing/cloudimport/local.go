package cloudimport

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/focusfile"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
)

// Local names the files and directories of a bill.
type Local struct {
	Paths       []string
	Options     focusfile.Options
	Period      bill.Month    // As in Scan.
	Force       bool          // As in Scan.
	ClockOffset time.Duration // Added to the files' times.
}

// Read returns the exports, oldest first, and warnings for the user. It fails unless every
// month can be read.
func (l Local) Read(ctx context.Context) (exports []*Export, warnings []string, _ error) {
	files, err := l.list()
	if err != nil {
		return nil, nil, err
	}
	scan := &Scan{Open: openLocal, Options: l.Options, Local: true, Period: l.Period, Force: l.Force}
	for found := range scan.Exports(ctx, files) {
		e := found.Export
		switch {
		case e == nil:
			return nil, nil, found.Err
		case !l.Period.IsZero() && (e.Month != l.Period || e.Bill[e.Month] == nil && e.rows() > 0):
			return nil, nil, fmt.Errorf("%s is not an export of %s", e.Files[0].Name, l.Period)
		case found.Err != nil:
			warnings = append(warnings, fmt.Sprintf("using an earlier version of %s, because %v", e.Month, found.Err))
		}
		exports = append(exports, e)
		warnings = append(warnings, e.Warnings()...)
	}
	if len(exports) == 0 {
		return nil, nil, fmt.Errorf("found no rows of a bill in %s", strings.Join(l.Paths, ", "))
	}
	return exports, warnings, nil
}

// Warnings describes what may not be intended.
func (e *Export) Warnings() (all []string) {
	for _, f := range e.Skipped {
		all = append(all, fmt.Sprintf("skipping %s for %s, because newer files repeat its rows", f.Name, e.Month))
	}
	for _, f := range e.Overlapping {
		all = append(all, fmt.Sprintf("all rows of %s count, although other files may have some of them", f.Name))
	}
	own := e.Bill.Month(e.Month)
	settings := e.Options.For(e.Month)
	if own.Rows > 0 && own.Tagged == 0 {
		all = append(all, fmt.Sprintf("no row of %s has the tag %q, so no Subscription pays any: check the namespace tag, and that the cloud exports it", e.Month, settings.NamespaceTag))
	}
	if own.Rows > 0 && len(settings.Exclude) > 0 && !excludesAny(own) {
		all = append(all, fmt.Sprintf("the exclusions match no row of %s", e.Month))
	}
	for _, month := range slices.Sorted(maps.Keys(e.Bill)) {
		if month != e.Month {
			all = append(all, fmt.Sprintf("the export of %s has rows of %s (%d), which are added to that month's own export", e.Month, month, e.Bill[month].Rows))
		}
	}
	return all
}

func excludesAny(m *focusfile.Month) bool {
	for key := range m.Sums {
		if key.Excluded {
			return true
		}
	}
	return false
}

func (l Local) list() ([]File, error) {
	files := map[string]File{}
	for _, root := range l.Paths {
		info, err := os.Stat(root)
		if err != nil {
			return nil, err
		}
		if !info.IsDir() {
			f := l.file(root, info)
			f.Named = true
			files[f.Name] = f
			continue
		}
		err = fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			name = filepath.Join(root, name)
			info, err := os.Stat(name)
			if err == nil {
				files[filepath.ToSlash(name)] = l.file(name, info)
			}
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("cannot list %s: %w", root, err)
		}
	}
	return slices.SortedFunc(maps.Values(files), func(a, b File) int { return strings.Compare(a.Name, b.Name) }), nil
}

func (l Local) file(name string, info fs.FileInfo) File {
	return File{Name: filepath.ToSlash(filepath.Clean(name)), Size: info.Size(), Modified: info.ModTime().Add(l.ClockOffset).UTC()}
}

// A localFile reports on Close that it has changed since it was listed.
type localFile struct {
	*os.File

	size int64
}

func openLocal(_ context.Context, f File) (io.ReadCloser, error) {
	file, err := os.Open(filepath.FromSlash(f.Name))
	if err != nil {
		return nil, err
	}
	return localFile{File: file, size: f.Size}, nil
}

func (f localFile) Close() error {
	info, err := f.Stat()
	if err == nil && info.Mode().IsRegular() && info.Size() != f.size {
		err = incompletef("the file changed while it was read")
	}
	return errors.Join(err, f.File.Close())
}

// Deliveries returns what importing exports into a new source would give each month.
func Deliveries(source string, exports []*Export, rates Rates) map[bill.Month]cloudbill.Delivery {
	deliveries := map[bill.Month]cloudbill.Delivery{}
	for _, e := range exports {
		for _, month := range e.months() {
			if _, done := deliveries[month]; !done {
				deliveries[month] = delivery(source, month, exports, rates)
			}
		}
	}
	return deliveries
}

// delivery is the counterpart of sql/month_costs.sql.
func delivery(source string, month bill.Month, exports []*Export, rates Rates) cloudbill.Delivery {
	d := cloudbill.Delivery{Source: source, CoveredUntil: month.Start(), Rates: rates.In(month)}
	var parts []*focusfile.Month
	for _, e := range exports {
		m := e.Bill.Month(month)
		if e.Month == month {
			d.CoveredUntil = m.CoveredUntil(month)
			parts = slices.Insert(parts, 0, m)
			continue
		}
		parts = append(parts, &focusfile.Month{Sums: m.Sums, Sample: e.straySample()})
	}
	for i, overlapping := range overlaps(parts) {
		fresh := focusfile.Month{Sums: maps.Clone(parts[i].Sums)}
		maps.DeleteFunc(fresh.Sums, func(key focusfile.Key, _ *focusfile.Sum) bool { return overlapping[key] == repeated })
		d.Costs = append(d.Costs, fresh.Costs()...)
	}
	return d
}

// months returns its own month and those of its rows.
func (e *Export) months() []bill.Month {
	months := slices.AppendSeq([]bill.Month{e.Month}, maps.Keys(e.Bill))
	slices.Sort(months)
	return slices.Compact(months)
}
