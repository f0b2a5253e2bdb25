package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// Killing the harness while pods run leaves only a directory on the host, which
// the next run removes.
func TestConformanceNodeKilled(t *testing.T) {
	if os.Geteuid() != 0 {
		out, err := harness(t, nodeCommand.name).CombinedOutput()
		if err == nil || !strings.Contains(string(out), namespaces.ErrNotRoot.Error()) {
			t.Errorf("got error %v and output %s, want ErrNotRoot", err, out)
		}
		return
	}
	before := hostState(t)
	killed := startNode(t)
	killed.kubectl(t, "run", "sleeper", "--image=finops.test/pause:1")
	killed.kubectl(t, "wait", "--for=condition=Ready", "pod/sleeper", "--timeout=240s")
	if err := killed.cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = killed.cmd.Wait() // It was killed.
	waitFor(t, "all processes to exit", func() error { return processesExited(killed.cmd.Process.Pid) })
	assertHostUnchanged(t, killed.cmd.Process.Pid, before)

	again := startNode(t)
	again.kubectl(t, "get", "node", "finops-node")
	if err := again.stdin.Close(); err != nil { // Triggers a graceful shutdown.
		t.Fatal(err)
	}
	if err := again.cmd.Wait(); err != nil {
		t.Errorf("graceful shutdown failed: %v", err)
	}
	assertHostUnchanged(t, again.cmd.Process.Pid, before)
	for _, run := range []*nodeRun{killed, again} {
		kubeconfig, _ := strings.CutPrefix(run.env[0], "KUBECONFIG=")
		if _, err := os.Stat(filepath.Dir(kubeconfig)); err == nil {
			t.Errorf("%s was not removed", filepath.Dir(kubeconfig))
		}
	}
}

// A nodeRun is a running "harness node" process.
type nodeRun struct {
	cmd   *exec.Cmd
	stdin io.WriteCloser
	env   []string // Printed variables.
}

func startNode(t *testing.T) *nodeRun {
	t.Helper()
	r := &nodeRun{cmd: harness(t, nodeCommand.name)}
	var err error
	if r.stdin, err = r.cmd.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	stdout, err := r.cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	r.cmd.Stderr = os.Stderr
	if err := r.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(stdout)
	for lines.Scan() {
		r.env = append(r.env, lines.Text())
		if strings.HasPrefix(lines.Text(), "POD_OPENCOST=") {
			return r // The last line of output.
		}
	}
	t.Fatalf("harness exited early with output %q", r.env)
	return nil
}

func (r *nodeRun) kubectl(t *testing.T, args ...string) {
	t.Helper()
	root, err := toolbox.ProjectRoot(".")
	if err != nil {
		t.Fatal(err)
	}
	tools, err := toolbox.Open(t.Context(), root, os.Stderr, toolbox.Envtest...)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), tools.Path("kubectl"), args...)
	cmd.Env = append(os.Environ(), r.env...)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("kubectl %q: %v\n%s", args, err, out)
	}
}

// assertHostUnchanged checks that the run left no cgroups or other host state.
func assertHostUnchanged(t *testing.T, pid int, before map[string][]string) {
	t.Helper()
	for _, pattern := range []string{"/sys/fs/cgroup/finops-%d-*", "/sys/fs/cgroup/*/finops-%d-*"} {
		left, err := filepath.Glob(fmt.Sprintf(pattern, pid))
		if err != nil || len(left) > 0 {
			t.Errorf("leftover cgroups %v, error %v", left, err)
		}
	}
	waitFor(t, "the host state to be restored", func() error {
		if diff := cmp.Diff(before, hostState(t)); diff != "" {
			return fmt.Errorf("-before, +after:\n%s", diff)
		}
		return nil
	})
}

// hostState lists the host resources that a node could leak or modify.
func hostState(t *testing.T) map[string][]string {
	t.Helper()
	seen := map[string][]string{}
	text, err := os.ReadFile("/proc/self/mounts")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		seen["mounts"] = append(seen["mounts"], strings.Fields(line)[1])
	}
	links, err := net.Interfaces()
	if err != nil {
		t.Fatal(err)
	}
	for _, link := range links {
		seen["links"] = append(seen["links"], link.Name)
	}
	for _, name := range []string{"kernel/panic", "kernel/panic_on_oops", "vm/overcommit_memory"} {
		text, err := os.ReadFile(filepath.Join("/proc/sys", name)) // A kubelet would set them.
		if err != nil {
			t.Fatal(err)
		}
		seen["settings"] = append(seen["settings"], name+" "+strings.TrimSpace(string(text)))
	}
	for _, pattern := range []string{"/var/lib/kubelet*", "/var/lib/cni*", "/var/log/pods*", "/var/log/containers*", "/run/netns*", "/run/containerd*", "/run/finops*"} {
		found, err := filepath.Glob(pattern)
		if err != nil {
			t.Fatal(err)
		}
		seen["files"] = append(seen["files"], found...)
	}
	return seen
}

// processesExited returns nil once no process has the run's cgroup in its environment.
func processesExited(pid int) error {
	mark := fmt.Sprintf("FINOPS_TEST_CGROUP=finops-%d-", pid)
	environments, err := filepath.Glob("/proc/[0-9]*/environ")
	for _, file := range environments {
		if text, err := os.ReadFile(file); err == nil && strings.Contains(string(text), mark) {
			return fmt.Errorf("%s is still running", filepath.Dir(file))
		}
	}
	return err
}

func waitFor(t *testing.T, what string, done func() error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	if err := process.WaitFor(ctx, what, func(context.Context) error { return done() }); err != nil {
		t.Fatal(err)
	}
}
