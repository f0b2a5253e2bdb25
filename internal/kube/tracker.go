package kube

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"reflect"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"
	"k8s.io/apimachinery/pkg/api/equality"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// maxConcurrentWrites saturates an API server. With more, the server sends watch events
	// more slowly than the writes cause them, and eventually ends the watch.
	maxConcurrentWrites = 16

	// recentWrites are kept even if the cache has them, because an older list can replace it.
	recentWrites = 4096

	minBackoff = time.Second
	maxBackoff = 32 * time.Second
)

// A WriteTracker remembers a controller's last write to each object, to recognize cached
// copies that predate it. It keeps the recent writes and all that the cache lacks, which is
// one per object at worst. It drops the others whenever its size has doubled.
type WriteTracker struct {
	cache client.Reader
	slots *semaphore.Weighted

	mu       sync.Mutex
	writes   map[objectID]write
	sequence int // Of the latest write.
	pruneAt  int
}

type objectID struct {
	kind reflect.Type
	key  client.ObjectKey
}

type write struct {
	uid      types.UID
	version  string
	status   [sha256.Size]byte
	sequence int
	backoff  time.Duration
	seen     bool // Backoff was called with a cached copy of the object.
}

// NewWriteTracker returns a tracker for objects that have a Status field and are read from cache.
func NewWriteTracker(cache client.Reader) *WriteTracker {
	return &WriteTracker{cache: cache, slots: semaphore.NewWeighted(maxConcurrentWrites), writes: map[objectID]write{}}
}

// KeepAll makes a short-lived tracker keep every write, because it cannot tell an object
// that was just created from a deleted one. Call it before the first write.
func (t *WriteTracker) KeepAll() *WriteTracker {
	t.pruneAt = math.MaxInt
	return t
}

// Write calls send, at most 16 at a time, and records the result. send must update obj
// from the response.
func (t *WriteTracker) Write(ctx context.Context, obj client.Object, send func() error) error {
	if err := t.slots.Acquire(ctx, 1); err != nil {
		return fmt.Errorf("cannot wait for other writes: %w", err)
	}
	defer t.slots.Release(1)
	if err := send(); err != nil {
		return err
	}
	t.Record(ctx, obj)
	return nil
}

// Record remembers the response to a write.
func (t *WriteTracker) Record(ctx context.Context, obj client.Object) {
	status := statusDigest(obj)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.sequence++
	previous := t.writes[idOf(obj)]
	t.writes[idOf(obj)] = write{
		uid: obj.GetUID(), version: obj.GetResourceVersion(), status: status, sequence: t.sequence,
		seen: previous.seen && previous.uid == obj.GetUID(),
	}
	if len(t.writes) < max(t.pruneAt, 2*recentWrites) {
		return
	}
	maps.DeleteFunc(t.writes, func(id objectID, w write) bool {
		if w.sequence > t.sequence-recentWrites {
			return false
		}
		cached, err := t.cached(ctx, id)
		return kerrors.IsNotFound(err) || err == nil && !w.follows(cached)
	})
	t.pruneAt = 2 * len(t.writes)
}

// Forget drops the write to the object that has the kind of example and the given key.
func (t *WriteTracker) Forget(example client.Object, key client.ObjectKey) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.writes, objectID{reflect.TypeOf(example), key})
}

// ForgetDeleted is like Forget for an object that the cache lacks, but keeps the write if
// the cache has never had the object, because its creation may still arrive.
func (t *WriteTracker) ForgetDeleted(example client.Object, key client.ObjectKey) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if id := (objectID{reflect.TypeOf(example), key}); t.writes[id].seen {
		delete(t.writes, id)
	}
}

// IsStale reports whether obj predates its last write.
func (t *WriteTracker) IsStale(obj client.Object) bool { return t.last(obj).follows(obj) }

// Backoff returns zero unless obj is stale. Otherwise it returns a requeue delay that
// doubles with each call, from 1 to 32 seconds.
func (t *WriteTracker) Backoff(obj client.Object) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	w, ok := t.writes[idOf(obj)]
	if !ok {
		return 0
	}
	w.seen = w.seen || w.uid == obj.GetUID()
	w.backoff = min(max(2*w.backoff, minBackoff), maxBackoff)
	if !w.follows(obj) {
		w.backoff = 0
	}
	t.writes[idOf(obj)] = w
	return w.backoff
}

// HasStatus reports whether obj is known to be stored with this status at its
// resourceVersion, from the cache or from the last write.
func (t *WriteTracker) HasStatus(ctx context.Context, obj client.Object) bool {
	cached, err := t.cached(ctx, idOf(obj))
	if err == nil && cached.GetUID() == obj.GetUID() && cached.GetResourceVersion() == obj.GetResourceVersion() {
		return equality.Semantic.DeepEqual(statusOf(cached), statusOf(obj))
	}
	w := t.last(obj)
	return w.uid == obj.GetUID() && w.version == obj.GetResourceVersion() && w.status == statusDigest(obj)
}

// Wait blocks until the cache has every recorded write or ctx is done. It cannot tell a
// deleted object from one that is not cached yet, so ctx needs a deadline.
func (t *WriteTracker) Wait(ctx context.Context) {
	t.mu.Lock()
	writes := maps.Clone(t.writes)
	t.mu.Unlock()
	for id, w := range writes {
		_ = wait.PollUntilContextCancel(ctx, 2*time.Millisecond, true, func(ctx context.Context) (bool, error) {
			cached, err := t.cached(ctx, id)
			return err == nil && !predates(cached, w.version), client.IgnoreNotFound(err)
		})
	}
}

func (t *WriteTracker) last(obj client.Object) write {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.writes[idOf(obj)]
}

// cached returns an object that must not be modified.
func (t *WriteTracker) cached(ctx context.Context, id objectID) (client.Object, error) {
	obj, _ := reflect.TypeAssert[client.Object](reflect.New(id.kind.Elem()))
	return obj, t.cache.Get(ctx, id.key, obj, client.UnsafeDisableDeepCopy)
}

// follows reports whether w is a later write to the same object.
func (w write) follows(obj client.Object) bool {
	return w.uid == obj.GetUID() && predates(obj, w.version)
}

func predates(obj client.Object, version string) bool {
	order, err := resourceversion.CompareResourceVersion(obj.GetResourceVersion(), version)
	return err == nil && order < 0
}

func idOf(obj client.Object) objectID {
	return objectID{reflect.TypeOf(obj), client.ObjectKeyFromObject(obj)}
}

func statusOf(obj client.Object) any {
	return reflect.ValueOf(obj).Elem().FieldByName("Status").Interface()
}

// statusDigest stands for a copy of the status, which would take too much memory while
// the cache lacks a write to every object.
func statusDigest(obj client.Object) [sha256.Size]byte {
	data, _ := json.Marshal(statusOf(obj)) //nolint:errchkjson // API types are encodable.
	return sha256.Sum256(data)
}
