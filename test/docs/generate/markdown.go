package main

import (
	"regexp"
	"strings"
)

// literal matches the flags, variables and placeholders in help text.
var literal = regexp.MustCompile(`\B--[a-z][\w-]*(=\w+)?|\b[A-Z][A-Z0-9]*(_[A-Z0-9]+)+\b(=\w+)?|\$\{\w+\}`)

// table returns a Markdown table, preceded by an empty line.
func table(header []string, rows [][]string) string {
	var out strings.Builder
	writeRow := func(cells []string) {
		for _, cell := range cells {
			out.WriteString(strings.TrimRight("| "+strings.ReplaceAll(oneLine(cell), "|", `\|`), " ") + " ")
		}
		out.WriteString("|\n")
	}
	out.WriteString("\n")
	writeRow(header)
	out.WriteString(strings.Repeat("| --- ", len(header)) + "|\n")
	for _, row := range rows {
		writeRow(row)
	}
	return out.String()
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// prose converts plain help text to Markdown.
func prose(text string) string {
	return literal.ReplaceAllString(strings.ReplaceAll(text, "<", `\<`), "`$0`")
}

// code returns the words as a comma-separated list of code spans.
func code(words ...string) string {
	if len(words) == 0 {
		return ""
	}
	return "`" + strings.Join(words, "`, `") + "`"
}

func fenced(language, text string) string { return "\n```" + language + "\n" + text + "\n```\n" }
