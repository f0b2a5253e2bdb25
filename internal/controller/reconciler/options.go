package reconciler

import (
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/controller"
)

// FieldManager is the field manager of all controller writes.
const FieldManager = "finops-controller"

// Options are common to all controllers. Each Setup function takes the settings
// specific to its kind separately.
type Options struct {
	Logger logging.Logger

	// Clock is the billing clock. Tests shift it with --clock-offset.
	Clock clock.PassiveClock

	// Poll is the resync interval of an up-to-date object.
	Poll time.Duration

	// MaxConcurrentReconciles is per kind.
	MaxConcurrentReconciles int

	// Limiter limits the combined reconcile rate of all kinds.
	Limiter ratelimiter.RateLimiter
}

// ForControllerRuntime returns the options of one kind's controller.
func (o Options) ForControllerRuntime() controller.Options {
	recoverPanic := true
	return controller.Options{
		MaxConcurrentReconciles: o.MaxConcurrentReconciles,
		RateLimiter:             ratelimiter.NewController(),
		RecoverPanic:            &recoverPanic,
		NewQueue:                newQueue,
	}
}

// Recorder returns the event recorder for the named controller. It drops
// warnings caused by shutdown.
func Recorder(mgr ctrl.Manager, name string) event.Recorder {
	return withoutCancellations(event.NewAPIRecorder(mgr.GetEventRecorderFor(name)))
}
