package artifact

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// An Object is a JSON object. Its values are nil, bool, string, json.Number, int,
// []any or Object.
type Object = map[string]any

// maxImplicitKey is below YAML's limit of 1,024 characters for a key without "?".
const maxImplicitKey = 1000

var (
	plainPattern = regexp.MustCompile(`^[a-zA-Z]([-\w./:@+]*\w)?$`)
	// keywords are not strings in YAML 1.1.
	keywords = []string{"y", "n", "yes", "no", "on", "off", "true", "false", "null"}
)

// YAML returns one document per object, with sorted keys. It uses no YAML library,
// because their quoting and line wrapping change between releases.
func YAML(objects ...Object) []byte {
	var out []byte
	for _, object := range objects {
		out = AppendYAML(out, object)
	}
	return out
}

// AppendYAML appends a document to the output of YAML.
func AppendYAML(out []byte, object Object) []byte {
	if len(out) > 0 {
		out = append(out, "---\n"...)
	}
	return appendValue(out, object, "")
}

// appendValue continues the current line, and starts further lines with indent.
func appendValue(out []byte, value any, indent string) []byte {
	switch value := value.(type) {
	case Object:
		if len(value) == 0 {
			return append(out, "{}\n"...)
		}
		for i, key := range slices.Sorted(maps.Keys(value)) {
			if i > 0 {
				out = append(out, indent...)
			}
			out = appendField(out, key, value[key], indent)
		}
		return out
	case []any:
		if len(value) == 0 {
			return append(out, "[]\n"...)
		}
		for i, item := range value {
			if i > 0 {
				out = append(out, indent...)
			}
			out = appendValue(append(out, "- "...), item, indent+"  ")
		}
		return out
	case string:
		return append(append(out, quote(value)...), '\n')
	case nil:
		return append(out, "null\n"...)
	}
	return fmt.Appendln(out, value)
}

func appendField(out []byte, key string, value any, indent string) []byte {
	key = quote(key)
	if len(key) > maxImplicitKey {
		key = "? " + key + "\n" + indent
	}
	separator := ": "
	if fields, _ := value.(Object); len(fields) > 0 {
		indent += "  "
		separator = ":\n" + indent
	} else if items, _ := value.([]any); len(items) > 0 {
		separator = ":\n" + indent
	}
	return appendValue(append(append(out, key...), separator...), value, indent)
}

// quote relies on Go's escape sequences being a subset of YAML's.
func quote(text string) string {
	if plainPattern.MatchString(text) && !slices.Contains(keywords, strings.ToLower(text)) {
		return text
	}
	return strconv.QuoteToASCII(text)
}
