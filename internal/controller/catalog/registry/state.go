package registry

import (
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/discovery"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
)

// A state is what the controller remembers about one Registry. Losing it in a restart
// delays a removal by one scan, and leaves queued notifications to the next scan.
type state struct {
	uid   types.UID
	queue queue

	// Only the Registry's own reconcile uses these fields.
	generation     int64
	scanNow        string // The last value of the scan-now annotation.
	nextScan       time.Time
	throttledUntil time.Time // Set by a Retry-After header.
	scanRetry      backoff
	missed         map[entry.ID]bool          // Versions absent from the last complete scan.
	problems       []v1alpha1.RegistryProblem // Including those that status has no room for.
	status         v1alpha1.RegistryStatus    // The cached object can be older.
	statusWritten  bool
	problemCounts  map[string]int // By reason, as last exported.

	mu sync.Mutex
	// duplicates are the versions in this registry whose object belongs to another Registry.
	duplicates map[entry.ID]discovery.Record
}

func (s *state) duplicate(id entry.ID) (discovery.Record, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	record, ok := s.duplicates[id]
	return record, ok
}

// setDuplicate stores a record, or drops it if the version is no longer in the registry.
func (s *state) setDuplicate(record discovery.Record) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.duplicates[record.ID] = record
	if record.Misses > 0 {
		delete(s.duplicates, record.ID)
	}
}

// states holds the state of every Registry. The zero value is ready for concurrent use.
type states struct {
	mu    sync.Mutex
	byKey map[client.ObjectKey]*state
}

func (s *states) of(registry *v1alpha1.Registry) *state {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byKey == nil {
		s.byKey = map[client.ObjectKey]*state{}
	}
	key := client.ObjectKeyFromObject(registry)
	if known := s.byKey[key]; known == nil || known.uid != registry.UID {
		s.byKey[key] = &state{
			uid: registry.UID, status: *registry.Status.DeepCopy(), statusWritten: true, problems: slices.Clone(registry.Status.Problems),
			missed: map[entry.ID]bool{}, problemCounts: map[string]int{},
			duplicates: map[entry.ID]discovery.Record{},
		}
	}
	return s.byKey[key]
}

func (s *states) forget(key client.ObjectKey) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.byKey, key)
}

const minRetryDelay, maxRetryDelay = time.Second, 5 * time.Minute

// A backoff doubles a retry delay.
type backoff struct{ last time.Duration }

// next returns the delay with up to 10% of jitter.
func (b *backoff) next() time.Duration {
	b.last = min(max(2*b.last, minRetryDelay), maxRetryDelay)
	return wait.Jitter(b.last, 0.1)
}
