package series_test

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

func TestGauges(t *testing.T) {
	cases := map[string]struct {
		samples []string
		want    string // The rows, or the start of the doubt or error.
	}{
		"EndOfMinute":  {[]string{"namespace=a 1m:0.1 2m:0.1 60m:0.2"}, "a 0.4: 0.1*2 0*57 0.2"},
		"ByClass":      {[]string{"namespace=a,c=y,v=1 1m:1", "namespace=a,c=x 1m:2", "namespace=a,c=y,v=2 1m:4"}, "ax 2: 2 0*59|ay 5: 5 0*59"},
		"ZeroIsNoRow":  {[]string{"namespace=a 1m:0"}, ""},
		"NoNamespace":  {[]string{"node=n 1m:1"}, "(no namespace) 1: 1 0*59"},
		"NaN":          {[]string{"namespace=a 1m:NaN"}, `series {namespace="a"} has the value NaN at 2027-01-15T10:01:00Z`},
		"OtherTime":    {[]string{"namespace=a 0m:1"}, `series {namespace="a"} has a value at 2027-01-15T10:00:00Z, which was not requested`},
		"LongestClass": {[]string{"c=" + strings.Repeat("é", 128) + " 1m:0"}, ""},
		"LongClass":    {[]string{"c=" + strings.Repeat("é", 129) + " 1m:0"}, "label c of series"},
		"NULInPod":     {[]string{"pod=a\x00 1m:0"}, `label pod of series {pod="a\x00"}`},
		"LongestPod":   {[]string{"pod=" + strings.Repeat("a", 253) + " 1m:0"}, ""},
		"LongPod":      {[]string{"pod=" + strings.Repeat("a", 254) + " 1m:0"}, "label pod of series"},
		"HugeSum":      {[]string{"namespace=a 1m:9e28 2m:9e28"}, "the usage of a has more than 29 digits"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			g := series.NewGauges(&series.Definition{ClassLabel: "c"}, wholeHour(0), &memorySpool{})
			var rows []string
			err := each(parse(t, tc.samples...), ten, ten.Add(time.Hour), g.Add)
			if err == nil {
				var summary series.Summary
				summary, err = g.Rows(collect(&rows))
				for _, d := range summary.Doubts {
					err = errors.New(d.Detail)
				}
			}
			if got := strings.Join(rows, "|"); err == nil && got != tc.want || err != nil && (tc.want == "" || !strings.HasPrefix(err.Error(), tc.want)) {
				t.Errorf("got %q and error %v, want %q", got, err, tc.want)
			}
		})
	}
}

func TestLimits(t *testing.T) {
	d := &series.Definition{ClassLabel: "class", IgnoreLabels: []string{"copy"}}
	counters := func() *series.Counters { return series.NewCounters(d, series.Selector{}, wholeHour(0), &memorySpool{}) }
	cases := map[string]struct {
		add   func(*series.Series) error
		label string
		limit int
	}{
		"GaugeSeries":    {series.NewGauges(d, wholeHour(0), &memorySpool{}).Add, "id", meter.MaxSeries},
		"GaugeClasses":   {series.NewGauges(d, wholeHour(0), &memorySpool{}).Add, "class", meter.MaxClasses},
		"CounterSeries":  {counters().Add, "id", meter.MaxSeries},
		"CounterClasses": {counters().Add, "class", meter.MaxClasses},
		"StartTimes":     {counters().AddStart, "copy", series.MaxStarts},
		"Copies":         {counters().Add, "copy", 100},
	}
	for name, tc := range cases {
		for n := 1; n <= tc.limit+1; n++ {
			err := tc.add(&series.Series{
				Labels:  series.Labels{{Name: tc.label, Value: strconv.Itoa(n)}},
				Samples: []series.Sample{{At: ten.Add(time.Minute).UnixMilli()}},
			})
			if (err != nil) != (n > tc.limit) || err != nil && (!errors.Is(err, series.ErrLimit) || !strings.Contains(err.Error(), fmt.Sprint("more than ", tc.limit))) {
				t.Fatalf("%s: series %d: got error %v", name, n, err)
			}
		}
	}
}

func TestSelectors(t *testing.T) {
	for query, want := range map[string]string{
		"a:b_total": "a:b_total{}",
		" x { a = \"}\\\"#\" , b!~'c', } # why\n ": `x{a="}\"#",b!~'c'}`,
		"# why\n{__name__=~`a|b`}":                 "{__name__=~`a|b`}",
		`{"a.b", "c.d"="e"}`:                       `{"a.b","c.d"="e"}`,
		"rate(x[5m])":                              "", "x[5m]": "", "x offset 5m": "", "x{} @ 1": "", "x{} or y{}": "", "x{a": "", "": "", "1": "",
		`x{a="b" c="d"}`: "",
	} {
		s, err := series.ParseSelector(query)
		if (err != nil) != (want == "") || err == nil && s.String() != want {
			t.Errorf("ParseSelector(%q) = %s, %v; want %q", query, s, err, want)
		}
	}

	s, err := series.ParseSelector(`container_cpu_usage_seconds_total{cpu="total",container=""}`)
	must(t, err)
	narrowed := s.Narrow([]series.Labels{parse(t, `pod=b.1,zone=x`)[0].Labels, parse(t, `pod=a"`)[0].Labels})
	got := []string{narrowed.String(), (&series.Definition{}).StartTimes(s), (&series.Definition{}).StartTimes(series.Selector{})}
	want := []string{
		`container_cpu_usage_seconds_total{cpu="total",container="",pod=~"a\"|b\\.1"}`, `max_over_time(container_start_time_seconds{container=""}[5m])`, "",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestQuantity(t *testing.T) {
	d := series.Definition{Kind: meter.Gauge, Divisor: decimal.FromInt(1024)}
	if got := d.Quantity(decimal.FromInt(30 * 10240 * 20)); got != "100" {
		t.Errorf("200 KiB for 30 minutes are %s KiB-hours, want 100", got)
	}
}
