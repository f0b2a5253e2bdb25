package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog/lint"
)

var lintRule = regexp.MustCompile(`Code = "(L\d+)"(?: +// (.+))?`)

// addLintRules adds the rules of "solarctl lint", from the line comments of their constants.
func (s sections) addLintRules(path string) error {
	source, err := os.ReadFile(filepath.Clean(path))
	if err != nil {
		return err
	}
	var rows [][]string
	for _, m := range lintRule.FindAllStringSubmatch(string(source), -1) {
		if m[2] == "" {
			return fmt.Errorf("%s: the rule %s needs a line comment", path, m[1])
		}
		rows = append(rows, []string{m[1], string(lint.Code(m[1]).Finding("", "").Level), prose(m[2])})
	}
	slices.SortFunc(rows, slices.Compare)
	s["lint rules"] = table([]string{"Code", "Level", "Finding"}, rows)
	return nil
}
