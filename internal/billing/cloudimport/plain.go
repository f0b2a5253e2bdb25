package cloudimport

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/focusfile"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// A file is part of a month's export if that month has more than half as many rows as the file's
// largest, or at least minOwnRows and minOwnPercent of them. Other rows are strays.
const (
	minOwnRows    = 100
	minOwnPercent = 1
)

// maxKeptSums bounds the sums that classify keeps so that their files need not be read twice.
const maxKeptSums = 100_000

// plainFiles are files whose months only their rows tell.
type plainFiles struct {
	*Scan

	byMonth  map[bill.Month][]File // Newest first.
	last     map[string]bill.Month // The latest month of each file.
	kept     map[string]map[bill.Month]focusfile.Bill
	keptSums int
}

// classify sets byMonth. After an error it is empty, because any month may lack a part.
func (p *plainFiles) classify(ctx context.Context, files []File) error {
	if err := p.checkWhole(ctx, files); err != nil {
		return err
	}
	files = slices.DeleteFunc(slices.Clone(files), File.isManifest)
	slices.SortFunc(files, func(a, b File) int { return cmp.Or(b.Modified.Compare(a.Modified), cmp.Compare(b.Name, a.Name)) })
	p.kept = map[string]map[bill.Month]focusfile.Bill{}
	p.last = map[string]bill.Month{}
	known := map[string]FileProgress{}
	byMonth := map[bill.Month][]File{}
	for _, f := range files {
		progress, err := p.monthsOf(ctx, f)
		if err != nil {
			return err
		}
		known[f.Name] = progress
		for _, month := range progress.Months {
			byMonth[month] = append(byMonth[month], f)
			p.last[f.Name] = month
		}
	}
	p.byMonth = byMonth
	if p.Progress != nil {
		p.Progress.Files = known
	}
	return nil
}

// checkWhole looks for missing parts, by their numbers and by manifests outside a month's folder.
func (p *plainFiles) checkWhole(ctx context.Context, files []File) error {
	for _, f := range files {
		if !f.isManifest() {
			continue
		}
		m, err := p.readManifest(ctx, f)
		if err != nil {
			return err
		}
		if _, err := m.resolve(files, false); err != nil {
			return err
		}
	}
	return checkNumbers(files)
}

func (p *plainFiles) monthsOf(ctx context.Context, f File) (FileProgress, error) {
	fingerprint := Fingerprint([]File{f})
	if p.Progress != nil && p.Progress.Files[f.Name].Fingerprint == fingerprint {
		return p.Progress.Files[f.Name], nil
	}
	rows, err := p.read(ctx, f, false)
	if err != nil {
		return FileProgress{}, err
	}
	parts := p.split(rows)
	if p.Local || p.keptSums < maxKeptSums { // A pipe cannot be read twice.
		p.kept[f.Name] = parts
		p.keptSums += rows.Size()
	}
	return FileProgress{Fingerprint: fingerprint, Months: slices.Sorted(maps.Keys(parts))}, nil
}

// split divides the rows of a file among exports. Strays go with the largest month.
func (p *plainFiles) split(rows focusfile.Bill) map[bill.Month]focusfile.Bill {
	if !p.Period.IsZero() {
		return map[bill.Month]focusfile.Bill{p.Period: rows}
	}
	if len(rows) == 0 {
		return nil
	}
	largest := slices.MaxFunc(slices.Collect(maps.Keys(rows)), func(a, b bill.Month) int { return cmp.Or(cmp.Compare(rows[a].Rows, rows[b].Rows), cmp.Compare(a, b)) })
	most := rows[largest].Rows
	parts := map[bill.Month]focusfile.Bill{largest: {}}
	for month, m := range rows {
		if month != largest && (2*m.Rows > most || m.Rows >= minOwnRows && 100*m.Rows >= minOwnPercent*most) {
			parts[month] = focusfile.Bill{month: m}
			continue
		}
		parts[largest][month] = m
	}
	return parts
}

// export adds up a month's files, newest first. It skips those that repeat newer rows: single
// files within a folder, and whole folders among each other.
func (p *plainFiles) export(ctx context.Context, month bill.Month) (*Export, error) {
	var folders []string
	inFolder := map[string][]File{}
	for _, f := range p.byMonth[month] {
		name := path.Dir(f.Name)
		if inFolder[name] == nil {
			folders = append(folders, name)
		}
		inFolder[name] = append(inFolder[name], f)
	}
	all := p.newExport(month)
	for _, name := range folders {
		folder := p.newExport(month)
		for _, f := range inFolder[name] {
			rows, err := p.take(ctx, f, month)
			if err != nil {
				return nil, err
			}
			if err := folder.merge(&Export{Bill: rows, Files: []File{f}, DeliveredAt: f.Modified}, p.Force); err != nil {
				return nil, err
			}
		}
		if err := all.merge(folder, p.Force); err != nil {
			return nil, err
		}
	}
	all.Mixed = slices.ContainsFunc(all.Files, func(f File) bool { return p.last[f.Name] > month })
	return all, nil
}

func (p *plainFiles) take(ctx context.Context, f File, month bill.Month) (focusfile.Bill, error) {
	if rows, ok := p.kept[f.Name][month]; ok {
		delete(p.kept[f.Name], month)
		return rows, nil
	}
	rows, err := p.read(ctx, f, false)
	return p.split(rows)[month], err
}

// merge adds other files of the month, which are no newer, unless they are another version.
func (e *Export) merge(other *Export, force bool) error {
	mine := e.Bill.Month(e.Month)
	theirs := other.Bill.Month(e.Month)
	repeats := theirs.Sample.Repeats(mine.Sample)
	hasMore := theirs.CoveredUntil(e.Month).After(mine.CoveredUntil(e.Month)) || mine.Rows < theirs.Rows && mine.Sample.Within(theirs.Sample)
	switch {
	case repeats && !hasMore && 100*lackedRows(other.Bill, e.Bill) <= other.rows():
		e.Skipped = slices.Concat(e.Skipped, other.Files, other.Skipped)
		return nil
	case repeats || theirs.Sample.Resembles(mine.Sample):
		return fmt.Errorf("%s and %s look like two versions of %s, and the newer file may be outdated or partial: keep only one", e.Files[0].Name, other.Files[0].Name, e.Month)
	}
	if err := e.checkDisjoint(other); err != nil {
		if !force {
			return err
		}
		e.Overlapping = append(e.Overlapping, other.Files[0])
	}
	e.Overlapping = append(e.Overlapping, other.Overlapping...)
	e.Files = append(e.Files, other.Files...)
	e.Skipped = append(e.Skipped, other.Skipped...)
	e.DeliveredAt = hour.Later(e.DeliveredAt, other.DeliveredAt)
	return e.Bill.Add(other.Bill)
}

// checkDisjoint returns an error if adding other files may count rows twice. A bill can have equal
// rows, so the parts that a cloud has numbered may share a few.
func (e *Export) checkDisjoint(other *Export) error {
	const (
		equalPercent = 1
		remedy       = "If they are different costs, join the files, or import them with --force"
	)
	name := other.Files[0].Name
	numbered := numberedPart.MatchString(name)
	for _, month := range other.months() {
		mine := e.Bill.Month(month)
		theirs := other.Bill.Month(month)
		if numbered && sharesMore(theirs, mine, equalPercent) || !numbered && mayShare(theirs, mine) {
			return fmt.Errorf("%s and newer files, such as %s, seem to share rows of %s: remove them from one. %s", name, e.Files[0].Name, month, remedy)
		}
	}
	if !numbered && differInAmountsOnly(other.Bill.Month(e.Month), e.Bill.Month(e.Month), e.Month) {
		return fmt.Errorf("%s and %s have the same days, namespaces and services in %s: keep only one version. %s", name, e.Files[0].Name, e.Month, remedy)
	}
	return nil
}
