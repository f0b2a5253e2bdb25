package provider

import (
	"context"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

const (
	// controllerGCPercent is the default GOGC. The cache holds every Subscription, and
	// Go's default of 100 would double that memory.
	controllerGCPercent = 40

	// With a large cache, GOGC falls so that garbage takes at most gcHeadroom bytes. Unlike a
	// memory limit, minGCPercent bounds the cost: collections are at most twice as frequent.
	gcHeadroom   = 64 << 20
	minGCPercent = 20

	gcInterval = time.Second
)

// gcPercentFor returns the controller's GOGC for a live heap in bytes.
func gcPercentFor(live uint64) int {
	percent := 100 * gcHeadroom / float64(max(live, 1))
	return int(min(max(percent, minGCPercent), controllerGCPercent))
}

// scaleGCPercent adjusts GOGC to the live heap until ctx is done.
func scaleGCPercent(ctx context.Context, interval time.Duration) {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	current := 0
	wait.UntilWithContext(ctx, func(context.Context) {
		metrics.Read(live)
		if next := gcPercentFor(live[0].Value.Uint64()); next != current { // Setting it stops the world.
			debug.SetGCPercent(next)
			current = next
		}
	}, interval)
}
