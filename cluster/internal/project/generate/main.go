// Command generate archives the sources of the test tools, for package project to
// embed. Its arguments are the repository root and the zip file to write.
package main

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: generate ROOT ARCHIVE")
		os.Exit(2)
	}
	if err := generate(os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, "generate:", err)
		os.Exit(1)
	}
}

func generate(root, archive string) error {
	names, err := toolbox.SourceFiles(root)
	if err != nil {
		return err
	}
	var zipped bytes.Buffer
	w := zip.NewWriter(&zipped)
	files := map[string][]byte{}
	for _, name := range names {
		if files[name], err = os.ReadFile(filepath.Join(root, name)); err != nil {
			return err
		}
		entry, err := w.Create(name)
		if err != nil {
			return err
		}
		if _, err := entry.Write(files[name]); err != nil {
			return err
		}
	}
	if err := w.Close(); err != nil {
		return err
	}
	if upToDate(archive, files) {
		return nil
	}
	return os.WriteFile(archive, zipped.Bytes(), 0o644)
}

// upToDate reports whether the archive holds exactly these files. It compares
// their contents, because the compressed bytes may vary with the Go version.
func upToDate(archive string, files map[string][]byte) bool {
	old, err := zip.OpenReader(archive)
	if err != nil {
		return false
	}
	defer func() { _ = old.Close() }()
	for name, want := range files {
		if got, err := fs.ReadFile(old, name); err != nil || !bytes.Equal(got, want) {
			return false
		}
	}
	return len(old.File) == len(files)
}
