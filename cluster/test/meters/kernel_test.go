//go:build linux

package meters

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
)

const (
	readInterval = 200 * time.Millisecond

	// unreadSeconds bounds what a pod uses between the last reading and the removal of its cgroup.
	unreadSeconds = 0.01
)

// readKernel follows the CPU counter of each pod's cgroup, which disappears with
// the pod. The returned function stops and returns core-seconds by pod UID.
func readKernel(t *testing.T) (stop func() map[string]float64) {
	t.Helper()
	root, file, format, perSecond := "/sys/fs/cgroup/cpuacct", "cpuacct.usage", "%f", 1e9
	if _, err := os.Stat("/sys/fs/cgroup/cgroup.controllers"); err == nil {
		root, file, format, perSecond = "/sys/fs/cgroup", "cpu.stat", "usage_usec %f", 1e6
	}
	pattern := filepath.Join(root, namespaces.Group(), "kubepods", "burstable", "pod*", file)
	used := map[string]float64{}
	read := func() {
		paths, _ := filepath.Glob(pattern)
		for _, path := range paths {
			text, _ := os.ReadFile(path) // The pod may have ended.
			var count float64
			if _, err := fmt.Sscanf(string(text), format, &count); err == nil {
				used[strings.TrimPrefix(filepath.Base(filepath.Dir(path)), "pod")] = count / perSecond
			}
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for next := time.Tick(readInterval); ctx.Err() == nil; <-next {
			read()
		}
	}()
	return func() map[string]float64 {
		cancel()
		<-done
		read()
		return used
	}
}
