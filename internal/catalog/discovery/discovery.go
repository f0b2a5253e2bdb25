// Package discovery finds the component versions in a registry. A scan is a function of the
// registry and the records of the previous scan; the caller stores the result. See
// docs/design/catalog.md#discovery.
package discovery

import (
	"context"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// Registry is implemented by oci.Client, which documents the methods.
type Registry interface {
	Ping(ctx context.Context) error
	Repositories(ctx context.Context) ([]string, error)
	Tags(ctx context.Context, repository string) ([]string, error)
	Resolve(ctx context.Context, repository, tag string) (string, error)
	Read(ctx context.Context, repository ocm.Repository, tag string) (*ocm.Stored, error)
	Manifest(ctx context.Context, repository, reference string) (ocm.Blob, error)
	Blob(ctx context.Context, repository, digest string, limit int64) ([]byte, error)
}

// Options configures a scan.
type Options struct {
	entry.Options

	// SubPath restricts new components to one repository prefix. Empty means any.
	SubPath string
	// Components are scanned even if the registry does not list them.
	Components []string
	// Parallelism is the number of concurrent requests. The default is 8.
	Parallelism int
	// OnChange, if set, is called whenever a new or changed version has been read.
	OnChange func()
}

// MissesUntilRemoved is the number of complete scans that confirm a removal.
const MissesUntilRemoved = 2

// Record is what a scan needs to know about a component version found earlier.
type Record struct {
	entry.ID

	SubPath string
	// ManifestDigest can be cleared to force a read, for example after Options change.
	ManifestDigest string
	// Pins, if set, makes such a forced read reproduce the digests of the last one.
	Pins         *Pins
	Dependencies []entry.Dependency
	// Warnings are reported again while the version is unchanged.
	Warnings []*problem.Error
	// Misses counts the consecutive complete scans that did not find it, up to two.
	Misses int
}

// Pins holds what the tags of a descriptor's resources resolved to. Resolving them again
// would deploy whatever has been pushed to a tag since.
type Pins struct {
	// ManifestDigest identifies the descriptor. The pins do not apply to another one.
	ManifestDigest string
	// Digests is indexed by resource key. A digest is empty if its tag was not resolved.
	Digests map[string]string
}

// Removed reports whether the version is considered deleted from the registry.
func (r Record) Removed() bool { return r.Misses >= MissesUntilRemoved }

func (r Record) repository() ocm.Repository {
	return ocm.Repository{SubPath: r.SubPath, Component: r.Component}
}

// Problem is an error or warning. The version is empty for a repository, and the
// whole ID for the registry. For an unreadable descriptor the version is the tag.
type Problem struct {
	entry.ID

	Reason  problem.Reason
	Message string
}

// Result is the outcome of a scan. Its order does not depend on that of the responses.
type Result struct {
	// Changed has the new, modified and moved versions, dependencies first.
	Changed []*entry.Entry
	// Records is the input for the next scan, sorted by ID. It includes removed versions.
	Records []Record
	// Problems is sorted by ID.
	Problems []Problem
	// Complete is false if a request failed or a listing reached a limit.
	Complete bool
	// Listed is true if the registry listed all its repositories.
	Listed bool
	// RetryAfter is the delay that the registry asked for. The scan stopped there.
	RetryAfter time.Duration

	visited map[tagged]bool // An empty tag stands for the repository's listing.
}

// Covers reports whether the scan visited the version or repository that a Problem's
// ID names, so that its earlier problems are out of date.
func (r *Result) Covers(id entry.ID) bool {
	return r.visited[taggedOf(id)] || r.Complete && r.visited[tagged{component: id.Component}]
}
