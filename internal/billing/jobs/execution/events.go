package execution

import (
	"context"
	"fmt"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// An Event is the content of a Kubernetes event.
type Event struct {
	Type    string
	Reason  string
	Message string
}

// Normal returns an event of type Normal.
func Normal(reason, message string) Event {
	return Event{Type: corev1.EventTypeNormal, Reason: reason, Message: message}
}

// Warning returns an event of type Warning.
func Warning(reason, message string) Event {
	return Event{Type: corev1.EventTypeWarning, Reason: reason, Message: message}
}

// Reference identifies an object of the finops API group in an event. The uid is
// required because kubectl describe selects events by it.
func Reference(kind string, key types.NamespacedName, uid types.UID) corev1.ObjectReference {
	return corev1.ObjectReference{
		APIVersion: v1alpha1.GroupVersion.String(), Kind: kind, Namespace: key.Namespace, Name: key.Name, UID: uid,
	}
}

// CostJobReference identifies a CostJob in an event.
func CostJobReference(j *v1alpha1.CostJob) corev1.ObjectReference {
	return Reference("CostJob", client.ObjectKeyFromObject(j), j.UID)
}

// An EventWriter creates events synchronously, because a collector exits before
// an event recorder would flush. It is safe for concurrent use.
type EventWriter struct {
	Client    client.Writer
	Clock     clock.PassiveClock
	Log       logr.Logger
	Component string        // The source of the events.
	Timeout   time.Duration // Per event.
}

// Emit creates an event and logs a failure. An event is never the only signal,
// so it does not fail the run.
func (w EventWriter) Emit(ctx context.Context, about corev1.ObjectReference, e Event) {
	if err := w.Create(ctx, about, e); err != nil {
		w.Log.Error(err, "cannot emit an event", "reason", e.Reason)
	}
}

// Create creates an event in the namespace of the object.
func (w EventWriter) Create(ctx context.Context, about corev1.ObjectReference, e Event) error {
	return w.CreateIn(ctx, about.Namespace, about, e)
}

// CreateIn creates an event in a namespace that need not be the object's.
func (w EventWriter) CreateIn(ctx context.Context, namespace string, about corev1.ObjectReference, e Event) error {
	ctx, cancel := context.WithTimeout(ctx, w.Timeout)
	defer cancel()

	at := metav1.NewTime(w.Clock.Now())
	event := &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Namespace: namespace, GenerateName: about.Name + "."},
		InvolvedObject: about,
		Type:           e.Type, Reason: e.Reason, Message: e.Message,
		Source:         corev1.EventSource{Component: w.Component},
		FirstTimestamp: at, LastTimestamp: at, Count: 1,
	}
	if namespace != about.Namespace {
		// The API server accepts another namespace only with the fields of events.k8s.io.
		event.EventTime = metav1.NewMicroTime(at.Time)
		event.Action = e.Reason
		event.ReportingController = w.Component
		event.ReportingInstance = w.Component
	}
	if err := w.Client.Create(ctx, event); err != nil {
		return fmt.Errorf("cannot create an event for %s %s/%s: %w", about.Kind, about.Namespace, about.Name, err)
	}
	return nil
}
