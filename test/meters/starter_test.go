package meters

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/starter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

func requestedCPU() quantities {
	return quantities{"acme/web": r(3, 2), "batch/job": r(6*10, 60), "data/db-0": r(4, 1), "lab/burst": r(1, 2)}
}

func requestedMemory() quantities {
	return quantities{
		"acme/web": r(2, 1), "batch/job": r(2*10, 60), "data/db-0": r(2, 1), "lab/burst": r(2, 1),
		"acme/train": r(2*30, 60), "acme/infer": r(2, 1), "batch/render": r(2*15, 60),
	}
}

func without(job string) []promtest.Series {
	return setup{drops: func(s promtest.Series) bool { return s.Labels["job"] == job }}.scrape(exampleSeries())
}

// otherJobs has unlisted job names. Tenants share the job of kube-state-metrics, and a federated
// job without targets has more series.
func otherJobs() []promtest.Series {
	all := setup{
		cAdvisor: map[string]string{"job": `node "cAdvisor"`},
		state:    map[string]string{"job": "pods", "app": "ksm"},
	}.scrape(exampleSeries())
	var s scraped
	s.add("up", "job=pods instance=10.0.9.2:80 app=broken", span{-10, 90}, false, constant(0))
	for pod := range strings.FieldsSeq("a b c d e f") {
		s.add("container_cpu_usage_seconds_total", "job=federated namespace=far pod="+pod, always, false, counting(-600, 1))
	}
	return append(all, s...)
}

func definitionsOf(t *testing.T, plan starter.Plan) map[string]*series.Definition {
	t.Helper()
	definitions := map[string]*series.Definition{}
	for _, m := range plan.Meters {
		var err error
		definitions[m.Name], err = objects.MeterDefinition(m.Spec.Prometheus)
		must(t, err)
	}
	return definitions
}

func wantEach(t *testing.T, got []string, parts ...string) {
	t.Helper()
	if !slices.EqualFunc(got, parts, strings.Contains) {
		t.Errorf("got %q, want one message with each of %q", got, parts)
	}
}

// TestFit measures the hour of TestExamples with the meters that are fitted to each setup.
func TestFit(t *testing.T) {
	clean := cleanHour()
	all := func(differences expectations, absent ...string) expectations {
		want := expectations{"cpu": clean["starter/cpu"], "memory": clean["starter/memory"], "storage": clean["storage"], "gpu": clean["gpu"]}
		maps.Copy(want, differences)
		maps.DeleteFunc(want, func(name string, _ expectation) bool { return slices.Contains(absent, name) })
		return want
	}
	containerCPU := requestedCPU()
	containerCPU["lab/burst"] = r(5, 2)
	containerMemory := requestedMemory()
	containerMemory["batch/job"] = r(5*10, 60)
	noGPUs := setup{drops: func(s promtest.Series) bool { return s.Labels["resource"] == "nvidia_com_gpu" }}

	cases := map[string]struct {
		series  []promtest.Series
		want    expectations
		missing []string
		unused  int
	}{
		"PrometheusChart": {series: prometheusChart(), want: all(nil)},
		"Azure":           {series: azure(), want: all(nil, "storage"), missing: []string{"storage is not measured"}},
		"GKE": {
			series: gke(), missing: []string{"storage is not measured"},
			want: all(expectations{"cpu": {want: clean["starter/cpu"].want, uncounted: 2}}, "storage"),
		},
		"GrafanaChart": {series: grafanaChart(), want: all(expectations{"cpu": {want: containerCPU, uncounted: 2}, "memory": {want: containerMemory}})},
		"NoStateMetrics": {
			series: without("kube-state-metrics"), want: expectations{"cpu": clean["cpu"], "memory": clean["memory"]},
			missing: []string{"install kube-state-metrics", "storage is not measured"},
		},
		"NoCAdvisor": {
			series: without("kubelet"), want: all(expectations{"cpu": {want: requestedCPU()}, "memory": {want: requestedMemory()}}),
			missing: []string{"the use of cpu", "the use of memory"},
		},
		"NoGPUs":    {series: noGPUs.scrape(exampleSeries()), want: all(nil, "gpu"), unused: 1},
		"OtherJobs": {series: otherJobs(), want: all(nil), missing: []string{`read only "node \"cAdvisor\""`}},
		"Forgeries": {series: withForgeries(), want: all(nil), missing: []string{`read only "kube-state-metrics"`, `read only "kubelet"`}},
		"Nothing": {
			series: []promtest.Series{promtest.Up("node", hour, hour.Add(time.Hour))}, want: expectations{},
			missing: []string{"install kube-state-metrics", "the use of cpu", "the use of memory", "storage is not measured"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			client := serve(t, tc.series)
			plan, err := starter.Fit(t.Context(), client, hour, hour.Add(time.Hour))
			must(t, err)
			wantEach(t, plan.Missing, tc.missing...)
			if len(plan.Unused) != tc.unused {
				t.Errorf("got %d unused meters, want %d", len(plan.Unused), tc.unused)
			}
			checkMeters(t, client, definitionsOf(t, plan), tc.want)
		})
	}
}

// Fit builds the memory meter from its parts, so this also keeps the copies in examples/starter equal.
func TestFitKeepsTheShippedMeters(t *testing.T) {
	examples := readExamples(t)
	want := map[string]*series.Definition{"cpu": examples["starter/cpu"], "memory": examples["starter/memory"], "storage": examples["storage"], "gpu": examples["gpu"]}
	client := serve(t, exampleSeries())
	for name, end := range map[string]time.Time{"SeriesAtTheEnd": hour.Add(time.Hour), "SeriesOnlyEarlier": hour.Add(48 * time.Hour)} {
		plan, err := starter.Fit(t.Context(), client, hour, end)
		must(t, err)
		if diff := cmp.Diff(want, definitionsOf(t, plan)); diff != "" || len(plan.Missing) > 0 || !plan.PriceBook.Spec.Example {
			t.Errorf("%s: got the notes %q and the prices %+v; -want, +got:\n%s", name, plan.Missing, plan.PriceBook.Spec, diff)
		}
	}
}

func TestFitNotes(t *testing.T) {
	var s scraped
	s.cgroup(podCgroup+"6 namespace=acme pod=web cluster=eu", -600, always, 1, gib)
	s.cgroup(podCgroup+"7 namespace=acme pod=web cluster=us", -600, always, 1, gib)
	s.pod("acme", "render", "amd", always, "amd_com_gpu", 1)
	plan, err := starter.Fit(t.Context(), serve(t, s), hour, hour.Add(time.Hour))
	must(t, err)
	wantEach(t, plan.Missing, "no metric up for kube-state-metrics", `cluster is "eu", "us"`, "no metric up for cAdvisor", "storage is not measured", `"amd_com_gpu"`)
}

// initSeries has pods whose two containers request 1 core and 1 GiB each, and use nothing. An init
// container requests as many GiB as cores.
func initSeries() scraped {
	var s scraped
	s.state("up", "", always, 1)
	s.add("up", kubelet, always, false, constant(1))
	s.cgroup(podCgroup+"1 namespace=a pod=idle", -600, always, 0, 0)
	never := span{always.to, always.to}
	pod := func(name string, running span) {
		labels := "namespace=a pod=" + name + " uid=" + name
		s.state("kube_pod_status_phase", labels+" phase=Pending", span{always.from, running.from}, 1)
		s.state("kube_pod_status_phase", labels+" phase=Running", running, 1)
		for _, container := range []string{"a", "b"} {
			s.state("kube_pod_container_resource_requests", labels+" resource=cpu container="+container, always, 1)
			s.state("kube_pod_container_resource_requests", labels+" resource=memory container="+container, always, gib)
		}
	}
	initContainer := func(pod, name, policy string, running span, amount float64) {
		labels := "namespace=a pod=" + pod + " uid=" + pod + " container=" + name
		s.state("kube_pod_init_container_resource_requests", labels+" resource=cpu", always, amount)
		s.state("kube_pod_init_container_resource_requests", labels+" resource=memory", always, amount*gib)
		s.state("kube_pod_init_container_status_running", labels, running, 1)
		// A restart changes the id, and the old and the new series overlap for a minute.
		s.state("kube_pod_init_container_info", labels+" container_id=1"+policy, span{always.from, 31}, 1)
		s.state("kube_pod_init_container_info", labels+" container_id=2"+policy, span{30, always.to}, 1)
	}
	const sidecar = " restart_policy=Always"
	pod("mesh", always)
	initContainer("mesh", "istio-init", "", never, 1)
	initContainer("mesh", "istio-proxy", sidecar, always, 0.5)
	initContainer("mesh", "sql-proxy", sidecar, span{always.from, 20}, 0.25) // It keeps its request after a crash.
	pod("migrate", always)
	initContainer("migrate", "small", "", never, 3)
	initContainer("migrate", "large", "", never, 5)
	pod("download", span{45, always.to})
	initContainer("download", "model", "", span{15, 45}, 1)
	pod("rebooted", always)
	initContainer("rebooted", "again", "", span{10, 20}, 1)
	pod("unschedulable", never)
	initContainer("unschedulable", "proxy", sidecar, never, 64)
	pod("evicted", span{always.from, 30})
	initContainer("evicted", "proxy", sidecar, always, 1) // Its node is gone, so its status stays.
	return slices.DeleteFunc(s, func(series promtest.Series) bool { return len(series.Samples) < 2 })
}

// The full quantities follow the formula of KEP-753, by which the scheduler reserves resources.
func TestRequestsOfInitContainers(t *testing.T) {
	requests := func(differences quantities) quantities {
		all := quantities{"a/mesh": r(11, 4), "a/migrate": r(5, 1), "a/download": r(2*45, 60), "a/rebooted": r(2, 1), "a/evicted": r(3*30, 60)}
		maps.Copy(all, differences)
		return all
	}
	for name, tc := range map[string]struct {
		dropped string
		want    quantities
		notes   []string
	}{
		"AllMetrics": {dropped: "nothing", want: requests(nil)},
		"NoInfo":     {dropped: "kube_pod_init_container_info", want: requests(quantities{"a/mesh": r(2, 1), "a/evicted": r(1, 1)}), notes: []string{"does not mark"}},
		"NoStatus":   {dropped: "kube_pod_init_container_status", want: requests(quantities{"a/download": r(2*15, 60)})},
		"NoRequests": {
			dropped: "kube_pod_init_container_resource", notes: []string{"sidecars are not measured"},
			want: requests(quantities{"a/mesh": r(2, 1), "a/migrate": r(2, 1), "a/evicted": r(1, 1)}),
		},
	} {
		t.Run(name, func(t *testing.T) {
			client := serve(t, setup{drops: func(s promtest.Series) bool { return named(s, tc.dropped) }}.scrape(initSeries()))
			plan, err := starter.Fit(t.Context(), client, hour, hour.Add(time.Hour))
			must(t, err)
			wantEach(t, plan.Missing, append(tc.notes, "storage is not measured")...)
			checkMeters(t, client, definitionsOf(t, plan), expectations{"cpu": {want: tc.want}, "memory": {want: tc.want}})
		})
	}
}

// The chart installs the starter meters as they are, so what they lack must be reported.
func TestStarterMetersDegradeVisibly(t *testing.T) {
	stateOutage := exampleSeries()
	for i, s := range stateOutage {
		if s.Labels["job"] == "kube-state-metrics" {
			stateOutage[i].Samples = slices.DeleteFunc(slices.Clone(s.Samples), func(sample promtest.Sample) bool {
				return sample.Time.After(hour.Add(20*time.Minute)) && sample.Time.Before(hour.Add(40*time.Minute))
			})
		}
	}
	cases := map[string]struct {
		series []promtest.Series
		want   string
	}{
		"NoPodCgroups":   {grafanaChart(), "for whole pods"},
		"NoCAdvisor":     {without("kubelet"), series.EmptyHealth},
		"NoStateMetrics": {without("kube-state-metrics"), series.EmptyHealth},
		"StateOutage":    {stateOutage, series.EmptyHealth},
	}
	examples := readExamples(t)
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			client := serve(t, tc.series)
			for _, meter := range []string{"starter/cpu", "starter/memory"} {
				m := &measure.Meter{Definition: examples[meter], Source: client, Timeout: time.Minute}
				trial, err := m.Try(t.Context(), hour, hour.Add(time.Hour), hour.Add(70*time.Minute), "Units", nil)
				must(t, err)
				if len(trial.Lines) == 0 || !strings.Contains(strings.Join(trial.Warnings, "\n"), tc.want) {
					t.Errorf("%s: got %+v, want usage and a warning with %q", meter, trial, tc.want)
				}
			}
		})
	}
}
