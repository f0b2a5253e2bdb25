// Command release implements "make release" and, with the argument "push", "make push". It
// reads the make variables VERSION, REGISTRY, PLATFORMS and PUSH from the environment.
package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/internal/release"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintf(os.Stderr, "release: %v\n", err)
		os.Exit(1)
	}
}

func run() error {
	ctx, cancel := process.Lifetime(context.Background(), nil)
	defer cancel()
	root, err := toolbox.ProjectRoot(".")
	if err != nil {
		return err
	}
	if slices.Equal(os.Args[1:], []string{"push"}) {
		return pushForHelm(ctx, root)
	}
	push, err := strconv.ParseBool(cmp.Or(os.Getenv("PUSH"), "0"))
	if err != nil {
		return fmt.Errorf("PUSH %q is not a boolean; use PUSH=1 or PUSH=0", os.Getenv("PUSH"))
	}
	dir, err := release.Build(ctx, release.Options{
		Version:   os.Getenv("VERSION"),
		Registry:  os.Getenv("REGISTRY"),
		Platforms: strings.Split(cmp.Or(os.Getenv("PLATFORMS"), release.AllPlatforms), ","),
		Root:      root,
		Output:    filepath.Join(root, "_output", "release"),
		Push:      push,
	}, os.Stderr)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(os.Stdout, dir)
	return err
}

func pushForHelm(ctx context.Context, root string) error {
	o := release.Options{
		Version:   os.Getenv("VERSION"),
		Registry:  os.Getenv("REGISTRY"),
		Platforms: strings.Split(cmp.Or(os.Getenv("PLATFORMS"), release.ImagePlatforms), ","),
		Root:      root,
		Output:    filepath.Join(root, "_output", "bin"),
	}
	if err := release.Push(ctx, o, os.Stderr); err != nil {
		return err
	}
	_, err := fmt.Fprintf(os.Stdout, "The chart is oci://%s/charts/provider-finops. For kubectl finops, add %s to PATH.\n", o.Registry, o.Output)
	return err
}
