// Package linux wraps the Linux system calls that several harness packages use.
// Its fallbacks let the harness compile on macOS, where it only builds packages.
package linux

import "errors"

// ErrRequired is the error of an operation that other systems do not support.
var ErrRequired = errors.New("test clusters need Linux; use a Linux virtual machine or container")
