package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// actAsHarness makes the re-executed test binary run main.
const actAsHarness = "FINOPS_TEST_ACT_AS_HARNESS"

func TestMain(m *testing.M) {
	if os.Getenv(actAsHarness) != "" {
		main()
		return
	}
	os.Exit(m.Run())
}

// harness returns a command that runs the harness with args.
func harness(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
	cmd.Env = append(os.Environ(), actAsHarness+"=yes", "TMPDIR="+sharedTempDir(t))
	return cmd
}

// sharedTempDir returns a world-readable directory. Under root, PostgreSQL runs as
// another user.
func sharedTempDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "finops-harness-test-") //nolint:usetesting // t.TempDir is not accessible to other users.
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	if err := os.Chmod(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestCommandLine(t *testing.T) {
	cases := map[string]struct {
		reason string
		args   []string
		code   int
		stdout string // Expected substring.
		stderr string
	}{
		"Nothing":        {reason: "Usage is printed if no command is given.", code: 2, stderr: "commands:"},
		"Help":           {reason: "--help prints the usage.", args: []string{"--help"}, stdout: "commands:"},
		"CommandHelp":    {reason: "Each command has its own help.", args: []string{replayCommand.name, "--help"}, stdout: "-clock-offset"},
		"UnknownCommand": {reason: "An unknown command points to --help.", args: []string{"dwon"}, code: 1, stderr: `unknown command "dwon"; see harness --help`},
		"UnknownFlag":    {reason: "An unknown flag points to --help.", args: []string{"postgres", "--fsink"}, code: 2, stderr: "harness postgres: flag provided but not defined: -fsink; see --help\n"},
		"Surplus":        {reason: "Unexpected arguments are rejected.", args: []string{"assets", "here"}, code: 1, stderr: "assets takes no arguments"},
		"BadInstant":     {reason: "Timestamps must be RFC 3339.", args: []string{replayCommand.name, "--anchor=today"}, code: 2, stderr: "want a timestamp such as"},
		"WithNothing":    {reason: "A program is required.", args: []string{withCommand.name}, code: 1, stderr: "no program given"},
		"ExitCode":       {reason: "The program's exit code is propagated.", args: []string{withCommand.name, "--", "sh", "-c", "echo ran; exit 7"}, code: 7, stdout: "ran"},
		"Signal":         {reason: "A fatal signal gives exit code 128 plus its number.", args: []string{withCommand.name, "--", "sh", "-c", "kill -9 $$"}, code: 137, stderr: "killed"},
		"NoProgram":      {reason: "The error names a missing program.", args: []string{withCommand.name, "--", "no-such-program"}, code: 1, stderr: `cannot run "no-such-program"`},
		"NoControlURL":   {reason: "Setting the time needs a running harness.", args: []string{"time", "2031-03-03T09:00:00Z"}, code: 1, stderr: "FINOPS_TEST_CONTROL is not set"},
		"NextHour":       {reason: "Advancing the hour needs a running harness.", args: []string{"next-hour"}, code: 1, stderr: "make demo KEEP=1"},
		"BadMove":        {reason: "The argument must be a timestamp or a duration.", args: []string{"time", "soon"}, code: 1, stderr: "want a timestamp such as 2031-03-03T09:00:00Z or a duration such as +90m"},
		"UnknownCase":    {reason: "An unknown name lists the available test cases.", args: []string{"e2e", "--suite", "bogus"}, code: 1, stderr: "\n  finops/first-bill\n"},
		"TestsFlag":      {reason: "--tests selects the directory.", args: []string{"e2e", "--tests=/no-such-dir"}, code: 1, stderr: "no test cases in /no-such-dir"},
		"FlagAlias":      {reason: "The deprecated flag still works.", args: []string{"e2e", "--stories=/no-such-dir"}, code: 1, stderr: "no test cases in /no-such-dir"},
		"CommandAlias":   {reason: "The deprecated command still works.", args: []string{"story", "-h"}, stdout: "usage: harness test-case "},
		"NodeAlias":      {reason: "The deprecated node command still works.", args: []string{"node-story", "-h"}, stdout: "usage: harness node-test-case "},
		"EmptyCommand":   {reason: "An empty name does not match an unset alias.", args: []string{""}, code: 1, stderr: "unknown command"},
		"AttachNowhere":  {reason: "The output must make eval fail.", args: []string{"attach", "no-such-cluster"}, code: 1, stdout: "false\n"},
		"NoPrometheus":   {reason: "The error says how to start one.", args: []string{"prometheus", "down"}, code: 1, stderr: "FINOPS_TEST_PROMETHEUS is not set; start one"},
		"BadHour":        {reason: "The name must include the namespace.", args: []string{"costjob", "charges-hourly"}, code: 1, stderr: "costjob needs a name"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			cmd := harness(t, tc.args...)
			var stdout, stderr bytes.Buffer
			cmd.Stdout, cmd.Stderr = &stdout, &stderr
			err := cmd.Run()
			var exit *exec.ExitError
			if err != nil && !errors.As(err, &exit) {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.code, cmd.ProcessState.ExitCode()); diff != "" {
				t.Errorf("%s\nexit code: -want, +got:\n%s", tc.reason, diff)
			}
			if !strings.Contains(stdout.String(), tc.stdout) || !strings.Contains(stderr.String(), tc.stderr) {
				t.Errorf("%s\nwant stdout with %q, got %q\nwant stderr with %q, got %q", tc.reason, tc.stdout, &stdout, tc.stderr, &stderr)
			}
		})
	}
}

// The program gets the variables of the requested components only.
func TestWithParts(t *testing.T) {
	cmd := harness(t, withCommand.name, "--replay", "--", "sh", "-c", `echo "$FINOPS_TEST_OPENCOST|$FINOPS_TEST_POSTGRES"`)
	cmd.Env = append(cmd.Env, "FINOPS_TEST_POSTGRES=")
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	if text := string(out); !strings.HasPrefix(text, "http://127.0.0.1:") || !strings.HasSuffix(text, "|\n") {
		t.Errorf("got %q, want the replay server's URL and nothing else", text)
	}
}

// Series can be loaded without a cluster, and the provider's variable names the same server.
func TestWithPrometheus(t *testing.T) {
	const script = `printf 'from -1h\ncalls 7x120\n' | "$0" prometheus load - && "$0" get "$PROMETHEUS_URL/api/v1/query?query=calls"`
	cmd := harness(t, withCommand.name, "--prometheus", "--", "sh", "-c", script, harness(t).Path)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(out), `,"7"]`) {
		t.Errorf("got %q, want the value 7", out)
	}
}

// The server stops when stdin closes, on a signal, or when the harness is killed.
func TestPostgresLifetime(t *testing.T) {
	cases := map[string]struct {
		reason string
		end    func(cmd *exec.Cmd, stdin io.Closer) error
		code   int
		tidy   bool
	}{
		"Stdin": {
			reason: "Closing stdin stops the server and removes its data.",
			end:    func(_ *exec.Cmd, stdin io.Closer) error { return stdin.Close() },
			tidy:   true,
		},
		"Signal": {
			reason: "SIGTERM stops the server and removes its data.",
			end:    func(cmd *exec.Cmd, _ io.Closer) error { return cmd.Process.Signal(syscall.SIGTERM) },
			tidy:   true,
		},
		"Killed": {
			reason: "The parent-death signal stops the server, but its directory remains.",
			end:    func(cmd *exec.Cmd, _ io.Closer) error { return cmd.Process.Kill() },
			code:   -1,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cmd := harness(t, "postgres")
			stdin, err := cmd.StdinPipe()
			if err != nil {
				t.Fatal(err)
			}
			address := startServer(t, cmd)
			if err := tc.end(cmd, stdin); err != nil {
				t.Fatal(err)
			}
			var exit *exec.ExitError
			if err := cmd.Wait(); err != nil && !errors.As(err, &exit) {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.code, cmd.ProcessState.ExitCode()); diff != "" {
				t.Errorf("%s\nexit code: -want, +got:\n%s", tc.reason, diff)
			}
			waitClosed(t, address)
			left, err := filepath.Glob(filepath.Join(tempDirOf(cmd), "*"))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.tidy, len(left) == 0); diff != "" {
				t.Errorf("%s\nnothing left: -want, +got:\n%s%v", tc.reason, diff, left)
			}
		})
	}
}

// startServer starts the command and returns the address in the DSN that it prints.
func startServer(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stderr = os.Stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	line, err := bufio.NewReader(stdout).ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	dsn, err := url.Parse(strings.TrimSpace(line))
	if err != nil {
		t.Fatal(err)
	}
	connection, err := net.Dial("tcp", dsn.Host)
	if err != nil {
		t.Fatalf("cannot connect to the server: %v", err)
	}
	if err := connection.Close(); err != nil {
		t.Fatal(err)
	}
	return dsn.Host
}

func waitClosed(t *testing.T, address string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	err := process.WaitFor(ctx, "the server to end", func(context.Context) error {
		if connection, err := net.Dial("tcp", address); err == nil {
			return errors.Join(fmt.Errorf("%s still accepts connections", address), connection.Close())
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func tempDirOf(cmd *exec.Cmd) string {
	for _, variable := range cmd.Env {
		if dir, ok := strings.CutPrefix(variable, "TMPDIR="); ok && strings.Contains(dir, "finops-harness-test-") {
			return dir
		}
	}
	return ""
}
