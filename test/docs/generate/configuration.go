package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/provider-finops/provider-finops/internal/cli/provider"
	"github.com/provider-finops/provider-finops/internal/controller/billing/costjob"
)

// variable matches "  NAME (READER; DEFAULT)" and the indented lines that follow it.
// The parentheses and each of their parts are optional.
var variable = regexp.MustCompile(`(?m)^  ([A-Z][A-Z0-9_]*)(?: \((?:((?:allocation|charge|meter|, )+|all)(?:; )?)?(.*)\))?\n((?:    .*\n?)+)`)

// addFlags adds the provider's flags, and separately those that only the catalog reads.
func (s sections) addFlags() {
	var common, catalog [][]string
	provider.Flags().VisitAll(func(f *flag.Flag) {
		usage, onlyCatalog := strings.CutPrefix(f.Usage, "catalog: ")
		row := flagRow(code("--"+f.Name), f.DefValue, usage)
		if onlyCatalog {
			catalog = append(catalog, row)
		} else {
			common = append(common, row)
		}
	})
	s["provider flags"] = table(flagColumns, common)
	s["catalog flags"] = table(flagColumns, catalog)
}

// addVariables adds the variables in the provider's help text. Its first paragraph
// lists those of the controller, and its second those of the collectors.
func (s sections) addVariables(path string) error {
	help, err := os.ReadFile(filepath.Clean(path))
	if err != nil {
		return err
	}
	for line := range strings.Lines(variable.ReplaceAllString(string(help), "")) {
		if strings.HasPrefix(line, " ") {
			return fmt.Errorf("%s: cannot parse %q", path, line)
		}
	}
	ofController, ofCollectors, _ := strings.Cut(string(help), "\n\n")
	var controller, collectors [][]string
	for _, m := range variable.FindAllStringSubmatch(ofController, -1) {
		controller = append(controller, []string{code(m[1]), variableDefault(m[3]), prose(m[4])})
	}
	for _, m := range variable.FindAllStringSubmatch(ofCollectors, -1) {
		collectors = append(collectors, []string{code(m[1]), m[2], variableDefault(m[3]), prose(m[4])})
	}
	s["controller variables"] = table([]string{"Variable", "Default", "Meaning"}, controller) +
		"\nThe controller also passes these [collector variables](#collector-variables) from its own environment to the CronJobs: " +
		code(costjob.PodVariables()...) + ".\n"
	s["collector variables"] = table([]string{"Variable", "Read by", "Default", "Meaning"}, collectors)
	return nil
}

// variableDefault formats "default VALUE", "default: DESCRIPTION" or "required".
func variableDefault(text string) string {
	if value, found := strings.CutPrefix(text, "default "); found {
		return code(value)
	}
	return prose(strings.TrimPrefix(text, "default: "))
}
