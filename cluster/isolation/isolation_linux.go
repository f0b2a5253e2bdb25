package isolation

import (
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// isolate makes a child start in a new network namespace. Without root, that
// takes a user namespace too. The user keeps its ID there, because PostgreSQL
// refuses to run as root, and gains only the capability to configure the network.
func isolate(child *syscall.SysProcAttr) error {
	child.Cloneflags = syscall.CLONE_NEWNET
	uid := os.Geteuid()
	gid := os.Getegid()
	if uid != 0 {
		child.Cloneflags |= syscall.CLONE_NEWUSER
		child.UidMappings = []syscall.SysProcIDMap{{ContainerID: uid, HostID: uid, Size: 1}}
		child.GidMappings = []syscall.SysProcIDMap{{ContainerID: gid, HostID: gid, Size: 1}}
		child.AmbientCaps = []uintptr{unix.CAP_NET_ADMIN}
	}
	return nil
}
