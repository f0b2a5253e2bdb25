// Command onestep reports Go statements that hold more than one step, which no
// linter of golangci-lint does without a dependency in go.mod. It checks the
// files under the working directory, except tests and generated code.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"strings"
)

func main() {
	findings, err := checkTree(os.DirFS("."))
	if err != nil {
		fmt.Fprintf(os.Stderr, "onestep: %v\n", err)
		os.Exit(1)
	}
	for _, f := range findings {
		fmt.Fprintf(os.Stderr, "%s: %s (onestep)\n", f.position, f.message)
	}
	if len(findings) > 0 {
		os.Exit(1)
	}
}

// checkTree returns the findings of all modules in tree, sorted by path.
func checkTree(tree fs.FS) ([]finding, error) {
	var findings []finding
	err := fs.WalkDir(tree, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && path != "." && ignoredDirectory(entry.Name()) {
			return fs.SkipDir
		}
		if entry.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return nil
		}
		source, err := fs.ReadFile(tree, path)
		if err != nil {
			return err
		}
		files := token.NewFileSet()
		file, err := parser.ParseFile(files, path, source, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		if !ast.IsGenerated(file) {
			findings = append(findings, checkFile(files, file)...)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return findings, nil
}

// ignoredDirectory reports whether the go command ignores a directory of this name.
func ignoredDirectory(name string) bool {
	return name == "testdata" || strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_")
}
