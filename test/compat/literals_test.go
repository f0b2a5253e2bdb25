package compat

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var (
	variableName = regexp.MustCompile(`^([A-Z][A-Z0-9_]{2,})(=|$)`)
	reasonName   = regexp.MustCompile(`^[A-Z][a-z][A-Za-z]+$`)

	// falseMatches look like a variable or a reason but are neither.
	falseMatches = []string{"ARCH", "CPU", "GPU", "RAM", "URL", "CostJob", "Pod", "Subscription"}
)

// addLiterals adds environment variables, condition and event reasons, and metrics
// to the public surface that is compared with earlier releases. No single run
// shows them all, so it scans the string literals of the provider and the test
// harness.
func (s surface) addLiterals(t *testing.T, root string) {
	t.Helper()
	var docs []byte
	for _, path := range slices.Concat(glob(t, root+"/docs/*/*.md"), glob(t, root+"/*/README.md")) {
		docs = append(docs, readFile(t, path)...)
	}
	documented := regexp.MustCompile(`\b[A-Z][A-Z0-9_]+\b`).FindAllString(string(docs), -1)
	const files = `{{if and .Module .Module.Main}}{{range .GoFiles}}{{$.Dir}}/{{println .}}{{end}}{{end}}`
	for program, dir := range map[string]string{"provider": root, "harness": root + "/cluster"} {
		for _, path := range goList(t, dir, "-deps", "-f", files, "./cmd/"+program) {
			s.addGoFile(t, program, strings.TrimPrefix(path, root), readFile(t, path), documented)
		}
	}
}

// addGoFile adds the literals of one file that look like a variable, reason or
// metric. An entry is true, and so recorded for a release, only if it is certain: a
// variable must be documented, and a reason declared as one.
func (s surface) addGoFile(t *testing.T, program, path string, text []byte, documented []string) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
	must(t, err)
	kind := "event "
	if strings.HasPrefix(path, "/apis/") {
		kind = "condition "
	}
	declaresReasons := slices.Contains([]string{"conditions.go", "events.go"}, filepath.Base(path))
	for _, literal := range stringLiterals(file) {
		if slices.Contains(falseMatches, literal) {
			continue
		}
		if m := variableName.FindStringSubmatch(literal); m != nil {
			s["variable "+program+" "+m[1]] = slices.Contains(documented, m[1])
		}
		if program == "provider" && reasonName.MatchString(literal) {
			s[kind+literal] = s[kind+literal] || declaresReasons
		}
	}
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.CallExpr:
			s.addMetric(node)
		case *ast.ValueSpec:
			if program == "provider" && strings.HasPrefix(strings.ToLower(node.Names[0].Name), "reason") {
				for _, literal := range stringLiterals(node) {
					s[kind+literal] = reasonName.MatchString(literal)
				}
			}
		}
	}
}

// addMetric adds the metric that a call such as prometheus.NewDesc or
// NewCounterVec declares, with its labels.
func (s surface) addMetric(call *ast.CallExpr) {
	function, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || !strings.HasPrefix(function.Sel.Name, "New") || len(call.Args) == 0 {
		return
	}
	var labels []string
	for _, arg := range call.Args[1:] {
		if list, ok := arg.(*ast.CompositeLit); ok {
			labels = append(labels, stringLiterals(list)...)
		}
	}
	slices.Sort(labels)
	for _, name := range stringLiterals(call.Args[0]) {
		if strings.HasPrefix(name, "finops_") {
			s.addf("metric %s{%s}", name, strings.Join(labels, ","))
		}
	}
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
