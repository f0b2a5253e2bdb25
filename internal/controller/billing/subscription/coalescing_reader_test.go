package subscription

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// virtualClock is used inside synctest bubbles, where sleeping takes no real time.
var virtualClock = clock.RealClock{}

// slowGet makes each Get take a second. The returned generation is the second in
// which the request started.
func slowGet(reads *atomic.Int32, fails error) interceptor.Funcs {
	began := virtualClock.Now()
	return interceptor.Funcs{Get: func(_ context.Context, _ client.WithWatch, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
		reads.Add(1)
		into.SetName(key.Name)
		into.SetGeneration(int64(virtualClock.Since(began) / time.Second))
		virtualClock.Sleep(time.Second)
		return fails
	}}
}

// Callers arrive while requests are in flight. Each must get the result of a request
// that started after its call, and they must share requests.
func TestCoalescedReadIsNeverStale(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var reads atomic.Int32
		began := virtualClock.Now()
		shared := newCoalescingReader(newFakeClient(t, slowGet(&reads, nil)))

		var all sync.WaitGroup
		for i := range 100 {
			all.Go(func() {
				virtualClock.Sleep(time.Duration(i) * 50 * time.Millisecond)
				calledAt := virtualClock.Since(began)
				o := &v1alpha1.Offering{}
				if err := shared.Get(t.Context(), client.ObjectKey{Namespace: "ns", Name: "basic"}, o); err != nil {
					t.Error(err)
				}
				if readAt := time.Duration(o.Generation) * time.Second; readAt < calledAt.Truncate(time.Second) {
					t.Errorf("Get() called at %s returned a result from %s", calledAt, readAt)
				}
			})
		}
		all.Wait()
		if n := reads.Load(); n > 7 {
			t.Errorf("100 calls in five seconds made %d requests, want at most 7", n)
		}
	})
}

// A server that answers in 10 ms would get a request for every other caller if they arrive
// 4 ms apart. A sequential caller must not be slowed down in exchange.
func TestCoalescedReadLingers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var reads atomic.Int32
		shared := newCoalescingReader(newFakeClient(t, interceptor.Funcs{Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
			reads.Add(1)
			virtualClock.Sleep(10 * time.Millisecond)
			return nil
		}}))
		read := func() {
			if err := shared.Get(t.Context(), client.ObjectKey{Namespace: "ns", Name: "basic"}, &v1alpha1.Offering{}); err != nil {
				t.Error(err)
			}
		}

		var all sync.WaitGroup
		for range 100 {
			all.Go(read)
			virtualClock.Sleep(4 * time.Millisecond)
		}
		all.Wait()
		if n := reads.Load(); n > 18 {
			t.Errorf("100 calls in 400 ms made %d requests, want at most one per six callers, and the first", n)
		}

		began := virtualClock.Now()
		for range 10 {
			read()
		}
		if took := virtualClock.Since(began); took != 100*time.Millisecond {
			t.Errorf("10 sequential calls took %s, want 100ms", took)
		}
	})
}

// Results are not shared between keys, errors reach every caller, and no entry
// leaks.
func TestCoalescedReadKeysAndErrors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var reads atomic.Int32
		shared := newCoalescingReader(newFakeClient(t, slowGet(&reads, nil)))
		var all sync.WaitGroup
		for i := range 40 {
			all.Go(func() {
				name := strconv.Itoa(i % 2)
				o := &v1alpha1.Offering{}
				if err := shared.Get(t.Context(), client.ObjectKey{Namespace: "ns", Name: name}, o); err != nil || o.Name != name {
					t.Errorf("Get(%s) = %q, %v", name, o.Name, err)
				}
			})
		}
		all.Wait()

		failing := newCoalescingReader(newFakeClient(t, slowGet(&reads, fmt.Errorf("once: %w", errDown))))
		for range 10 {
			all.Go(func() {
				if err := failing.Get(t.Context(), client.ObjectKey{Namespace: "ns", Name: "basic"}, &v1alpha1.Offering{}); !errors.Is(err, errDown) {
					t.Errorf("Get() = %v, want the error of the shared request", err)
				}
			})
		}
		all.Wait()
		if len(shared.next)+len(shared.running)+len(failing.next)+len(failing.running) > 0 {
			t.Error("entries remain after all reads have finished")
		}
	})
}
