package toolbox

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
)

// KubernetesVariable selects where etcd and Kubernetes come from: "conda" for
// conda-forge's builds, "source" to compile cluster/tools. If it is unset,
// conda-forge is tried first.
const KubernetesVariable = "FINOPS_TEST_KUBERNETES"

var kubernetesPrograms = []string{etcd, apiServer, controllerManager, scheduler, kubectl, kubelet}

var prebuiltKubernetes = prebuilt{
	programs: kubernetesPrograms,
	conda:    []string{"kubernetes-server==1.34.3", "kubernetes-node==1.34.3", "kubernetes-client==1.34.3", "etcd==3.4.16"},
}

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

func openKubernetes(ctx context.Context, root string, progress io.Writer, needed []string) (Toolbox, error) {
	switch origin := os.Getenv(KubernetesVariable); origin {
	case "conda":
		return prebuiltKubernetes.cached(ctx, "kubernetes", progress)
	case "source":
	case "":
		box, err := prebuiltKubernetes.cached(ctx, "kubernetes", progress)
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
	return compileKubernetes(ctx, root, progress, needed)
}

// sourceBuilds returns the variants of kubernetesSource that have the needed
// programs, smallest first.
func sourceBuilds(needed []string) []set {
	client := kubernetesSource
	servers := kubernetesSource
	client.links = []string{kubectl}
	client.contents = "kubectl; this happens once"
	client.flags = append(slices.Clone(client.flags), "-tags=no_node,no_controlplane")
	servers.links = ControlPlane
	servers.flags = append(slices.Clone(servers.flags), "-tags=no_node")

	return slices.DeleteFunc([]set{client, servers, kubernetesSource}, func(s set) bool {
		return slices.ContainsFunc(needed, func(program string) bool {
			return slices.Contains(kubernetesPrograms, program) && !slices.Contains(s.links, program)
		})
	})
}

// compileKubernetes returns any cached build with the needed programs, or compiles
// the smallest one.
func compileKubernetes(ctx context.Context, root string, progress io.Writer, needed []string) (Toolbox, error) {
	cache, err := cacheDir()
	if err != nil {
		return Toolbox{}, err
	}
	builds := sourceBuilds(needed)
	for _, build := range builds {
		name, err := build.entryName(ctx, root)
		if err != nil {
			return Toolbox{}, err
		}
		if dir := filepath.Join(cache, name); exists(dir) {
			return Toolbox{Dir: dir}, nil
		}
	}
	return builds[0].cached(ctx, root, progress)
}
