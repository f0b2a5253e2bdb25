package toolbox

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// cacheKey hashes the module's files, the build flags and the Go version.
func cacheKey(module, version string, flags []string) (string, error) {
	files, err := moduleFiles(module)
	if err != nil {
		return "", err
	}
	parts := []string{version, strings.Join(flags, "\n")}
	for _, file := range files {
		text, err := os.ReadFile(filepath.Join(module, file))
		if err != nil {
			return "", fmt.Errorf("cannot read the tool module: %w", err)
		}
		parts = append(parts, file, string(text))
	}
	return digest(parts), nil
}

// digest hashes each part with its length, so that boundaries count.
func digest(parts []string) string {
	sum := sha256.New()
	for _, part := range parts {
		_, _ = fmt.Fprintf(sum, "%d:%s\n", len(part), part)
	}
	return hex.EncodeToString(sum.Sum(nil))[:16]
}

// moduleFiles lists the inputs of a build. Tests and nested modules are not inputs.
func moduleFiles(module string) ([]string, error) {
	files := []string{"go.mod", "go.sum"}
	err := filepath.WalkDir(module, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && path != module && exists(filepath.Join(path, "go.mod")):
			return fs.SkipDir
		case entry.IsDir() || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		name, err := filepath.Rel(module, path)
		files = append(files, name)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("cannot list the tool module: %w", err)
	}
	slices.Sort(files)
	return files, nil
}
