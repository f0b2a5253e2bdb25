package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	utilnet "k8s.io/apimachinery/pkg/util/net"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/billing/store"
)

// statusTimeout is the time to send a Status after a request's deadline.
const statusTimeout = 2 * time.Second

// warningCode marks the Warning headers that Kubernetes clients show.
const warningCode = 299

// An AdmitFunc decides on a valid request. It returns the scope to read and a function to
// call after the response, or an error, which the caller sees if it is from Errorf.
type AdmitFunc func(ctx context.Context, route Route) (scope store.Scope, done func(), err error)

// A Handler serves the resources under Prefix from PostgreSQL. If the request's context
// expires, it responds with 504, or aborts a response that has begun.
type Handler struct {
	Store   func(context.Context) (*store.Store, error)
	Cluster func() (client.Client, error) // Only impacts needs it.
	Now     func() time.Time

	// Admit may be nil, which lets every caller read everything.
	Admit AdmitFunc
	// LogError, if set, receives unexpected errors instead of the caller. Their text can
	// name database hosts and other tenants' objects.
	LogError func(r *http.Request, err error)
}

func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if deadline, ok := r.Context().Deadline(); ok {
		// A client that stops reading must not keep its transaction open.
		_ = http.NewResponseController(w).SetWriteDeadline(deadline.Add(statusTimeout))
	}
	setHeaders(w)
	tracked := &trackingWriter{ResponseWriter: w}
	err := h.serve(tracked, r)
	if err == nil {
		return
	}
	status := expectedStatus(err)
	if status == nil {
		status = failureStatus(r.Context(), err)
		if h.LogError == nil {
			status.ErrStatus.Message += ": " + err.Error()
		} else if !errors.Is(r.Context().Err(), context.Canceled) {
			h.LogError(r, err)
		}
	}
	if tracked.started {
		panic(http.ErrAbortHandler) // A CSV file that just ended would look complete.
	}
	WriteStatus(w, status)
}

func (h *Handler) serve(w http.ResponseWriter, r *http.Request) error {
	route, p, err := parseRoute(r)
	if err != nil {
		return err
	}
	p.now = h.Now().UTC()
	parse := parsers[route.Resource]
	if route.Account != "" {
		parse = accountParsers[route.Resource]
	}
	respond := parse(p)
	if err := p.err(); err != nil {
		return err
	}
	db := Database{Scope: route.Scope(), Account: route.Account, Cluster: h.Cluster, Now: p.now, Warn: func(warning string) {
		if header, err := utilnet.NewWarningHeader(warningCode, "-", warning); err == nil {
			w.Header().Add("Warning", header)
		}
	}}
	if h.Admit != nil {
		var done func()
		if db.Scope, done, err = h.Admit(r.Context(), route); err != nil {
			return err
		}
		defer done()
	}
	if db.Store, err = h.Store(r.Context()); err != nil {
		return fmt.Errorf("%w: %w", errNoStore, err)
	}
	return respond(r.Context(), db, w)
}

func setHeaders(w http.ResponseWriter) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
}

// A trackingWriter records whether it is too late to send an error.
type trackingWriter struct {
	http.ResponseWriter

	started bool
}

func (w *trackingWriter) Write(data []byte) (int, error) {
	w.started = true
	return w.ResponseWriter.Write(data)
}
