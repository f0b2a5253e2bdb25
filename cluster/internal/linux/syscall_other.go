//go:build !linux

package linux

import "syscall"

// WithParentDeathSignal returns attributes unchanged: only Linux can signal a
// child when its parent dies.
func WithParentDeathSignal(attributes syscall.SysProcAttr, _ syscall.Signal) *syscall.SysProcAttr {
	return &attributes
}

// SetParentDeathSignal returns ErrRequired.
func SetParentDeathSignal(syscall.Signal) error { return ErrRequired }

// MountTmpfs returns ErrRequired.
func MountTmpfs(_, _ string) error { return ErrRequired }

// Unmount returns ErrRequired.
func Unmount(string) error { return ErrRequired }
