package series_test

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/testkit/countertest"
)

var seeds = flag.Uint64("seeds", 300, "the number of random workloads")

func TestCounters(t *testing.T) {
	const web = "namespace=a,pod=web"
	cases := map[string]struct {
		samples, starts []string
		want, uncounted string
	}{
		"ExactDecimals":    {samples: []string{web + " -10s:0.1 20s:0.3 50s:0.6 80s:1"}, want: "a/web 0.9: 0.5 0.4 0*58"},
		"HourIsHalfOpen":   {samples: []string{web + " -1ms:1 0s:3 59m59.999s:7 60m:100"}, want: "a/web 6: 2 0*58 4"},
		"Reset":            {samples: []string{web + " -10s:90 10s:95 20s:2 30s:4 40s:1"}, want: "a/web 10: 10 0*59"},
		"ResetAtBoundary":  {samples: []string{web + " -10s:90 10s:5"}, want: "a/web 5: 5 0*59"},
		"GapOfDays":        {samples: []string{web + " -71h:10 30m:25"}, want: "a/web 15: 0*30 15 0*29"},
		"GapPastLookback":  {samples: []string{web + " -73h:10 30m:25"}, uncounted: "25"},
		"Idle":             {samples: []string{web + " -10s:5 10s:5"}},
		"EarlierNaN":       {samples: []string{web + " -20s:1 -10s:NaN 10s:5 60m:NaN"}, want: "a/web 4: 4 0*59"},
		"SeriesOfAPodAdd":  {samples: []string{web + ",c=1 -1s:1 1s:2", "namespace=b -1s:0 1s:7", web + ",c=2 -1s:1 1s:3"}, want: "a/web 3: 3 0*59|b 7: 7 0*59"},
		"UnknownStart":     {samples: []string{web + " 10s:40 20s:42"}, want: "a/web 2: 2 0*59", uncounted: "40"},
		"KnownStart":       {[]string{web + ",cpu=total 10s:40 20s:42"}, []string{web + " 10s:@-1m"}, "a/web 42: 42 0*59", ""},
		"OldStart":         {[]string{web + " 10s:40 20s:42"}, []string{web + " 10s:@-6m"}, "a/web 2: 2 0*59", "40"},
		"LaterStart":       {[]string{web + " 10s:40 3m:2"}, []string{web + " 3m:@2m"}, "a/web 2: 0*3 2 0*56", "40"},
		"StartOfOtherPod":  {[]string{web + " 10s:40"}, []string{"namespace=a,pod=db 10s:@0s"}, "", "40"},
		"StartTimeChanges": {[]string{web + " -10s:900 5m:910"}, []string{web + " -10s:@-9h 5m:@4m"}, "a/web 10: 0*5 10 0*54", "900"},
		"NewStartOldData":  {[]string{web + " -2h:900 5m:910"}, []string{web + " 5m:@4m"}, "a/web 10: 0*5 10 0*54", "900"},
		"SiblingsStart":    {[]string{web + ",code=200 10s:4 20s:5", web + ",code=500 20s:1"}, []string{web + " 10s:@0s"}, "a/web 6: 6 0*59", ""},
		"ContainersStart": {
			[]string{web + ",container=x 10s:4", web + ",container=y 12s:5"},
			[]string{web + ",container=x 10s:@0s", web + ",container=y 12s:@0s"},
			"a/web 9: 9 0*59", "",
		},
		"RelabelledYoung": {
			[]string{web + ",zone=x -20s:4 10s:6", web + ",zone=y 40s:9 50s:10"},
			[]string{web + ",zone=x -20s:@-1m", web + ",zone=y 40s:@-1m"},
			"a/web 3: 3 0*59", "9",
		},
		"RelabelledCounterOnly": {[]string{web + ",z=x 10s:6", web + ",z=y 40s:9"}, []string{web + " 10s:@0s"}, "a/web 6: 6 0*59", "9"},
		"PodLabelAdded":         {[]string{"namespace=a 10s:6", web + " 40s:9"}, []string{"namespace=a 10s:@0s", web + " 40s:@0s"}, "a 6: 6 0*59", "9"},
		"CgroupMoves": {
			[]string{"id=/1,namespace=b,pod=x 10s:6", web + ",id=/1 40s:9"}, []string{"id=/1 10s:@0s"}, "b/x 6: 6 0*59", "9",
		},
		"IgnoredLabelChanges": {samples: []string{web + ",replica=x -1h:4", web + ",replica=y 40s:9"}, want: "a/web 5: 5 0*59"},
		"SkewedReplicas":      {samples: []string{web + ",replica=x -9s:100 10s:110 20s:120", web + ",replica=y -8s:99 11s:109 21s:119"}, want: "a/web 20: 20 0*59"},
		"ReplicasSeeOneReset": {samples: []string{web + ",replica=x -9s:100 10s:1 30s:5", web + ",replica=y -8s:100 11s:101 31s:4"}, want: "a/web 5: 5 0*59"},
		"ResetBetweenCopies":  {samples: []string{web + ",replica=x -9s:100", web + ",replica=y 5m:3 6m:4"}, want: "a/web 1: 0*6 1 0*53", uncounted: "3"},
		"OperatorReplicas":    {samples: []string{web + ",prometheus_replica=0 -9s:1 9s:3", web + ",prometheus_replica=1 -9s:1 9s:3"}, want: "a/web 2: 2 0*59"},
		"KubeletScrapedTwice": {samples: []string{web + ",id=/1,service=x -9s:1 9s:3", web + ",id=/1,service=y -9s:1 9s:3"}, want: "a/web 2: 2 0*59"},
		"ServicesOfAGateway":  {samples: []string{web + ",service=x -9s:1 9s:3", web + ",service=y -9s:1 9s:3"}, want: "a/web 4: 4 0*59"},
		"BeyondInt64":         {samples: []string{web + " -9s:0.000000001 9s:1e21"}, want: "a/web 999999999999999999999.999999999: 999999999999999999999.999999999 0*59"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			d := series.Definition{Query: "container_x_total", IgnoreLabels: []string{"replica", "namespace"}}
			rows, summary, err := count(t, d, wholeHour(0), parse(t, tc.samples...), parse(t, tc.starts...))
			must(t, err)
			got := []string{strings.Join(rows, "|"), strings.TrimPrefix(summary.Uncounted.Amount.String(), "0")}
			if diff := cmp.Diff([]string{tc.want, tc.uncounted}, got); diff != "" {
				t.Errorf("rows and uncounted (-want +got):\n%s", diff)
			}
		})
	}
}

func TestUndeclaredCopiesAreReported(t *testing.T) {
	line := func(labels string, base int) string {
		for minute := -1; minute < 60; minute++ {
			labels += fmt.Sprintf(" %dm:%d", minute, base+10*minute)
		}
		return "namespace=a," + labels
	}
	for second, want := range map[string]string{line("replica=y", 103): "600", line("replica=y", 5000): "0", line("code=500", 100): "0"} {
		_, summary, err := count(t, series.Definition{Query: "x"}, wholeHour(0), parse(t, line("replica=x", 100), second), nil)
		if got := summary.Copies.Amount.String(); err != nil || got != want {
			t.Errorf("%.40s: got copies of %s and error %v, want %s", second, got, err, want)
		}
	}
}

// Each hour is measured on its own. Together they must bill no unit twice, and report each
// that they do not bill.
func TestEveryUnitIsBilledOnceOrReported(t *testing.T) {
	const hours = 4
	for seed := range *seeds {
		w := countertest.New(seed, ten, hours)
		var samples, starts []series.Series
		for _, s := range w.Series {
			var counter, start series.Series
			for _, name := range slices.Sorted(maps.Keys(s.Labels)) {
				counter.Labels = append(counter.Labels, series.Label{Name: name, Value: s.Labels[name]})
			}
			start.Labels = counter.Labels
			for _, sample := range s.Samples {
				at := sample.Time.UnixMilli()
				counter.Samples = append(counter.Samples, series.Sample{At: at, Value: decimal.FromMicros(sample.Milli * 1000)})
				start.Samples = append(start.Samples, series.Sample{At: at, Value: decimal.FromInt(sample.Started.Unix())})
			}
			if samples = append(samples, counter); w.HasStart {
				starts = append(starts, start)
			}
		}

		var billed, reported decimal.Decimal
		for n := range hours {
			_, summary, err := count(t, series.Definition{Query: "x", IgnoreLabels: []string{"replica"}}, wholeHour(n), samples, starts)
			must(t, err)
			billed, reported = billed.Add(summary.Total), reported.Add(summary.Uncounted.Amount)
		}
		observed := decimal.FromMicros(w.Observed * 1000)
		if billed.Cmp(observed) > 0 || billed.Add(reported).Cmp(observed) < 0 || w.Certain() && (!billed.Equal(observed) || reported.Sign() > 0) {
			t.Errorf("%s: billed %s and reported %s of %s", w, billed, reported, observed)
		}
	}
}
