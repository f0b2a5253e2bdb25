package allocation

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

// maxRounds limits namespace discovery for one hour. Only the current hour can gain
// namespaces, and rarely in consecutive rounds.
const maxRounds = 5

// fetchSharded fetches an hour in concurrent groups of namespaces. The list comes from
// OpenCost, because it includes deleted namespaces and placeholders such as __idle__.
//
// A namespace can appear after the discovery, so discovery repeats until it finds no
// new ones. The result is then as complete as a single unsharded query.
func (r *run) fetchSharded(ctx context.Context, f *fetchedHour, size, concurrency int) error {
	known := map[string]bool{}
	usage := map[string]bool{}
	for range maxRounds {
		discovered, err := r.discover(ctx, f.batch.Hour, usage)
		if err != nil {
			return fmt.Errorf("cannot discover the namespaces: %w", err)
		}
		missing := slices.DeleteFunc(discovered, func(n string) bool { return known[n] })
		if len(missing) == 0 {
			return checkIdleShards(f.idleShards, usage)
		}

		extra, err := r.fetchShards(ctx, f, collection.Shards(missing, size), concurrency)
		if err != nil {
			return err
		}
		for _, n := range missing {
			known[n] = true
		}
		// An OpenCost that ignores filters may return namespaces that the discovery missed.
		// Fetch those too.
		extra = slices.DeleteFunc(extra, func(n string) bool { return known[n] })
		if len(extra) > 0 {
			if _, err := r.fetchShards(ctx, f, collection.Shards(extra, size), concurrency); err != nil {
				return err
			}
			for _, n := range extra {
				known[n] = true
			}
		}
	}
	return fmt.Errorf("cannot split the hour by namespace: new ones appeared in each of %d rounds", maxRounds)
}

// An idleShard is a group of namespaces whose response had no CPU or RAM usage.
type idleShard struct {
	namespaces []string
	empty      bool
}

// checkIdleShards rejects an hour in which a shard lacks what the discovery
// reported. Monitoring failed between the requests, and the usage of the other
// shards would otherwise finalize the hour.
func checkIdleShards(shards []idleShard, usage map[string]bool) error {
	for _, s := range shards {
		for _, n := range s.namespaces {
			used, listed := usage[n]
			placeholder := strings.HasPrefix(n, "__") // Such as __idle__, which a filter need not match.
			if !placeholder && (used || listed && s.empty) {
				return fmt.Errorf("inconsistent responses: the shard of namespace %q lacks the usage that OpenCost reports for the namespace", n)
			}
		}
	}
	return nil
}

// discover lists the namespaces of an hour, and records in usage whether each
// has CPU or RAM usage.
func (r *run) discover(ctx context.Context, h time.Time, usage map[string]bool) ([]string, error) {
	query := r.query(h)
	query.Aggregate = "namespace"

	var namespaces []string
	for a, err := range r.Source.Allocations(ctx, query) {
		if err != nil {
			return nil, err
		}
		namespaces = append(namespaces, a.Namespace)
		usage[a.Namespace] = usage[a.Namespace] || sample(a).HasUsage()
	}
	// Shards of size 1 only sort and deduplicate the names.
	return slices.Concat(collection.Shards(namespaces, 1)...), nil
}

// fetchShards fetches groups of namespaces into f and fails if any group fails. It
// returns the namespaces that OpenCost included despite the filter.
func (r *run) fetchShards(ctx context.Context, f *fetchedHour, groups [][]string, concurrency int) ([]string, error) {
	type shard struct {
		*spool

		corrections collection.Corrections
	}
	shards := make([]shard, len(groups))
	var unrequested namespaceSet

	all, ctx := errgroup.WithContext(ctx)
	all.SetLimit(max(concurrency, 1))
	for n, namespaces := range groups {
		all.Go(func() error {
			query := r.query(f.batch.Hour)
			query.Namespaces = namespaces
			query.OnFiltered = unrequested.add
			part, corrections, err := r.spool(ctx, f.batch, query)
			if err != nil {
				return fmt.Errorf("shard %d of %d, namespaces %q to %q: %w", n+1, len(groups), namespaces[0], namespaces[len(namespaces)-1], err)
			}
			shards[n] = shard{part, corrections}
			return nil
		})
	}
	err := all.Wait()

	for n, s := range shards {
		if s.spool != nil {
			f.parts = append(f.parts, s.spool)
			f.corrections.Add(s.corrections)
			if !s.hasUsage {
				f.idleShards = append(f.idleShards, idleShard{namespaces: groups[n], empty: s.count == 0})
			}
		}
	}
	if err != nil {
		return nil, err
	}
	namespaces := unrequested.list()
	if len(namespaces) > 0 {
		r.filterIgnored.Do(func() {
			r.Log.Info("OpenCost ignores the namespace filter and returns the whole hour for each shard; disable sharding to fetch it once")
		})
	}
	return namespaces, nil
}

// namespaceSet collects namespaces from concurrent shards.
type namespaceSet struct {
	mu         sync.Mutex
	namespaces map[string]struct{}
}

func (s *namespaceSet) add(namespace string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.namespaces == nil {
		s.namespaces = map[string]struct{}{}
	}
	s.namespaces[namespace] = struct{}{}
}

func (s *namespaceSet) list() []string {
	return slices.Concat(collection.Shards(slices.Collect(maps.Keys(s.namespaces)), 1)...)
}
