package pricelists

import (
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

const (
	mib, gib, tib = 1 << 20, 1 << 30, 1 << 40

	// step is Prometheus's lookback, the longest time between samples that leaves no gap.
	step = 5 * time.Minute
)

// A span is a time since the start of the month; to is exclusive.
type span struct{ from, to time.Duration }

var (
	always = span{-time.Hour, 721 * time.Hour}
	never  = span{}
)

func during(from, length time.Duration) span { return span{from, from + length} }

// A scraped holds the series of a month.
type scraped []promtest.Series

// add adds a series that is scraped at half past a minute. labels are space-separated
// name=value pairs. On the first day, a second Prometheus replica has a copy.
func (s *scraped) add(name, labels string, in span, value float64) {
	for replica, in := range map[string]span{"a": in, "b": {in.from, min(in.to, 24*time.Hour)}} {
		if in.from >= in.to {
			continue
		}
		series := promtest.Series{Name: name, Labels: map[string]string{"prometheus_replica": replica}}
		for pair := range strings.FieldsSeq(labels) {
			label, text, _ := strings.Cut(pair, "=")
			series.Labels[label] = text
		}
		from, to := month.From.Add(in.from+30*time.Second), month.From.Add(in.to+30*time.Second)
		series.Samples = promtest.Constant(from, to.Add(-time.Second), step, value)
		if name != workingSet { // cAdvisor sets its timestamps, so it gets no stale marker.
			series.Samples = append(series.Samples, promtest.Stale(to))
		}
		*s = append(*s, series)
	}
}

// state adds a series of kube-state-metrics.
func (s *scraped) state(name, labels string, in span, value float64) {
	s.add(name, labels+" job=kube-state-metrics", in, value)
}

type requests map[string]float64

// pod adds a pod with the requests of each container. It is pending for an hour before it
// runs and is kept for an hour afterwards, with its requests.
func (s *scraped) pod(namespace, name, node string, running span, containers ...requests) {
	labels := "namespace=" + namespace + " pod=" + name + " uid=" + namespace + "-" + name
	pending, finished := during(running.from-time.Hour, time.Hour), during(running.to, time.Hour)
	s.state("kube_pod_status_phase", labels+" phase=Pending", pending, 1)
	s.state("kube_pod_status_phase", labels+" phase=Succeeded", finished, 1)
	s.state("kube_pod_status_phase", labels+" phase=Running", running, 1)
	s.state("kube_pod_status_phase", labels+" phase=Running", span{finished.from + time.Minute, finished.to}, 0)
	for i, container := range containers {
		for resource, amount := range container {
			s.state("kube_pod_container_resource_requests", labels+" node="+node+" container="+string(rune('a'+i))+" resource="+resource,
				span{pending.from, finished.to}, amount)
		}
	}
}

const (
	workingSet = "container_memory_working_set_bytes"
	kubelet    = " job=kubelet metrics_path=/metrics/cadvisor"
)

// memory adds cAdvisor's series of a pod's cgroup and of its container.
func (s *scraped) memory(namespace, pod string, running span, bytes float64) {
	cgroup := kubelet + " namespace=" + namespace + " pod=" + pod + " id=/kubepods/" + namespace + "-" + pod
	for _, labels := range []string{cgroup, cgroup + "/a container=a image=a"} {
		s.add(workingSet, labels, running, bytes)
		s.add("container_start_time_seconds", labels, running, float64(month.From.Add(running.from).Unix()))
	}
}

func (s *scraped) claim(namespace, class string, bound span, bytes float64) {
	labels := "namespace=" + namespace + " persistentvolumeclaim=" + class
	s.state("kube_persistentvolumeclaim_resource_requests_storage_bytes", labels, always, bytes)
	s.state("kube_persistentvolumeclaim_info", labels+" storageclass="+class, always, 1)
	s.state("kube_persistentvolumeclaim_status_phase", labels+" phase=Bound", bound, 1)
}

func researchCloud(s *scraped) {
	s.state("kube_node_labels", "node=a100 label_nvidia_com_gpu_product=NVIDIA-A100-PCIE-40GB", always, 1)
	s.state("kube_node_labels", "node=h100 label_nvidia_com_gpu_product=NVIDIA-H100-80GB-HBM3", always, 1)
	for _, project := range []string{"genome", "climate"} {
		s.pod(project, "web", "cpu", always, requests{"cpu": 1, "memory": 3 * gib})
		s.pod(project, "cache", "a100", always, requests{"cpu": 0.1, "memory": 8 * gib})
		s.pod(project, "worker", "cpu", always, requests{"cpu": 2}, requests{"memory": 4 * gib})
		s.pod(project, "import", "cpu", during(2*time.Hour, 630*time.Minute), requests{"cpu": 0.5, "memory": gib})
		s.pod(project, "train", "a100", during(5*time.Hour, 199*time.Hour+12*time.Minute),
			requests{"nvidia_com_gpu": 1, "cpu": 23.9, "memory": 74 * gib}, requests{"cpu": 0.1})
		s.pod(project, "tune", "h100", during(300*time.Hour+20*time.Minute, 10*time.Hour), requests{"nvidia_com_gpu": 1, "cpu": 130, "memory": 100 * gib})
		s.state("kube_resourcequota", "namespace="+project+" resourcequota=plan resource=requests.storage type=hard", always, tib)
	}
}

func sharedPlatform(s *scraped) {
	s.add("up", kubelet, always, 1)
	for _, customer := range []string{"bakery", "dairy"} {
		shop, test := customer+"-shop", customer+"-test"
		s.pod(shop, "web", "cpu", always, requests{"cpu": 1, "memory": 1024 * mib})
		s.memory(shop, "web", always, 1536*mib)
		s.pod(test, "web", "cpu", always)
		s.memory(test, "web", always, 50*mib)
		// The working set of this pod lingers into the month.
		ended := span{-3 * time.Minute, -time.Minute}
		s.pod(test, "build", "cpu", ended, requests{"cpu": 64, "memory": 512 * gib})
		s.memory(test, "build", ended, 512*gib)

		s.claim(shop, "ssd", always, 10*gib)
		s.claim(shop, "shared", always, 5*gib)
		s.claim(test, "ssd", never, 100*gib)
		service := "namespace=" + shop + " service=web uid=" + shop
		s.state("kube_service_spec_type", service+" type=LoadBalancer", always, 1)
		s.state("kube_service_status_load_balancer_ingress", service+" ip=192.0.2.1", always, 1)
	}
}

// serverless uses 3,750,000 GB-seconds and 2,100,000 vCPU-seconds.
func serverless(s *scraped) {
	s.pod("postcards-api", "api", "cpu", during(3*time.Hour, 1_650_000*time.Second), requests{"cpu": 1, "memory": 2e9})
	s.pod("postcards-jobs", "print", "cpu", during(500*time.Hour+7*time.Minute, 450_000*time.Second), requests{"cpu": 1, "memory": 1e9})
}

const gateway = "job=gateway instance=10.0.2.1:9090 namespace=gateway"

// millions are numbers of tokens, by kind.
type millions map[string]float64

// tokens adds the gateway's counters of a team and model, which rise evenly from zero while it is busy.
func (s *scraped) tokens(team, model string, busy span, used millions) {
	steps := float64((busy.to - busy.from) / step)
	for kind, amount := range used {
		first := len(*s)
		s.add("gateway_"+kind+"_tokens_total", gateway+" team="+team+" model="+model, span{busy.from - time.Hour, always.to}, 0)
		for _, series := range (*s)[first:] {
			for i, sample := range series.Samples[:len(series.Samples)-1] { // The last is the stale marker.
				done := float64((sample.Time.Sub(month.From) - busy.from) / step)
				series.Samples[i].Value = amount * 1e6 * min(max(done, 0), steps) / steps
			}
		}
	}
}
