package ci

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A machine is a directory of stand-in programs, which is the whole PATH of the
// commands that it runs.
type machine struct {
	t   *testing.T
	bin string
}

// newMachine has everything that the tests need, except the named programs. Its go and
// apt-get only log their arguments.
func newMachine(t *testing.T, uid string, without ...string) machine {
	m := machine{t: t, bin: t.TempDir()}
	for _, name := range []string{"bash", "sh", "readlink", "make", "getconf"} {
		path, err := exec.LookPath(name)
		check(t, err)
		check(t, os.Symlink(path, filepath.Join(m.bin, name)))
	}
	for name := range strings.FieldsSeq("git initdb psql chromium npm containerd ctr runc ip") {
		m.add(name, "")
	}
	m.add("id", "echo "+uid)
	m.add("node", "echo v20.1.0")
	m.add("postgres", "echo 'postgres (PostgreSQL) 14.2'")
	m.add("go", `echo "go $*" >>"$PATH/calls"`)
	m.add("apt-get", `echo "apt-get $*" >>"$PATH/calls"`)
	m.add("sudo", `exec "$@"`)
	for _, name := range without {
		check(t, os.Remove(filepath.Join(m.bin, name)))
	}
	return m
}

func (m machine) add(name, script string) {
	check(m.t, os.WriteFile(filepath.Join(m.bin, name), []byte("#!/bin/sh\n"+script+"\n"), 0o755))
}

// run runs a shell command in the repository's root.
func (m machine) run(command string) (string, error) {
	cmd := exec.CommandContext(m.t.Context(), "sh", "-c", command)
	cmd.Dir = root(m.t)
	cmd.Env = []string{"PATH=" + m.bin}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// calls returns the log of go and apt-get. The CNI plugins are left out, because the
// script looks for them in the host's directories.
func (m machine) calls() string {
	text, _ := os.ReadFile(filepath.Join(m.bin, "calls")) // The first call creates it.
	return strings.ReplaceAll(string(text), " containernetworking-plugins", "")
}

// root returns the repository's root, and makes the test cache track the scripts.
func root(t *testing.T) string {
	dir, err := filepath.Abs("../..")
	check(t, err)
	for _, name := range []string{"Makefile", ".ci/setup", ".ci/timed"} {
		_, err := os.Stat(filepath.Join(dir, name))
		check(t, err)
	}
	return dir
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

const aptInstall = "apt-get update -qq\napt-get install -qq --no-install-recommends "

// Without root, make test stops before it runs go, and prints one command that installs
// all missing packages. Those of the node tests are not among them.
func TestMakeTestNamesOneCommand(t *testing.T) {
	m := newMachine(t, "1000", "chromium", "node", "npm", "runc")
	out, err := m.run("make -j4 test")
	if err == nil || m.calls() != "" {
		t.Fatalf("got error %v and calls %q, want a failure without calls:\n%s", err, m.calls(), out)
	}
	if strings.Count(out, "sudo ") != 1 {
		t.Fatalf("want one sudo command in:\n%s", out)
	}
	_, command, _ := strings.Cut(out, "sudo ")
	command, _, _ = strings.Cut(command, "\n")
	_, err = m.run("sudo " + command)
	check(t, err)
	if diff := cmp.Diff(aptInstall+"chromium fonts-dejavu-core nodejs npm\n", m.calls()); diff != "" {
		t.Errorf("calls: -want, +got:\n%s", diff)
	}
}

func TestSetup(t *testing.T) {
	cases := map[string]struct {
		reason   string
		uid      string
		without  []string
		programs map[string]string
		env      string
		calls    string
		failure  string
	}{
		"Complete": {reason: "Nothing is installed again.", uid: "1000"},
		"Root": {
			reason: "Root gets the browser and the node's runtime in one installation.", uid: "0", without: []string{"chromium", "ctr", "runc"},
			calls: aptInstall + "chromium fonts-dejavu-core containerd runc\n",
		},
		"OwnBrowser":   {reason: "CHROMIUM replaces the package.", uid: "1000", without: []string{"chromium"}, programs: map[string]string{"chrome": ""}, env: "CHROMIUM=chrome"},
		"WrongBrowser": {reason: "No package corrects CHROMIUM.", uid: "0", env: "CHROMIUM=chrome", failure: "CHROMIUM=chrome is not a program"},
		"OldNode": {
			reason: "An old Node.js would only fail after the Go tests are built.", uid: "0", programs: map[string]string{"node": "echo v18.20.4"},
			failure: "Node.js v18.20.4 is too old",
		},
		"FailedInstallation": {
			reason: "The tests do not start without their packages.", uid: "0", without: []string{"chromium"},
			programs: map[string]string{"apt-get": "echo no network >&2; exit 100"}, failure: "no network",
		},
		"OtherDistribution": {
			reason: "Without apt-get, the harness cannot unpack its servers either.", uid: "1000", without: []string{"apt-get", "npm"},
			failure: "Debian packages: npm prometheus docker-registry libsolv-tools",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			m := newMachine(t, tc.uid, tc.without...)
			for program, script := range tc.programs {
				m.add(program, script)
			}
			out, err := m.run(tc.env + " .ci/setup")
			if (err != nil) != (tc.failure != "") || !strings.Contains(out, tc.failure) {
				t.Errorf("%s\ngot error %v, want failure %q:\n%s", tc.reason, err, tc.failure, out)
			}
			if diff := cmp.Diff(tc.calls, m.calls()); diff != "" {
				t.Errorf("%s\ncalls: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
