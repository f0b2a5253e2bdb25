package mirror

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

//nolint:paralleltest // It measures the heap of the process.
func TestRetainedBytesPerRecord(t *testing.T) {
	const size, limit = 5000, 520
	var before, after runtime.MemStats
	runtime.GC()
	runtime.GC() // Empties the pools.
	runtime.ReadMemStats(&before)
	all := newRecords()
	for n := range size {
		uid := func(n int) string { return fmt.Sprintf("00000000-0000-4000-8000-%012d", n) }
		s := postgres.LatestSubscription{
			UID: uid(n), CompatibilityRoot: uid(n), OfferingUID: uid(n % 100), ContentHash: fmt.Sprintf("%064d", n), ActivatedAt: new(time.Time),
			Namespace: strings.Clone("tenant"), Name: fmt.Sprint("s-", n), OfferingNamespace: strings.Clone("catalog"), OfferingName: fmt.Sprint("plan-", n%100),
		}
		all.put(s.UID, loadedRecord(s))
	}
	runtime.GC()
	runtime.ReadMemStats(&after)
	got := (float64(after.HeapAlloc) - float64(before.HeapAlloc)) / float64(len(all.byUID))
	runtime.KeepAlive(all)
	t.Logf("%.0f bytes per record", got)
	if got > limit {
		t.Errorf("the cache retains %.0f bytes per record, want at most %d", got, limit)
	}
}

// There are more keys than buckets, so some share one, and most keys have several records.
func TestIndexesMatchScan(t *testing.T) {
	t.Parallel()
	random, all := rand.New(rand.NewPCG(1, 2)), newRecords()
	pick := func(n int) string { return fmt.Sprint(random.IntN(n)) }
	key := func() ref.Key { return ref.Key{Namespace: pick(40), Name: pick(40)} }
	byName, providers := map[ref.Key][]string{}, map[provision][]string{}
	for range 20000 {
		uid, next := pick(8000), record{Recorded: Recorded{Root: pick(2), ActivatedAt: new(time.Time)}, key: key(), offering: key()}
		byName[next.key], providers[provision{next.Root, next.offering}] = nil, nil
		switch random.IntN(8) {
		case 0:
			all.remove(uid)
			continue
		case 1:
			next.DeactivatedAt = next.ActivatedAt
		}
		all.put(uid, next)
	}
	for _, uid := range slices.Sorted(maps.Keys(all.byUID)) {
		if r := all.byUID[uid]; r.Open() {
			p := provision{r.Root, r.offering}
			byName[r.key], providers[p] = append(byName[r.key], uid), append(providers[p], uid)
		}
	}
	checkIndex(t, all.byName, byName)
	checkIndex(t, all.providers, providers)
}

func checkIndex[K comparable](t *testing.T, x *index[K], want map[K][]string) {
	t.Helper()
	for key, uids := range want {
		got := make([]string, 0, len(uids))
		for _, r := range x.get(key) {
			got = append(got, r.uid)
		}
		if !slices.Equal(got, uids) {
			t.Fatalf("get(%v) = %v, want %v", key, got, uids)
		}
	}
}
