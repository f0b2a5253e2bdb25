// Package control is the loopback HTTP API of a running harness. Test steps and
// attached shells use it to set the simulated time, run CostJobs and reconfigure
// the controller.
package control

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/provider-finops/provider-finops/cluster/product"
)

// States accepted by SwitchFunction.
const (
	FunctionUp   = "up"
	FunctionDown = "down"
)

// Variable is the environment variable that holds the server's URL.
const Variable = "FINOPS_TEST_CONTROL"

// A Product is the provider installation that a Server controls.
type Product interface {
	Now() time.Time
	MoveTo(ctx context.Context, at time.Time) error
	Configure(ctx context.Context, settings []string) error
	RunCostJob(ctx context.Context, namespace, name string, hour time.Time) (product.Usage, error)
	NextHour(ctx context.Context) (time.Time, []string, error)
}

// Functions is optionally implemented by a Product that runs composition functions.
type Functions interface {
	Switch(name string, on bool) error
}

// Pods is optionally implemented by a Product that can run a Job's pod on demand.
type Pods interface {
	RunJob(ctx context.Context, namespace, name string) (product.Usage, error)
}

// A Server handles control requests one at a time, so that the clock never changes
// during a collector run.
type Server struct {
	URL string

	product Product
	server  *http.Server

	mu      sync.Mutex
	stopped bool
}

// Serve starts a server for the provider.
func Serve(p Product) (*Server, error) { return ServeContext(context.Background(), p) }

// ServeContext is like Serve, and derives the contexts of requests from ctx.
func ServeContext(ctx context.Context, p Product) (*Server, error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("cannot listen for commands: %w", err)
	}
	s := &Server{URL: "http://" + listener.Addr().String(), product: p}
	s.server = &http.Server{
		Handler:           s.handler(),
		ReadHeaderTimeout: 10 * time.Second,
		BaseContext:       func(net.Listener) context.Context { return ctx },
	}
	go func() { _ = s.server.Serve(listener) }() // Clients report any failure to serve.
	return s, nil
}

// Stop cancels the request in flight and waits for its handler to return.
func (s *Server) Stop() {
	_ = s.server.Close()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stopped = true
}

// An action handles a request and returns the response body.
type action func(ctx context.Context, r *http.Request) (string, error)

func (s *Server) handler() http.Handler {
	mux := http.NewServeMux()
	for pattern, do := range map[string]action{
		"POST /clock-offset": s.clockOffset,
		"POST /time":         s.moveTime,
		"POST /controller":   s.configure,
		"POST /costjob":      s.runCostJob,
		"POST /job":          s.runJob,
		"POST /next-hour":    s.nextHour,
		"POST /function":     s.switchFunction,
	} {
		mux.Handle(pattern, s.handle(do))
	}
	return mux
}

func (s *Server) handle(do action) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.stopped {
			return // The connection is already closed.
		}
		if err := r.ParseForm(); err != nil { // The body must be drained for a disconnect to cancel the context.
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		text, err := do(r.Context(), r)
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		_, _ = fmt.Fprint(w, text)
	}
}

func (s *Server) moveTime(ctx context.Context, r *http.Request) (string, error) {
	to, err := ParseMove(r.FormValue("to"))
	if err != nil {
		return "", err
	}
	if err := s.product.MoveTo(ctx, to(s.product.Now())); err != nil {
		return "", err
	}
	return s.product.Now().Format(time.RFC3339), nil
}

func (s *Server) clockOffset(context.Context, *http.Request) (string, error) {
	return time.Until(s.product.Now()).Round(time.Millisecond).String(), nil
}

func (s *Server) configure(ctx context.Context, r *http.Request) (string, error) {
	return "", s.product.Configure(ctx, r.Form["setting"])
}

func (s *Server) runCostJob(ctx context.Context, r *http.Request) (string, error) {
	hour := s.product.Now().Truncate(time.Hour)
	if text := r.FormValue("hour"); text != "" {
		var err error
		if hour, err = time.Parse(time.RFC3339, text); err != nil {
			return "", fmt.Errorf("cannot run a CostJob: %w", err)
		}
	}
	_, err := s.product.RunCostJob(ctx, r.FormValue("namespace"), r.FormValue("name"), hour)
	return "", err
}

func (s *Server) runJob(ctx context.Context, r *http.Request) (string, error) {
	pods, ok := s.product.(Pods)
	if !ok {
		return "", errors.New("this cluster does not support running Jobs on demand")
	}
	_, err := pods.RunJob(ctx, r.FormValue("namespace"), r.FormValue("name"))
	return "", err
}

func (s *Server) nextHour(ctx context.Context, _ *http.Request) (string, error) {
	hour, ran, err := s.product.NextHour(ctx)
	if err != nil {
		return "", err
	}
	summary := "there is no CostJob to run"
	if len(ran) > 0 {
		summary = strings.Join(ran, ", ") + ": done"
	}
	return hour.Format(time.RFC3339) + "  " + summary, nil
}

func (s *Server) switchFunction(_ context.Context, r *http.Request) (string, error) {
	functions, ok := s.product.(Functions)
	if !ok {
		return "", errors.New("this cluster has no composition functions")
	}
	return "", functions.Switch(r.FormValue("name"), r.FormValue("state") == FunctionUp)
}

// ParseMove parses an RFC 3339 timestamp or a relative duration such as +90m. The
// returned function maps the current time to the new one.
func ParseMove(text string) (func(now time.Time) time.Time, error) {
	if by, err := time.ParseDuration(text); err == nil && strings.HasPrefix(text, "+") {
		return func(now time.Time) time.Time { return now.Add(by) }, nil
	}
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return nil, fmt.Errorf("cannot move time to %q: want a timestamp such as 2031-03-03T09:00:00Z or a duration such as +90m", text)
	}
	return func(time.Time) time.Time { return at }, nil
}
