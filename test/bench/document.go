package bench

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Markers around the generated sections of a document.
const (
	beginMark = "<!-- The figures down to the end mark are written by `make bench-docs`. -->"
	endMark   = "<!-- end of the figures -->"

	beginSizingMark = "<!-- The sizing table is written by `make bench-docs`. -->"
	endSizingMark   = "<!-- end of the sizing table -->"
)

// The generated sections of a report without figures.
const (
	noResults = "No run of this version is published. `make bench` measures it on your machine.\n"
	noSizing  = "No sizing run of this version is published. `make bench ONLY=G6,G8` measures 1,000 and 10,000 Subscriptions on your machine.\n"
)

// SizingPage is the path of the page with the sizing table, relative to the directory of
// the page with the results.
const SizingPage = "operations/sizing.md"

// Publish writes the report to the page at path, and its sizing table to [SizingPage]. It
// changes neither page if one cannot be read or lacks its markers.
func Publish(path string, r *Report) error {
	rewritten := map[string][]byte{}
	for page, rewrite := range map[string]func([]byte, *Report) ([]byte, error){
		path: Rewrite,
		filepath.Join(filepath.Dir(path), SizingPage): RewriteSizing,
	} {
		text, err := os.ReadFile(page)
		if err != nil {
			return fmt.Errorf("cannot read the document: %w", err)
		}
		if rewritten[page], err = rewrite(text, r); err != nil {
			return fmt.Errorf("cannot write %s: %w", page, err)
		}
	}
	for page, text := range rewritten {
		if err := os.WriteFile(page, text, 0o644); err != nil {
			return fmt.Errorf("cannot write the document: %w", err)
		}
	}
	return nil
}

// Rewrite replaces the text between the document's result markers with the report. It
// returns an error if a marker is missing.
func Rewrite(document []byte, r *Report) ([]byte, error) {
	return replaceSection(document, beginMark, endMark, Markdown(r))
}

// RewriteSizing is like [Rewrite] for the sizing table.
func RewriteSizing(document []byte, r *Report) ([]byte, error) {
	return replaceSection(document, beginSizingMark, endSizingMark, cmp.Or(SizingTable(r), noSizing))
}

func replaceSection(document []byte, begin, end, text string) ([]byte, error) {
	before, rest, ok := bytes.Cut(document, []byte(begin))
	_, after, ended := bytes.Cut(rest, []byte(end))
	if !ok || !ended {
		return nil, fmt.Errorf("cannot find the markers %q and %q", begin, end)
	}
	return slices.Concat(before, []byte(begin+"\n\n"+text+"\n"+end), after), nil
}

// Markdown formats the report as Markdown. Only goals that did not pass have their notes.
func Markdown(r *Report) string {
	if len(r.Results) == 0 {
		return noResults
	}
	var out strings.Builder
	fmt.Fprintf(&out, "One run of %.0f minutes on %s. %d of %d goals pass.\n\n", r.Took.Minutes(), r.setup(), len(r.Results)-r.Missed(), len(r.Results))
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
	out.WriteString("\n![Benchmark ratios and scaling curves](performance.svg)\n")
	for i := range r.Results {
		if result := &r.Results[i]; !result.Pass {
			details := cmp.Or(strings.ReplaceAll(result.Err, "\n", " "), strings.Join(result.Measurement.Notes, ". "), result.Definition)
			fmt.Fprintf(&out, "\n**%s** (%s): %s.\n", result.ID, result.verdict(), details)
		}
	}
	return out.String()
}
