package apitest

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// Kubectl returns a function that runs kubectl as an administrator of the shared
// server and returns its stdout.
func Kubectl(t testing.TB) func(stdin string, args ...string) (string, error) {
	t.Helper()
	file := Kubeconfig(t, "kubectl")
	configDir := filepath.Dir(file)
	dir, err := assets()
	if err != nil {
		t.Fatal(err)
	}
	return func(stdin string, args ...string) (string, error) {
		trackManifests(args)
		var out, stderr bytes.Buffer
		cmd := exec.Command(filepath.Join(dir, "kubectl"), args...)
		cmd.Env = append(os.Environ(), "KUBECONFIG="+file, "KUBECACHEDIR="+filepath.Join(configDir, "cache"))
		cmd.Stdin = strings.NewReader(stdin)
		cmd.Stdout = &out
		cmd.Stderr = &stderr
		if err := cmd.Run(); err != nil {
			return out.String(), fmt.Errorf("cannot run kubectl %s: %w\n%s", strings.Join(args, " "), err, &stderr)
		}
		return out.String(), nil
	}
}

// trackManifests visits the files and directories that kubectl is given with -f or -k,
// because the test cache tracks only the files that this process looks at.
func trackManifests(args []string) {
	for i := 1; i < len(args); i++ {
		if args[i-1] == "-f" || args[i-1] == "-k" {
			_ = filepath.WalkDir(args[i], func(string, fs.DirEntry, error) error { return nil }) // The function returns no error.
		}
	}
}

// Kubeconfig writes a kubeconfig for an administrator with the given name and
// returns its path.
func Kubeconfig(t testing.TB, name string) string {
	t.Helper()
	return writeKubeconfig(t, start(t), name)
}

// Kubeconfig is like the function [Kubeconfig], for this server.
func (s *Server) Kubeconfig(t testing.TB, name string) string {
	t.Helper()
	return writeKubeconfig(t, s.env, name)
}

func writeKubeconfig(t testing.TB, env *envtest.Environment, name string) string {
	t.Helper()
	user, err := env.AddUser(envtest.User{Name: name, Groups: []string{"system:masters"}}, nil)
	if err != nil {
		t.Fatalf("cannot add user %s: %v", name, err)
	}
	kubeconfig, err := user.KubeConfig()
	if err != nil {
		t.Fatalf("cannot write a kubeconfig for %s: %v", name, err)
	}
	file := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(file, kubeconfig, 0o600); err != nil {
		t.Fatalf("cannot store a kubeconfig for %s: %v", name, err)
	}
	return file
}
