package engine

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chartutil"
)

// minSecretLength keeps values such as "true" from being removed from every message.
const minSecretLength = 6

var (
	// Helm quotes the argument of tpl, and the nested error quotes parts of it.
	tplPattern = regexp.MustCompile(`(?s)(error during tpl function execution for|cannot parse template) ".*`)
	// quotingPattern matches the errors of templates and YAML that continue with data.
	quotingPattern = regexp.MustCompile(`(?s)(range can't iterate|invalid map key|unsupported map key|unknown anchor|yaml: cannot decode).*`)
)

// redact returns the text of an error without the values, which can be secret. It cannot
// recognize a value that a chart transforms for its own message.
func (s *scan) redact(err error) string {
	text := tplPattern.ReplaceAllString(err.Error(), "its argument is invalid or fails as a template; helm template shows the details")
	text = quotingPattern.ReplaceAllString(text, "$1")
	var quoted []string
	for _, document := range s.Values {
		values, _ := chartutil.ReadValues([]byte(document)) // An invalid one is not rendered.
		quoted = append(quoted, stringsIn(text, values.AsMap())...)
	}
	slices.SortFunc(quoted, func(a, b string) int { return cmp.Compare(len(b), len(a)) })
	for _, value := range quoted {
		// The same word in the path of a template or of a field stays.
		if pattern, err := regexp.Compile(`(^|[^\w/.])` + regexp.QuoteMeta(value) + `($|[^\w/])`); err == nil {
			text = pattern.ReplaceAllString(text, "${1}[redacted]${2}")
		}
	}
	return text
}

// stringsIn returns the strings of a JSON value that occur in text.
func stringsIn(text string, value any) (found []string) {
	switch value := value.(type) {
	case map[string]any:
		for _, field := range value {
			found = append(found, stringsIn(text, field)...)
		}
	case []any:
		for _, item := range value {
			found = append(found, stringsIn(text, item)...)
		}
	case string:
		if len(value) >= minSecretLength && strings.Contains(text, value) {
			found = append(found, value)
		}
	}
	return found
}
