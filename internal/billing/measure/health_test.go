package measure_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

// A monitored is a Prometheus whose queries are counted. Times are minutes since start.
type monitored struct {
	*promtest.Server

	client  *prometheus.Client
	start   time.Time
	queries int
}

func startMonitored(t *testing.T) *monitored {
	t.Helper()
	server := promtest.Start(t)
	client, err := prometheus.New(prometheus.Config{URL: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	return &monitored{Server: server, client: client, start: time.Date(2027, 1, 15, 10, 0, 0, 0, time.UTC)}
}

func (m *monitored) Each(ctx context.Context, q prometheus.Query, visit func(*series.Series) error) error {
	m.queries++
	return m.client.Each(ctx, q, visit)
}

func (m *monitored) at(minute int) time.Time { return m.start.Add(time.Duration(minute) * time.Minute) }

// A stretch is a value from one minute to another.
type stretch struct{ from, to, value int }

// series returns a series such as "up job=a", with a staleness marker after each stretch.
func (m *monitored) series(text string, stretches ...stretch) promtest.Series {
	fields := strings.Fields(text)
	s := promtest.Series{Name: fields[0], Labels: map[string]string{}}
	for _, field := range fields[1:] {
		name, value, _ := strings.Cut(field, "=")
		s.Labels[name] = value
	}
	for _, part := range stretches {
		s.Samples = append(s.Samples, promtest.Constant(m.at(part.from), m.at(part.to), time.Minute, float64(part.value))...)
		s.Samples = append(s.Samples, promtest.Stale(m.at(part.to).Add(time.Second)))
	}
	return s
}

func TestOutages(t *testing.T) {
	m := startMonitored(t)
	always := stretch{-120, 120, 1}
	failing := []stretch{{-120, 10, 1}, {11, 50, 0}, {51, 120, 1}}
	interrupted := []stretch{{-120, 10, 1}, {51, 120, 1}}
	for _, job := range []string{"steady", "shards", "spot", "away", "idle", "dead", "set", "ha", "reused", "unlisted"} {
		m.Load(t, m.series("up instance=ok job="+job, always), m.series(job+" instance=ok namespace=other job="+job, always))
	}
	// The targets are absent for nine days and ten minutes.
	const left = -9 * 24 * 60
	days := []stretch{{left - 30, left, 1}, {11, 120, 1}}
	m.Load(t,
		m.series("up job=days instance=old", stretch{left - 30, 120, 1}),
		m.series("up job=days instance=m", days...),
		m.series("days job=days instance=m namespace=shop pod=db", days...),
		m.series("days job=days instance=m namespace=lab pod=web", days[0]),
		m.series("up job=renewed instance=ok", always),
		m.series("up job=renewed instance=n", days...),
		m.series("renewed job=renewed instance=n namespace=shop pod=old", days[0]),
		m.series("renewed job=renewed instance=n namespace=shop pod=new", days[1]),
		m.series("up job=paused instance=ok", always),
		m.series("up job=paused instance=o", failing...),
		m.series("paused job=paused instance=o namespace=shop", stretch{-120, -90, 1}),
		m.series("up job=kubelet instance=ok", always),
		m.series("up job=kubelet instance=p node=n1", failing...),
		m.series("container_x job=kubelet instance=p namespace=shop", interrupted...),
		m.series("kube_pod_info node=n1 namespace=batch pod=job", stretch{20, 30, 1}),
		m.series("kube_pod_info node=n1 namespace=finished pod=job", always),
		m.series("kube_pod_info node=n2 namespace=elsewhere pod=job", stretch{20, 30, 1}),
		m.series("up job=shards instance=a", failing...),
		m.series("shards job=shards instance=a namespace=shop team=red", interrupted...),
		m.series("shards job=shards instance=a namespace=left", stretch{-120, -30, 1}),
		m.series("recorded namespace=shop", always),
		m.series("up job=spot instance=b", stretch{-120, 50, 1}, stretch{51, 62, 0}),
		m.series("spot job=spot instance=b namespace=shop", stretch{-120, 50, 1}),
		m.series("up job=away instance=c", stretch{-120, -70, 1}, stretch{11, 120, 1}),
		m.series("away job=away instance=c namespace=shop", stretch{-120, -70, 1}),
		m.series("up job=reused instance=k", stretch{-120, -70, 1}, stretch{-69, -62, 0}, stretch{11, 120, 1}),
		m.series("reused job=reused instance=k namespace=shop pod=old", stretch{-120, -70, 1}),
		m.series("reused job=reused instance=k namespace=shop pod=new", stretch{12, 120, 1}),
		m.series("reused job=reused instance=k id=/", stretch{-120, -70, 1}, stretch{11, 120, 1}),
		m.series("up job=unlisted instance=l", stretch{-120, -70, 1}, stretch{11, 120, 1}),
		m.series("unlisted job=unlisted instance=l namespace=shop pod=old", stretch{-120, -70, 1}),
		m.series("unlisted job=unlisted instance=l namespace=lab pod=db", stretch{-120, -70, 1}, stretch{11, 120, 1}),
		m.series("up job=idle instance=d", failing...),
		m.series("up job=dead instance=e", stretch{-120, 120, 0}),
		m.series("up job=set instance=10.0.0.1:80 pod=set-0", stretch{-120, 10, 1}),
		m.series("up job=set instance=10.0.0.2:80 pod=set-0", stretch{31, 120, 1}),
		m.series("set job=set instance=10.0.0.1:80 namespace=shop", stretch{-120, 10, 1}),
		m.series("up job=ha instance=ok prometheus_replica=b", failing...),
		m.series("up job=only instance=f", failing...),
		m.series("only job=only instance=f namespace=shop", interrupted...),
		m.series("up job=late instance=g", stretch{-120, 40, 1}),
		m.series("up job=resumed instance=h", stretch{-120, -30, 1}, stretch{0, 120, 1}),
		m.series("up job=resumed instance=i", stretch{-120, -30, 1}, stretch{2, 120, 1}),
		m.series("up job=broken instance=j", stretch{-120, 120, 0}),
	)

	cases := map[string]struct {
		query, health, owner, want string
		queries                    int // Zero means any number.
	}{
		"Healthy":                   {query: "steady", health: `up{job="steady"} == 1`, queries: 1},
		"HealthyExpression":         {query: "steady", health: `up{job="steady"} == 1 and on () steady`, queries: 2},
		"UnrelatedTargets":          {query: "steady"},
		"Shard":                     {query: "sum by (namespace) (shards)", health: `up{job="shards"} == 1`, want: "shop:40"},
		"ShardByDefault":            {query: "shards", want: "shop:40"},
		"ZeroIsNotHealth":           {query: "shards", health: `up{job="shards"}`, want: "shop:40"},
		"ShardInExpression":         {query: "shards", health: `up{job="shards"} == 1 and on () steady`, want: "shop:40"},
		"AnyShardSuffices":          {query: "shards", health: `max(up{job="shards"}) == 1`},
		"NamespaceLabel":            {query: "shards", health: `up{job="shards"} == 1`, owner: "team", want: "red:40"},
		"RewrittenNamespace":        {query: `label_replace(shards, "namespace", "$1", "team", "(.+)")`, want: "all:40"},
		"RecordingRule":             {query: "recorded", health: `up{job="shards"} == 1`, want: "all:40"},
		"RemovedNode":               {query: "spot", health: `up{job="spot"} == 1`},
		"BackAfterHours":            {query: "away", health: `up{job="away"} == 1`, want: "shop:80"},
		"NewNodeWithOldName":        {query: "reused", health: `up{job="reused"} == 1`},
		"OnePodContinues":           {query: "unlisted", health: `up{job="unlisted"} == 1`, want: "lab:80 shop:80"},
		"TargetWithoutUsage":        {query: "idle", health: `up{job="idle"} == 1`, want: ":40"},
		"IdleByDefault":             {query: "paused", want: ":40"},
		"SelectedJobIsIdle":         {query: `idle{job="idle"}`, want: ":40"},
		"OtherTargetOfTheJob":       {query: "idle"},
		"PodOnlyDuringOutage":       {query: "container_x", health: `up{job="kubelet"} == 1`, want: "batch:40 shop:40"},
		"BackAfterDays":             {query: "days", health: `up{job="days"} == 1`, want: "lab:12970 shop:12970"},
		"BackAfterDaysByDefault":    {query: "days", want: "lab:12970 shop:12970"},
		"BackAfterDaysInExpression": {query: "days", health: `up{job="days"} == 1 and on () up{instance="old"}`, want: "lab:12970 shop:12970"},
		"NewNodeAfterDays":          {query: "renewed", health: `up{job="renewed"} == 1`},
		"NeverHealthy":              {query: "dead", health: `up{job="dead"} == 1`, want: "all:60"},
		"PodWithNewAddress":         {query: "set", health: `up{job="set"} == 1`, want: "shop:20"},
		"OneReplicaFails":           {query: "ha", health: `up{job="ha"} == 1`},
		"OnlyExporter":              {query: "only", want: "shop:40"},
		"SelectedJobIsDown":         {query: `broken{job="broken"}`, want: "all:60"},
		"LateRemoteWrite":           {query: "late", health: `up{job="late"} == 1`, want: "all:20"},
		"AfterEmptyHour":            {query: "resumed", health: `up{job="resumed"} == 1`},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			m.queries = 0
			definition := &series.Definition{Kind: meter.Gauge, Query: tc.query, HealthQuery: tc.health, NamespaceLabel: tc.owner}
			doubts, err := (&measure.Meter{Definition: definition, Source: m, Timeout: time.Minute}).Outages(t.Context(), series.Elapsed(m.start, m.at(90)))
			var got []string
			for _, d := range doubts {
				if d.AllNamespaces {
					d.Namespace += "all"
				}
				got = append(got, fmt.Sprintf("%s:%d", d.Namespace, d.UnknownMinutes))
			}
			if err != nil || strings.Join(got, " ") != tc.want {
				t.Errorf("got %+v, %v, want %q", doubts, err, tc.want)
			}
			if tc.queries > 0 && m.queries != tc.queries {
				t.Errorf("got %d queries, want %d", m.queries, tc.queries)
			}
		})
	}
}

// The process restarts every three minutes, and counts 30 each time.
func TestCrashLoopWithStartTimes(t *testing.T) {
	m := startMonitored(t)
	counter := m.series("crashing_total namespace=shop")
	starts := m.series("crashing_start namespace=shop")
	for minute := -90; minute < 90; minute += 3 {
		started := m.at(minute)
		counter.Samples = append(counter.Samples, promtest.Linear(started.Add(time.Second), m.at(minute+3), time.Minute, 10, 10)...)
		starts.Samples = append(starts.Samples, promtest.Constant(started.Add(time.Second), m.at(minute+3), time.Minute, float64(started.Unix()))...)
	}
	m.Load(t, counter, starts)
	definition := &series.Definition{Kind: meter.Counter, Query: "crashing_total", StartTimeQuery: "crashing_start"}
	measured := measure.Meter{Definition: definition, Source: m, Timeout: time.Minute}
	summary, err := measured.Usage(t.Context(), series.Elapsed(m.start, m.at(90)), nil, func(*series.Row) error { return nil })
	if err != nil || summary.Total.String() != "600" || len(summary.Doubts) > 0 {
		t.Errorf("got %s, the doubts %+v and error %v, want 600", summary.Total, summary.Doubts, err)
	}
}
