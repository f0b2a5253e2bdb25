package mirror

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

//nolint:paralleltest // It measures the heap of the process.
func TestRetainedBytesPerRecord(t *testing.T) {
	const size, limit = 5000, 850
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
