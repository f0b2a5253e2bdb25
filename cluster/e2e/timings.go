package e2e

import (
	"errors"
	"fmt"
	"os"
	"time"
)

// timingsVariable names the file from which .ci/timed prints its summary.
const timingsVariable = "FINOPS_TEST_TIMINGS"

// recordTiming appends a test case's times to that file, if the variable is set.
func recordTiming(s testCase, wall, cpu time.Duration) error {
	path := os.Getenv(timingsVariable)
	if path == "" {
		return nil
	}
	file, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("cannot record the timing of %s: %w", s, err)
	}
	_, err = fmt.Fprintf(file, "kuttl\t%s\t%.2f\t%.2f\n", s, wall.Seconds(), cpu.Seconds())
	return errors.Join(err, file.Close())
}
