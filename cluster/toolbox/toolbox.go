// Package toolbox provides the programs of the test cluster: etcd, Kubernetes,
// kuttl, Crossplane and its CLI. Each is installed from conda-forge or built
// from a module under cluster/tools on first use, and kept in the user's cache.
package toolbox

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// AssetsVariable points to a directory of prebuilt binaries. envtest reads it too.
const AssetsVariable = "KUBEBUILDER_ASSETS"

// Program names.
const (
	etcd              = "etcd"
	apiServer         = "kube-apiserver"
	controllerManager = "kube-controller-manager"
	kubectl           = "kubectl"
	scheduler         = "kube-scheduler"
	kubelet           = "kubelet"
	kuttl             = "kubectl-kuttl"
	kwok              = "kwok"
)

// Common sets of programs to pass to Open.
var (
	Envtest      = []string{etcd, apiServer, kubectl}
	ControlPlane = []string{etcd, apiServer, controllerManager, kubectl}
	Kuttl        = []string{kuttl, kubectl}
	Node         = []string{scheduler, kubelet}
	Kwok         = []string{kwok}
)

// A Toolbox is a directory with programs.
type Toolbox struct{ Dir string }

// Path returns the path of a program.
func (t Toolbox) Path(program string) string { return filepath.Join(t.Dir, program) }

// Open returns a directory with the needed programs. etcd and Kubernetes come
// from KUBEBUILDER_ASSETS if it is set, and otherwise from the cache (see
// KubernetesVariable). kuttl and kwok are built if they are needed and absent.
// Slow steps are reported to progress. An error names the missing programs.
func Open(ctx context.Context, root string, progress io.Writer, needed ...string) (Toolbox, error) {
	box := Toolbox{Dir: os.Getenv(AssetsVariable)}
	remedy := "add them, or unset " + AssetsVariable + " to let the harness provide them"
	if box.Dir == "" {
		var err error
		if box, err = openKubernetes(ctx, root, progress, needed); err != nil {
			return Toolbox{}, err
		}
		remedy = "remove the directory and try again"
	}
	missing := box.missing(needed)
	if len(missing) == 0 {
		return box, nil
	}
	if required := slices.DeleteFunc(slices.Clone(missing), isAddon); len(required) > 0 {
		return Toolbox{}, fmt.Errorf("cannot use %q: it lacks %s; %s", box.Dir, strings.Join(required, ", "), remedy)
	}
	return box.withAddons(ctx, root, progress, missing)
}

func (t Toolbox) missing(needed []string) []string {
	var missing []string
	for _, program := range needed {
		if info, err := os.Stat(t.Path(program)); err != nil || info.IsDir() || info.Mode()&0o111 == 0 {
			missing = append(missing, program)
		}
	}
	return missing
}

// ProjectRoot returns the repository root at or above dir.
func ProjectRoot(dir string) (string, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", fmt.Errorf("cannot resolve directory %q: %w", dir, err)
	}
	for at := dir; ; at = filepath.Dir(at) {
		_, err := os.Stat(filepath.Join(at, modulePath, "go.mod"))
		if err == nil {
			return at, nil
		}
		if !errors.Is(err, os.ErrNotExist) {
			return "", fmt.Errorf("cannot look for the project in %q: %w", at, err)
		}
		if at == filepath.Dir(at) {
			return "", fmt.Errorf("cannot find the project: neither %q nor a directory above it has %s/go.mod; this command needs a checkout of provider-finops", dir, modulePath)
		}
	}
}
