package billing

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/billing/export"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
)

const stdoutPath = "-"

func newExportCommand(o *options) *cobra.Command {
	var (
		q            export.Request
		period, file string
	)
	cmd := &cobra.Command{
		Use:   "export --period MONTH",
		Short: "Export a month in the FOCUS format",
		Long: `Export a month in the format of the FinOps Open Cost and Usage Specification (FOCUS).

The export holds what the month's statements hold or, while it is open, what is recorded for them so far.`,
		Example: `  kubectl finops export --period last-month > costs.csv
  kubectl finops export --period last-month --account acme --file acme.csv
  kubectl finops export --database --period 2027-01 -n acme --format parquet --file acme.parquet`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if q.Month, err = bill.ParseMonth(period, o.now()); err != nil {
				return err
			}
			if q.Format, err = o.exportFormat(file, q.Format, cmd.Flags().Changed("format")); err != nil {
				return err
			}
			if err := errors.Join(q.Validate(), o.checkExportFile(file, q.Format)); err != nil {
				return err
			}
			return o.export(cmd.Context(), q, file)
		},
	}
	q.Format = export.CSV
	q.Granularity = focus.Day
	flags := cmd.Flags()
	flags.StringVar(&period, "period", "", "The `MONTH` to export, such as 2027-01 or last-month")
	flags.Var(lowercase((*string)(&q.Format)), "format", "File `FORMAT`: csv or parquet; the extension .parquet of --file selects it too")
	flags.StringVar(&file, "file", stdoutPath, "Write to `PATH`, replacing it only once the export is complete; - is standard output")
	flags.Var(lowercase((*string)(&q.Granularity)), "granularity", "Sum charges per `UNIT`: hour, day or month")
	flags.StringVar((*string)(&q.Version), "focus-version", string(focus.V12), "FOCUS `VERSION`: 1.2, 1.3 or 1.4")
	flags.BoolVar(&q.IncludeProvisional, "include-provisional", false, "Include the charges of an open month that may still change")
	o.addAccountFlag(cmd)
	o.addFleetFlag(cmd)
	_ = cmd.MarkFlagRequired("period") // The flag exists.
	return cmd
}

// otherFormats are the extensions of files that are neither CSV nor Parquet.
var otherFormats = []string{"xlsx", "xls", "xlsm", "ods", "numbers", "json", "jsonl", "yaml", "yml", "xml", "html", "pdf", "tsv", "gz", "zip", "zst", "avro", "orc"}

// exportFormat reconciles --format with the extension of --file.
func (o *options) exportFormat(file string, format export.Format, given bool) (export.Format, error) {
	extension := strings.ToLower(strings.TrimPrefix(filepath.Ext(file), "."))
	named := export.Format(extension)
	other := slices.Contains(otherFormats, extension)
	switch {
	case named == format, !other && named != export.CSV && named != export.Parquet:
		return format, nil
	case given:
		o.warnf("writing %s to %s, although its name suggests another format", format, file)
		return format, nil
	case other:
		return "", bill.Invalidf("invalid --file %q: export writes CSV or Parquet, not %s; use a name such as costs.csv, which spreadsheets open, or add --format", file, extension)
	}
	return named, nil
}

func (o *options) checkExportFile(file string, format export.Format) error {
	switch {
	case file == "":
		return bill.Invalidf(`invalid --file "": use a path, such as --file costs.csv`)
	case format == export.Parquet && file == stdoutPath && isTerminal(o.Stdout):
		return bill.Invalidf("--format parquet is binary: redirect the output or name a file, such as --file costs.parquet")
	}
	return nil
}

func (o *options) export(ctx context.Context, q export.Request, file string) error {
	var rows int
	write := func(w io.Writer) error {
		if !isTerminal(w) { // The status line would overwrite rows.
			o.progress("Exporting " + q.Month.String())
		}
		defer o.stopProgress()
		reports, err := o.sumReports(ctx)
		if err != nil {
			return err
		}
		rows, err = reports.Export(ctx, q, w)
		return err
	}
	if file == stdoutPath {
		return write(o.Stdout)
	}
	if err := writeFileAtomically(file, write); err != nil {
		return err
	}
	if rows == api.UnknownRows {
		fmt.Fprintf(o.Stderr, "Wrote %s.\n", plugin.Printable(file))
		return nil
	}
	fmt.Fprintf(o.Stderr, "Wrote %s (rows: %d).\n", plugin.Printable(file), rows)
	return nil
}
