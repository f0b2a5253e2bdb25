package process

import (
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
)

// A port range below the kernel's ephemeral range.
const (
	firstPort = 20000
	portCount = 12000
)

// NonEphemeralPort returns a free loopback port for a server that restarts. Unlike
// a port from FreePorts, it is never assigned to an outgoing connection in
// between.
func NonEphemeralPort() (int, error) {
	for range portCount {
		port := firstPort + rand.IntN(portCount)
		l, err := net.Listen("tcp4", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
		if err != nil {
			continue
		}
		if err := l.Close(); err != nil {
			return 0, fmt.Errorf("cannot release port %d: %w", port, err)
		}
		return port, nil
	}
	return 0, fmt.Errorf("cannot find a free loopback port from %d to %d", firstPort, firstPort+portCount-1)
}

// FreePorts returns n distinct free loopback ports. Another process may take one
// first, so callers must retry if binding fails.
func FreePorts(n int) ([]int, error) {
	ports := make([]int, 0, n)
	for range n {
		l, err := net.Listen("tcp4", "127.0.0.1:0")
		if err != nil {
			return nil, fmt.Errorf("cannot find a free loopback port: %w", err)
		}
		defer func() { _ = l.Close() }() // Keep all open so that the ports are distinct.
		_, port, err := net.SplitHostPort(l.Addr().String())
		if err != nil {
			return nil, fmt.Errorf("cannot read a loopback address: %w", err)
		}
		number, err := strconv.Atoi(port)
		if err != nil {
			return nil, fmt.Errorf("cannot read a loopback port: %w", err)
		}
		ports = append(ports, number)
	}
	return ports, nil
}
