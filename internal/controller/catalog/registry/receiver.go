package registry

import (
	"bytes"
	"crypto/subtle"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"

	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlevent "sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/core/catalog/notification"
)

// A receiver accepts the webhook notifications of registries. It only queues them: the
// controller asks the registry what really changed.
type receiver struct {
	client   client.Reader
	options  options.Options
	states   *states
	notified chan<- ctrlevent.GenericEvent
}

// A reply is an HTTP status and its explanation.
type reply struct {
	code    int
	message string
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	result := r.receive(request)
	webhookRequests.WithLabelValues(strconv.Itoa(result.code)).Inc()
	if result.code == http.StatusAccepted {
		w.WriteHeader(result.code)
		return
	}
	http.Error(w, result.message, result.code)
}

// receive offers the request to every Registry with its path, so that one namespace
// cannot take another's notifications. It succeeds if one of them accepts it.
func (r *receiver) receive(request *http.Request) reply {
	var list v1alpha1.RegistryList
	if err := r.client.List(request.Context(), &list, client.UnsafeDisableDeepCopy); err != nil {
		return reply{http.StatusServiceUnavailable, "cannot list Registries"}
	}
	body := sync.OnceValues(func() ([]byte, error) { return io.ReadAll(io.LimitReader(request.Body, notification.MaxBytes+1)) })
	result := reply{http.StatusNotFound, "no Registry has this spec.webhookPath"}
	for i := range list.Items {
		registry := &list.Items[i]
		if configured := registry.Spec.WebhookPath; configured == "" || strings.Trim(configured, "/") != strings.Trim(request.PathValue("path"), "/") {
			continue
		}
		own := r.deliver(request, registry, body)
		if result.code != http.StatusAccepted {
			result = own
		}
	}
	return result
}

func (r *receiver) deliver(request *http.Request, registry *v1alpha1.Registry, body func() ([]byte, error)) reply {
	token, err := r.options.Registries.WebhookToken(request.Context(), registry)
	if err != nil {
		return reply{http.StatusServiceUnavailable, "the Registry's Secret cannot be read or has an empty webhookToken"}
	}
	if token != "" && !hasToken(request, token) {
		return reply{http.StatusUnauthorized, "send the webhookToken of the Registry's Secret as a bearer token"}
	}
	events, err := parseEvents(request, registry, body)
	switch {
	case errors.Is(err, notification.ErrTooLarge):
		return reply{http.StatusRequestEntityTooLarge, err.Error()}
	case err != nil:
		return reply{http.StatusBadRequest, fmt.Sprintf("not a notification of spec.flavor %s: %v", registry.Spec.Flavor, err)}
	case len(events) == 0:
		return reply{code: http.StatusAccepted}
	case !r.states.of(registry).queue.add(r.options.Clock.Now(), events...):
		return reply{http.StatusTooManyRequests, fmt.Sprintf("the limit of %d queued events is reached; retry later", maxQueuedEvents)}
	}
	select {
	case r.notified <- ctrlevent.GenericEvent{Object: registry}:
		return reply{code: http.StatusAccepted}
	case <-request.Context().Done():
		return reply{http.StatusServiceUnavailable, "the request was canceled"}
	}
}

// hasToken also accepts the token as a basic password, for senders that cannot set headers.
func hasToken(request *http.Request, token string) bool {
	_, sent, _ := request.BasicAuth()
	if scheme, value, _ := strings.Cut(request.Header.Get("Authorization"), " "); strings.EqualFold(scheme, "Bearer") {
		sent = value
	}
	return subtle.ConstantTimeCompare([]byte(sent), []byte(token)) == 1
}

func parseEvents(request *http.Request, registry *v1alpha1.Registry, body func() ([]byte, error)) ([]notification.Event, error) {
	data, err := body()
	if err != nil {
		return nil, err
	}
	return notification.Parse(notification.Flavor(registry.Spec.Flavor), request.Header.Get("Ce-Type"), bytes.NewReader(data))
}
