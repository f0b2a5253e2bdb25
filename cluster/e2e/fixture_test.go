package e2e

import (
	"strings"
	"testing"
)

// A mistake in a user's fixture.json is reported with the file's name.
func TestInvalidFixture(t *testing.T) {
	for text, want := range map[string]string{
		``:                    "want a JSON object",
		`crossplane: true`:    "want a JSON object",
		`{} {}`:               "unexpected text",
		`{"crosplane": true}`: `unknown field "crosplane"`,
		`{"functions": true}`: `require "crossplane": true`,
		`{"catalog": "yes"}`:  `invalid "catalog" "yes"`,
		`{"catalog": "only", "crossplane": true}`:                         `requires "catalog": "with-billing"`,
		`{"catalogFlags": ["--settle=1s"]}`:                               `"catalogFlags" requires "catalog"`,
		`{"prometheus": true, "catalog": "only"}`:                         `"prometheus" cannot be combined`,
		`{"labels": ["a,b"]}`:                                             `invalid label "a,b"`,
		`{"pods": "yes"}`:                                                 `invalid "pods" "yes"`,
		`{"crossplane": true, "functionBinaries": {"My_Function": "sh"}}`: `invalid name "My_Function"`,
		`{"crossplane": true, "functionBinaries": {"fn": "./missing"}}`:   "cannot find the binary of fn",
	} {
		fix, err := loadFixture(testsWith(t, text, "s/fixture.json"), testCase{suite: "s", name: "a"})
		if err == nil {
			_, err = fix.findFunctions()
		}
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "s/fixture.json") {
			t.Errorf("%s: got error %v, want %q", text, err, want)
		}
	}
}

// Windows editors add a byte order mark and CRLF line endings.
func TestFixtureFromWindows(t *testing.T) {
	var fix fixture
	if err := fix.decode([]byte("\ufeff{\r\n\"crossplane\": true\r\n}\r\n")); err != nil || !fix.Crossplane {
		t.Errorf("got %+v and error %v, want Crossplane", fix, err)
	}
}

func TestFixtureFileNames(t *testing.T) {
	cases := map[string]struct {
		files     []string
		want, err string
	}{
		"Current":         {files: []string{"s/a/fixture.json"}, want: "s/a/fixture.json"},
		"Deprecated":      {files: []string{"s/a/world.json"}, want: "s/a/world.json"},
		"CaseBeforeSuite": {files: []string{"s/fixture.json", "s/a/world.json"}, want: "s/a/world.json"},
		"Both":            {files: []string{"s/fixture.json", "s/world.json"}, err: "/s has both fixture.json and world.json: keep only fixture.json"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			fix, err := loadFixture(testsWith(t, `{"crossplane": true}`, tc.files...), testCase{suite: "s", name: "a"})
			if (err == nil) != (tc.err == "") || err != nil && !strings.Contains(err.Error(), tc.err) {
				t.Fatalf("got error %v, want %q", err, tc.err)
			}
			if err == nil && (!fix.Crossplane || !strings.HasSuffix(fix.file, tc.want)) {
				t.Errorf("got %+v, want the content of %s", fix, tc.want)
			}
		})
	}
}
