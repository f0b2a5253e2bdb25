package series_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// upSeries expands runs such as "1*70 0*10 _*5", which begin an hour before the window. _ is
// a minute without a sample.
func upSeries(t *testing.T, start time.Time, instance, runs string) *series.Series {
	t.Helper()
	s := &series.Series{Labels: series.Labels{{Name: "__name__", Value: "up"}, {Name: "instance", Value: instance}, {Name: "job", Value: "node"}}}
	at := start.Add(-time.Hour)
	for run := range strings.FieldsSeq(runs) {
		n, err := strconv.Atoi(run[2:])
		if err != nil {
			t.Fatal(err)
		}
		for range n {
			at = at.Add(time.Minute)
			if run[0] != '_' {
				s.Samples = append(s.Samples, series.Sample{At: at.UnixMilli(), Value: decimal.FromInt(int64(run[0] - '0'))})
			}
		}
	}
	return s
}

func TestOutageRules(t *testing.T) {
	const steady = "1*180"
	// Targets a, b and c export the namespaces of their names. The window is minutes 61 to 120.
	cases := map[string]struct{ a, b, c, want string }{
		"Healthy":              {steady, steady, "", ""},
		"FailedScrape":         {"1*70 0*1 1*109", steady, "", ""},
		"FiveMinutes":          {"1*70 0*5 1*105", steady, "", ""},
		"SixMinutes":           {"1*70 0*6 1*104", steady, "", "a:6"},
		"TwoOutages":           {"1*70 0*6 1*10 0*8 1*86", steady, "", "a:14"},
		"CrashLoop":            {"1*70 0*5 1*1 0*5 1*1 0*5 1*1 0*5 1*87", steady, "", "a:20"},
		"RollingRestart":       {"1*70 0*1", steady, "_*72 0*1 1*107", ""},
		"NewNode":              {"_*80 0*8 1*92", steady, "", ""},
		"NewNodeStaysDown":     {"_*80 0*100", steady, "", "a:40"},
		"Removed":              {"1*70 0*12", steady, "", ""},
		"RemovedAndReplaced":   {"1*70 0*12", steady, "_*83 1*97", ""},
		"RemovedInNextHour":    {"1*110 0*20", steady, "", ""},
		"ReplacedAfterFailure": {"1*70 0*40", steady, "_*111 1*69", "a:40"},
		"StillDown":            {"1*110 0*70", steady, "", "a:10"},
		"AbsentAndBack":        {"1*70 _*20 1*90", steady, "", "a:20"},
		"BackInNextHour":       {"1*110 _*20 1*50", steady, "", "a:0"},
		"AbsentSinceLastHour":  {"1*30 _*40 1*110", steady, "", "a:40"},
		"BackWithTheHour":      {"1*30 _*30 1*120", steady, "", "a:30"},
		"DownSinceLastHour":    {"1*30 0*40 1*110", steady, "", "a:10"},
		"DownAcrossTheHour":    {"1*57 0*7 1*116", steady, "", "a:7"},
		"DownInLastHour":       {"1*30 0*30 1*120", steady, "", ""},
		"DownInNextHour":       {"1*120 0*30 1*30", steady, "", ""},
		"OnlyOneFailsOnce":     {"1*70 0*1 1*109", "", "", ""},
		"OnlyOneIsReplaced":    {"1*70 0*10", "", "_*80 1*100", "a:10 c:10"},
		"NothingListed":        {"1*70 _*2 1*108", "1*70 _*2 1*108", "", ":2"},
		"NothingListedEarlier": {"1*30 _*30 1*120", "1*30 _*30 1*120", "", ""},
		"DownUntilDataEnds":    {"1*100 0*30", "1*130", "", "a:20"},
	}
	start := time.Date(2027, 1, 15, 10, 0, 0, 0, time.UTC)
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var got []string
			for _, d := range outageDoubts(t, start, series.Elapsed(start, start.Add(2*time.Hour)), tc.a, tc.b, tc.c) {
				got = append(got, fmt.Sprintf("%s:%d", d.Namespace, d.UnknownMinutes))
			}
			if strings.Join(got, " ") != tc.want {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}

// outageDoubts applies the rules to the targets a, b and c, whose runs begin an hour before start.
func outageDoubts(t *testing.T, start time.Time, window series.Window, a, b, c string) []series.Doubt {
	t.Helper()
	exporters := series.NewExporters(&series.Definition{Kind: meter.Counter, Query: "x", HealthQuery: "up == 1"}, window)
	var owners []*series.Series
	for instance, runs := range map[string]string{"a": a, "b": b, "c": c} {
		if runs != "" {
			s := upSeries(t, start, instance, runs)
			exporters.Add(s)
			owners = append(owners, &series.Series{Labels: append(s.Labels, series.Label{Name: "namespace", Value: instance}), Samples: s.Samples})
		}
	}
	exporters.SetListed(start.Add(-time.Hour), window.Now, nil)
	outages := exporters.Outages()
	for _, s := range owners {
		outages.AddOwner(s)
	}
	return outages.Doubts()
}

func TestEachUnknownMinuteCountsOnce(t *testing.T) {
	const (
		steady = "1*900"
		hours  = 10
	)
	cases := map[string]struct {
		a, b, c string
		want    int
	}{
		"DownAcrossTheHour":      {"1*117 0*7 1*776", steady, "", 7},
		"DownForHours":           {"1*100 0*150 1*650", steady, "", 150},
		"AbsentAcrossTheHour":    {"1*110 _*20 1*770", steady, "", 20},
		"AbsentForHours":         {"1*110 _*300 1*490", steady, "", 300},
		"DownThenAbsent":         {"1*100 0*330 _*70 1*400", steady, "", 400},
		"AbsentThenDown":         {"1*100 _*50 0*100 1*650", steady, "", 150},
		"ReplacedAfterFailure":   {"1*100 0*100", steady, "_*201 1*699", 100},
		"ReplacedAtTheHour":      {"1*100 0*82", steady, "_*178 1*722", 82},
		"OnlyOneAcrossTheHour":   {"1*117 0*7 1*776", "", "", 7},
		"OnlyOneIsReplacedLater": {"1*100 0*100", "", "_*200 1*700", 100},
	}
	start := time.Date(2027, 1, 15, 10, 0, 0, 0, time.UTC)
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			// The first is a backfill. The second measures each hour at its end, and again while it is held.
			for _, firstDelay := range []int{3, 0} {
				got := 0
				for n := range hours {
					minutes := 0
					for delay, held := firstDelay, true; held && delay <= 3; delay++ {
						h := start.Add(time.Duration(n) * time.Hour)
						doubts := outageDoubts(t, start, series.Elapsed(h, h.Add(time.Duration(1+delay)*time.Hour)), tc.a, tc.b, tc.c)
						minutes, held = unknownIn(doubts, "a")
					}
					got += minutes
				}
				if got != tc.want {
					t.Errorf("measured after %d hours: got %d minutes, want %d", firstDelay, got, tc.want)
				}
			}
		})
	}
}

func unknownIn(doubts []series.Doubt, namespace string) (minutes int, found bool) {
	for _, d := range doubts {
		if d.Namespace == namespace {
			return d.UnknownMinutes, true
		}
	}
	return 0, false
}
