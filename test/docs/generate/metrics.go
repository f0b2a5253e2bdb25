package main

import (
	"bytes"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var metricConstructor = regexp.MustCompile(`^New(Desc|Counter|Gauge|Histogram|Summary)(Vec|Func)?$`)

// addMetrics adds the metrics that the Go files under dir declare. It reads the source
// because a registry reports a metric only once it has a value.
func (s sections) addMetrics(dir string) error {
	var rows [][]string
	tree := os.DirFS(dir)
	err := fs.WalkDir(tree, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return nil
		}
		source, err := fs.ReadFile(tree, path)
		if err != nil {
			return err
		}
		if !bytes.Contains(source, []byte("client_golang/prometheus")) {
			return nil
		}
		found, err := metricRows(source)
		if err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		rows = append(rows, found...)
		return nil
	})
	slices.SortFunc(rows, slices.Compare)
	for name, prefix := range map[string]string{"billing metrics": "`finops_", "catalog metrics": "`solar_"} {
		matching := slices.DeleteFunc(slices.Clone(rows), func(row []string) bool { return !strings.HasPrefix(row[0], prefix) })
		s[name] = table([]string{"Metric", "Type", "Labels", "Meaning"}, matching)
	}
	return err
}

// metricRows returns the name, type, labels and help of each metric in a Go file.
func metricRows(source []byte) ([][]string, error) {
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	var rows [][]string
	for node := range ast.Preorder(file) {
		call, ok := node.(*ast.CallExpr)
		if !ok {
			continue
		}
		function, ok := call.Fun.(*ast.SelectorExpr)
		if !ok || !metricConstructor.MatchString(function.Sel.Name) {
			continue
		}
		literals := stringLiterals(call)
		if len(literals) < 2 || strings.Contains(literals[0], " ") {
			return nil, errors.New("declare a metric with string literals: its name, its help and then its labels")
		}
		kind := strings.ToLower(metricConstructor.FindStringSubmatch(function.Sel.Name)[1])
		if kind == "desc" { // A descriptor has no type, so follow the naming convention.
			kind = "gauge"
			if strings.HasSuffix(literals[0], "_total") {
				kind = "counter"
			}
		}
		rows = append(rows, []string{code(literals[0]), kind, code(literals[2:]...), literals[1]})
	}
	return rows, nil
}

func stringLiterals(root ast.Node) []string {
	var values []string
	for node := range ast.Preorder(root) {
		if literal, ok := node.(*ast.BasicLit); ok && literal.Kind == token.STRING {
			value, _ := strconv.Unquote(literal.Value) // The parser has validated it.
			values = append(values, value)
		}
	}
	return values
}
