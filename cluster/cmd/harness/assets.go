package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"slices"

	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

var assetsCommand = command{
	name:    "assets",
	summary: "Install the Kubernetes test binaries and print their directory.",
	details: `Use the directory as KUBEBUILDER_ASSETS for envtest. It is cached in
${XDG_CACHE_HOME:-~/.cache}/provider-finops. etcd and Kubernetes are installed
from conda-forge if micromamba, mamba or conda is on PATH, and compiled from
cluster/tools otherwise. FINOPS_TEST_KUBERNETES=conda or =source forces either.
If KUBEBUILDER_ASSETS is set, that directory is checked and printed instead.`,
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		kuttl := flags.Bool("kuttl", os.Getenv(toolbox.AssetsVariable) == "", "include kubectl-kuttl")
		kwok := flags.Bool("kwok", false, "include kwok")
		return func(ctx context.Context, _ []string) error {
			ctx, cancel := process.Lifetime(ctx, nil)
			defer cancel()
			needed := toolbox.Envtest
			if os.Getenv(toolbox.AssetsVariable) == "" { // Any later command may be given this directory.
				needed = slices.Concat(toolbox.ControlPlane, toolbox.Node)
			}
			if *kuttl {
				needed = slices.Concat(needed, toolbox.Kuttl)
			}
			if *kwok {
				needed = slices.Concat(needed, toolbox.Kwok)
			}
			box, err := openToolbox(ctx, needed...)
			if err != nil {
				return err
			}
			fmt.Println(box.Dir)
			return nil
		}
	},
}

func openToolbox(ctx context.Context, needed ...string) (toolbox.Toolbox, error) {
	root, err := project.ToolsRoot(ctx)
	if err != nil {
		return toolbox.Toolbox{}, err
	}
	return toolbox.Open(ctx, root, os.Stderr, needed...)
}
