package project

import (
	"archive/zip"
	"bytes"
	"context"
	_ "embed"
	"fmt"
	"os"
	"path/filepath"

	"github.com/provider-finops/provider-finops/cluster"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

//go:generate go run ./generate ../../.. modules.zip

// modules holds the nested Go modules from which kuttl, Crossplane and the other
// tools are built. go:embed cannot cross a module boundary, so "make generate"
// archives them. Run it again to resolve a merge conflict.
//
//go:embed modules.zip
var modules []byte

// unpack returns a cached directory with the harness's embedded files and more.
func unpack(ctx context.Context, more ...toolbox.Tree) (string, error) {
	archive, err := zip.NewReader(bytes.NewReader(modules), int64(len(modules)))
	if err != nil {
		return "", fmt.Errorf("cannot read the embedded tool modules: %w", err)
	}
	return toolbox.Unpack(ctx, append(more, toolbox.Tree{Files: archive}, toolbox.Tree{Dir: "cluster", Files: cluster.Files})...)
}

// unpackWithManifests adds the CRDs and examples, which the provider binary embeds.
func unpackWithManifests(ctx context.Context, provider string) (string, error) {
	dir, err := process.TempDir("manifests")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	out, err := process.Command(ctx, provider, "manifests", dir).CombinedOutput()
	noCRDs := func(err error) error {
		return fmt.Errorf("cannot get the CRDs from %s; use the provider-finops of the harness's release: %w\n%s", provider, err, out)
	}
	if err != nil {
		return "", noCRDs(err)
	}
	if _, err := os.Stat(filepath.Join(dir, "package", "crds")); err != nil {
		return "", noCRDs(err)
	}
	return unpack(ctx, toolbox.Tree{Files: os.DirFS(dir)})
}
