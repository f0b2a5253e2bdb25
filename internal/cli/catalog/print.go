package catalog

import (
	"bytes"
	"fmt"
	"io"
	"unicode"
	"unicode/utf8"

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

func encode(out *bytes.Buffer, value any, asYAML bool) error {
	if err := plugin.WriteJSON(out, value); err != nil {
		return err
	}
	text := out.Bytes()
	if asYAML {
		var err error
		text, err = yaml.JSONToYAML(escape(text)) // It rejects some unescaped characters.
		if err != nil {
			return err
		}
	}
	out.Reset()
	out.Write(escape(text))
	return nil
}

// escape replaces the control and formatting characters above ASCII, which the JSON and
// YAML encoders keep and which terminals may act on.
func escape(text []byte) (safe []byte) {
	for _, r := range string(text) {
		if r == '\n' || unicode.IsGraphic(r) {
			safe = utf8.AppendRune(safe, r)
		} else {
			safe = fmt.Appendf(safe, `\u%04x`, min(r, unicode.ReplacementChar)) // The escape has only four digits.
		}
	}
	return safe
}

func newTable(header ...any) *plugin.Table {
	return plugin.NewTable(func(cell any) (string, bool) { return fmt.Sprint(cell), false }, header...)
}

// linef writes one line, with control characters escaped.
func linef(w io.Writer, format string, args ...any) {
	fmt.Fprintln(w, plugin.Printable(fmt.Sprintf(format, args...)))
}
