package memtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// TestWatchSeparatesAnonymousMemory maps 64 MiB of anonymous memory and 64 MiB of
// a file. Only the first counts as anonymous; both are resident.
func TestWatchSeparatesAnonymousMemory(t *testing.T) {
	const size = 64 << 20
	file, err := os.Create(filepath.Join(t.TempDir(), "mapped"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = file.Close() })
	if err := file.Truncate(size); err != nil {
		t.Fatal(err)
	}

	stop := Watch(os.Getpid())
	for fd, flags := range map[int]int{-1: syscall.MAP_PRIVATE | syscall.MAP_ANON, int(file.Fd()): syscall.MAP_SHARED} {
		pages, err := syscall.Mmap(fd, 0, size, syscall.PROT_READ|syscall.PROT_WRITE, flags|syscall.MAP_POPULATE)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = syscall.Munmap(pages) })
	}
	got, err := stop()
	if err != nil || got.Anonymous < size || got.Anonymous >= 2*size || got.Resident < 2*size {
		t.Errorf("stop() = %v, %v, want one 64 MiB mapping in the anonymous peak and both in VmHWM", got, err)
	}
}

func TestWatchFailsWithoutSample(t *testing.T) {
	if got, err := Watch(-1)(); err == nil {
		t.Errorf("stop() = %v, want an error", got)
	}
}

func TestCombinedOutputReturnsExitError(t *testing.T) {
	output, _, err := CombinedOutput(exec.Command("sh", "-c", "echo out; echo err >&2; exit 3"))
	if string(output) != "out\nerr\n" || err == nil || !strings.Contains(err.Error(), "exit status 3") {
		t.Errorf("CombinedOutput() = %q, %v, want both streams and exit status 3", output, err)
	}
}
