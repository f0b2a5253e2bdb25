// Package relay is a TCP proxy. The listener may belong to a different network
// namespace than the target.
package relay

import (
	"io"
	"net"
	"sync"
)

// A Relay forwards connections until Stop is called.
type Relay struct {
	Address string // Listen address.

	listener net.Listener
	running  sync.WaitGroup
	mu       sync.Mutex
	open     map[net.Conn]struct{}
	closed   bool
}

// Serve forwards each accepted connection to address in the background.
func Serve(listener net.Listener, address string) *Relay {
	r := &Relay{Address: listener.Addr().String(), listener: listener, open: map[net.Conn]struct{}{}}
	r.running.Go(func() {
		for {
			connection, err := listener.Accept()
			if err != nil {
				return // Closed.
			}
			r.running.Go(func() { r.serve(connection, address) })
		}
	})
	return r
}

// Stop closes the listener and all connections.
func (r *Relay) Stop() {
	_ = r.listener.Close()
	r.mu.Lock()
	r.closed = true
	for connection := range r.open {
		_ = connection.Close()
	}
	r.mu.Unlock()
	r.running.Wait()
}

func (r *Relay) serve(outer net.Conn, address string) {
	defer r.track(outer)()
	inner, err := net.Dial("tcp", address)
	if err != nil {
		return // The client sees a closed connection.
	}
	defer r.track(inner)()
	var both sync.WaitGroup
	both.Go(func() { copyAndCloseWrite(inner, outer) })
	both.Go(func() { copyAndCloseWrite(outer, inner) })
	both.Wait()
}

// track registers c for Stop and returns a function that closes and unregisters it.
func (r *Relay) track(c net.Conn) func() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.open[c] = struct{}{}
	if r.closed {
		_ = c.Close()
	}
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.open, c)
		_ = c.Close()
	}
}

// copyAndCloseWrite copies until EOF and propagates the half-close.
func copyAndCloseWrite(to, from net.Conn) {
	_, _ = io.Copy(to, from)
	if half, ok := to.(*net.TCPConn); ok {
		_ = half.CloseWrite()
	}
}
