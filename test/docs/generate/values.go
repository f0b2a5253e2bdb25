package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// addValues adds the values of the Helm chart.
func (s sections) addValues(path string) error {
	text, err := os.ReadFile(filepath.Clean(path))
	if err != nil {
		return err
	}
	var document yaml.Node
	if err := yaml.Unmarshal(text, &document); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	rows, err := valueRows("", document.Content[0])
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	s["chart values"] = table([]string{"Value", "Default", "Meaning"}, rows)
	return nil
}

// valueRows returns a row for each key with a comment. A key without one must be a
// mapping, whose keys are listed instead.
func valueRows(path string, mapping *yaml.Node) ([][]string, error) {
	var rows [][]string
	for pair := range slices.Chunk(mapping.Content, 2) {
		name := path + pair[0].Value
		comment := pair[0].HeadComment
		node := pair[1]
		if comment == "" {
			if node.Kind != yaml.MappingNode || len(node.Content) == 0 {
				return nil, fmt.Errorf("the value %s needs a comment", name)
			}
			nested, err := valueRows(name+".", node)
			if err != nil {
				return nil, err
			}
			rows = append(rows, nested...)
			continue
		}
		var value any
		if err := node.Decode(&value); err != nil {
			return nil, err
		}
		encoded, err := json.Marshal(value)
		if err != nil {
			return nil, err
		}
		rows = append(rows, []string{code(name), code(string(encoded)), prose(strings.ReplaceAll("\n"+comment, "\n#", " "))})
	}
	return rows, nil
}
