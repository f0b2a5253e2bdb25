package linux

import (
	"syscall"

	"golang.org/x/sys/unix"
)

// WithParentDeathSignal returns attributes for a child that receives signal when
// this process dies.
func WithParentDeathSignal(attributes syscall.SysProcAttr, signal syscall.Signal) *syscall.SysProcAttr {
	attributes.Pdeathsig = signal
	return &attributes
}

// SetParentDeathSignal makes this process receive signal when its parent dies.
func SetParentDeathSignal(signal syscall.Signal) error {
	return unix.Prctl(unix.PR_SET_PDEATHSIG, uintptr(signal), 0, 0, 0)
}

// MountTmpfs mounts an in-memory file system with the options of tmpfs(5).
func MountTmpfs(dir, options string) error {
	return unix.Mount("tmpfs", dir, "tmpfs", unix.MS_NOSUID|unix.MS_NODEV, options)
}

// Unmount detaches a mount even if it is in use.
func Unmount(dir string) error { return unix.Unmount(dir, unix.MNT_DETACH) }
