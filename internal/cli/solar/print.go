package solar

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf16"

	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/cli/plugin"
)

const (
	outputTable = "table"
	outputJSON  = "json"
	outputYAML  = "yaml"
	outputSARIF = "sarif"
)

// print writes value as JSON or YAML, or calls table, according to --output.
func (o *options) print(value any, table func(w io.Writer)) error {
	var out bytes.Buffer
	if o.output == outputTable {
		table(&out)
	} else if err := encode(&out, value, o.output == outputYAML); err != nil {
		return err
	}
	if _, err := out.WriteTo(o.Stdout); err != nil {
		return fmt.Errorf("cannot write the output: %w", err)
	}
	return nil
}

// encode also escapes the control characters above ASCII. encoding/json keeps them, some
// terminals execute them, and the conversion to YAML rejects them.
func encode(out *bytes.Buffer, value any, asYAML bool) error {
	var text strings.Builder
	if err := plugin.WriteJSON(&text, value); err != nil {
		return err
	}
	for _, r := range text.String() {
		if r == '\n' || unicode.IsGraphic(r) || utf16.RuneLen(r) > 1 {
			out.WriteRune(r)
		} else {
			fmt.Fprintf(out, `\u%04x`, r)
		}
	}
	if !asYAML {
		return nil
	}
	converted, err := yaml.JSONToYAML(out.Bytes())
	out.Reset()
	out.Write(converted)
	return err
}

func newTable(header ...any) *plugin.Table {
	return plugin.NewTable(func(cell any) (string, bool) { return fmt.Sprint(cell), false }, header...)
}

// linef writes one line, with control characters escaped.
func linef(w io.Writer, format string, args ...any) {
	fmt.Fprintln(w, plugin.Printable(fmt.Sprintf(format, args...)))
}
