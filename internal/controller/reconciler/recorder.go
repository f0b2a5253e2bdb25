package reconciler

import (
	"context"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/runtime"
)

// onlyWarnings drops the managed reconciler's Normal events. They would cost an
// API write for every stored row, and each controller emits more specific ones.
func onlyWarnings(r event.Recorder) event.Recorder {
	return filteredRecorder{next: r, keep: func(e event.Event) bool { return e.Type == event.TypeWarning }}
}

// withoutCancellations drops warnings about requests that a shutdown interrupted.
// It matches the message, because an event does not carry its error. Timeouts
// are still recorded.
func withoutCancellations(r event.Recorder) event.Recorder {
	return filteredRecorder{next: r, keep: func(e event.Event) bool {
		return e.Type != event.TypeWarning || !strings.HasSuffix(e.Message, context.Canceled.Error())
	}}
}

// filteredRecorder forwards the events that keep accepts. Unlike the filters of
// event.APIRecorder, it also applies after WithAnnotations.
type filteredRecorder struct {
	next event.Recorder
	keep func(event.Event) bool
}

// Event implements event.Recorder.
func (r filteredRecorder) Event(o runtime.Object, e event.Event) {
	if r.keep(e) {
		r.next.Event(o, e)
	}
}

// WithAnnotations implements event.Recorder.
func (r filteredRecorder) WithAnnotations(keysAndValues ...string) event.Recorder {
	return filteredRecorder{next: r.next.WithAnnotations(keysAndValues...), keep: r.keep}
}
