package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/linux"
	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
	"github.com/provider-finops/provider-finops/cluster/process"
)

// stopTimeout bounds the wait for killed containers to exit.
const stopTimeout = time.Minute

// Stop kills the node and its pods and removes their mounts, cgroups, network
// interfaces and files. Another node can be started afterwards.
func (n *Node) Stop(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopTimeout)
	defer cancel()
	if n.kubelet != nil {
		n.kubelet.Stop(stopGrace) // Stop it first, or it would restart the containers.
	}
	var failed error
	if n.containerd != nil {
		failed = n.killContainers(ctx)
		n.containerd.Stop(stopGrace)
	}
	return errors.Join(failed, killOrphans(ctx), unmount(), os.RemoveAll(stateDir), namespaces.EmptyGroup(ctx), closeNetwork(ctx))
}

// killContainers force-deletes containerd's tasks until none is left.
func (n *Node) killContainers(ctx context.Context) error {
	return process.WaitFor(ctx, "the node's containers to end", func(ctx context.Context) error {
		out, err := n.ctr(ctx, "tasks", "list", "--quiet")
		if err != nil {
			return err
		}
		tasks := strings.Fields(out)
		if len(tasks) == 0 {
			return nil
		}
		for _, task := range tasks {
			_, _ = n.ctr(ctx, "tasks", "delete", "--force", task) // Failures are retried on the next poll.
		}
		return fmt.Errorf("%d tasks remain", len(tasks))
	}, n.containerd)
}

// killOrphans kills the processes reparented to PID 1. containerd daemonizes its
// shims, and a shim ignores a shutdown that races with another request.
func killOrphans(ctx context.Context) error {
	return process.WaitFor(ctx, "orphaned processes to exit", func(context.Context) error {
		text, err := os.ReadFile("/proc/1/task/1/children")
		if err != nil {
			return fmt.Errorf("cannot list the processes: %w", err)
		}
		var left []string
		for child := range strings.FieldsSeq(string(text)) {
			pid, err := strconv.Atoi(child)
			if err != nil {
				return fmt.Errorf("cannot read process id %q: %w", child, err)
			}
			if pid == os.Getpid() {
				continue
			}
			_ = syscall.Kill(pid, syscall.SIGKILL) // Fails only if the process has exited.
			name, _ := os.ReadFile(filepath.Join("/proc", child, "comm"))
			left = append(left, strings.TrimSpace(string(name))+" ("+child+")")
		}
		if len(left) > 0 {
			return fmt.Errorf("still running: %s", strings.Join(left, ", "))
		}
		return nil
	})
}

// unmount detaches the mounts under stateDir and the pods' network namespaces,
// deepest first.
func unmount() error {
	text, err := os.ReadFile("/proc/self/mounts")
	if err != nil {
		return fmt.Errorf("cannot list the mounts: %w", err)
	}
	var failed error
	for _, line := range slices.Backward(strings.Split(string(text), "\n")) {
		fields := strings.Fields(line)
		if len(fields) < 2 || !isNodeMount(fields[1]) {
			continue
		}
		if err := linux.Unmount(fields[1]); err != nil {
			failed = errors.Join(failed, fmt.Errorf("cannot unmount %q: %w", fields[1], err))
			continue
		}
		if strings.HasPrefix(fields[1], podNetworks) {
			failed = errors.Join(failed, os.Remove(fields[1]))
		}
	}
	return failed
}

// podNetworks is where containerd bind-mounts the pods' network namespaces.
const podNetworks = "/run/netns/"

func isNodeMount(mounted string) bool {
	return strings.HasPrefix(mounted, stateDir+"/") || strings.HasPrefix(mounted, podNetworks)
}
