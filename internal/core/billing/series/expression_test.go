package series_test

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

func TestSelectorsOfExpressions(t *testing.T) {
	for expr, want := range map[string]string{
		``:                                       ``,
		`vector(1) * 1e3 + 0xff - Inf`:           ``,
		`a`:                                      `a{}`,
		`a + a{} / job:b:rate5m`:                 `a{} job:b:rate5m{}`,
		`sum by (x, y) (a) / SUM(b) WITHOUT (z)`: `a{} b{}`,
		`a * on (x) group_left (y) b > bool ignoring(z) c`:        `a{} b{} c{}`,
		`a * on (x) group_right b or (c unless d) AND e`:          `a{} b{} c{} d{} e{}`,
		`max_over_time(rate(a[5m])[1h:30s] offset 1h30m @ end())`: `a{}`,
		`label_replace(a, "b", '$1 c{', "d", "(.+)\"e")`:          `a{}`,
		"a # b{\n + c { # d\n x = 'y' , }":                        `a{} c{x='y'}`,
		"sum by (x # )y\n, \"z)\") (a)":                           `a{}`,
		`a{x="}) or b", y=~"\"#"} or {__name__=~"c|d"}`:           `a{x="}) or b",y=~"\"#"} {__name__=~"c|d"}`,
		`{"a.b", "c.d"="e"}`:                                      `{"a.b","c.d"="e"}`,
		`online + by_zone + order + info_total`:                   `online{} by_zone{} order{} info_total{}`,
		`a + b{`:                                                  `a{}`,
		`é { "`:                                                   ``,
	} {
		var got []string
		for _, s := range series.Selectors(expr) {
			got = append(got, s.String())
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %s, want %s", expr, got, want)
		}
	}
}
