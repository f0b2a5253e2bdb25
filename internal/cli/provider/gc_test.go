package provider

import (
	"context"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

func TestGCPercentFor(t *testing.T) {
	t.Parallel()
	for mebibytes, want := range map[uint64]int{0: 40, 50: 40, 160: 40, 256: 25, 320: 20, 64 << 10: 20} {
		if got := gcPercentFor(mebibytes << 20); got != want {
			t.Errorf("GOGC is %d for a live heap of %d MiB, want %d", got, mebibytes, want)
		}
	}
}

//nolint:paralleltest // It changes GOGC of the process.
func TestGCPercentFollowsLiveHeap(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(100))
	var running wait.Group
	defer running.Wait()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	running.Start(func() { scaleGCPercent(ctx, time.Millisecond) })
	expect := func(want uint64) {
		t.Helper()
		runtime.GC()
		percent := []metrics.Sample{{Name: "/gc/gogc:percent"}}
		err := wait.PollUntilContextCancel(ctx, time.Millisecond, true, func(context.Context) (bool, error) {
			metrics.Read(percent)
			return percent[0].Value.Uint64() == want, nil
		})
		if err != nil {
			t.Fatalf("GOGC is %d, want %d", percent[0].Value.Uint64(), want)
		}
	}
	cache := make([]byte, 400<<20) // Never written, so it is not resident.
	expect(20)
	runtime.KeepAlive(cache)
	expect(40)
}
