package billing

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/pdf"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

const outputPDF = "pdf"

// A pdfTarget is where a command writes PDFs.
type pdfTarget struct{ file, dir string }

// checkPDFTarget also selects PDF if only a file or directory is given.
func (o *options) checkPDFTarget(cmd *cobra.Command, to pdfTarget) error {
	flags := cmd.Flags()
	named := flags.Changed("file") || flags.Changed("dir")
	if named && !flags.Changed("output") && (to.dir != "" || strings.EqualFold(filepath.Ext(to.file), ".pdf")) {
		o.output = outputPDF
	}
	if err := rejectEmpty(cmd, "file", "dir"); err != nil {
		return err
	}
	existing, _ := os.Stat(to.file)
	switch {
	case named && o.output != outputPDF:
		return bill.Invalidf("--file and --dir write PDFs: add -o pdf, or redirect the other formats, such as -o csv > statements.csv")
	case flags.Changed("file") && flags.Changed("dir"):
		return bill.Invalidf("use either --file for one document, or --dir for one file per statement")
	case to.file != stdoutPath && (existing != nil && existing.IsDir() || os.IsPathSeparator(to.file[len(to.file)-1])):
		return bill.Invalidf("invalid --file %q: it is a directory; use --dir for one file per statement, or name a file", to.file)
	case o.output == outputPDF && to.dir == "" && to.file == stdoutPath && isTerminal(o.Stdout):
		return bill.Invalidf("-o pdf is binary: redirect the output, or add --file statements.pdf or --dir statements")
	}
	return nil
}

// writePDFs writes all statements that can be printed, and then fails if any cannot.
func (o *options) writePDFs(all []statement.Statement, to pdfTarget) error {
	if len(all) == 0 {
		return errors.New("no PDF was written: there are no such statements")
	}
	var printable []statement.Statement
	for i := range all {
		switch problems := pdf.Check(&all[i]); {
		case len(problems) == 0:
			printable = append(printable, all[i])
		case len(all) == 1:
			return problems[0]
		default:
			o.warn(problems[0].Error())
		}
	}
	if len(printable) == 0 {
		return errors.New("no PDF was written: none of the statements can be printed")
	}
	if err := o.writePrintable(all, printable, to); err != nil {
		return err
	}
	if len(printable) == len(all) {
		return nil
	}
	return fmt.Errorf("%d of %d statements have no PDF; the others were written", len(all)-len(printable), len(all))
}

func (o *options) writePrintable(all, printable []statement.Statement, to pdfTarget) (err error) {
	defer o.stopProgress()
	document := func(w io.Writer) error { return pdf.WriteAvailable(w, all...) }
	where := to.file
	switch {
	case to.dir != "":
		o.progress("Writing the statements")
		where = to.dir
		err = writePDFDirectory(to.dir, printable)
	case to.file == stdoutPath:
		return document(o.Stdout)
	default:
		err = writeFileAtomically(to.file, document)
	}
	if err != nil {
		return err
	}
	o.stopProgress()
	fmt.Fprintf(o.Stderr, "Wrote %s (statements: %d).\n", plugin.Printable(where), len(printable))
	return nil
}

func writePDFDirectory(dir string, all []statement.Statement) error {
	numbers := map[string]statement.Optional{} // By file name, whose case a file system may ignore.
	for i := range all {
		name := strings.ToLower(pdf.FileName(&all[i]))
		if other, taken := numbers[name]; taken {
			return fmt.Errorf("statements %s and %s would get the same file name: write each cluster to its own directory", other, all[i].Number)
		}
		numbers[name] = all[i].Number
	}
	if err := os.MkdirAll(dir, 0o777); err != nil { //nolint:gosec // Reduced by the umask.
		return fmt.Errorf("cannot use --dir: %w", err)
	}
	for i := range all {
		if err := writeFileAtomically(filepath.Join(dir, pdf.FileName(&all[i])), func(w io.Writer) error { return pdf.Write(w, all[i]) }); err != nil {
			return err
		}
	}
	return nil
}
