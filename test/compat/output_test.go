package compat

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"strings"
)

var (
	listIndex    = regexp.MustCompile(`\[\d+\]`)
	stampOfWrite = regexp.MustCompile(`^value \S+\.(closedAt|createdAt|databaseRole) `)
)

// fieldsOf lists the names in the output of a report: its status, and its JSON fields
// with their types or its CSV columns.
func fieldsOf(output string) surface {
	status, body := parseOutput(output)
	s := surface{status: true}
	walkJSON("output", body, func(path string, value any) {
		path = listIndex.ReplaceAllString(path, "[]")
		s.addf("name %s", path)
		if value != nil {
			s.addf("type %s %T", path, value)
		}
	})
	return s
}

// valuesOf lists the values in the output of a report. A later release may add fields
// and columns, but no list items or rows.
func valuesOf(output string) surface {
	status, body := parseOutput(output)
	s := surface{status: true}
	walkJSON("output", body, func(path string, value any) {
		switch value := value.(type) {
		case map[string]any:
		case []any:
			s.addf("length %s %d", path, len(value))
		default:
			s.addf("value %s %#v", path, value)
		}
	})
	return s
}

// valuesOfWrite is [valuesOf] without the time and the role of a write, which differ in each run.
func valuesOfWrite(output string) surface {
	s := valuesOf(output)
	maps.DeleteFunc(s, func(entry string, _ bool) bool { return stampOfWrite.MatchString(entry) })
	return s
}

// parseOutput splits off the first line, such as "exit 0", and decodes the rest as JSON
// or as CSV, with one object per row. Other text stays a string.
func parseOutput(output string) (status string, body any) {
	status, text, _ := strings.Cut(output, "\n")
	if json.Unmarshal([]byte(text), &body) == nil {
		return status, body
	}
	records, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil || len(records) < 2 || len(records[0]) < 2 {
		return status, text
	}
	var rows []any
	for _, record := range records[1:] {
		row := map[string]any{}
		for i, cell := range record {
			row[records[0][i]] = cell
		}
		rows = append(rows, row)
	}
	return status, rows
}

// walkJSON visits a decoded value and all that it contains.
func walkJSON(path string, value any, visit func(path string, value any)) {
	visit(path, value)
	switch value := value.(type) {
	case map[string]any:
		for name, field := range value {
			walkJSON(path+"."+name, field, visit)
		}
	case []any:
		for i, item := range value {
			walkJSON(fmt.Sprintf("%s[%d]", path, i), item, visit)
		}
	}
}
