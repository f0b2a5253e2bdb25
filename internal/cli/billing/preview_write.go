package billing

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/provider-finops/provider-finops/internal/billing/preview"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// valuesFile is in a subdirectory, which kubectl apply -f and preview -f skip.
const valuesFile = "chart/values.yaml"

// checkWriteDirectory accepts an empty name, and a directory that is absent or empty.
func checkWriteDirectory(dir string) error {
	entries, err := os.ReadDir(dir)
	switch {
	case dir == "" || errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return bill.Invalidf("invalid --write: %w; name a new directory", err)
	case len(entries) > 0:
		return bill.Invalidf("invalid --write %q: the directory is not empty, and nothing is overwritten; name a new one", dir)
	}
	return nil
}

// writeInstallation saves the manifests and the chart values, and prints how to apply them.
func (o *options) writeInstallation(dir string, p *preview.Result, values []byte) error {
	files, err := p.Manifests.Files()
	if err != nil {
		return err
	}
	for _, f := range append(files, preview.File{Name: valuesFile, Data: values}) {
		if err := writeNewFile(filepath.Join(dir, f.Name), f.Data); err != nil {
			return fmt.Errorf("cannot use --write: %w", err)
		}
	}
	namespace, _, _ := strings.Cut(p.PriceBook, "/")
	fmt.Fprintf(o.Stderr, `
Wrote %[1]s. Complete what %[2]s marks as required. To bill the same from now on:
  helm install provider-finops CHART -n %[3]s --create-namespace --wait -f %[2]s
  kubectl apply -f %[1]s
`, shellWord(filepath.Clean(dir)), shellWord(filepath.Join(dir, valuesFile)), namespace)
	if p.ExamplePrices {
		fmt.Fprintln(o.Stderr, "No month closes on example prices: enter yours in 20-prices.yaml, and remove spec.example.")
	}
	return nil
}

func writeNewFile(path string, data []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil { //nolint:gosec // Reduced by the umask.
		return err
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666) //nolint:gosec // The user chooses the path.
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	return cmp.Or(err, file.Close())
}

var plainWord = regexp.MustCompile(`^[\w./-]+$`)

// shellWord quotes a path for a POSIX shell if it needs that.
func shellWord(path string) string {
	if plainWord.MatchString(path) {
		return path
	}
	return "'" + strings.ReplaceAll(plugin.Printable(path), "'", `'\''`) + "'"
}
