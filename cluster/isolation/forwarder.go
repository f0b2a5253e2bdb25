package isolation

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/relay"
)

// portsVariable passes the port names to the child, in file descriptor order.
const portsVariable = "FINOPS_TEST_FORWARDED_PORTS"

// firstFile is the descriptor of the first entry of exec.Cmd.ExtraFiles.
const firstFile = 3

// listenOnHost opens one listener per name. A socket stays in the network
// namespace in which it was created, so the child can accept host connections on
// it.
func listenOnHost(names []string) (files []*os.File, err error) {
	for _, name := range names {
		listener, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
		if err != nil {
			return files, fmt.Errorf("cannot listen for forwarded port %q: %w", name, err)
		}
		file, err := listener.File()
		_ = listener.Close() // The file is a copy.
		if err != nil {
			return files, fmt.Errorf("cannot pass forwarded port %q to the child: %w", name, err)
		}
		files = append(files, file)
	}
	return files, nil
}

// WithForwardedPorts passes one host loopback listener per name to a command
// created by Command. The child serves them with a Forwarder.
func WithForwardedPorts(cmd *exec.Cmd, names ...string) error {
	files, err := listenOnHost(names)
	cmd.ExtraFiles = files
	cmd.Env = append(cmd.Env, portsVariable+"="+strings.Join(names, ","))
	return err
}

// A Forwarder relays connections from host ports into the network namespace.
type Forwarder struct {
	listeners map[string]net.Listener
	relays    []*relay.Relay
}

// NewForwarder takes over the listeners passed by WithForwardedPorts. Call it in the child.
func NewForwarder() (*Forwarder, error) {
	f := &Forwarder{listeners: map[string]net.Listener{}}
	for i, name := range strings.Split(os.Getenv(portsVariable), ",") {
		file := os.NewFile(uintptr(firstFile+i), name)
		listener, err := net.FileListener(file)
		if err != nil {
			return nil, fmt.Errorf("cannot open forwarded port %q: %w", name, err)
		}
		_ = file.Close() // The listener holds a close-on-exec duplicate.
		f.listeners[name] = listener
	}
	return f, nil
}

// Forward relays the named port to address and returns the port's host address.
func (f *Forwarder) Forward(name, address string) string {
	r := relay.Serve(f.listeners[name], address)
	f.relays = append(f.relays, r)
	return r.Address
}

// Close closes all listeners and connections.
func (f *Forwarder) Close() {
	for _, l := range f.listeners {
		_ = l.Close() // A relay may have closed it.
	}
	for _, r := range f.relays {
		r.Stop()
	}
}
