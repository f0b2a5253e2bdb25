package bench

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"time"
)

// Markers around the generated section of a document.
const (
	beginMark = "<!-- The figures down to the end mark are written by `make bench-docs`. -->"
	endMark   = "<!-- end of the figures -->"
)

// Rewrite replaces the text between the document's markers with the report. It
// returns an error if a marker is missing.
func Rewrite(document []byte, r *Report) ([]byte, error) {
	before, rest, ok := bytes.Cut(document, []byte(beginMark))
	_, after, ended := bytes.Cut(rest, []byte(endMark))
	if !ok || !ended {
		return nil, errors.New("cannot find the markers of the generated section")
	}
	return bytes.Join([][]byte{before, []byte(beginMark + "\n\n"), []byte(Markdown(r)), []byte("\n" + endMark), after}, nil), nil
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
