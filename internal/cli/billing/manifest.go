package billing

import (
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// maxManifestBytes is far above any real price list. It bounds memory if -f names the
// wrong file.
const maxManifestBytes = 32 << 20

// readManifest reads the file of -f, or standard input for "-". Its errors are usage
// errors that suggest the example.
func (o *options) readManifest(path, example string) ([]byte, error) {
	in := o.Stdin
	if path != "-" {
		file, err := os.Open(filepath.Clean(path))
		if err != nil {
			return nil, bill.Invalidf("%w; pass a manifest, such as -f %s", err, example)
		}
		defer func() { _ = file.Close() }()
		in = file
	}
	data, err := io.ReadAll(io.LimitReader(in, maxManifestBytes+1))
	if len(data) > maxManifestBytes {
		err = fmt.Errorf("%q is larger than %d MiB", path, maxManifestBytes>>20)
	}
	if err != nil {
		return nil, bill.Invalidf("%w; pass a manifest, such as -f %s", err, example)
	}
	return data, nil
}
