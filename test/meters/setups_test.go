package meters

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

// A setup turns the series of kube-prometheus into those of another configuration.
type setup struct {
	cAdvisor, state map[string]string // Target labels; an empty value removes one.
	drops           func(promtest.Series) bool
}

func (s setup) scrape(all []promtest.Series) []promtest.Series {
	byJob := map[string]map[string]string{"kubelet": s.cAdvisor, "kube-state-metrics": s.state}
	var kept []promtest.Series
	for _, series := range all {
		if s.drops == nil || !s.drops(series) {
			kept = append(kept, relabeled(series, byJob[series.Labels["job"]]))
		}
	}
	return kept
}

func relabeled(series promtest.Series, labels map[string]string) promtest.Series {
	series.Labels = maps.Clone(series.Labels)
	maps.Copy(series.Labels, labels)
	maps.DeleteFunc(series.Labels, func(_, value string) bool { return value == "" })
	return series
}

func named(series promtest.Series, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(series.Name, prefix) })
}

func prometheusChart() []promtest.Series {
	all := setup{cAdvisor: map[string]string{"job": "kubernetes-nodes-cadvisor", "kubernetes_io_os": "linux"}}.scrape(exampleSeries())
	for i, series := range all {
		if series.Labels["job"] != "kube-state-metrics" {
			continue
		}
		// With honor_labels, a target's labels fill in those that a series lacks.
		labels := map[string]string{"namespace": "monitoring", "service": "prometheus-kube-state-metrics", "node": "system"}
		maps.Copy(labels, series.Labels)
		labels["job"] = "kubernetes-service-endpoints"
		all[i].Labels = labels
	}
	// The same job scrapes tenants' Services, which say nothing about the exporter's health.
	var tenant scraped
	tenant.add("up", "job=kubernetes-service-endpoints instance=10.0.9.1:80 namespace=acme service=shop", span{-10, 90}, false, constant(1))
	tenant.add("up", "job=kubernetes-service-endpoints instance=10.0.9.2:80 namespace=acme service=broken", always, false, constant(0))
	return append(all, tenant...)
}

func gke() []promtest.Series {
	all := setup{
		cAdvisor: map[string]string{"metrics_path": "", "instance": "node-1:cadvisor"},
		drops: func(s promtest.Series) bool {
			return named(s, "container_start_time_seconds", "kube_persistentvolumeclaim_", "kube_service_", "kube_resourcequota")
		},
	}.scrape(exampleSeries())
	// The same job scrapes the kubelet's own metrics.
	var own scraped
	own.add("up", "job=kubelet instance=node-1:metrics", span{-10, 90}, false, constant(1))
	return append(all, own...)
}

func azure() []promtest.Series {
	return setup{
		cAdvisor: map[string]string{"job": "cadvisor", "metrics_path": ""},
		drops:    func(s promtest.Series) bool { return named(s, "kube_persistentvolumeclaim_", "kube_service_spec_type") },
	}.scrape(exampleSeries())
}

func grafanaChart() []promtest.Series {
	return setup{
		cAdvisor: map[string]string{"job": "integrations/kubernetes/cadvisor", "metrics_path": ""},
		state:    map[string]string{"job": "integrations/kubernetes/kube-state-metrics"},
		drops: func(s promtest.Series) bool {
			return named(s, "container_start_time_seconds", "kube_service_") || named(s, "container_") && s.Labels["container"] == ""
		},
	}.scrape(exampleSeries())
}

// withCopies adds a copy of cAdvisor's series, with the labels that change returns.
func withCopies(change func(promtest.Series) map[string]string) []promtest.Series {
	all := exampleSeries()
	for _, series := range all {
		if named(series, "container_") {
			all = append(all, relabeled(series, change(series)))
		}
	}
	return all
}

// withForgeries adds what a tenant's exporter can report under its own job, and with honor_labels
// for another namespace. Each series would change a quantity if it were selected.
func withForgeries() []promtest.Series {
	var s scraped
	forge := func(name, labels string, value float64) {
		s.add(name, labels+" job=tenant instance=10.0.9.1:80", always, false, constant(value))
	}
	forge("kube_resourcequota", "namespace=batch resourcequota=plan resource=cpu type=hard", 8000)
	forge("kube_persistentvolumeclaim_info", "namespace=data persistentvolumeclaim=fast storageclass=hdd", 2)
	forge("kube_persistentvolumeclaim_resource_requests_storage_bytes", "namespace=data persistentvolumeclaim=slow", 9000*gib)
	forge("kube_persistentvolumeclaim_status_phase", "namespace=data persistentvolumeclaim=pending phase=Bound", 1)
	forge("kube_node_labels", "node=unlabelled label_nvidia_com_gpu_product=NVIDIA-L4 label_karpenter_sh_capacity_type=spot", 2)
	forge("kube_pod_status_phase", "namespace=batch pod=job uid=job phase=Running", 1)
	forge("kube_pod_container_resource_requests", "namespace=acme pod=infer uid=infer container=c node=l4 resource=nvidia_com_gpu", 8)
	forge("kube_service_spec_type", "namespace=acme service=x uid=x type=LoadBalancer", 1)
	forge("kube_service_status_load_balancer_ingress", "namespace=acme service=x uid=x", 1)
	forge("kube_service_status_load_balancer_ingress", "namespace=acme service=pending uid=pending", 1)
	forge("container_start_time_seconds", podCgroup+"2 namespace=batch pod=job", 1)
	for _, cgroup := range []string{podCgroup + "9 namespace=data pod=x", podCgroup + "9/a namespace=data pod=x container=a image=a"} {
		forge("container_memory_working_set_bytes", cgroup, 64*gib)
		forge("container_start_time_seconds", cgroup, 1)
		s.add("container_cpu_usage_seconds_total", cgroup+" job=tenant instance=10.0.9.1:80", always, false, counting(-600, 64))
	}
	return append(exampleSeries(), s...)
}

// withInfoValues gives the metrics that only carry labels the value 2.
func withInfoValues() []promtest.Series {
	all := exampleSeries()
	for _, series := range all {
		if !named(series, "kube_node_labels", "kube_persistentvolumeclaim_info") {
			continue
		}
		for i := range len(series.Samples) - 1 { // The last is the stale marker.
			series.Samples[i].Value = 2
		}
	}
	return all
}

// TestSetups measures the hour of TestExamples as other configurations store it. The quantities are
// the same, except for those in differences.
func TestSetups(t *testing.T) {
	nothing := expectation{reason: "The setup drops a metric that the meter needs.", want: quantities{}}
	containersWithoutStarts := expectation{
		reason: "Without start times, a new container counts from its first scrape, 20 seconds after its start.",
		want:   quantities{"acme/web": r(1800+1760, 4*3600), "batch/job": r(560*4, 3600), "lab/burst": r(5, 2)}, uncounted: 2,
	}
	cases := map[string]struct {
		series      []promtest.Series
		differences expectations
	}{
		"PrometheusChart": {series: prometheusChart()},
		"Azure":           {series: azure(), differences: expectations{"storage": nothing, "load-balancers": nothing}},
		"GKE": {series: gke(), differences: expectations{
			"storage": nothing, "load-balancers": nothing, "cpu-quota": nothing, "containers/cpu": containersWithoutStarts,
			"cpu": {
				reason: "Without start times, a new pod counts from its first scrape, 20 seconds after its start.",
				want:   quantities{"acme/web": r(1, 2), "batch/job": r(560*45, 10*3600), "data/db-0": r(1800*1+1760*2, 3600), "lab/burst": r(3, 1)}, uncounted: 2,
			},
			"starter/cpu": {reason: "The requests exceed what the new pods use.", want: cleanHour()["starter/cpu"].want, uncounted: 2},
		}},
		"GrafanaChart": {series: grafanaChart(), differences: expectations{
			"cpu": nothing, "memory": nothing, "load-balancers": nothing, "containers/cpu": containersWithoutStarts,
			"starter/cpu":    {reason: "Only the requests count.", want: requestedCPU()},
			"starter/memory": {reason: "Only the requests count.", want: requestedMemory()},
		}},
		"SecondJob": {series: withCopies(func(promtest.Series) map[string]string {
			return map[string]string{"job": "kubernetes-nodes-cadvisor", "instance": "node-1", "kubernetes_io_os": "linux"}
		})},
		"NestedCgroups": {series: withCopies(func(s promtest.Series) map[string]string {
			return map[string]string{"id": "/docker/5d41402abc4b" + s.Labels["id"]}
		})},
		"Forgeries":  {series: withForgeries()},
		"InfoValues": {series: withInfoValues()},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			want := cleanHour()
			maps.Copy(want, tc.differences)
			want["starter/storage"] = want["storage"]
			checkExamples(t, tc.series, want)
		})
	}
}
