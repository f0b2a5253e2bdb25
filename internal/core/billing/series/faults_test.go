package series_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// A line is a series with one sample a minute, at second 30.
type line struct {
	labels string
	values map[int]float64 // By minute from 10:00.
}

// steady returns a counter that has the value base in minute 0 and rises by step.
func steady(labels string, base, step float64) line {
	return line{labels, map[int]float64{}}.rising(-130, 130, base-130*step, step)
}

// rising replaces the minutes [from, to).
func (l line) rising(from, to int, first, step float64) line {
	l.values = maps.Clone(l.values)
	for minute := from; minute < to; minute++ {
		l.values[minute] = first + float64(minute-from)*step
	}
	return l
}

func (l line) with(minute int, value float64) line { return l.rising(minute, minute+1, value, 0) }

func (l line) without(from, to int) line {
	l.values = maps.Clone(l.values)
	maps.DeleteFunc(l.values, func(minute int, _ float64) bool { return from <= minute && minute < to })
	return l
}

func parseLines(t *testing.T, lines ...line) []series.Series {
	t.Helper()
	texts := make([]string, len(lines))
	for i, l := range lines {
		var text strings.Builder
		for _, minute := range slices.Sorted(maps.Keys(l.values)) {
			fmt.Fprintf(&text, " %ds:%.3f", 60*minute+30, l.values[minute])
		}
		texts[i] = l.labels + text.String()
	}
	return parse(t, texts...)
}

// describe lists the total of each namespace, what is uncounted, and the doubts.
func describe(totals map[string]decimal.Decimal, summary series.Summary) string {
	var parts []string
	for _, namespace := range slices.Sorted(maps.Keys(totals)) {
		parts = append(parts, namespace+"="+totals[namespace].String())
	}
	if summary.Uncounted.Series > 0 {
		parts = append(parts, "uncounted="+summary.Uncounted.Amount.String())
	}
	if summary.Copies.Series > 0 {
		parts = append(parts, "lookalike="+summary.Copies.Amount.String())
	}
	for _, d := range summary.Doubts {
		parts = append(parts, fmt.Sprintf("%s:%s=%s+%dm", d.Namespace, d.Cause, d.AtStake, d.UnknownMinutes))
	}
	return strings.Join(parts, " ")
}

func byNamespace(totals map[string]decimal.Decimal) func(*series.Row) error {
	return func(r *series.Row) error {
		totals[r.Namespace] = totals[r.Namespace].Add(r.Total)
		return nil
	}
}

func TestLowestReading(t *testing.T) {
	const (
		web    = "namespace=a,pod=web"
		cgroup = "/pod0b1c2d3e-0000-4000-8000-123456789abc"
		gpu    = "instance=n1,uuid=g0"
	)
	// A pod of 30 days at half a core uses 1800 core-seconds an hour.
	old := steady(web, 1296000.5, 30)
	oldStart := []string{web + " 0s:@-720h"}
	labelled := func(labels string) line { return line{web + "," + labels, old.values} }
	workers := old
	for minute := -130; minute < 130; minute++ {
		workers = workers.with(minute, float64(1+(minute+130)*3%4)*1e6+float64(minute)*15)
	}
	device := steady("", 1e6, 10)
	idle := steady(web, 0, 0)
	tooHigh := func(from int) line { return old.rising(from, 20, old.values[from]+1e6, 30) }
	crashing := idle
	uneven := old
	for minute := -130; minute < 130; minute++ {
		crashing = crashing.with(minute, float64((minute+300)%3+1)*10)
		uneven = uneven.with(minute, old.values[minute]+float64(1+(minute+130)%2))
	}

	cases := map[string]struct {
		lines      []line
		starts     []string
		definition series.Definition
		now        time.Duration // After 11:00; zero for complete evidence.
		want       string
	}{
		"Clean":                {lines: []line{old}, want: "a=1800"},
		"MillisecondDip":       {lines: []line{old.with(20, old.values[19]-0.001)}, want: "a=1800"},
		"DipWithStartTime":     {lines: []line{old.with(20, old.values[19]-0.001)}, starts: oldStart, want: "a=1800"},
		"DipEndsSeries":        {lines: []line{old.with(20, old.values[19]-0.001).without(21, 130)}, want: "a=599.999"},
		"Zero":                 {lines: []line{old.with(20, 0)}, want: "a=1800"},
		"ZeroEndsSeries":       {lines: []line{old.with(20, 0).without(21, 130)}, want: "a=600"},
		"ZeroBeforeHour":       {lines: []line{old.with(-1, 0)}, want: "a=1830"},
		"ZeroEndsHour":         {lines: []line{old.with(59, 0)}, want: "a=1770"},
		"ZerosAcrossLead":      {lines: []line{old.rising(-20, 10, 0, 0)}, starts: oldStart, want: "a=2400"},
		"ZerosForHours":        {lines: []line{old.rising(-100, 10, 0, 0)}, starts: oldStart, want: "a=4800"},
		"Spike":                {lines: []line{old.with(20, 1.73e9)}, want: "a=1800"},
		"SpikeOfThreeSamples":  {lines: []line{old.rising(20, 23, 1.73e9, 0)}, want: "a=1800"},
		"SpikeThenZero":        {lines: []line{old.with(20, 1.73e9).with(21, 0)}, want: "a=1800"},
		"SpikeEndsHour":        {lines: []line{old.with(59, 1.73e9)}, want: "a=1770"},
		"SpikeBeforeHour":      {lines: []line{old.with(-1, 1.73e9)}, want: "a=1830"},
		"SpikeAwaitsEvidence":  {lines: []line{old.with(59, 1.73e9)}, now: time.Second, want: "a=1770 a:unconfirmed=1728702259.5+1m"},
		"SpikeEndsSeries":      {lines: []line{old.with(20, old.values[19]+1e6).without(21, 130)}, want: "a=600 uncounted=1000000 a:ambiguous=1000000+0m"},
		"Burst":                {lines: []line{old.rising(20, 130, old.values[20]+1e7, 30)}, want: "a=10001800"},
		"BurstEndsHour":        {lines: []line{old.rising(59, 130, old.values[59]+1e7, 30)}, want: "a=10001800"},
		"Reset":                {lines: []line{old.rising(20, 130, 10, 30)}, want: "a=1780"},
		"ResetAwaitsEvidence":  {lines: []line{old.rising(59, 130, 10, 30)}, now: time.Second, want: "a=1770 a:unconfirmed=0+1m"},
		"ResetWithStartTime":   {lines: []line{old.rising(59, 130, 10, 30)}, starts: []string{web + " 0s:@-720h 59m30s:@59m10s"}, now: time.Second, want: "a=1780"},
		"OldValueAfterReset":   {lines: []line{old.rising(20, 130, 10, 30).with(22, old.values[19])}, want: "a=1780 uncounted=1296530.5"},
		"UnreachableValue":     {lines: []line{old.rising(20, 130, 5000, 30)}, want: "a=1770 uncounted=5000"},
		"FallWithoutNewStart":  {lines: []line{old.rising(50, 130, 10, 30)}, starts: oldStart, want: "a=1500 uncounted=280"},
		"Workers":              {lines: []line{workers}, want: "a=900 a:repeated_falls=2700+0m"},
		"OtherNamespaceIsFine": {lines: []line{workers, steady("namespace=b", 500, 1)}, want: "a=900 b=60 a:repeated_falls=2700+0m"},

		"OnlyRequestEndsSeries":  {lines: []line{idle.rising(12, 14, 20000, 0).without(14, 130)}, want: "uncounted=20000 a:ambiguous=20000+0m"},
		"OnlyRequestIsConfirmed": {lines: []line{idle.rising(12, 16, 20000, 0).without(16, 130)}, want: "a=20000"},
		"ShortPodEndsWithBurst":  {lines: []line{idle.without(-130, 9).rising(12, 14, 20000, 0).without(14, 130)}, want: "uncounted=20000"},
		"BusyShortPod":           {lines: []line{idle.without(-130, 11).rising(12, 14, 20000, 0).without(14, 130)}, want: "a=20000"},
		"IdleSpikeEndsSeries":    {lines: []line{steady(web, 9000, 0).rising(0, 2, 12000, 0).without(2, 130)}, want: "uncounted=3000 a:ambiguous=3000+0m"},
		"OnlyRequestThenRestart": {
			lines: []line{idle.rising(20, 22, 50000, 0)}, starts: []string{web + " 0s:@-720h 22m30s:@22m"}, want: "uncounted=50000 a:ambiguous=50000+0m",
		},

		// The value is 1,000,000 too high until minute 20, and the hour of its rise has billed that.
		"BilledSpike":              {lines: []line{tooHigh(-10)}, want: "a=1770 uncounted=1296600.5 a:overbilled=999970+10m"},
		"BilledSpikeWithStartTime": {lines: []line{tooHigh(-10)}, starts: oldStart, want: "a=600 uncounted=1170 a:overbilled=999970+10m"},
		"BilledSpikeOfHours":       {lines: []line{tooHigh(-100)}, want: "a=1770 uncounted=1296600.5 a:overbilled=999970+120m"},
		"BilledSpikeOfIdleCounter": {lines: []line{idle.rising(-10, 20, 50000, 0)}, starts: oldStart, want: "a:overbilled=50000+10m"},
		"BilledSpikeIsOutgrown":    {lines: []line{old.rising(-10, 55, old.values[-10]+1000, 30)}, want: "a=1770 uncounted=1297650.5 a:overbilled=970+10m"},
		"BilledSpikeIsNetted":      {lines: []line{old.rising(-10, 30, old.values[-10]+600, 30)}, want: "a=1200 uncounted=540"},
		"EarlierBurstThenRestart":  {lines: []line{idle.rising(-10, 20, 50000, 0)}},
		"EarlierBurstThenDip":      {lines: []line{tooHigh(-10).rising(21, 130, old.values[21]+1e6, 30)}, want: "a=1800"},
		"RestartBetweenBursts":     {lines: []line{idle.rising(10, 40, 50000, 0).rising(40, 130, 200, 0)}, want: "a=50000 uncounted=200"},
		"BurstAboveOldLevel":       {lines: []line{steady(web, 3000, 0).rising(10, 40, 0, 0).rising(40, 130, 5000, 0)}, want: "a=2000 uncounted=3000 a:ambiguous=3000+0m"},
		"SmallBurstEndsSeries": {
			lines: []line{steady(web, 5.5, 0).with(20, 6).without(21, 130), {"namespace=a,pod=db", old.values}}, want: "a=1800 uncounted=0.5",
		},
		"CrashLoop": {lines: []line{crashing}, want: "a:repeated_falls=600+0m"},

		"ReplicasOfApplication": {lines: []line{labelled("replica=0"), {web + ",replica=1", uneven.values}}, want: "a=3600"},
		"ReplicaEndsWithZero":   {lines: []line{labelled("prometheus_replica=0").with(20, 0).without(21, 130), labelled("prometheus_replica=1")}, want: "a=1800 uncounted=1296570.5"},
		"UndeclaredReplica":     {lines: []line{labelled("replica=0"), labelled("replica=1")}, want: "a=1800 uncounted=1800"},
		"SecondCluster":         {lines: []line{labelled("cluster=x"), labelled("cluster=y")}, want: "a=1800 a:copies=1800+0m"},
		"ExportedJob":           {lines: []line{old, labelled("exported_job=x")}, want: "a=1800 a:copies=1800+0m"},
		"BrieflyBusyCopies": {
			lines: []line{
				steady(web+",service=x", 0, 0).rising(10, 15, 3000, 3000).rising(15, 130, 15000, 0),
				steady(web+",service=y", 0, 0).rising(10, 15, 3000, 3000).rising(15, 130, 15000, 0),
			},
			want: "a=15000 a:copies=15000+0m",
		},
		"DistinctServices": {lines: []line{labelled("service=x"), labelled("service=y")}, definition: series.Definition{DistinctLabels: []string{"service"}}, want: "a=3600"},
		"OtherLevel":       {lines: []line{labelled("service=x"), steady(web+",service=y", 5000, 30)}, want: "a=3600"},
		"OtherDimension":   {lines: []line{labelled("code=200"), labelled("code=500")}, want: "a=3600"},
		"EvenlyLoaded":     {lines: []line{labelled("instance=x"), labelled("instance=y")}, want: "a=3600 lookalike=1800"},
		"CgroupWithNodeLabels": {
			lines:      []line{labelled("id=/kubepods" + cgroup), labelled("id=/kubepods" + cgroup + ",kubernetes_io_arch=amd64")},
			definition: series.Definition{Query: "container_x_total"}, want: "a=1800",
		},
		"NestedCgroup": {
			lines:      []line{labelled("id=/kubepods" + cgroup), labelled("id=/docker/1f/kubepods" + cgroup)},
			definition: series.Definition{Query: "container_x_total"}, want: "a=1800",
		},

		// The step in which a device changes hands is billed to neither holder.
		"DeviceIsLent": {
			lines: []line{line{gpu + "," + web, device.values}.without(10, 50), line{gpu + ",namespace=b,pod=job", device.values}.without(-130, 10).without(50, 130)},
			want:  "a=190 b=390 uncounted=1000510",
		},
		"DeviceWasLentEarlier": {
			lines: []line{line{gpu + "," + web, device.values}.without(-100, 10), line{gpu + ",namespace=b,pod=job", device.values}.without(-130, -100).without(-30, 130)},
			want:  "a=490 uncounted=1110",
		},
		"OutageOfAllTenants": {
			lines: []line{steady(gpu+",namespace=a", 2000, 10).without(-20, 10), steady(gpu+",namespace=b", 2100, 10).without(-20, 10)},
			want:  "a=800 b=800",
		},
		"IdleTeamsExpire": {
			lines: []line{
				steady(gpu+",team=x", 1000, 0).without(10, 40).rising(40, 130, 6000, 0),
				steady(gpu+",team=y", 2000, 0).without(-130, 130).with(20, 2000).rising(21, 25, 2500, 0),
			},
			definition: series.Definition{NamespaceLabel: "team"}, want: "x=5000 y=500 uncounted=2000",
		},
		"IdleNamespacesExpire": {
			lines: []line{
				steady(gpu+",namespace=a", 1000, 0).without(10, 40).rising(40, 130, 6000, 0),
				steady(gpu+",namespace=b", 2000, 0).without(5, 130).rising(20, 25, 2500, 0),
			},
			want: "a=5000 b=500",
		},
		"NamespaceLabel": {
			lines: []line{labelled("team=x"), steady(web+",team=y", 500, 1)}, definition: series.Definition{NamespaceLabel: "team"}, want: "x=1800 y=60",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := wholeHour(0)
			if tc.now > 0 {
				w.Now = w.End().Add(tc.now)
			}
			if tc.definition.Query == "" {
				tc.definition.Query = "x"
			}
			c, err := read(t, tc.definition, w, parseLines(t, tc.lines...), parse(t, tc.starts...))
			must(t, err)
			totals := map[string]decimal.Decimal{}
			summary, err := c.Rows(byNamespace(totals))
			must(t, err)
			if got := describe(totals, summary); got != tc.want {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}

func TestInvalidCounters(t *testing.T) {
	const good = "namespace=b -1s:1 1s:3"
	for samples, want := range map[string]string{
		"namespace=a -1s:1 1s:2 16s:NaN 31s:4 46s:NaN":                     "a=3 b=2",
		"namespace=a 1m:NaN 2m:NaN 3m:NaN":                                 "b=2 a:invalid=0+3m",
		"namespace=a -1s:1 1m:+Inf 2m:4":                                   "a=3 b=2 a:invalid=0+0m",
		"namespace=a,pod=" + strings.Repeat("x", 254) + " -1s:1 1s:5 2s:6": "b=2 a:invalid=5+0m",
	} {
		c, err := read(t, series.Definition{Query: "x"}, wholeHour(0), parse(t, samples, good), nil)
		must(t, err)
		totals := map[string]decimal.Decimal{}
		summary, err := c.Rows(byNamespace(totals))
		if got := describe(totals, summary); err != nil || got != want {
			t.Errorf("%.60s: got %q and error %v, want %q", samples, got, err, want)
		}
	}
}

func TestSubtraction(t *testing.T) {
	cases := map[string]struct {
		input, cached []string
		want          string
	}{
		"SameMinute":    {[]string{"namespace=a -1s:0 1s:10 1m:30"}, []string{"namespace=a -1s:0 1m:4"}, "a 26: 10 16 0*58"},
		"OtherMinute":   {[]string{"namespace=a -1s:0 1s:10"}, []string{"namespace=a -1s:0 5m:4"}, "a 6: 6 0*59"},
		"OtherPod":      {[]string{"namespace=a,pod=x -1s:0 1s:3", "namespace=a,pod=y -1s:0 1s:5"}, []string{"namespace=a,pod=z -1s:0 1s:4"}, "a/y 4: 4 0*59"},
		"NotBelowZero":  {[]string{"namespace=a -1s:0 1s:3", "namespace=b -1s:0 1s:5"}, []string{"namespace=a -1s:0 1s:9"}, "b 5: 5 0*59"},
		"OtherClass":    {[]string{"namespace=a,m=x -1s:0 1s:3", "namespace=a,m=y -1s:0 1s:5"}, []string{"namespace=a,m=y -1s:0 1s:9"}, "ax 3: 3 0*59"},
		"OtherTenants":  {[]string{"namespace=b -1s:0 1s:3"}, []string{"namespace=a -1s:0 1s:1", "namespace=c -1s:0 1s:1"}, "b 3: 3 0*59"},
		"FirstCacheHit": {[]string{"namespace=a -1s:0 1s:10"}, []string{"namespace=a 1s:4"}, "a 6: 6 0*59"},
		"BothAreNew":    {[]string{"namespace=a 1s:10 2s:20"}, []string{"namespace=a 1s:4 2s:8"}, "a 6: 6 0*59"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			d := series.Definition{Query: "x", ClassLabel: "m"}
			input, err := read(t, d, wholeHour(0), parse(t, tc.input...), nil)
			must(t, err)
			cached, err := read(t, d, wholeHour(0), parse(t, tc.cached...), nil)
			must(t, err)
			var rows []string
			summary, err := input.RowsLess(cached, collect(&rows))
			if got := strings.Join(rows, "|"); err != nil || got != tc.want || summary.Rows != int64(len(rows)) {
				t.Errorf("got %q, %d rows and error %v, want %q", got, summary.Rows, err, tc.want)
			}
		})
	}
}

func TestSubtractionAwaitsLateSamples(t *testing.T) {
	const input = "namespace=a,instance=x -1s:0 1m:100 59m:200"
	cases := map[string]struct {
		cached string
		after  time.Duration
		want   string
	}{
		"Complete":    {"namespace=a,instance=x -1s:0 1m:40 59m:80", time.Second, "a=120"},
		"Lagging":     {"namespace=a,instance=x -1s:0 1m:40", time.Second, "a=160 a:unconfirmed=0+0m"},
		"Continues":   {"namespace=a,instance=x -1s:0 1m:40 61m:80", time.Hour, "a=160"},
		"Ended":       {"namespace=a,instance=x -1s:0 1m:40", 3 * time.Hour, "a=160"},
		"OtherTarget": {"namespace=a,instance=y -1s:0 1m:40", time.Second, "a=160"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			d := series.Definition{Query: "x"}
			w := wholeHour(0)
			w.Now = w.End().Add(tc.after)
			all, err := read(t, d, w, parse(t, input), nil)
			must(t, err)
			cached, err := read(t, d, w, parse(t, tc.cached), nil)
			must(t, err)
			totals := map[string]decimal.Decimal{}
			summary, err := all.RowsLess(cached, byNamespace(totals))
			must(t, err)
			if got := describe(totals, summary); got != tc.want {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}
