package toolbox

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// KubernetesVariable selects where etcd and Kubernetes come from: "conda" for
// conda-forge's builds, "source" to compile cluster/tools. If it is unset,
// conda-forge is tried first.
const KubernetesVariable = "FINOPS_TEST_KUBERNETES"

var kubernetesPrograms = []string{etcd, apiServer, controllerManager, scheduler, kubectl, kubelet}

var condaPackages = []string{"kubernetes-server==1.34.3", "kubernetes-node==1.34.3", "kubernetes-client==1.34.3", "etcd==3.4.16"}

var errNoConda = errors.New("cannot install Kubernetes from conda-forge: none of micromamba, mamba and conda is on PATH")

// kubernetesSource is one multi-call binary. Without a version stamped in, the
// server reports one that clients cannot parse.
var kubernetesSource = set{
	name:     "tools",
	module:   modulePath,
	contents: "etcd and Kubernetes; this happens once and takes 5 to 25 minutes on 2 cores",
	programs: []string{"./cmd/kubebox"},
	links:    kubernetesPrograms,
	flags: buildFlags("-s -w" +
		" -X k8s.io/component-base/version.gitVersion=v1.36.3" +
		" -X k8s.io/component-base/version.gitMajor=1" +
		" -X k8s.io/component-base/version.gitMinor=36" +
		" -X k8s.io/component-base/version.gitTreeState=clean"),
}

func openKubernetes(ctx context.Context, root string, progress io.Writer) (Toolbox, error) {
	switch origin := os.Getenv(KubernetesVariable); origin {
	case "conda":
		return prebuiltKubernetes(ctx, progress)
	case "source":
	case "":
		box, err := prebuiltKubernetes(ctx, progress)
		if err == nil || ctx.Err() != nil {
			return box, err
		}
		// conda-forge may be unreachable, or lack a build for this platform.
		if !errors.Is(err, errNoConda) {
			_, _ = fmt.Fprintf(progress, "%v\nusing the source build; set %s=source to skip this attempt\n", err, KubernetesVariable)
		}
	default:
		return Toolbox{}, fmt.Errorf(`invalid %s %q: use "conda" or "source", or unset it`, KubernetesVariable, origin)
	}
	return kubernetesSource.cached(ctx, root, progress)
}

// prebuiltKubernetes installs condaPackages into the cache. The binaries do not
// embed their prefix, so the environment can be renamed.
func prebuiltKubernetes(ctx context.Context, progress io.Writer) (Toolbox, error) {
	key := digest(append([]string{runtime.GOOS, runtime.GOARCH}, condaPackages...))
	return cacheEntry(ctx, "kubernetes-"+key, progress, func(dir string) error {
		conda, err := findConda()
		if err != nil {
			return err
		}
		_, _ = fmt.Fprintf(progress, "installing %s from conda-forge\n", strings.Join(condaPackages, ", "))
		const prefix = ".conda"
		args := append([]string{
			"create", "--yes", "--quiet", "--prefix", filepath.Join(dir, prefix), "--override-channels", "--channel", "conda-forge",
		}, condaPackages...)
		if out, err := process.Command(ctx, conda, args...).CombinedOutput(); err != nil {
			return fmt.Errorf("cannot install Kubernetes with %s: %w\n%s", conda, err, out)
		}
		for _, program := range kubernetesPrograms {
			if err := os.Symlink(filepath.Join(prefix, "bin", program), filepath.Join(dir, program)); err != nil {
				return fmt.Errorf("cannot link %q: %w", program, err)
			}
		}
		if missing := (Toolbox{Dir: dir}).missing(kubernetesPrograms); len(missing) > 0 {
			return fmt.Errorf("cannot use conda-forge's packages: they lack %s", strings.Join(missing, ", "))
		}
		return nil
	})
}

func findConda() (string, error) {
	for _, name := range []string{"micromamba", "mamba", "conda"} {
		if path, err := exec.LookPath(name); err == nil {
			return path, nil
		}
	}
	return "", errNoConda
}
