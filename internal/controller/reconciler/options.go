package reconciler

import (
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"k8s.io/apimachinery/pkg/runtime"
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

// warningRecorder drops the managed reconciler's Normal events. They would cost
// an API write for every stored row, and each controller emits more specific
// ones.
type warningRecorder struct{ event.Recorder }

// Event records e if it is a warning.
func (r warningRecorder) Event(o runtime.Object, e event.Event) {
	if e.Type == event.TypeWarning {
		r.Recorder.Event(o, e)
	}
}

// WithAnnotations implements event.Recorder.
func (r warningRecorder) WithAnnotations(keysAndValues ...string) event.Recorder {
	return warningRecorder{r.Recorder.WithAnnotations(keysAndValues...)}
}

// Recorder returns the event recorder for the named controller.
func Recorder(mgr ctrl.Manager, name string) event.Recorder {
	return event.NewAPIRecorder(mgr.GetEventRecorderFor(name))
}
