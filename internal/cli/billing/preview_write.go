package billing

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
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

// dropUnusedRates removes the rates that would price nothing from the shipped PriceBook.
func dropUnusedRates(m *preview.Manifests) {
	book := &m.PriceBooks[0].Spec
	book.CustomRates = slices.DeleteFunc(book.CustomRates, func(rate v1alpha1.CustomRate) bool {
		return !slices.ContainsFunc(m.Meters, func(known v1alpha1.CustomMeter) bool { return known.Name == string(rate.Meter) })
	})
	builtIn := slices.ContainsFunc(m.Offerings, func(o v1alpha1.Offering) bool { return len(o.Spec.Pricing.ResourcePricing) > 0 })
	if !builtIn && len(book.CustomRates) > 0 { // A PriceBook needs some rate.
		book.Rates = nil
	}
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
	fmt.Fprint(o.Stderr, installationSteps(dir, p, values))
	return nil
}

// installationSteps tells how to install what writeInstallation saved.
func installationSteps(dir string, p *preview.Result, values []byte) string {
	path := func(name string) string { return shellWord(filepath.Join(dir, name)) }
	var steps strings.Builder
	fmt.Fprintf(&steps, "\nWrote %s.\n", path(""))
	if bytes.Contains(values, []byte("# Required:")) {
		fmt.Fprintf(&steps, "Complete what %s marks as required.\n", path(valuesFile))
	}
	if p.ExamplePrices {
		fmt.Fprintf(&steps, "No month closes on example prices: enter yours in %s, and remove spec.example.\n", path("20-prices.yaml"))
	}
	namespace, _, _ := strings.Cut(p.PriceBook, "/")
	release := `provider-finops "oci://$REGISTRY/charts/provider-finops" --version 0.2.0 -n ` + namespace
	// The first collection must follow the manifests, and a whole minute of their Subscriptions.
	fmt.Fprintf(&steps, `To bill the same from now on, set REGISTRY to one that your nodes can pull from, and run in the checkout:
  make push VERSION=v0.2.0 REGISTRY="$REGISTRY"
  helm install %s --create-namespace --wait -f %s
  kubectl apply -f %s
"kubectl finops ui -A" shows the first amounts after the next full hour, or after:
  sleep 120 && helm upgrade %[1]s --reuse-values --set collectAfterInstall=true
`, release, path(valuesFile), path(""))
	return steps.String()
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
