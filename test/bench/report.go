package bench

import (
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"text/tabwriter"
	"time"
)

// A Report holds the results of one run.
type Report struct {
	Started time.Time     `json:"began"`
	Took    time.Duration `json:"tookNanoseconds"`
	Scale   float64       `json:"scale"`
	Machine Machine       `json:"machine"`
	Results []Result      `json:"results"`
}

// setup describes the conditions of the run.
func (r *Report) setup() string { return r.Machine.String() + ", scale " + formatNumber(r.Scale) }

// Missed returns the number of goals that did not pass.
func (r *Report) Missed() int {
	n := 0
	for _, result := range r.Results {
		if !result.Pass {
			n++
		}
	}
	return n
}

func (r *Result) verdict() string {
	switch {
	case r.Err != "":
		return "error"
	case r.Pass:
		return "pass"
	}
	return "miss"
}

// bound formats the target with its comparison operator.
func (r *Result) bound() string {
	if r.AtMost {
		return "<= " + formatNumber(r.Target)
	}
	return ">= " + formatNumber(r.Target)
}

// formatNumber keeps three significant digits, or all integer digits from 1000 up.
func formatNumber(v float64) string {
	if v >= 1000 || v <= -1000 {
		return strconv.FormatFloat(v, 'f', 0, 64)
	}
	return strconv.FormatFloat(v, 'g', 3, 64)
}

// Table writes the report as plain text.
func Table(w io.Writer, r *Report) error {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "GOAL\tDESCRIPTION\tMEASURED\tBASELINE\tUNIT\tRATIO\tTARGET\tRESULT\tDURATION")
	for i := range r.Results {
		result := &r.Results[i]
		took := result.Took.Round(100 * time.Millisecond)
		if result.Err != "" {
			fmt.Fprintf(t, "%s\t%s\t\t\t\t\t%s\terror\t%s\n", result.ID, result.Title, result.bound(), took)
			continue
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n", result.ID, result.Title, formatNumber(result.Measurement.Value), formatNumber(result.Measurement.Baseline),
			result.Measurement.Unit, formatNumber(result.Ratio), result.bound(), result.verdict(), took)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	for i := range r.Results {
		result := &r.Results[i]
		fmt.Fprintf(w, "\n%s  %s\n", result.ID, result.Definition)
		if result.Err != "" {
			fmt.Fprintf(w, "    could not be measured: %s\n", result.Err)
		}
		for _, note := range result.Measurement.Notes {
			fmt.Fprintf(w, "    %s\n", note)
		}
	}
	_, err := fmt.Fprintf(w, "\n%s: %d of %d goals pass, in %s.\n", r.Machine, len(r.Results)-r.Missed(), len(r.Results), r.Took.Round(time.Second))
	return err
}

// JSON writes the report as indented JSON.
func JSON(w io.Writer, r *Report) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(r)
}

// Read parses a report written by [JSON].
func Read(from io.Reader) (*Report, error) {
	r := &Report{}
	if err := json.NewDecoder(from).Decode(r); err != nil {
		return nil, fmt.Errorf("cannot read the report: %w", err)
	}
	return r, nil
}
