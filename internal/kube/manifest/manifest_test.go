package manifest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestRead(t *testing.T) {
	both := []map[string]int64{{"a": 1}, {"b": 2}}
	cases := map[string]struct {
		file string
		want []map[string]int64

		// strictError is a part of the error in Strict mode, after strictValid documents.
		strictError string
		strictValid int
	}{
		"Empty":            {},
		"YAML":             {file: "a: 1\n---\nb: 2", want: both},
		"Windows":          {file: "\uFEFFa: 1\r\n---\r\nb: 2\r\n", want: both},
		"CarriageReturns":  {file: "a: 1\r---\rb: 2\r", want: both},
		"UTF16":            {file: "\xff\xfe" + strings.Join(strings.Split("a: 1\r\n---\r\nb: 2\r\n", ""), "\x00") + "\x00", want: both},
		"SeparatedJSON":    {file: "{\"a\": 1}\n---\n{\"b\": 2}\n", want: both},
		"OnlyComments":     {file: "# Nothing.\n---\na: 1\n", want: []map[string]int64{nil, {"a": 1}}},
		"LargeNumber":      {file: "a: 9007199254740993", want: []map[string]int64{{"a": 9007199254740993}}},
		"ConcatenatedJSON": {file: `{"a": 1}{"b": 2}`, want: both, strictError: "text after the object"},
		"JSONLinesWithBOM": {file: "\uFEFF{\"a\": 1}\r\n{\"b\": 2}\r\n", want: both, strictError: "text after the object"},
		"RepeatedKey":      {file: "a: 1\n---\nb: 1\nb: 2\n", want: both, strictError: `key "b" already set`, strictValid: 1},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := Read[map[string]int64]([]byte(tc.file), Lenient)
			if diff := cmp.Diff(tc.want, got); diff != "" || err != nil {
				t.Errorf("Lenient: error %v; -want, +got:\n%s", err, diff)
			}
			got, err = Read[map[string]int64]([]byte(tc.file), Strict)
			if tc.strictError == "" {
				if diff := cmp.Diff(tc.want, got); diff != "" || err != nil {
					t.Errorf("Strict: error %v; -want, +got:\n%s", err, diff)
				}
			} else if len(got) != tc.strictValid || !strings.Contains(fmt.Sprint(err), tc.strictError) {
				t.Errorf("Strict: %d documents and error %v, want %d and %q", len(got), err, tc.strictValid, tc.strictError)
			}
		})
	}
}
