package reconciler

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/record"
	ctrl "sigs.k8s.io/controller-runtime"
)

type recorderManager struct {
	ctrl.Manager

	recorder record.EventRecorder
}

func (m recorderManager) GetEventRecorderFor(string) record.EventRecorder { return m.recorder }

func TestRecorderDropsShutdownWarnings(t *testing.T) {
	cases := map[string]struct {
		event event.Event
		want  int
	}{
		"Canceled": {event.Warning("Failed", fmt.Errorf("cannot list: %w", context.Canceled)), 0},
		"Timeout":  {event.Warning("Failed", fmt.Errorf("cannot list: %w", context.DeadlineExceeded)), 1},
		"UserText": {event.Warning("Failed", errors.New(`invalid period "context canceled"`)), 1},
		"Normal":   {event.Normal("Activated", "activated"), 1},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			sink := record.NewFakeRecorder(1)
			Recorder(recorderManager{recorder: sink}, "test").WithAnnotations("key", "value").Event(&corev1.ConfigMap{}, tc.event)
			if got := len(sink.Events); got != tc.want {
				t.Errorf("recorded %d events, want %d", got, tc.want)
			}
		})
	}
}
