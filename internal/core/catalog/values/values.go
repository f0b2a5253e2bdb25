// Package values renders Helm values templates, with which a component points its
// chart at the images in the local registry. Templates are untrusted, so their
// work is limited. The limits are counts, which makes the result deterministic.
package values

import (
	"fmt"
	"strings"
	"text/template"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
)

// MaxBytes limits a template, its output and each string that a function returns.
const MaxBytes = 256 << 10

var errTooLong = fmt.Errorf("exceeds the limit of %d bytes", MaxBytes)

// Data is the input of a template.
type Data struct {
	// OCIResources is indexed by resource key.
	OCIResources map[string]ocm.Image
	Component    ocm.Descriptor
}

// Render executes a Go text/template. A missing map key is an error, also with index.
func Render(text string, data Data) (string, error) {
	if len(text) > MaxBytes {
		return "", fmt.Errorf("the template %w", errTooLong)
	}
	// Variable lookup is linear, in the parser too.
	if strings.Count(text, ":=") > maxVariables {
		return "", fmt.Errorf("the template exceeds the limit of %d variable declarations", maxVariables)
	}
	var b budget
	root, err := template.New("values").Option("missingkey=error").Funcs(b.functions()).Parse(text)
	if err != nil {
		return "", err
	}
	if err := b.instrument(root); err != nil {
		return "", err
	}
	var out output
	if err := root.Execute(&out, data); err != nil {
		return "", err
	}
	return out.text.String(), nil
}

type output struct{ text strings.Builder }

func (o *output) Write(p []byte) (int, error) {
	if o.text.Len()+len(p) > MaxBytes {
		return 0, fmt.Errorf("the output %w", errTooLong)
	}
	return o.text.Write(p)
}
