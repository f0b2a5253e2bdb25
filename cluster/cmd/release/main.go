// Command release implements "make release". It reads the make variables VERSION,
// REGISTRY, PLATFORMS and PUSH from the environment.
package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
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
