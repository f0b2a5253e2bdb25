package catalog

import (
	"errors"
	"os"
	"regexp"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func TestReferenceNamesEveryFlagAndRule(t *testing.T) {
	page, pageErr := os.ReadFile("../../../docs/reference/solarctl.md")
	rules, rulesErr := os.ReadFile("../../core/catalog/lint/finding.go")
	if err := errors.Join(pageErr, rulesErr); err != nil {
		t.Fatal(err)
	}
	names := regexp.MustCompile(`L\d{3}`).FindAllString(string(rules), -1)
	var visit func(*cobra.Command)
	visit = func(parent *cobra.Command) {
		for _, cmd := range parent.Commands() {
			names = append(names, cmd.Name())
			cmd.LocalFlags().VisitAll(func(f *pflag.Flag) { names = append(names, "`--"+f.Name) })
			visit(cmd)
		}
	}
	visit(newRootCommand(&options{}, "solarctl"))
	wantText(t, string(page), names...)
}
