package kube

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// A uniformCache has every Pod at one resourceVersion, or none if that is zero.
type uniformCache struct {
	client.Reader

	version atomic.Int64
}

func (c *uniformCache) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	if c.version.Load() == 0 {
		return kerrors.NewNotFound(corev1.Resource("pods"), key.Name)
	}
	into.SetResourceVersion(strconv.FormatInt(c.version.Load(), 10))
	return nil
}

func pod(number int, version string) *corev1.Pod {
	return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: strconv.Itoa(number), ResourceVersion: version}}
}

func TestWritesAreKeptUntilCached(t *testing.T) {
	const objects = 50000
	for name, tc := range map[string]struct {
		cached   int64
		keepAll  bool
		min, max int
	}{
		"Lagging":  {cached: 1, min: objects, max: objects},
		"CaughtUp": {cached: 2, min: 4096, max: 8192},
		"Deleted":  {cached: 0, min: 4096, max: 8192},
		"Created":  {cached: 0, keepAll: true, min: objects, max: objects},
	} {
		cache := &uniformCache{}
		cache.version.Store(tc.cached)
		tracker, remembered := NewWriteTracker(cache), 0
		if tc.keepAll {
			tracker.KeepAll()
		}
		for i := range objects {
			tracker.Record(t.Context(), pod(i, "2"))
		}
		for i := range objects {
			if tracker.IsStale(pod(i, "1")) {
				remembered++
			}
		}
		if remembered < tc.min || remembered > tc.max {
			t.Errorf("%s: %d writes are remembered, want %d to %d", name, remembered, tc.min, tc.max)
		}
	}
}

func TestBackoffRestartsOnceCached(t *testing.T) {
	tracker := NewWriteTracker(&uniformCache{})
	tracker.Record(t.Context(), pod(0, "2"))
	var got []time.Duration
	for _, cached := range []string{"1", "1", "2", "1"} {
		got = append(got, tracker.Backoff(pod(0, cached)))
	}
	if want := []time.Duration{time.Second, 2 * time.Second, 0, time.Second}; !slices.Equal(want, got) {
		t.Errorf("Backoff() = %v, want %v", got, want)
	}
}

func TestWriteAheadOfCreationIsKept(t *testing.T) {
	tracker, created := NewWriteTracker(&uniformCache{}), pod(0, "1")
	tracker.Record(t.Context(), pod(0, "2"))
	tracker.ForgetDeleted(created, client.ObjectKeyFromObject(created))
	if tracker.Backoff(created) == 0 {
		t.Error("the write was dropped before the cache had the object")
	}
	tracker.ForgetDeleted(created, client.ObjectKeyFromObject(created))
	if tracker.IsStale(created) {
		t.Error("the write was kept after the object left the cache")
	}
}

func TestHasStatusWhileCacheLags(t *testing.T) {
	cache := &uniformCache{}
	cache.version.Store(1)
	tracker, p := NewWriteTracker(cache), pod(0, "1")
	if !tracker.HasStatus(t.Context(), p) {
		t.Error("the cached status does not count as stored")
	}
	p.Status.Phase = corev1.PodRunning
	if tracker.HasStatus(t.Context(), p) {
		t.Error("a change to the cached status counts as stored")
	}
	if err := tracker.Write(t.Context(), p, func() error { p.ResourceVersion = "2"; return nil }); err != nil {
		t.Fatal(err)
	}
	if !tracker.HasStatus(t.Context(), p) {
		t.Error("the written status does not count as stored")
	}
	p.Status.Phase = ""
	if tracker.HasStatus(t.Context(), p) {
		t.Error("a return to the outdated cached status counts as stored")
	}
}

func TestWaitForCache(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cache := &uniformCache{}
		tracker := NewWriteTracker(cache)
		tracker.Record(t.Context(), pod(0, "2"))
		time.AfterFunc(time.Second, func() { cache.version.Store(1) })
		time.AfterFunc(2*time.Second, func() { cache.version.Store(2) })
		tracker.Wait(t.Context())
		if got := cache.version.Load(); got != 2 {
			t.Errorf("Wait() returned with the cache at resourceVersion %d, want 2", got)
		}
	})
}

func TestConcurrentWritesAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker, respond := NewWriteTracker(nil), make(chan error)
		var sent atomic.Int32
		send := func() error {
			sent.Add(1)
			return <-respond
		}
		for range 20 {
			go func() {
				if err := tracker.Write(t.Context(), &corev1.Pod{}, send); err != nil {
					t.Error(err)
				}
			}()
		}
		synctest.Wait()
		if got := sent.Load(); got != 16 {
			t.Errorf("%d writes are in flight, want 16", got)
		}

		canceled, cancel := context.WithCancel(t.Context())
		cancel()
		if err := tracker.Write(canceled, &corev1.Pod{}, send); !errors.Is(err, context.Canceled) {
			t.Errorf("Write() with a canceled context = %v, want %v", err, context.Canceled)
		}

		close(respond)
		synctest.Wait()
		if got := sent.Load(); got != 20 {
			t.Errorf("%d writes were sent, want 20", got)
		}
	})
}
