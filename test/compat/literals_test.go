package compat

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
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
	metricName   = regexp.MustCompile(`^(finops|solar)_`)
	lintCode     = regexp.MustCompile(`^L[0-9]{3}$`)

	// falseMatches look like a variable or a reason but are neither.
	falseMatches = []string{"ARCH", "CPU", "GPU", "HEAD", "JPY", "NAME", "NUMBER", "PID", "RAM", "URL", "USD", "XXX", "CostJob", "Pod", "Subscription"}
)

// addLiterals adds environment variables, condition and event reasons, metrics and
// lint codes to the public surface that is compared with earlier releases. No single
// run shows them all, so it scans the string literals that each program links.
func (s surface) addLiterals(t *testing.T, root string) {
	t.Helper()
	var docs []byte
	for _, path := range slices.Concat(glob(t, root+"/docs/*/*.md"), glob(t, root+"/*/README.md")) {
		docs = append(docs, readFile(t, path)...)
	}
	documented := regexp.MustCompile(`\b[A-Z][A-Z0-9_]+\b`).FindAllString(string(docs), -1)
	scan := func(program, dir string, args ...string) {
		const files = `{{if and .Module .Module.Main}}{{range .GoFiles}}{{$.Dir}}/{{println .}}{{end}}{{end}}`
		for _, path := range goList(t, dir, append([]string{"-f", files}, args...)...) {
			s.addGoFile(t, program, strings.TrimPrefix(path, root), readFile(t, path), documented)
		}
	}
	scan("provider", root, "-deps", "./cmd/provider")
	scan("plugins", root, "-deps", "./cmd/kubectl-finops", "./cmd/solarctl")
	scan("harness", root+"/cluster", "-deps", "./cmd/harness")
	scan("release", root+"/cluster", "./cmd/release")

	// The plugins link more of the provider's code than they run, and their table
	// headers look like variables.
	for entry := range s {
		if name, ok := strings.CutPrefix(entry, "variable plugins "); ok && (s["variable provider "+name] || !strings.Contains(name, "_")) {
			s[entry] = false
		}
		if name, ok := strings.CutPrefix(entry, "reason plugins "); ok && s["event "+name] {
			s[entry] = false
		}
	}
}

// addGoFile adds the literals of one file that look like a variable, reason, metric or
// lint code. An entry is true, and so recorded for a release, only if it is certain: a
// variable must be documented, and a reason declared as one.
func (s surface) addGoFile(t *testing.T, program, path string, text []byte, documented []string) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
	must(t, err)
	kind := map[string]string{"provider": "event ", "plugins": "reason plugins "}[program]
	if kind != "" && strings.HasPrefix(path, "/apis/") {
		kind = "condition "
	}
	addReasons := func(node ast.Node, certain bool) {
		for _, literal := range stringLiterals(node) {
			if kind != "" && reasonName.MatchString(literal) && !slices.Contains(falseMatches, literal) {
				s[kind+literal] = s[kind+literal] || certain
			}
		}
	}
	addReasons(file, slices.Contains([]string{"conditions.go", "events.go"}, filepath.Base(path)))
	for _, literal := range stringLiterals(file) {
		if lintCode.MatchString(literal) {
			s.addf("lint-code %s", literal)
		} else if m := variableName.FindStringSubmatch(literal); m != nil && !slices.Contains(falseMatches, literal) {
			s["variable "+program+" "+m[1]] = slices.Contains(documented, m[1])
		}
	}
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.CallExpr:
			s.addMetric(node)
			if f, ok := node.Fun.(*ast.SelectorExpr); ok && len(node.Args) > 0 && (f.Sel.Name == "Normal" || f.Sel.Name == "Warning") {
				addReasons(node.Args[0], true)
			}
		case *ast.ValueSpec:
			typed := node.Type != nil && strings.HasSuffix(types.ExprString(node.Type), "Reason")
			addReasons(node, typed || strings.HasPrefix(strings.ToLower(node.Names[0].Name), "reason"))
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
		if metricName.MatchString(name) {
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
