package installed

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

const module = "github.com/provider-finops/provider-finops"

func checkout(t *testing.T) string {
	t.Helper()
	root, err := toolbox.ProjectRoot(".")
	if err != nil {
		t.Fatal(err)
	}
	return root
}

// A shell runs commands in a directory, with additional environment variables.
type shell struct {
	dir string
	env []string
}

func (s shell) command(t *testing.T, program string, args ...string) *exec.Cmd {
	cmd := process.Command(t.Context(), program, args...)
	cmd.Dir = s.dir
	cmd.Env = append(cmd.Environ(), s.env...)
	return cmd
}

// run returns the command's output, and fails the test if the command fails.
func (s shell) run(t *testing.T, program string, args ...string) string {
	t.Helper()
	out, err := s.command(t, program, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %q: %v\n%s", program, args, err, out)
	}
	return strings.TrimSpace(string(out))
}

// buildRelease returns a directory with the binaries of a release archive.
func buildRelease(t *testing.T) string {
	t.Helper()
	bin, sh := t.TempDir(), shell{dir: checkout(t)}
	sh.run(t, "go", "build", "-ldflags=-s -w", "-o", bin, "./cmd/provider-finops", "./cmd/kubectl-finops", "./cmd/solarctl")
	sh.run(t, "go", "build", "-C", "cluster", "-ldflags=-s -w", "-o", bin, "./cmd/harness")
	return bin
}

// goInstall commits the working tree to a temporary Git repository, installs the
// harness and the provider from its tags and returns their directory.
func goInstall(t *testing.T) string {
	t.Helper()
	const version = "v0.0.1"
	bin, repository := t.TempDir(), t.TempDir()
	git := shell{dir: checkout(t), env: []string{"GIT_DIR=" + repository, "GIT_CONFIG_GLOBAL=" + os.DevNull}}
	git.run(t, "git", "init", "--bare")
	git.run(t, "git", "--work-tree=.", "add", "--all")
	git.run(t, "git", "--work-tree=.", "-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "--message=Release")
	git.run(t, "git", "tag", version)
	git.run(t, "git", "tag", "cluster/"+version)

	sh := shell{dir: t.TempDir()}
	sh.env = []string{
		"GOBIN=" + bin, "GONOPROXY=" + module, "GOSUMDB=off", "GIT_ALLOW_PROTOCOL=file",
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url.file://" + repository + ".insteadOf", "GIT_CONFIG_VALUE_0=https://" + module,
		// The made-up version must stay out of the real module cache, which only
		// serves the dependencies.
		"GOMODCACHE=" + t.TempDir(),
		"GOPROXY=file://" + sh.run(t, "go", "env", "GOMODCACHE") + "/cache/download," + sh.run(t, "go", "env", "GOPROXY"),
	}
	for _, program := range []string{"/cluster/cmd/harness", "/cmd/provider-finops"} {
		sh.run(t, "go", "install", "-modcacherw", "-ldflags=-s -w", module+program+"@"+version)
	}
	return bin
}
