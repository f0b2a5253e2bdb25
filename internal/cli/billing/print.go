package billing

import (
	"bufio"
	"encoding/csv"
	"fmt"
	"io"

	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

const (
	outputTable = "table"
	outputJSON  = "json"
	outputYAML  = "yaml"
	outputCSV   = "csv"
)

var outputFormats = []string{outputTable, outputJSON, outputYAML, outputCSV}

// extraOutput is the annotation of a command that has one more format.
const extraOutput = "extra-output"

// A result is the output of a command in every format. The functions need not check
// for write errors: print reports them.
type result struct {
	value any // For JSON and YAML.
	table func(w io.Writer)
	csv   func(w *csvWriter)
}

// print writes a result in the format of --output.
func (o *options) print(r result) error {
	o.stopProgress()
	w := bufio.NewWriter(o.Stdout)
	var err error
	switch o.output {
	case outputJSON:
		err = writeJSON(w, r.value)
	case outputYAML:
		err = writeYAML(w, r.value)
	case outputCSV:
		if r.csv == nil {
			return bill.Invalidf("this command has no CSV output: use -o table, json or yaml")
		}
		records := csv.NewWriter(w)
		records.UseCRLF = true
		r.csv(&csvWriter{records})
		records.Flush()
	default:
		r.table(w)
	}
	if err != nil {
		return fmt.Errorf("cannot write the output: %w", err)
	}
	if err := w.Flush(); err != nil {
		return fmt.Errorf("cannot write the output: %w", err)
	}
	return nil
}

func writeJSON(w io.Writer, value any) error {
	if s, ok := value.(streamer); ok {
		return s.streamJSON(w)
	}
	return plugin.WriteJSON(w, value)
}

func writeYAML(w io.Writer, value any) error {
	if s, ok := value.(streamer); ok {
		return s.streamYAML(w)
	}
	return plugin.WriteYAML(w, value)
}

// printRefusal lists the blockers on stderr, and on stdout for JSON and YAML.
func (o *options) printRefusal(refusal *bill.RefusalError) {
	o.stopProgress()
	if o.output == outputJSON || o.output == outputYAML {
		_ = o.print(result{value: refusal}) // The exit code and stderr report the refusal too.
	}
	fmt.Fprintln(o.Stderr, "error: the request was refused, and nothing was written")
	t := newTable("REASON", "SUBJECT", "MESSAGE")
	for _, b := range refusal.Blockers {
		t.row(b.Reason, b.Subject, b.Message)
	}
	t.write(o.Stderr)
}

func (o *options) warn(warning string) {
	o.stopProgress()
	fmt.Fprintln(o.Stderr, "Warning:", plugin.Printable(warning))
}

func (o *options) warnf(format string, args ...any) { o.warn(fmt.Sprintf(format, args...)) }

// A number is a formatted amount. Tables align it to the right, and CSV leaves it as it is.
type number string

type csvWriter struct{ records *csv.Writer }

// row writes a record. bill.Micros get six decimals, numbers and integers stay as they
// are, and a nil *string is empty. All else is text, which is guarded against formulas.
func (w *csvWriter) row(cells ...any) {
	record := make([]string, len(cells))
	for i, cell := range cells {
		text, numeric := formatCell(cell)
		if !numeric {
			text = bill.SafeCell(text)
		}
		record[i] = text
	}
	_ = w.records.Write(record) // The buffered writer keeps the error for print.
}

func formatCell(cell any) (text string, numeric bool) {
	switch v := cell.(type) {
	case string:
		return v, false
	case *string:
		if v == nil {
			return "", false
		}
		return *v, false
	case bill.Micros:
		return v.Decimal(), true
	case bill.Sums:
		return string(formatSums(v)), true
	case number, int, int64:
		return fmt.Sprint(v), true
	}
	return fmt.Sprint(cell), false
}
