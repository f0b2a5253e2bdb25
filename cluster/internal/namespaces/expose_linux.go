package namespaces

import (
	"errors"
	"fmt"
	"net"
	"os"
	"runtime"

	"golang.org/x/sys/unix"

	"github.com/provider-finops/provider-finops/cluster/relay"
)

// Expose forwards a port on the host's loopback interface to a TCP address in the
// isolated network namespace, until the relay is stopped.
func Expose(inside string) (*relay.Relay, error) {
	listener, err := listenOutside("127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("cannot expose %q: %w", inside, err)
	}
	return relay.Serve(listener, inside), nil
}

// listenOutside creates a listener in the host's network namespace. The socket
// stays there after the thread switches back.
func listenOutside(address string) (net.Listener, error) {
	type result struct {
		listener net.Listener
		err      error
	}
	made := make(chan result, 1)
	go func() {
		runtime.LockOSThread() // If switching back fails, the thread stays locked and is discarded.
		own, err := os.Open("/proc/thread-self/ns/net")
		if err != nil {
			made <- result{nil, err}
			return
		}
		defer func() { _ = own.Close() }()
		if err := unix.Setns(hostNetworkFD, unix.CLONE_NEWNET); err != nil {
			made <- result{nil, err}
			return
		}
		listener, err := net.Listen("tcp4", address)
		if back := unix.Setns(int(own.Fd()), unix.CLONE_NEWNET); back != nil {
			err = errors.Join(err, back)
		} else {
			runtime.UnlockOSThread()
		}
		made <- result{listener, err}
	}()
	r := <-made
	return r.listener, r.err
}
