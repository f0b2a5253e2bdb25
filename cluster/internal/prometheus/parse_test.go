package prometheus

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

var now = time.Date(2031, 3, 3, 8, 20, 0, 0, time.UTC)

func TestParse(t *testing.T) {
	for text, want := range map[string]string{
		"a 1 2.5":                                    "08:00:00=1 08:01:00=2.5",
		"a 2x2":                                      "08:00:00=2 08:01:00=2 08:02:00=2",
		"a 1e+3-10x1 -1+.5x1":                        "08:00:00=1000 08:01:00=990 08:02:00=-1 08:03:00=-0.5",
		"a _ 1 _x2 stale NaN +Inf":                   "08:01:00=1 08:04:00=stale 08:05:00=NaN 08:06:00=+Inf",
		"from -2h\nevery 15s\na 1 2\nb 3":            "06:00:00=1 06:00:15=2 06:00:00=3",
		"from 2031-03-03T10:00:00+01:00\na 1":        "09:00:00=1",
		"\ufeff# x\r\n\r\n\ta{b=\"#}\"}\t1 # y\rb 2": "08:00:00=1 08:00:00=2",
		"\xff\xfea\x00 \x001\x00":                    "08:00:00=1",
	} {
		lines, err := parse([]byte(text), now)
		var got []string
		for _, line := range lines {
			for _, s := range line.samples {
				value := fmt.Sprint(math.Float64frombits(s.bits))
				if s.bits == staleMarker {
					value = "stale"
				}
				got = append(got, time.UnixMilli(s.time).UTC().Format(time.TimeOnly)+"="+value)
			}
		}
		if diff := cmp.Diff(want, strings.Join(got, " ")); diff != "" || err != nil {
			t.Errorf("%q: error %v, -want, +got:\n%s", text, err, diff)
		}
	}
}

func TestParseLabels(t *testing.T) {
	got, rest, err := parseLabels(`a:b { c = "x\"y, z", d='e', } 1`)
	if diff := cmp.Diff(map[string]string{"__name__": "a:b", "c": `x"y, z`, "d": "e"}, got); diff != "" || rest != " 1" || err != nil {
		t.Errorf("rest %q, error %v, -want, +got:\n%s", rest, err, diff)
	}
}

func TestInvalidFile(t *testing.T) {
	for text, want := range map[string]string{
		"# nothing":                      "no samples",
		"a 1\n\na{b=c} 1":                "line 3: cannot read the labels",
		`a{b="c" 1`:                      "cannot read the labels",
		`a{b="c",b="d"} 1`:               "label b is set twice",
		`a{b="\d"} 1`:                    "invalid escape sequence",
		"a{b=\"\xe9\"} 1":                "save the file as UTF-8",
		`api-calls 1`:                    `cannot read "api-calls 1"`,
		`a{b="c"}`:                       "has no values",
		"a 1,5":                          `invalid value "1,5"`,
		"a 1+2":                          `invalid value "1+2"`,
		"a _+1x2":                        "invalid value",
		"a 1e999":                        "invalid value",
		"from 03/04/2031":                `invalid "from"`,
		"from 2031-03-03T09:00:00":       `invalid "from"`,
		"every 60":                       `invalid "every"`,
		"every 0s":                       `invalid "every"`,
		"from 1970-01-01T00:00:00Z\na 1": "not between 2000 and 2099",
		"a _x2000000 1":                  "more than 2000000 samples",
		"a 1x99999999999999999999":       "more than 2000000 samples",
		strings.Repeat("#", 16<<20+1):    "larger than 16 MiB",
	} {
		if _, err := parse([]byte(text), now); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.60q: got error %v, want %q", text, err, want)
		}
	}
	if _, err := parse([]byte("a _x1999999 1"), now); err != nil {
		t.Errorf("a file at the limit: %v", err)
	}
}
