package cloudimport

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

const maxManifestBytes = 4 << 20

// runFolder matches the time in the folder of an AWS export that keeps every version.
var runFolder = regexp.MustCompile(`^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z`)

// A manifest lists the parts of one version of a month. The cloud writes it last.
type manifest struct {
	file    File
	parts   []part
	rows    *int64    // Nil if it does not say.
	written time.Time // When the cloud ran the export.
}

type part struct {
	Name string `json:"blobName"`
	Size *int64 `json:"byteCount"`
}

func (s *Scan) readManifest(ctx context.Context, f File) (*manifest, error) {
	r, err := s.Open(ctx, f)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f.Name, err)
	}
	defer func() { _ = r.Close() }()
	text, err := io.ReadAll(io.LimitReader(r, maxManifestBytes))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f.Name, err)
	}
	var content struct {
		DataFiles    []string `json:"dataFiles"` // AWS. The others are Azure's.
		Blobs        []part   `json:"blobs"`
		DataRowCount *int64   `json:"dataRowCount"`
		RunInfo      struct {
			SubmittedTime string `json:"submittedTime"`
		} `json:"runInfo"`
	}
	if err := json.Unmarshal(bytes.TrimPrefix(text, []byte("\ufeff")), &content); err != nil {
		return nil, fmt.Errorf("%s: the manifest is not JSON of at most %d MiB: %w", f.Name, maxManifestBytes>>20, err)
	}
	if content.DataFiles == nil && content.Blobs == nil {
		return nil, fmt.Errorf("%s: the manifest has neither dataFiles nor blobs: use a FOCUS export of AWS or Azure, or remove it", f.Name)
	}
	m := &manifest{file: f, parts: content.Blobs, rows: content.DataRowCount, written: f.Modified}
	started := content.RunInfo.SubmittedTime
	for _, name := range content.DataFiles {
		m.parts = append(m.parts, part{Name: name})
		started = runFolder.FindString(placeOf(name).rest)
	}
	if t, err := time.Parse(time.RFC3339, started); err == nil { // Unlike the file's time, it survives a copy.
		m.written = t
	}
	return m, nil
}

// resolve finds the parts among files, which may have been copied to another root. checkTimes
// detects an overwrite that is under way.
func (m *manifest) resolve(files []File, checkTimes bool) ([]File, error) {
	byName := map[string]File{}
	byRest := map[string]File{}
	for _, f := range files {
		byName[f.Name] = f
		byRest[placeOf(f.Name).rest] = f
	}
	var found []File
	for _, p := range m.parts {
		rest := placeOf(p.Name).rest
		f, ok := byName[path.Join(path.Dir(m.file.Name), path.Base(p.Name))]
		if !ok && rest != "" {
			f, ok = byRest[rest]
		}
		switch {
		case !ok:
			return nil, incompletef("%s lists %.200q, which is missing", m.file.Name, p.Name)
		case p.Size != nil && *p.Size != f.Size:
			return nil, incompletef("%s has %d bytes, but its manifest says %d", f.Name, f.Size, *p.Size)
		case p.Size == nil && checkTimes && path.Dir(rest) == "." && f.Modified.After(m.file.Modified):
			return nil, incompletef("%s is newer than its manifest", f.Name)
		case !slices.Contains(found, f):
			found = append(found, f)
		}
	}
	return found, nil
}

// readListed reads the newest complete version among the files of a month's folders. If a newer
// one is incomplete, it returns both an export and an error.
func (s *Scan) readListed(ctx context.Context, month bill.Month, files []File) (*Export, error) {
	var manifests []*manifest
	for _, f := range files {
		if !f.isManifest() {
			continue
		}
		m, err := s.readManifest(ctx, f)
		if err != nil {
			return nil, err
		}
		if len(manifests) > 0 && placeOf(f.Name).root != placeOf(manifests[0].file.Name).root {
			return nil, fmt.Errorf("%s and %s belong to two exports: give each a source of its own", manifests[0].file.Name, f.Name)
		}
		manifests = append(manifests, m)
	}
	slices.SortFunc(manifests, func(a, b *manifest) int {
		return cmp.Or(b.written.Compare(a.written), cmp.Compare(b.file.Name, a.file.Name))
	})
	var incomplete error
	for _, m := range manifests {
		parts, err := m.resolve(files, !s.Local)
		if err != nil {
			incomplete = cmp.Or(incomplete, err)
			continue
		}
		e, err := s.readParts(ctx, month, m, parts)
		return e, cmp.Or(err, incomplete)
	}
	return nil, cmp.Or(incomplete, incompletef("%s has no manifest yet", path.Dir(files[0].Name)))
}

func (s *Scan) readParts(ctx context.Context, month bill.Month, m *manifest, parts []File) (*Export, error) {
	e := s.newExport(month)
	e.Listed = true
	e.DeliveredAt = m.written
	e.Files = append(slices.Clone(parts), m.file)
	for _, f := range parts {
		rows, err := s.read(ctx, f, true)
		if err != nil {
			return nil, err
		}
		if err := e.Bill.Add(rows); err != nil {
			return nil, err
		}
	}
	if m.rows != nil && *m.rows != e.rows() {
		return nil, incompletef("%s says %d rows, but its files have %d", m.file.Name, *m.rows, e.rows())
	}
	return e, nil
}
