package toolbox

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// SourceFiles lists the sources of the test cluster's programs, relative to the
// repository root. The test harness includes a copy, to build them without a checkout.
func SourceFiles(root string) ([]string, error) {
	all := []string{filepath.Join(function.module, "package", "crossplane.yaml")}
	for _, module := range []string{modulePath, crossplaneCore.module, crossplaneCLI.module, pkgtool.module, function.module, autoReady.module} {
		files, err := moduleFiles(filepath.Join(root, module))
		if err != nil {
			return nil, err
		}
		for _, file := range files {
			all = append(all, filepath.Join(module, file))
		}
	}
	return all, nil
}

// A Tree is a set of files and the subdirectory that Unpack copies them to.
type Tree struct {
	Dir   string
	Files fs.FS
}

// Unpack merges the trees into a directory of the cache and returns it. The
// directory is named after its content, so different versions never share one.
func Unpack(ctx context.Context, trees ...Tree) (string, error) {
	var content []string
	for _, tree := range trees {
		err := fs.WalkDir(tree.Files, ".", func(path string, entry fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			if entry.IsDir() {
				return nil
			}
			text, err := fs.ReadFile(tree.Files, path)
			content = append(content, filepath.Join(tree.Dir, path), string(text))
			return err
		})
		if err != nil {
			return "", fmt.Errorf("cannot read the files to unpack: %w", err)
		}
	}
	box, err := cacheEntry(ctx, "files-"+digest(content), io.Discard, func(dir string) error {
		for _, tree := range trees {
			if err := os.CopyFS(filepath.Join(dir, tree.Dir), tree.Files); err != nil {
				return fmt.Errorf("cannot unpack files into the cache: %w", err)
			}
		}
		return nil
	})
	return box.Dir, err
}
