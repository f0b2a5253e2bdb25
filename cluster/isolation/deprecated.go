package isolation

import "os/exec"

// Hall is an alias of Forwarder.
//
// Deprecated: Use Forwarder.
type Hall = Forwarder

// WithDoors calls WithForwardedPorts.
//
// Deprecated: Use WithForwardedPorts.
func WithDoors(cmd *exec.Cmd, names ...string) error {
	return WithForwardedPorts(cmd, names...)
}

// EnterHall calls NewForwarder.
//
// Deprecated: Use NewForwarder.
func EnterHall() (*Forwarder, error) {
	return NewForwarder()
}

// Lead calls Forward.
//
// Deprecated: Use Forward.
func (f *Forwarder) Lead(name, address string) string {
	return f.Forward(name, address)
}
