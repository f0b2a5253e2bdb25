package e2e

import (
	"strings"
	"testing"
)

// A mistake in a user's world.json is reported with the file's name.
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
		`{"pods": "yes"}`:                                                 `invalid "pods" "yes"`,
		`{"crossplane": true, "functionBinaries": {"My_Function": "sh"}}`: `invalid name "My_Function"`,
		`{"crossplane": true, "functionBinaries": {"fn": "./missing"}}`:   "cannot find the binary of fn",
	} {
		fix, err := loadFixture(testsWith(t, text, "s/world.json"), testCase{suite: "s", name: "a"})
		if err == nil {
			_, err = fix.findFunctions()
		}
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "s/world.json") {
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
