// Package memtest measures the peak memory of a process on Linux.
package memtest

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"
)

// sampleInterval is short enough for Go programs, whose runtime returns freed
// pages to the kernel only gradually.
const sampleInterval = 5 * time.Millisecond

// Peak is the peak memory of a process, in bytes.
type Peak struct {
	// Anonymous is the largest sample of RssAnon, which the kernel cannot
	// reclaim. Memory limits apply to this value.
	Anonymous int64

	// Resident is VmHWM. It includes file-backed pages such as the executable.
	Resident int64
}

// Max returns the larger value of each field.
func (p Peak) Max(other Peak) Peak {
	return Peak{Anonymous: max(p.Anonymous, other.Anonymous), Resident: max(p.Resident, other.Resident)}
}

// MiB returns the anonymous peak in mebibytes.
func (p Peak) MiB() float64 { return float64(p.Anonymous) / (1 << 20) }

// String formats the anonymous peak with VmHWM beside it.
func (p Peak) String() string {
	return fmt.Sprintf("%.1f MiB (VmHWM %.1f MiB)", p.MiB(), float64(p.Resident)/(1<<20))
}

// CombinedOutput is like [exec.Cmd.CombinedOutput] and also returns the peak
// memory of the process, excluding its children.
func CombinedOutput(cmd *exec.Cmd) ([]byte, Peak, error) {
	var output bytes.Buffer
	cmd.Stdout = &output
	cmd.Stderr = &output
	if err := cmd.Start(); err != nil {
		return nil, Peak{}, err
	}
	stop := Watch(cmd.Process.Pid)
	waitErr := cmd.Wait()
	peak, err := stop()
	if waitErr != nil {
		err = waitErr
	}
	return output.Bytes(), peak, err
}

// Watch samples a process until stop is called; the kernel keeps no high-water
// mark for anonymous memory. stop is idempotent. It returns an error if no
// sample was taken, so that a limit check cannot pass on a zero value.
func Watch(pid int) (stop func() (Peak, error)) {
	done := make(chan struct{})
	result := make(chan Peak)
	peak := sample(pid)
	go func() {
		ticker := time.NewTicker(sampleInterval)
		defer ticker.Stop()
		for {
			select {
			case <-ticker.C:
				peak = peak.Max(sample(pid))
			case <-done:
				result <- peak.Max(sample(pid))
				return
			}
		}
	}()
	return sync.OnceValues(func() (Peak, error) {
		close(done)
		if p := <-result; p.Anonymous > 0 {
			return p, nil
		}
		return Peak{}, fmt.Errorf("cannot read RssAnon of process %d", pid)
	})
}

// sample returns zero values for a process that has exited.
func sample(pid int) Peak {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return Peak{}
	}
	field := func(name string) int64 {
		var kib int64
		_, value, _ := strings.Cut(string(status), name)
		_, _ = fmt.Sscanf(value, "%d kB", &kib) // A zombie has no memory fields.
		return kib << 10
	}
	return Peak{Anonymous: field("RssAnon:"), Resident: field("VmHWM:")}
}
