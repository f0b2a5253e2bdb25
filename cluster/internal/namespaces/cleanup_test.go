package namespaces

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// Run re-executes the test binary in new Linux namespaces, under its own PID 1.
// However Run's caller (the harness) ends, no process survives, and the cgroups
// are removed: by Run, by PID 1 if the caller is killed, or by Clean if both are.
func TestCleanupAfterExit(t *testing.T) {
	if !root(t) {
		return
	}
	cases := map[string]struct {
		reason string
		end    func(t *testing.T, harness int)
		output string
		next   bool // Whether Clean is needed.
	}{
		"Terminated": {
			reason: "SIGTERM is forwarded and Run cleans up.",
			end:    func(t *testing.T, harness int) { send(t, harness, syscall.SIGTERM) },
			output: "terminated\n",
		},
		"Killed": {
			reason: "PID 1 cleans up.",
			end:    func(t *testing.T, harness int) { send(t, harness, syscall.SIGKILL) },
		},
		"BothKilled": {
			reason: "The next run removes the cgroups.",
			end: func(t *testing.T, harness int) {
				first := onlyChild(t, harness)
				send(t, first, syscall.SIGSTOP) // Prevent it from cleaning up.
				send(t, harness, syscall.SIGKILL)
				send(t, first, syscall.SIGKILL)
			},
			next: true,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			cmd, output := startRun(t)
			pid := cmd.Process.Pid
			if err := Clean(t.Context()); err != nil {
				t.Fatal(err)
			}
			if len(groups(t, pid)) == 0 {
				t.Fatal("Clean() removed the cgroups of a live run")
			}
			tc.end(t, pid)
			rest, err := io.ReadAll(output) // Returns when all processes have exited.
			if err != nil {
				t.Fatal(err)
			}
			_ = cmd.Wait() // The outcome is checked below.
			if diff := cmp.Diff(tc.output, string(rest)); diff != "" {
				t.Errorf("%s\noutput: -want, +got:\n%s", tc.reason, diff)
			}
			waitUntilGone(t, pid)
			if tc.next {
				if err := Clean(t.Context()); err != nil {
					t.Fatal(err)
				}
			}
			assertNoCgroups(t, pid)
		})
	}
}

func send(t *testing.T, pid int, signal syscall.Signal) {
	t.Helper()
	if err := syscall.Kill(pid, signal); err != nil {
		t.Fatal(err)
	}
}

// onlyChild returns the PID of a process's single child.
func onlyChild(t *testing.T, pid int) int {
	t.Helper()
	var found []int
	files, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid))
	for _, file := range files {
		text, _ := os.ReadFile(file) // A thread may have ended.
		for field := range strings.FieldsSeq(string(text)) {
			child, failed := strconv.Atoi(field)
			err = errors.Join(err, failed)
			found = append(found, child)
		}
	}
	if err != nil || len(found) != 1 {
		t.Fatalf("process %d has children %v, want one; error %v", pid, found, err)
	}
	return found[0]
}

// startRun starts a process that calls Run, and waits until its workload is running.
func startRun(t *testing.T) (*exec.Cmd, *bufio.Reader) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0])
	cmd.Env = append(os.Environ(), doVariable+"=run wait")
	cmd.Stderr = os.Stderr
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	output := bufio.NewReader(stdout)
	if line, err := output.ReadString('\n'); err != nil || line != "waiting\n" {
		t.Fatalf("got %q and error %v, want it to wait", line, err)
	}
	return cmd, output
}

// waitUntilGone waits until no process has the run's cgroup in its environment.
func waitUntilGone(t *testing.T, pid int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	mark := fmt.Sprintf("%s=%s%d-", groupVariable, groupPrefix, pid)
	err := process.WaitFor(ctx, "all processes to exit", func(context.Context) error {
		var left []string
		environments, err := filepath.Glob("/proc/[0-9]*/environ")
		for _, file := range environments {
			if text, err := os.ReadFile(file); err == nil && strings.Contains(string(text), mark) {
				left = append(left, file)
			}
		}
		if len(left) > 0 {
			return fmt.Errorf("still running: %v", left)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// groups returns the cgroups owned by pid.
func groups(t *testing.T, pid int) []string {
	t.Helper()
	var found []string
	for _, hierarchy := range hierarchies() {
		dirs, err := filepath.Glob(filepath.Join(hierarchy, fmt.Sprintf("%s%d-*", groupPrefix, pid)))
		if err != nil {
			t.Fatal(err)
		}
		found = append(found, dirs...)
	}
	return found
}

func assertNoCgroups(t *testing.T, pid int) {
	t.Helper()
	if left := groups(t, pid); len(left) > 0 {
		t.Errorf("cgroups are left: %v", left)
	}
}
