package manifest

import (
	"encoding/json"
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

// In the files, _ stands for a non-breaking space.
func TestReadPastedText(t *testing.T) {
	const nested = `[{"a":{"b":[1],"c":"d"}}]`
	for name, tc := range map[string]struct{ file, want string }{
		"Fence":            {"\n```yaml\r\na:\r\n  b: [1]\r\n  c: d\r\n```\r\n", nested},
		"Indentation":      {"a:\n__b:\n__-_1\n__c: d\n", nested},
		"AfterKey":         {"a:\n  b:_[1]\n  c: d\n", nested},
		"AfterEveryKey":    {"a:\n  b:_1\n", `[{"a":{"b":1}}]`},
		"InValues":         {"a: x:_y_\nb: |\n  _c:_d\n  \te\n  ```\n", `[{"a":"x:_y_","b":"_c:_d\n\te\n` + "```" + `\n"}]`},
		"JSONWithTabs":     {"{\n\t\"a\": 1\n}\n", `[{"a":1}]`},
		"Tab":              {"a: 1\n---\na:\n\tb: 1\n", "line 4 is indented with a tab"},
		"TabAfterValidTab": {"a: |\n  x\n  \ty\nz: 1\nb:\n\tc: 1\n", "line 6 is indented with a tab"},
		"FenceInProse":     {"Use this:\n```yaml\na: 1\n```\n", "line 2 is a Markdown code fence"},
		"InFlowMap":        {"a: 1\nb: {c:_1}\n", "line 2 has a non-breaking"},
		"ZeroWidth":        {"a: 1\n\u200Bb: 2\n", "line 2 has a non-breaking or invisible"},
		"Quotes":           {"a: “b: c”\n", "line 1 has typographic quotes"},
		"Latin1":           {"a: 1\nb: M\xfcller\n", "line 2 is not valid UTF-8"},
		"OtherError":       {"a: |\n  x\n  \ty\nb: [\n", "did not find expected"},
	} {
		for _, mode := range []Mode{Lenient, Strict} {
			documents, err := Read[any]([]byte(strings.ReplaceAll(tc.file, "_", "\u00A0")), mode)
			got := fmt.Sprint(err)
			if encoded, invalid := json.Marshal(documents); err == nil && invalid == nil {
				got = strings.ReplaceAll(string(encoded), "\u00A0", "_")
			}
			if !strings.Contains(got, tc.want) {
				t.Errorf("%s, mode %d: got %s, want %s", name, mode, got, tc.want)
			}
		}
	}
}
