package bench

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Markers around the generated sections of a document.
const (
	beginMark = "<!-- The figures down to the end mark are written by `make bench-docs`. -->"
	endMark   = "<!-- end of the figures -->"

	beginSizingMark = "<!-- The sizing table is written by `make bench-docs`. -->"
	endSizingMark   = "<!-- end of the sizing table -->"
)

// Rewrite replaces the text between the document's markers with the report and, if it has
// one, its sizing table. It returns an error if a marker is missing.
func Rewrite(document []byte, r *Report) ([]byte, error) {
	document, err := replaceSection(document, beginMark, endMark, Markdown(r))
	if table := SizingTable(r); table != "" && err == nil {
		return replaceSection(document, beginSizingMark, endSizingMark, table)
	}
	return document, err
}

func replaceSection(document []byte, begin, end, text string) ([]byte, error) {
	before, rest, ok := bytes.Cut(document, []byte(begin))
	_, after, ended := bytes.Cut(rest, []byte(end))
	if !ok || !ended {
		return nil, fmt.Errorf("cannot find the markers %q and %q", begin, end)
	}
	return slices.Concat(before, []byte(begin+"\n\n"+text+"\n"+end), after), nil
}

// Markdown formats the report as Markdown.
func Markdown(r *Report) string {
	var out strings.Builder
	fmt.Fprintf(&out, "Measured on %s in %s, at scale %s. %s.\n\n", r.Started.UTC().Format("2006-01-02 15:04 UTC"), r.Took.Round(time.Second), formatNumber(r.Scale), r.Machine)
	for _, u := range r.Updates {
		fmt.Fprintf(&out, "%s: measured separately on %s, at scale %s. %s.\n\n", strings.Join(u.Goals, ", "), u.Started.UTC().Format("2006-01-02 15:04 UTC"), formatNumber(u.Scale), u.Machine)
	}
	fmt.Fprintf(&out, "%d of %d goals pass.\n\n", len(r.Results)-r.Missed(), len(r.Results))
	out.WriteString("| Goal | Description | Measured | Baseline | Unit | Ratio | Target | Result |\n|---|---|---:|---:|---|---:|---:|---|\n")
	for i := range r.Results {
		result := &r.Results[i]
		if result.Err != "" {
			fmt.Fprintf(&out, "| %s | %s | | | | | %s | error |\n", result.ID, result.Title, result.bound())
			continue
		}
		fmt.Fprintf(&out, "| %s | %s | %s | %s | %s | %s | %s | %s |\n", result.ID, result.Title, formatNumber(result.Measurement.Value), formatNumber(result.Measurement.Baseline),
			result.Measurement.Unit, formatNumber(result.Ratio), result.bound(), result.verdict())
	}
	out.WriteString("\nRatios and details:\n\n")
	for i := range r.Results {
		result := &r.Results[i]
		fmt.Fprintf(&out, "* **%s**: %s.\n", result.ID, result.Definition)
		if result.Err != "" {
			fmt.Fprintf(&out, "  Error: %s.\n", strings.ReplaceAll(result.Err, "\n", " "))
		}
		for _, note := range result.Measurement.Notes {
			fmt.Fprintf(&out, "  %s.\n", note)
		}
	}
	return out.String()
}
