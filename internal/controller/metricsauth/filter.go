// Package metricsauth protects the metrics endpoint with controller-runtime's
// TokenReview and SubjectAccessReview filter.
package metricsauth

import (
	"bytes"
	"fmt"
	"net/http"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/metrics/filters"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

// Filter is filters.WithAuthenticationAndAuthorization, except that a failed
// authentication returns 401, as it does on the API server. The upstream filter
// returns 500 for an invalid or expired token.
func Filter(config *rest.Config, httpClient *http.Client) (metricsserver.Filter, error) {
	upstream, err := filters.WithAuthenticationAndAuthorization(config, httpClient)
	if err != nil {
		return nil, fmt.Errorf("cannot set up metrics authentication: %w", err)
	}
	return func(log logr.Logger, next http.Handler) (http.Handler, error) {
		protected, err := upstream(log, next)
		if err != nil {
			return nil, err
		}
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			protected.ServeHTTP(&statusRewriter{ResponseWriter: w}, r)
		}), nil
	}, nil
}

// statusRewriter delays a 500 status until the body shows whether it reports an
// authentication failure. The filter and promhttp always send a body with it.
type statusRewriter struct {
	http.ResponseWriter

	delayed bool
}

func (w *statusRewriter) WriteHeader(status int) {
	w.delayed = status == http.StatusInternalServerError
	if !w.delayed {
		w.ResponseWriter.WriteHeader(status)
	}
}

func (w *statusRewriter) Write(body []byte) (int, error) {
	if w.delayed {
		w.delayed = false
		status := http.StatusInternalServerError
		if bytes.HasPrefix(body, []byte("Authentication failed")) {
			status = http.StatusUnauthorized
		}
		w.ResponseWriter.WriteHeader(status)
	}
	return w.ResponseWriter.Write(body)
}
