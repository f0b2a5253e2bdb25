package namespaces

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// doVariable selects the action of the re-executed test binary. With the prefix
// "run ", the binary calls Run itself.
const doVariable = "FINOPS_TEST_REALM_DO"

func TestMain(m *testing.M) {
	Begin()
	switch do := os.Getenv(doVariable); {
	case Inside():
		os.Exit(inside(do))
	case strings.HasPrefix(do, "run "):
		_ = os.Setenv(doVariable, strings.TrimPrefix(do, "run "))
		ctx, cancel := process.Lifetime(context.Background(), nil)
		err := Run(ctx, nil, os.Stdout, os.Stderr)
		cancel()
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	default:
		os.Exit(m.Run())
	}
}

// inside runs an action in the new namespaces and returns the exit code.
func inside(do string) int {
	var err error
	switch do {
	case "describe":
		err = describeNamespaces()
	case "wait":
		err = wait()
	case "echo":
		err = echo()
	case "fail":
		return 7
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return 0
}

// describeNamespaces prints the visible interfaces, processes and files, and
// checks the isolation.
func describeNamespaces() error {
	links, err := net.Interfaces()
	if err != nil {
		return err
	}
	for _, l := range links {
		fmt.Println("link", l.Name)
	}
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return err
	}
	for _, e := range entries {
		if strings.Trim(e.Name(), "0123456789") == "" {
			fmt.Println("process", e.Name())
		}
	}
	for _, dir := range []string{"/var/lib/kubelet", "/var/lib/cni", "/var/log/pods", "/var/log/containers", "/run", "/dev/shm", os.TempDir()} {
		entries, err := os.ReadDir(dir)
		if err != nil {
			return err
		}
		fmt.Println("entries", dir, len(entries))
	}
	for name, value := range maskedSysctls {
		if err := os.WriteFile(filepath.Join("/proc/sys", name), []byte(value), 0o600); err != nil {
			return err
		}
	}
	if err := os.WriteFile("/proc/sys/vm/overcommit_memory", []byte("2"), 0o600); err != nil {
		return err
	}
	if _, err := os.Stat("/var/lib/dpkg/status"); err != nil {
		return fmt.Errorf("unmasked host files are not visible: %w", err)
	}
	if Group() == "/" {
		return errors.New("it has no cgroups")
	}
	for _, l := range links {
		if l.Flags&net.FlagUp != 0 && l.Flags&net.FlagLoopback == 0 {
			return fmt.Errorf("interface %s allows egress", l.Name)
		}
	}
	return nil
}

// wait starts a child that ignores signals, moves it to a pod-like cgroup and
// blocks until SIGTERM.
func wait() error {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	for _, hierarchy := range hierarchies() {
		if err := os.MkdirAll(filepath.Join(hierarchy, Group(), "pods", "one"), 0o755); err != nil {
			return err
		}
	}
	cmd := exec.Command("sh", "-c", "trap '' TERM INT HUP; while :; do sleep 1; done")
	if err := cmd.Start(); err != nil {
		return err
	}
	procs := filepath.Join(hierarchies()[0], Group(), "pods", "one", "cgroup.procs")
	if err := os.WriteFile(procs, fmt.Appendf(nil, "%d", cmd.Process.Pid), 0o600); err != nil {
		return err
	}
	fmt.Println("waiting")
	<-signals
	fmt.Println("terminated")
	return nil
}

// echo serves one connection from the host.
func echo() error {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	listener, err := net.Listen("tcp", "127.0.0.1:80")
	if err != nil {
		return err
	}
	exposed, err := Expose("127.0.0.1:80")
	if err != nil {
		return err
	}
	fmt.Println(exposed.Address)
	connection, err := listener.Accept()
	if err != nil {
		return err
	}
	if _, err := io.Copy(connection, connection); err != nil {
		return err
	}
	if err := connection.Close(); err != nil {
		return err
	}
	<-signals // Sent once the client has read the response.
	exposed.Stop()
	return nil
}
