package pgtest

import (
	"bufio"
	"encoding/binary"
	"io"
	"net"
	"net/url"
	"strings"
	"sync"
	"testing"
)

// A Proxy forwards connections to PostgreSQL. It can drop a connection so that a
// COMMIT succeeds but the client receives no acknowledgement.
type Proxy struct {
	// DSN connects through the proxy.
	DSN string

	server string

	mu     sync.Mutex
	dropAt int // The commit whose acknowledgement is dropped; zero for none.
	seen   int
}

// NewProxy starts a proxy for dsn, which must be a URL. It stops when the test
// ends.
func NewProxy(t testing.TB, dsn string) *Proxy {
	t.Helper()
	u, err := url.Parse(dsn)
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	p := &Proxy{server: u.Host}
	u.Host = listener.Addr().String()
	p.DSN = u.String()
	var open sync.WaitGroup
	open.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return // The listener was closed.
			}
			open.Go(func() { p.forward(client) })
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		open.Wait()
	})
	return p
}

// DropCommitAck drops the acknowledgement of the nth commit from now, counting
// from 1.
func (p *Proxy) DropCommitAck(n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.dropAt = n
	p.seen = 0
}

// Commits returns the number of commits since the last call of DropCommitAck.
func (p *Proxy) Commits() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.seen
}

func (p *Proxy) countCommit() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.seen++
	return p.seen == p.dropAt
}

// forward relays a connection until it is closed or dropped.
func (p *Proxy) forward(client net.Conn) {
	defer func() { _ = client.Close() }()
	server, err := net.Dial("tcp", p.server)
	if err != nil {
		return // The client sees a closed connection.
	}

	copied := make(chan struct{})
	go func() {
		defer close(copied)
		_, _ = io.Copy(client, server) // Any error ends the connection.
		_ = client.Close()
	}()
	defer func() { <-copied }()
	defer func() { _ = server.Close() }()

	in := bufio.NewReader(client)
	for first := true; ; first = false {
		message, err := readMessage(in, first)
		if err != nil {
			return
		}
		drop := !first && isCommit(message) && p.countCommit()
		if drop {
			_ = client.Close() // Close first, so that the response cannot reach the client.
			message = append(message, terminateMessage...)
		}
		if _, err := server.Write(message); err != nil {
			return
		}
		if drop {
			_, _ = io.Copy(io.Discard, server) // Wait for the server to commit and disconnect.
			return
		}
	}
}

// terminateMessage is the protocol's Terminate message.
var terminateMessage = []byte{'X', 0, 0, 0, 4}

// readMessage reads one client message: a type byte, a four-byte length that
// includes itself, and the body. The first message of a session has no type byte.
func readMessage(in *bufio.Reader, first bool) ([]byte, error) {
	head := 5
	if first {
		head = 4
	}
	start := make([]byte, head)
	if _, err := io.ReadFull(in, start); err != nil {
		return nil, err
	}
	message := make([]byte, head-4+int(binary.BigEndian.Uint32(start[head-4:])))
	copy(message, start)
	_, err := io.ReadFull(in, message[head:])
	return message, err
}

// isCommit reports whether message is a COMMIT in the simple query protocol.
func isCommit(message []byte) bool {
	return message[0] == 'Q' && strings.EqualFold(strings.TrimRight(string(message[5:]), "\x00; "), "commit")
}
