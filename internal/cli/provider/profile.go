package provider

import (
	"errors"
	"fmt"
	"os"
	"runtime/pprof"
)

// withCPUProfile calls do and, unless file is empty, writes a CPU profile of it.
func withCPUProfile(file string, do func() error) error {
	if file == "" {
		return do()
	}
	out, err := os.Create(file) //nolint:gosec // The administrator chooses the path.
	if err != nil {
		return &settingError{fmt.Errorf("--cpu-profile must be a writable file: %w", err)}
	}
	if err := pprof.StartCPUProfile(out); err != nil {
		return errors.Join(fmt.Errorf("cannot start the CPU profile: %w", err), out.Close())
	}
	err = do()
	pprof.StopCPUProfile()
	return errors.Join(err, out.Close())
}
