package oci

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"github.com/opencontainers/go-digest"
	v1 "github.com/opencontainers/image-spec/specs-go/v1"
	"oras.land/oras-go/v2"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

const archiveIndex = "artifact-index.json"

// ArchiveEntry is a manifest in a transport archive, the form in which Open Component
// Model (OCM) tools store registry content on disk. Its tag can be empty.
type ArchiveEntry struct {
	Repository string        `json:"repository"`
	Tag        string        `json:"tag"`
	Digest     digest.Digest `json:"digest"`
}

// PushArchive copies a directory in OCM's Common Transport Format below subPath,
// preserving digests. It returns the entries pushed, even on error, and is idempotent.
// Open the directory with os.OpenRoot, so that links cannot lead out of it.
func (c *Client) PushArchive(ctx context.Context, subPath string, files fs.FS) ([]ArchiveEntry, error) {
	source := archive{files}
	var index struct {
		SchemaVersion int            `json:"schemaVersion"`
		Artifacts     []ArchiveEntry `json:"artifacts"`
	}
	if _, err := source.readJSON(archiveIndex, &index); err != nil {
		return nil, err
	}
	if index.SchemaVersion != 1 {
		return nil, archiveError("%s: schemaVersion is %d, want 1", archiveIndex, index.SchemaVersion)
	}
	for i := range index.Artifacts {
		entry := &index.Artifacts[i]
		entry.Repository = strings.TrimPrefix(subPath+"/"+entry.Repository, "/")
		if err := validateName(problem.PushFailed, entry.Repository, entry.Tag); err != nil {
			return nil, err
		}
	}
	for i, entry := range index.Artifacts {
		if err := c.pushEntry(ctx, source, entry); err != nil {
			return index.Artifacts[:i], c.pushError(entry.Repository, err)
		}
	}
	return index.Artifacts, nil
}

func (c *Client) pushEntry(ctx context.Context, source archive, entry ArchiveEntry) error {
	name, err := blobFile(entry.Digest)
	if err != nil {
		return err
	}
	var manifest v1.Index
	data, err := source.readJSON(name, &manifest)
	if err != nil {
		return err
	}
	if entry.Digest.Algorithm().FromBytes(data) != entry.Digest {
		return archiveError("%s does not match its digest", name)
	}
	implied := v1.MediaTypeImageManifest
	if manifest.Manifests != nil {
		implied = v1.MediaTypeImageIndex
	}
	root := v1.Descriptor{MediaType: cmp.Or(manifest.MediaType, implied), Digest: entry.Digest, Size: int64(len(data))}
	ctx, repository := c.repository(ctx, entry.Repository)
	if err := oras.CopyGraph(ctx, source, repository, root, oras.DefaultCopyGraphOptions); err != nil {
		return err
	}
	if entry.Tag == "" {
		return nil
	}
	return c.pushTag(ctx, repository, root, data, entry.Tag)
}

// archive implements oras-go's content.ReadOnlyStorage.
type archive struct{ files fs.FS }

func (a archive) Fetch(_ context.Context, content v1.Descriptor) (io.ReadCloser, error) {
	name, err := blobFile(content.Digest)
	if err != nil {
		return nil, err
	}
	if info, err := fs.Stat(a.files, name); err == nil && info.Size() != content.Size {
		return nil, archiveError("%s has %d bytes, want %d", name, info.Size(), content.Size)
	}
	file, err := a.files.Open(name)
	if err != nil {
		return nil, archiveError("%v", err)
	}
	return file, nil
}

func (a archive) Exists(_ context.Context, content v1.Descriptor) (bool, error) {
	name, err := blobFile(content.Digest)
	if err != nil {
		return false, err
	}
	_, err = fs.Stat(a.files, name)
	return err == nil, nil
}

func (a archive) readJSON(name string, into any) ([]byte, error) {
	file, err := a.files.Open(name)
	if err != nil {
		return nil, archiveError("%v", err)
	}
	defer func() { _ = file.Close() }()
	data, err := io.ReadAll(io.LimitReader(file, ocm.MaxDocumentBytes+1))
	if len(data) > ocm.MaxDocumentBytes {
		return nil, archiveError("%s exceeds the limit of %d bytes", name, ocm.MaxDocumentBytes)
	}
	if err != nil {
		return nil, archiveError("%s: %v", name, err)
	}
	if err := json.Unmarshal(data, into); err != nil {
		return nil, archiveError("%s: %v", name, err)
	}
	return data, nil
}

func blobFile(d digest.Digest) (string, error) {
	if err := d.Validate(); err != nil {
		return "", archiveError("digest %.200q: %v", d, err)
	}
	return fmt.Sprintf("blobs/%s.%s", d.Algorithm(), d.Encoded()), nil
}

func archiveError(format string, args ...any) error {
	return problem.New(problem.PushFailed, "transport archive: "+format, args...)
}
