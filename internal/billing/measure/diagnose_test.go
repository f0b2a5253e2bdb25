package measure_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

func TestTryNamesWhatTheSetupLacks(t *testing.T) {
	m := startMonitored(t)
	always := stretch{-10, 70, 1}
	m.Load(t,
		m.series("up job=ksm instance=a", always),
		m.series("up job=tenant instance=b", always),
		m.series("up job=flaky instance=c", stretch{-10, 10, 1}, stretch{11, 30, 0}, stretch{31, 70, 1}),
		m.series("flaky job=flaky instance=c namespace=shop", always),
		m.series("requests job=ksm instance=a namespace=shop node=n", always),
		m.series("gpus job=ksm instance=a namespace=shop", stretch{-600, -500, 1}),
		m.series("container_cpu job=ksm instance=a namespace=shop pod=p container=app", always),
		m.series("energy job=ksm instance=a namespace=gpu-operator exported_namespace=shop", always),
		m.series("quota job=ksm instance=a namespace=shop", always),
		m.series("quota job=tenant instance=b namespace=shop", always),
		m.series("forged job=ksm instance=a namespace=shop", always),
		m.series("forged job=ksm instance=b namespace=shop", always),
	)
	for i := range 4 {
		// A pod with two samples has lived for two intervals on average, and loses half of one.
		m.Load(t, m.series(fmt.Sprint("jobs job=ksm instance=a namespace=batch pod=p", i), stretch{10 * (i + 1), 10*(i+1) + 1, 0}))
		m.Load(t, m.series(fmt.Sprint("rollout job=ksm instance=a namespace=shop pod=p", i), stretch{-10, 50, 0}))
	}

	const ksm = `up{job="ksm"} == 1`
	cases := map[string]struct {
		meter series.Definition
		want  []string // Part of each warning.
	}{
		"Complete":          {series.Definition{Query: "requests"}, nil},
		"Misspelt":          {series.Definition{Query: "request"}, []string{"returns no series", "no metric request, which query needs; check its spelling"}},
		"WrongJob":          {series.Definition{Query: `requests{job="kube-state-metrics"}`}, []string{"returns no series", `no target of the selected job, only "ksm"`}},
		"IdleJob":           {series.Definition{Query: `requests{job="tenant"}`}, []string{"unless nothing was in use"}},
		"EmptyAtNight":      {series.Definition{Query: "gpus"}, []string{"unless nothing was in use"}},
		"NodeLabels":        {series.Definition{Query: "requests * on (node) kube_node_labels"}, []string{"returns no series", "--metric-labels-allowlist"}},
		"UnusedAlternative": {series.Definition{Query: "kube_node_labels or requests"}, nil},
		"NoClasses":         {series.Definition{Query: "kube_node_labels or requests", ClassLabel: "pool"}, []string{"no label pool", "no metric kube_node_labels"}},
		"NoPodCgroups":      {series.Definition{Query: `container_cpu{container=""}`}, []string{"returns no series", "dropEmptyContainerLabels"}},
		"NoStartTimes":      {series.Definition{Kind: meter.Counter, Query: "container_cpu"}, []string{"no metric container_start_time_seconds"}},
		"NoSubtrahend":      {series.Definition{Kind: meter.Counter, Query: "requests", SubtractQuery: "cached"}, []string{"no metric cached, which subtractQuery needs"}},
		"NoMinimum":         {series.Definition{Kind: meter.Counter, Query: "requests", MinimumQuery: "2 * least"}, []string{"no metric least, which minimumQuery needs"}},
		"MinimumFallback":   {series.Definition{Kind: meter.Counter, Query: "requests", MinimumQuery: "least or requests"}, nil},
		"OnlyMinimum":       {series.Definition{Kind: meter.Counter, Query: "used", MinimumQuery: "requests"}, []string{"returns no series", "no metric used, which query needs"}},
		"MinimumOutage":     {series.Definition{Kind: meter.Counter, Query: "requests", MinimumQuery: "flaky"}, []string{`20 minutes unknown: target "c" of job "flaky"`}},
		"OnlyRequests":      {series.Definition{Query: `container_cpu{container="", pod!=""} or requests`}, []string{"dropEmptyContainerLabels"}},
		"CgroupFallback":    {series.Definition{Query: `container_cpu{container="", pod!=""} or container_cpu{container!=""}`}, nil},
		"Exported":          {series.Definition{Kind: meter.Counter, Query: "energy"}, []string{"set namespaceLabel: exported_namespace"}},
		"ExportedMinimum":   {series.Definition{Kind: meter.Counter, Query: "requests", MinimumQuery: "energy"}, []string{"scrape the exporter with honor_labels"}},
		"ExportedAndUsed":   {series.Definition{Kind: meter.Counter, Query: "energy", NamespaceLabel: "exported_namespace"}, nil},
		"TwoJobs":           {series.Definition{Query: "quota"}, []string{`from the jobs "ksm", "tenant"`}},
		"FurtherJob":        {series.Definition{Query: "quota", HealthQuery: ksm}, []string{`also has series from "tenant/b"`}},
		"SelectedJob":       {series.Definition{Query: `quota{job="ksm"}`, HealthQuery: ksm}, nil},
		"ForgedJob":         {series.Definition{Query: `forged{job="ksm"}`, HealthQuery: ksm}, []string{`also has series from "ksm/b"`}},
		"ShortPods":         {series.Definition{Kind: meter.Counter, Query: "jobs"}, []string{`pods in "batch": up to about 25%`}},
		"Rollout":           {series.Definition{Kind: meter.Counter, Query: "rollout"}, nil},
		"Outage":            {series.Definition{Query: "flaky"}, []string{`20 minutes unknown: target "c" of job "flaky"`}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if tc.meter.Kind == "" {
				tc.meter.Kind = meter.Gauge
			}
			trial, err := (&measure.Meter{Definition: &tc.meter, Source: m, Timeout: time.Minute}).Try(t.Context(), m.start, m.at(60), m.at(70), "Units", nil)
			if err != nil || len(trial.Warnings) != len(tc.want) {
				t.Fatalf("got %q, %v, want %q", trial.Warnings, err, tc.want)
			}
			for i, want := range tc.want {
				if !strings.Contains(trial.Warnings[i], want) {
					t.Errorf("got %q, want %q", trial.Warnings[i], want)
				}
			}
		})
	}
}
