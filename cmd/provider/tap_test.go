package main

import (
	"net"
	"sync"
	"testing"
)

// A faultProxy lies on the wires of a process, counts what it says, and strikes when it
// says the n-th thing. It can fall silent then: nothing gets through any more,
// and no wire is cut.
type faultProxy struct {
	at        int // None if it is zero.
	blackhole bool
	inject    func()

	mu       sync.Mutex
	requests int
	stopped  bool
	open     []net.Conn
	closed   bool
}

// listen lays a wire to an address, and returns where it begins. It lies until the
// test ends.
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
				return // The test is over.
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

// track remembers connections, so that they end with the test.
func (p *faultProxy) track(connections ...net.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.open = append(p.open, connections...)
	return !p.closed
}

// forward carries what one end says to the other, until either closes.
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

// shouldForward counts what the process says, strikes when its time has come, and tells
// whether it gets through.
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

// injected is whether it has come to that.
func (p *faultProxy) injected() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.stopped
}

// total is how much the process has said.
func (p *faultProxy) total() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.requests
}
