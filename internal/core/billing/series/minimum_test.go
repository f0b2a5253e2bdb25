package series_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// level returns a gauge's samples at the ends of the minutes from first to last.
func level(first, last int, value string) string {
	var text strings.Builder
	for minute := first; minute <= last; minute++ {
		fmt.Fprintf(&text, " %dm:%s", minute, value)
	}
	return text.String()
}

// scrapes returns a counter's samples a minute apart, from before the previous hour until a second.
// The first is 10000.
func scrapes(last, step int) string {
	const first = -3650
	var text strings.Builder
	for second := first; second <= last; second += 60 {
		fmt.Fprintf(&text, " %ds:%d", second, 10000+(second-first)/60*step)
	}
	return text.String()
}

func TestMinimums(t *testing.T) {
	const a = "namespace=n,pod=a"
	const used = a + " -30s:1000 30s:1100 90s:1300" // 100 in the first minute and 200 in the second.
	cases := map[string]struct {
		reason                      string
		meter                       series.Definition
		minutes                     int
		counters, subtracted, least []string
		starts                      []string
		carried                     int64
		want                        []string
		doubt                       string
		uncounted                   int64
	}{
		"Use": {
			reason:   "The hour's sums are compared, although the minimum is larger in the first and the third minute.",
			counters: []string{used}, least: []string{a + " 1m:2 3m:2"}, want: []string{"n/a 300: 100 200 0*58"},
		},
		"Minimum": {
			reason:   "The row takes the minutes of the minimum.",
			counters: []string{used}, least: []string{a + level(1, 60, "0.1")}, want: []string{"n/a 360: 6*60"},
		},
		"InProgress": {
			reason: "Only elapsed minutes are compared.", minutes: 30,
			counters: []string{used}, least: []string{a + level(1, 60, "0.1")}, want: []string{"n/a 300: 100 200 0*58"},
		},
		"PerWorkload": {
			reason:   "Workloads with only a minimum are billed it, in the order of their keys. Series of one workload are added.",
			counters: []string{"namespace=n,pod=b -30s:1000 30s:1100", "namespace=n,pod=c -30s:5 30s:5"},
			least:    []string{"namespace=o 1m:3", "namespace=n,pod=c 1m:1", a + ",container=x 1m:1", a + ",container=y 1m:1", "namespace=n,pod=d 1m:0"},
			want:     []string{"n/a 120: 120 0*59", "n/b 100: 100 0*59", "n/c 60: 60 0*59", "o 180: 180 0*59"},
		},
		"Carried": {
			reason: "The previous hour's excess is neither compared nor replaced.", carried: 100,
			counters: []string{used}, least: []string{a + level(1, 60, "0.1")}, want: []string{"n/a 460: 106 6*59"},
		},
		"Subtracted": {
			reason:   "The minimum applies after the subtraction.",
			counters: []string{used}, subtracted: []string{a + " -30s:0 30s:100 90s:200"}, least: []string{a + " 1m:2"}, want: []string{"n/a 120: 120 0*59"},
		},
		"Labels": {
			reason: "The minimum has the namespace and the class in the same labels as the counter.", meter: series.Definition{NamespaceLabel: "team", ClassLabel: "tier"},
			counters: []string{"team=t,tier=x -30s:0 30s:100", "team=t,tier=y -30s:0 30s:100"},
			least:    []string{"namespace=other,team=t,tier=x 1m:1", "team=t,tier=y 1m:2"}, want: []string{"tx 100: 100 0*59", "ty 120: 120 0*59"},
		},
		"OtherLabels": {
			reason:   "A minimum without the pod would be added to the pod's use.",
			counters: []string{used}, least: []string{"namespace=n 1m:10"}, want: []string{"n/a 300: 100 200 0*58"}, doubt: "n invalid 600",
		},
		"Invalid": {
			reason:   "The other minutes count, and the invalid one is estimated.",
			counters: []string{used}, least: []string{a + " 1m:10 2m:NaN"}, want: []string{"n/a 600: 600 0*59"}, doubt: "n invalid 600",
		},
		"Gap": {
			reason:   "The two hours that the gap reaches into have billed 7200 of its 9000. The hour before them does not count.",
			counters: []string{a + " -90m:1000 30s:10000 90s:10060"}, least: []string{a + level(-179, 2, "1")},
			want: []string{"n/a 1860: 1800 60 0*58"}, uncounted: 7200,
		},
		"CoveredGap": {
			reason:   "No more than the increase over the gap is deducted.",
			counters: []string{a + " -90m:1000 30s:5000 90s:5200"}, least: []string{a + level(-179, 2, "1")},
			want: []string{"n/a 200: 0 200 0*58"}, uncounted: 4000,
		},
		"GapAfterHighUse": {
			reason:   "The previous hour has billed its use of 6000, so its minimum of 3600 has covered nothing.",
			counters: []string{a + " -60m:1000 -35m:4000 -10m:7000 10m:9400"}, least: []string{a + level(-59, 2, "1")},
			want: []string{"n/a 2400: 0*10 2400 0*49"},
		},
		"GapAfterSomeUse": {
			reason:   "The previous hour has used 3000 of its minimum of 3600.",
			counters: []string{a + " -60m:1000 -35m:2500 -10m:4000 10m:5200"}, least: []string{a + level(-59, 2, "1")},
			want: []string{"n/a 600: 0*10 600 0*49"}, uncounted: 600,
		},
		"ShortJob": {
			reason:   "A Job that uses its request for three minutes pays for three: two in the previous hour and one in this.",
			counters: []string{a + " -110s:10 -50s:70 10s:130 70s:180"}, starts: []string{a + " 0s:@-2m"}, least: []string{a + level(-1, 1, "1")},
			want: []string{"n/a 60: 10 50 0*58"},
		},
		"ShortJobAboveItsMinimum": {
			reason:   "The previous hour has billed its use of 140, and no more.",
			counters: []string{a + " -110s:20 -50s:140 10s:260 70s:360"}, starts: []string{a + " 0s:@-2m"}, least: []string{a + level(-1, 1, "1")},
			want: []string{"n/a 220: 120 100 0*58"},
		},
		"JobInThreeHours": {
			reason:   "A Job that uses its request for 63 minutes has paid for 62 before this hour.",
			counters: []string{a + " -110s:3610 -50s:3670 10s:3730 70s:3780"}, starts: []string{a + " 0s:@-62m"}, least: []string{a + level(-61, 1, "1")},
			want: []string{"n/a 60: 10 50 0*58"},
		},
		"JobWithBusyFirstHour": {
			reason:   "The first hour's use of 10000 does not offset the minimum of the second, which has covered the first increase.",
			counters: []string{a + scrapes(70, 59) + " 119s:13707"}, starts: []string{a + " 0s:@-70m"}, least: []string{a + level(-69, 2, "1")},
			want: []string{"n/a 120: 60*2 0*58"},
		},
		"Predecessor": {
			reason:   "It is unknown whether an earlier pod of the same name has used the previous hour's minimum.",
			counters: []string{a + " -110s:20 -50s:140 10s:260 70s:360"}, starts: []string{a + " 0s:@-2m"}, least: []string{a + level(-59, 1, "1")},
			want: []string{"n/a 100: 0 100 0*58"}, uncounted: 120,
		},
		"FirstScrapeInNextHour": {
			reason:   "The previous hour has billed 60 without a sample.",
			counters: []string{a + " 10s:50 70s:100"}, starts: []string{a + " 0s:@-40s"}, least: []string{a + level(0, 1, "1")},
			want: []string{"n/a 60: 60 0*59"},
		},
		"EndsBelowItsMinimum": {
			reason:   "The samples of this hour cover 170 seconds, but the workload ran for 120.",
			counters: []string{a + scrapes(70, 59) + " 119s:13707"}, least: []string{a + level(-119, 2, "1")},
			want: []string{"n/a 120: 60*2 0*58"},
		},
		"EndsBeforeItsFirstMinute": {
			reason:   "The previous hour's minimum has covered the last increase.",
			counters: []string{a + scrapes(10, 50)}, least: []string{a + level(-119, 0, "1")},
		},
		"EndsAboveItsMinimum": {
			reason:   "The previous hour has billed its use, so nothing is deducted.",
			counters: []string{a + scrapes(70, 90)}, least: []string{a + level(-119, 2, "1")},
			want: []string{"n/a 180: 90*2 0*58"},
		},
		"FailedScrapesBeforeTheHour": {
			reason:   "The samples of this hour cover 63 minutes.",
			counters: []string{a + scrapes(-230, 59) + " 10s:13599 3550s:17080"}, least: []string{a + level(-119, 60, "1")},
			want: []string{"n/a 3600: 60*60"}, uncounted: 236,
		},
		"RisesAboveItsMinimum": {
			reason:   "A workload that continues pays for its increases in full.",
			counters: []string{a + scrapes(-50, 30) + " 10s:11830 3550s:18910"}, least: []string{a + level(-119, 60, "1")},
			want: []string{"n/a 7110: 30 0*58 7080"},
		},
		"GapWithoutMinimum": {
			reason:   "Nothing was billed during the gap.",
			counters: []string{a + " -90m:1000 30s:5000 90s:5200"}, least: []string{a + level(1, 2, "1")}, want: []string{"n/a 4200: 4000 200 0*58"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			d := tc.meter
			d.Query = "used"
			d.MinimumQuery = "least"
			w := wholeHour(0)
			if tc.minutes > 0 {
				w.Minutes = tc.minutes
			}
			counters, err := read(t, d, w, parse(t, tc.counters...), parse(t, tc.starts...))
			must(t, err)
			must(t, counters.Carry(series.Key{Namespace: "n", Pod: "a"}, decimal.FromInt(tc.carried)))
			subtracted, err := read(t, d, w, parse(t, tc.subtracted...), nil)
			must(t, err)

			evaluate := func(w series.Window, add func(*series.Series) error) error {
				return each(parse(t, tc.least...), w.Start.Add(time.Minute), w.End(), add)
			}
			minimums := series.NewMinimums(&d, counters, &memorySpool{})
			must(t, evaluate(w, minimums.Add))
			must(t, minimums.Earlier(evaluate))
			var got, doubts []string
			summary, err := minimums.Rows(func(yield func(*series.Row) error) (series.Summary, error) {
				return counters.RowsLess(subtracted, yield)
			}, collect(&got))
			must(t, err)

			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
			for _, d := range summary.Doubts {
				doubts = append(doubts, fmt.Sprint(d.Namespace, " ", d.Cause, " ", d.AtStake))
			}
			if strings.Join(doubts, ",") != tc.doubt || !summary.Uncounted.Amount.Equal(decimal.FromInt(tc.uncounted)) || summary.Rows != int64(len(tc.want)) {
				t.Errorf("got %+v, want the doubt %q and %d uncounted", summary, tc.doubt, tc.uncounted)
			}
		})
	}
}

// Workloads that use 99% of their minimum, without start times, pay exactly that minimum.
func TestWorkloadsBelowTheirMinimumPayNoMore(t *testing.T) {
	const a = "namespace=n,pod=a"
	d := series.Definition{Query: "used", MinimumQuery: "least"}
	for seed := range *seeds {
		random := rand.New(rand.NewPCG(seed, 3))
		first := 1 + random.IntN(100)
		last := first + 1 + random.IntN([]int{5, 120}[random.IntN(2)])
		interval := []int{15, 30, 60}[random.IntN(3)]
		var text strings.Builder
		for second := random.IntN(interval); second < 60*(last-first); second += interval {
			fmt.Fprintf(&text, " %ds:%d", 60*first+second, 99*second)
		}
		samples := parse(t, a+text.String())
		least := parse(t, a+level(first+1, last, "100"))
		evaluate := func(w series.Window, add func(*series.Series) error) error {
			return each(least, w.Start.Add(time.Minute), w.End(), add)
		}

		var billed decimal.Decimal
		for n := range seededHours {
			counters, err := read(t, d, wholeHour(n), samples, nil)
			must(t, err)
			minimums := series.NewMinimums(&d, counters, &memorySpool{})
			must(t, evaluate(wholeHour(n), minimums.Add))
			must(t, minimums.Earlier(evaluate))
			summary, err := minimums.Rows(counters.Rows, func(*series.Row) error { return nil })
			must(t, err)
			billed = billed.Add(summary.Total)
		}
		if want := decimal.FromInt(int64(6000 * (last - first))); !billed.Equal(want) {
			t.Errorf("from minute %d to %d, scraped every %ds: billed %s, want %s", first, last, interval, billed, want)
		}
	}
}
