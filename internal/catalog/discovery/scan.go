package discovery

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/notification"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

const (
	defaultParallelism = 8
	maxRepositories    = 20_000
)

// Scan finds the component versions in an OCI registry. It visits
// the components that the registry lists, those in options, those known from the last
// scan, and their dependencies. A problem in one component does not affect the others.
func Scan(ctx context.Context, registry Registry, options Options, known []Record) Result {
	s := newScan(registry, options)
	s.remember(known)
	paths, err := registry.Repositories(ctx)
	s.result.Listed = err == nil
	if err != nil && !s.canContinue(ctx, err) {
		return s.finish()
	}
	for _, name := range options.Components {
		s.enqueue(ocm.Repository{SubPath: s.options.SubPath, Component: name})
	}
	for _, record := range known {
		s.enqueue(record.repository())
	}
	for _, path := range paths {
		if repository, ok := ocm.ParseRepository(path); ok && s.inScope(repository) {
			s.enqueue(repository)
		}
	}
	s.walk(ctx, func(entry.Dependency) bool { return true })
	s.countMisses(func(Record) int { return 1 })
	return s.finish()
}

// Refresh visits only what webhook events name, and dependencies that are not known
// yet. A deletion that the registry confirms takes effect at once. known returns the
// records of one component, so that the cost does not grow with the catalog. The result
// has only the records that were asked for, and the problems of the versions visited.
func Refresh(ctx context.Context, registry Registry, options Options, known func(component string) []Record, events []notification.Event) Result {
	s := newScan(registry, options)
	loaded := map[string]bool{}
	load := func(component string) {
		if !loaded[component] {
			loaded[component] = true
			s.remember(known(component))
		}
	}
	if slices.ContainsFunc(events, func(e notification.Event) bool { return e.Deleted }) && !s.reachable(ctx) {
		return s.finish()
	}
	for _, event := range events {
		load(event.Repository.Component)
		switch {
		case !s.inScope(event.Repository):
		case event.Tag == "":
			s.enqueue(event.Repository)
		default:
			s.addTag(event.Repository, event.Tag)
		}
	}
	s.walk(ctx, func(d entry.Dependency) bool {
		load(d.Component)
		record, ok := s.known[tagged{d.Component, ocm.Tag(d.ReferencedVersion)}]
		return !ok || record.Misses > 0
	})
	s.countMisses(func(r Record) int {
		for _, event := range events {
			if event.Deleted && event.Repository == r.repository() && (event.Tag == "" || event.Tag == ocm.Tag(r.Version)) {
				return MissesUntilRemoved
			}
		}
		return 0
	})
	return s.finish()
}

// tagged identifies a component version before its descriptor is read.
type tagged struct{ component, tag string }

func taggedOf(id entry.ID) tagged { return tagged{id.Component, ocm.Tag(id.Version)} }

// A scan holds the state of one call of Scan or Refresh.
type scan struct {
	registry  Registry
	options   Options
	known     map[tagged]Record
	knownTags map[ocm.Repository][]string

	mu       sync.Mutex // Guards the fields below during parallel steps.
	visited  map[ocm.Repository]bool
	queue    []ocm.Repository
	pending  map[tagged][]string // The subpaths under which to look.
	answered map[tagged]bool     // Visited with any result other than NotFound.
	records  map[entry.ID]Record
	present  map[entry.ID]bool // False if confirmed missing, unset if unknown.
	changed  map[entry.ID]*entry.Entry
	result   Result
}

func newScan(registry Registry, options Options) *scan {
	options.SubPath = strings.Trim(options.SubPath, "/")
	if options.Parallelism < 1 {
		options.Parallelism = defaultParallelism
	}
	return &scan{
		registry: registry, options: options, result: Result{Complete: true, visited: map[tagged]bool{}},
		known: map[tagged]Record{}, knownTags: map[ocm.Repository][]string{},
		visited: map[ocm.Repository]bool{}, pending: map[tagged][]string{}, answered: map[tagged]bool{},
		records: map[entry.ID]Record{}, present: map[entry.ID]bool{}, changed: map[entry.ID]*entry.Entry{},
	}
}

// remember adds records of the previous scan.
func (s *scan) remember(known []Record) {
	for _, record := range known {
		key := taggedOf(record.ID)
		s.records[record.ID] = record
		if other, ok := s.known[key]; !ok || other.Removed() {
			s.known[key] = record
		}
		if !record.Removed() {
			s.knownTags[record.repository()] = append(s.knownTags[record.repository()], key.tag)
		}
	}
}

// reachable rules out wrong credentials, an outage, and a proxy that answers every
// request with 404.
func (s *scan) reachable(ctx context.Context) bool {
	err := s.registry.Ping(ctx)
	if err != nil {
		s.report(entry.ID{}, err)
		s.result.Complete = false
	}
	return err == nil
}

// canContinue reports whether to scan although the repository listing failed.
func (s *scan) canContinue(ctx context.Context, listErr error) bool {
	if problem.From(listErr).RetryAfter == 0 && !s.reachable(ctx) {
		return false
	}
	if problem.ReasonOf(listErr) != problem.NotFound {
		s.report(entry.ID{}, listErr)
	}
	return s.result.RetryAfter == 0
}

func (s *scan) inScope(repository ocm.Repository) bool {
	return s.options.SubPath == "" || repository.SubPath == s.options.SubPath
}

func (s *scan) enqueue(repository ocm.Repository) {
	if s.visited[repository] || len(s.visited) > maxRepositories {
		return
	}
	s.visited[repository] = true
	if len(s.visited) > maxRepositories {
		s.report(entry.ID{}, problem.New(problem.ListingIncomplete, "the scan exceeds the limit of %d repositories", maxRepositories))
		return
	}
	s.queue = append(s.queue, repository)
}

func (s *scan) addTag(repository ocm.Repository, tag string) {
	if key := (tagged{repository.Component, tag}); ocm.IsVersionTag(tag) && !s.answered[key] {
		s.pending[key] = append(s.pending[key], repository.SubPath)
	}
}

// walk alternates between listing and reading tags until no repository is new. It
// follows a dependency to its whole repository, since a range can match any version.
func (s *scan) walk(ctx context.Context, follow func(entry.Dependency) bool) {
	for len(s.queue) > 0 || len(s.pending) > 0 {
		s.parallel(ctx, len(s.queue), func(i int) { s.list(ctx, s.queue[i]) })
		keys := slices.SortedFunc(maps.Keys(s.pending), func(a, b tagged) int {
			return cmp.Or(cmp.Compare(a.component, b.component), cmp.Compare(a.tag, b.tag))
		})
		found := make([]Record, len(keys))
		s.parallel(ctx, len(keys), func(i int) { found[i] = s.visit(ctx, keys[i]) })
		s.queue = nil
		clear(s.pending)
		for _, record := range found {
			for _, dependency := range record.Dependencies {
				if follow(dependency) {
					s.enqueue(ocm.Repository{SubPath: record.SubPath, Component: dependency.Component})
				}
			}
		}
	}
	if err := ctx.Err(); err != nil {
		s.report(entry.ID{}, err)
	}
}

// parallel runs n steps. It skips the rest after cancellation or Retry-After.
func (s *scan) parallel(ctx context.Context, n int, step func(i int)) {
	var group errgroup.Group
	group.SetLimit(s.options.Parallelism)
	for i := range n {
		group.Go(func() error {
			s.mu.Lock()
			throttled := s.result.RetryAfter > 0
			s.mu.Unlock()
			if !throttled && ctx.Err() == nil {
				step(i)
			}
			return nil
		})
	}
	_ = group.Wait() // Steps report their own errors.
}

func (s *scan) list(ctx context.Context, repository ocm.Repository) {
	tags, err := s.registry.Tags(ctx, repository.Path())
	s.mu.Lock()
	defer s.mu.Unlock()
	s.result.visited[tagged{component: repository.Component}] = true
	if err != nil && problem.ReasonOf(err) != problem.NotFound {
		s.report(entry.ID{Component: repository.Component}, err)
	} else {
		// A listing can be stale, so only a 404 for the tag itself counts as missing.
		tags = slices.Concat(tags, s.knownTags[repository])
	}
	for _, tag := range tags {
		s.addTag(repository, tag)
	}
}
