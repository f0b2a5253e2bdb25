package isolation

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/relay"
)

// portsVariable tells the inside the names of the doors, in the order of their
// sockets.
const portsVariable = "FINOPS_TEST_DOORS"

// firstFile is the number that a child knows its first extra file by.
const firstFile = 3

// listenOnHost listens once for each name, outside. A socket belongs to the network
// it was made in, so a process inside that inherits one hears who connects
// outside.
func listenOnHost(names []string) (files []*os.File, err error) {
	for _, name := range names {
		listener, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
		if err != nil {
			return files, fmt.Errorf("cannot make door %q: %w", name, err)
		}
		file, err := listener.File()
		_ = listener.Close() // The file is a copy.
		if err != nil {
			return files, fmt.Errorf("cannot hand on door %q: %w", name, err)
		}
		files = append(files, file)
	}
	return files, nil
}

// WithForwardedPorts gives a command of Command doors: ports on the machine's own loopback
// interface that lead inside.
func WithForwardedPorts(cmd *exec.Cmd, names ...string) error {
	files, err := listenOnHost(names)
	cmd.ExtraFiles = files
	cmd.Env = append(cmd.Env, portsVariable+"="+strings.Join(names, ","))
	return err
}

// A Forwarder is the inside of the doors.
type Forwarder struct {
	listeners map[string]net.Listener
	relays    []*relay.Relay
}

// NewForwarder finds the doors, inside.
func NewForwarder() (*Forwarder, error) {
	f := &Forwarder{listeners: map[string]net.Listener{}}
	for i, name := range strings.Split(os.Getenv(portsVariable), ",") {
		file := os.NewFile(uintptr(firstFile+i), name)
		listener, err := net.FileListener(file)
		if err != nil {
			return nil, fmt.Errorf("cannot find door %q: %w", name, err)
		}
		_ = file.Close() // The listener has its own copy, which no child gets.
		f.listeners[name] = listener
	}
	return f, nil
}

// Forward lets whoever comes in by the door reach the address inside, and returns
// the door's own, outside.
func (f *Forwarder) Forward(name, address string) string {
	r := relay.Serve(f.listeners[name], address)
	f.relays = append(f.relays, r)
	return r.Address
}

// Close lets nobody in any more, and sees out whoever is there.
func (f *Forwarder) Close() {
	for _, l := range f.listeners {
		_ = l.Close() // A relay may have closed it.
	}
	for _, r := range f.relays {
		r.Stop()
	}
}
