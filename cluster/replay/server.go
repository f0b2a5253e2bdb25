package replay

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"
)

const stopGrace = 2 * time.Second

// A Server serves a Handler over HTTP.
type Server struct {
	URL string // With the prefix, if there is one.

	server *http.Server
	failed chan error
}

// Serve listens on address, such as 127.0.0.1:0, and serves in the background.
func Serve(address string, h *Handler) (*Server, error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("cannot start the OpenCost replay server: %w", err)
	}
	s := &Server{
		URL:    "http://" + listener.Addr().String() + h.options.Prefix,
		server: &http.Server{Handler: h, ReadHeaderTimeout: 10 * time.Second},
		failed: make(chan error, 1),
	}
	go func() {
		if err := s.server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			s.failed <- fmt.Errorf("cannot serve OpenCost responses: %w", err)
		}
	}()
	return s, nil
}

// Failed receives an error if the server stops unexpectedly.
func (s *Server) Failed() <-chan error { return s.failed }

// Stop shuts down the server, with a short grace period for requests in flight.
func (s *Server) Stop() {
	ctx, cancel := context.WithTimeout(context.Background(), stopGrace)
	defer cancel()
	if err := s.server.Shutdown(ctx); err != nil {
		_ = s.server.Close() // The grace period expired.
	}
}
