package series_test

import (
	"flag"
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

const seededHours = 4

// measureWorkload measures each hour on its own. It returns what they bill, and what they report
// as uncounted or at stake.
func measureWorkload(t *testing.T, w *countertest.Workload) (billed, reported decimal.Decimal) {
	t.Helper()
	var samples, starts []series.Series
	for _, s := range w.Series {
		var counter series.Series
		for _, name := range slices.Sorted(maps.Keys(s.Labels)) {
			counter.Labels = append(counter.Labels, series.Label{Name: name, Value: s.Labels[name]})
		}
		start := series.Series{Labels: counter.Labels}
		for _, sample := range s.Samples {
			at := sample.Time.UnixMilli()
			if sample.Stale {
				counter.Invalid = append(counter.Invalid, series.InvalidSample{At: at, Text: "NaN"})
				continue
			}
			counter.Samples = append(counter.Samples, series.Sample{At: at, Value: decimal.FromMicros(sample.Milli * 1000)})
			start.Samples = append(start.Samples, series.Sample{At: at, Value: decimal.FromInt(sample.Started.Unix())})
		}
		samples = append(samples, counter)
		if w.HasStart {
			starts = append(starts, start)
		}
	}
	for n := range seededHours {
		_, summary, err := count(t, series.Definition{Query: "x", IgnoreLabels: []string{"replica"}}, wholeHour(n), samples, starts)
		must(t, err)
		billed = billed.Add(summary.Total)
		reported = reported.Add(summary.Uncounted.Amount)
		for _, d := range summary.Doubts {
			if d.Cause != series.Overbilled {
				reported = reported.Add(d.AtStake).Add(decimal.FromMicros(int64(d.UnknownMinutes) * w.Interval * 1000))
			}
			if len(w.Faults) == 0 {
				t.Errorf("%s: got the doubt %+v", w, d)
			}
		}
	}
	return billed, reported
}

// Together, the hours must bill no unit twice, and report each that they do not bill.
func TestEveryUnitIsBilledOnceOrReported(t *testing.T) {
	for seed := range *seeds {
		w := countertest.New(seed, ten, seededHours)
		billed, reported := measureWorkload(t, w)
		observed := decimal.FromMicros(w.Observed * 1000)
		if billed.Cmp(observed) > 0 || billed.Add(reported).Cmp(observed) < 0 || w.Certain() && (!billed.Equal(observed) || reported.Sign() > 0) {
			t.Errorf("%s: billed %s and reported %s of %s", w, billed, reported, observed)
		}
	}
}

// A fault can hide the end of a process, so the shortfall is measured against the samples that
// are left intact.
func TestFaultsNeverRaiseTheBill(t *testing.T) {
	for seed := range *seeds * 3 {
		w := countertest.New(seed, ten, seededHours)
		for n := range 1 + seed%2 {
			w.Spoil(seed+n, countertest.Faults[(seed/2+n*(seed/14))%uint64(len(countertest.Faults))])
		}
		billed, reported := measureWorkload(t, w)
		consumed := decimal.FromMicros(w.Consumed * 1000)
		least := decimal.FromMicros((w.Shown() - int64(len(w.Series))*w.Interval) * 1000)
		if billed.Cmp(consumed) > 0 || billed.Add(reported).Cmp(least) < 0 {
			t.Errorf("%s: billed %s and reported %s, want %s to %s", w, billed, reported, least, consumed)
		}
	}
}
