package providertest

import (
	"net"
	"testing"
)

// FreeAddress returns an unused loopback address, for a server that cannot take a listener.
func FreeAddress(t testing.TB) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	return listener.Addr().String()
}
