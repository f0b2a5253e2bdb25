package whatif

import (
	"context"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
)

// maxCachedWorkloads bounds the cache of matches, since pod names keep changing.
const maxCachedWorkloads = 200_000

// A usageMatcher finds the Subscription versions whose usage sources select an allocation.
type usageMatcher struct {
	query   postgres.AllocationQuery // Has no meters if no usage is repriced.
	sources charge.SourceIndex[*version]
	matches map[string][]*version // By workload.
	found   bool                  // At least one allocation was read.
}

func newUsageMatcher(ctx context.Context, s *store.Snapshot, p bill.Period, in *inputs) (*usageMatcher, error) {
	u := &usageMatcher{sources: charge.SourceIndex[*version]{}, matches: map[string][]*version{}}
	namespaces := map[string]bool{}
	for _, v := range in.versions {
		for _, source := range v.sources {
			u.sources.Add(source, v)
			namespaces[source.Namespace] = true
		}
	}
	if len(in.meters) == 0 || len(u.sources) == 0 {
		return u, nil
	}
	if in.uids == nil || namespaces[""] {
		namespaces = nil // Read all.
	}
	u.query = postgres.AllocationQuery{
		Scope:  postgres.Scope{ClusterID: s.ClusterID, Aggregation: s.Aggregation},
		Meters: slices.Sorted(maps.Keys(in.meters)), Requested: slices.Sorted(maps.Keys(in.requested)), Namespaces: slices.Sorted(maps.Keys(namespaces)),
	}
	return u, s.RequireAllocations(ctx, p)
}

func (u *usageMatcher) match(a *postgres.AllocationRow) []*version {
	key := a.AppendWorkloadKey(make([]byte, 0, 256))
	versions, cached := u.matches[string(key)]
	if !cached {
		if len(u.matches) == maxCachedWorkloads {
			clear(u.matches)
		}
		versions = u.sources.Owners(a.Workload())
		u.matches[string(key)] = versions
	}
	return versions
}
