package values

import (
	"fmt"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

var input = Data{
	OCIResources: map[string]ocm.Image{"app-image": {Host: "r.example", Repository: "app", Tag: "v1"}},
	Component:    ocm.Descriptor{Name: "example.com/app", Resources: []ocm.Resource{{Name: "chart"}}},
}

func TestRender(t *testing.T) {
	for text, want := range map[string]string{
		"": "",
		`{{with index .OCIResources "app-image"}}{{printf "%s/%s" .Host .Repository | quote}}{{end}}`:  `"r.example/app"`,
		`{{range $key, $r := .OCIResources}}{{$key | replace "-" "_" | nindent 2}}{{else}}none{{end}}`: "\n  app_image",
		`{{(index .Component.Resources 0).Name}} {{.Component.Version | default "none"}}`:              "chart none",
		`{{define "t"}}{{list (parseRef "r.example/a:1").Tag nil | toJSON}}{{end}}{{template "t"}}`:    `["1",null]`,
	} {
		got, err := Render(text, input)
		check.OK(t, err)
		check.Equal(t, got, want)
	}
}

// The expected values are examples from Sprig's documentation, or follow from them.
func TestSprigFunctions(t *testing.T) {
	for text, want := range map[string]string{
		`{{(split "$" "foo$bar$baz")._1}}`:                                                  "bar",
		`{{(splitn "$" 2 "foo$bar$baz")._1}}`:                                               "bar$baz",
		`{{regexReplaceAll "a(x*)b" "-ab-axxb-" "${1}W"}}`:                                  "-W-xxW-",
		`{{mustRegexFindAll "[2,4,6,8]" "123456789" -1}}`:                                   "[2 4 6 8]",
		`{{regexSplit "z+" "pizza" -1}}`:                                                    "[pi a]",
		`{{until 5}} {{untilStep 3 6 2}} {{seq 0 2 10}}`:                                    "[0 1 2 3 4] [3 5] 0 2 4 6 8 10",
		`{{list 1 1 1 2 | uniq}} {{without (list 1 2 3) 2}}`:                                "[1 2] [1 3]",
		`{{$d := dict "b" 1 "c" 2 "a" 3}}{{keys $d}}{{values $d}}`:                          "[a b c][3 1 2]",
		`{{$d := dict "a" 1}}{{$_ := set $d "b" (dict)}}{{$_ = unset $d "a"}}{{toJson $d}}`: `{"b":{}}`,
		`{{(fromJson "{\"foo\": 55}").foo}} {{toPrettyJson (list 1)}}`:                      "55 [\n  1\n]",
		`{{semverCompare "^1.2.0" "1.2.3"}} {{(semver "1.4.3").Minor}}`:                     "true 4",
		`{{slice "sha256:ab" 7}} {{mustSlice (list 1 2 3) 1}}`:                              "ab [2 3]",
		// A long reference stays well within the budget.
		`{{range 30}}{{$_ := regexReplaceAll "^[^/]+/(.*):.*$" (repeat 200 "x") "$1"}}{{end}}`: "",
	} {
		got, err := Render(text, input)
		check.OK(t, err)
		check.Equal(t, got, want)
	}
}

func TestCheckOutput(t *testing.T) {
	for output, valid := range map[string]bool{
		"": true, "# Nothing\n": true, "a: {b: 1}": true, `{"a": 1}`: true,
		"image: [oops": false, "- a": false, "text": false, "a: 1\na: 2": false, "a: {b: 1, b: 2}": false, `{"a": 1, "a": 2}`: false, "a: 1\n---\nb: 2": false,
	} {
		if err := CheckOutput(output); (err == nil) != valid {
			t.Errorf("%q: got %v", output, err)
		}
	}
}

func wantError(t *testing.T, text, message string) {
	t.Helper()
	check.LimitMemory(t)
	if _, err := Render(text, input); err == nil || !strings.Contains(err.Error(), message) {
		t.Errorf("got %v, want an error containing %q", err, message)
	}
}

// Each limit accepts a template of exactly that size and rejects the next larger one.
func TestLimits(t *testing.T) {
	for name, tc := range map[string]struct {
		limit int
		build func(n int) string
	}{
		"input":      {256 << 10, func(n int) string { return "{{1" + strings.Repeat(" ", n-5) + "}}" }},
		"output":     {256 << 10, func(n int) string { return fmt.Sprintf(`x{{repeat %d "x"}}`, n-1) }},
		"iterations": {100_000, func(n int) string { return fmt.Sprintf("{{range %d}}{{end}}", n) }},
		"variables":  {1000, func(n int) string { return strings.Repeat("{{$a := 1}}", n) }},
		// The top level counts as one call and one level.
		"calls": {1000, func(n int) string {
			return fmt.Sprintf(`{{define "t"}}{{end}}{{range %d}}{{template "t"}}{{end}}`, n-1)
		}},
		"nesting": {32, func(n int) string { return strings.Repeat("{{if 1}}", n-1) + strings.Repeat("{{end}}", n-1) }},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := Render(tc.build(tc.limit), input)
			check.OK(t, err)
			wantError(t, tc.build(tc.limit+1), fmt.Sprint("limit of ", tc.limit))
		})
	}
}

// Templates must fail on unknown keys, unavailable functions and excessive work. 262144
// bytes (256 KiB) is the limit of a string.
func TestRejects(t *testing.T) {
	for text, message := range map[string]string{
		`{{.OCIResources.typo}}`:         "typo",
		`{{index .OCIResources "typo"}}`: "no entry for key typo",
		`{{env "HOME"}}`:                 "not defined",
		`{{now}}`:                        "not defined",
		`{{countCall -1}}`:               "not defined",
		`{{range 999}}{{if 0}}{{else}}{{range 999}}{{end}}{{end}}{{end}}`: "loop iterations",
		`{{range 99999}}{{$a := and 1 1 1 1}}{{end}}`:                     "operands",
		`{{define "t"}}{{template "t"}}{{end}}{{template "t"}}`:           "template calls",
		`{{$a := "x"}}{{range 30}}{{$a = print $a $a}}{{end}}`:            "262144",
		`{{$a := list}}{{range 30}}{{$a = list $a $a}}{{end}}`:            "in total",
		`{{repeat 200000000 "x"}}`:                                        "262144",
		`{{indent 200000000 "x"}}`:                                        "262144",
		`{{$a := repeat 15000 "x"}}{{replace "x" $a $a}}`:                 "262144",
		`{{$a := repeat 15000 "x"}}{{splitList "" $a | join $a}}`:         "262144",
		`{{randInt 1 9}}`:               "not defined",
		`{{getHostByName "localhost"}}`: "not defined",
		`{{until 200000000}}`:           "262144",
		`{{seq 1 200000000}}`:           "262144",
		`{{untilStep 0 9223372036854775807 9223372036854775806}}`:                 "262144",
		`{{uniq (until 20000)}}`:                                                  "in total",
		`{{$a := repeat 15000 "x"}}{{regexReplaceAll "" $a $a}}`:                  "262144",
		`{{regexFindAll "x*y|x" (repeat 100000 "x") -1}}`:                         "in total",
		`{{regexMatch (repeat 2000 "x") ""}}`:                                     "1024",
		`{{print (repeat 5000 "[") (repeat 5000 "]") | fromJson | toPrettyJson}}`: "262144",
		`{{$a := dict}}{{set $a "self" $a}}`:                                      "can be modified",
		`{{$a := dict}}{{$l := list $a $a}}{{set $a "k" 1}}`:                      "can be modified",
		`{{printf "%999999d" 1}}`:                                                 "widths",
	} {
		t.Run(text, func(t *testing.T) { wantError(t, text, message) })
	}
}
