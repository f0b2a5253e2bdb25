package provider

import (
	"net"
	"sync"
	"testing"
)

// A faultProxy is a TCP proxy that calls inject at the n-th request, counting each
// read from a client as one. With blackhole set, it then drops all traffic but keeps
// the connections open.
type faultProxy struct {
	at        int // The request that triggers inject; zero for none.
	blackhole bool
	inject    func()

	mu       sync.Mutex
	requests int
	stopped  bool
	open     []net.Conn
	closed   bool
}

// listen proxies to an address until the test ends, and returns the local address.
func (p *faultProxy) listen(t *testing.T, to string) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return // The listener was closed.
			}
			server, err := net.Dial("tcp", to)
			if err != nil || !p.track(client, server) {
				_ = client.Close()
				continue
			}
			wg.Go(func() { p.forward(server, client, true) })
			wg.Go(func() { p.forward(client, server, false) })
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		p.mu.Lock()
		p.closed = true
		for _, c := range p.open {
			_ = c.Close()
		}
		p.mu.Unlock()
		wg.Wait()
	})
	return listener.Addr().String()
}

// track registers connections for cleanup. It returns false if the proxy is closed.
func (p *faultProxy) track(connections ...net.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.open = append(p.open, connections...)
	return !p.closed
}

// forward copies data in one direction until either side closes.
func (p *faultProxy) forward(to, from net.Conn, counted bool) {
	defer func() { _ = to.Close() }()
	defer func() { _ = from.Close() }()
	buffer := make([]byte, 32<<10)
	for {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		if !p.shouldForward(counted) {
			continue
		}
		if _, err := to.Write(buffer[:n]); err != nil {
			return
		}
	}
}

// shouldForward counts a request, injects the fault when due, and reports whether to
// forward the data.
func (p *faultProxy) shouldForward(counted bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if counted {
		p.requests++
	}
	if p.at > 0 && p.requests >= p.at && !p.stopped {
		p.stopped = true
		p.inject()
	}
	return !p.stopped || !p.blackhole
}

// injected reports whether inject has been called.
func (p *faultProxy) injected() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.stopped
}

// total returns the number of requests so far.
func (p *faultProxy) total() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.requests
}
