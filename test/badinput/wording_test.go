package badinput

import (
	"regexp"
	"testing"
)

// wordings are the differences between the validation errors of Kubernetes 1.34
// and 1.36. Field paths and the messages of our own rules are not affected.
var wordings = []struct {
	pattern     *regexp.Regexp
	replacement string
}{
	// For a failed CEL rule, 1.34 prints the type; 1.36 prints a scalar's value and nothing for an object.
	{regexp.MustCompile(`Invalid value: "object": `), `Invalid value: `},
	{regexp.MustCompile(`Invalid value: "[^"]*": (must be a plain decimal|must be an ISO 4217)`), `Invalid value: "string": $1`},
	// Only 1.36 checks the format of an integer.
	{regexp.MustCompile(`(?m)^<nil>: Invalid value: "": Checked value .*\n|\n<nil>: Invalid value: "": Checked value .*`), ``},
	{regexp.MustCompile(`"float64"(.*) int64: "float64"`), `"number"$1 integer: "number"`},
}

// normalize rewrites a validation error to a form common to those versions.
func normalize(message string) string {
	for _, f := range wordings {
		message = f.pattern.ReplaceAllString(message, f.replacement)
	}
	return message
}

func TestNormalize(t *testing.T) {
	const format = `<nil>: Invalid value: "": Checked value must be of type integer with format int64 in f`
	for _, tc := range []struct{ message, want string }{
		{`f: Invalid value: "object": rule`, `f: Invalid value: rule`},
		{`f: Invalid value: "1,5": must be a plain decimal`, `f: Invalid value: "string": must be a plain decimal`},
		{`f: Invalid value: "float64": f in body must be of type int64: "float64"` + "\n" + format, `f: Invalid value: "number": f in body must be of type integer: "number"`},
		{format + "\nf: too large", "f: too large"},
	} {
		if got := normalize(tc.message); got != tc.want {
			t.Errorf("normalize(%q) = %q, want %q", tc.message, got, tc.want)
		}
	}
}
