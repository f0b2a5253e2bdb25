package meters

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

const gib = 1 << 30

var hour = time.Date(2031, 3, 3, 9, 0, 0, 0, time.UTC)

// A span is the minutes of the hour in which a series is scraped; to is exclusive.
type span struct{ from, to int }

var always = span{-10, 70}

// replicas are two Prometheus servers, by the label that marks each, and the second at which they scrape.
var replicas = map[string]time.Duration{"prometheus_replica": 20 * time.Second, "replica": 40 * time.Second}

// A scraped holds what the replicas have scraped.
type scraped []promtest.Series

// add adds a series from each replica. labels are space-separated name=value pairs.
// A series ends with a stale marker unless its exporter sets timestamps.
func (s *scraped) add(name, labels string, in span, ownTimestamps bool, value func(sinceHour time.Duration) float64) {
	common := map[string]string{}
	for pair := range strings.FieldsSeq(labels) {
		label, text, _ := strings.Cut(pair, "=")
		common[label] = text
	}
	for label, offset := range replicas {
		series := promtest.Series{Name: name, Labels: map[string]string{label: "0"}}
		maps.Copy(series.Labels, common)
		for minute := in.from; minute < in.to; minute++ {
			since := time.Duration(minute)*time.Minute + offset
			series.Samples = append(series.Samples, promtest.Sample{Time: hour.Add(since), Value: value(since)})
		}
		if !ownTimestamps {
			series.Samples = append(series.Samples, promtest.Stale(hour.Add(time.Duration(in.to)*time.Minute+offset)))
		}
		*s = append(*s, series)
	}
}

func constant(value float64) func(time.Duration) float64 {
	return func(time.Duration) float64 { return value }
}

// counting returns a counter that was zero at the minute start.
func counting(start int, perSecond float64) func(time.Duration) float64 {
	return func(since time.Duration) float64 { return (since.Seconds() - 60*float64(start)) * perSecond }
}

// state adds a series from each of two replicas of kube-state-metrics.
func (s *scraped) state(name, labels string, in span, value float64) {
	for _, instance := range []string{"10.0.0.1:8080", "10.0.0.2:8080"} {
		s.add(name, labels+" job=kube-state-metrics instance="+instance, in, false, constant(value))
	}
}

// phase adds an object's phase series, which is 1 in active and otherwise 0.
func (s *scraped) phase(name, labels string, active span) {
	s.state(name, labels, span{always.from, active.from}, 0)
	s.state(name, labels, active, 1)
	s.state(name, labels, span{active.to, always.to}, 0)
}

const kubelet = " job=kubelet metrics_path=/metrics/cadvisor instance=10.0.1.1:10250"

// podCgroup is the label id of a pod's cgroup, without the last digit of its uid.
const podCgroup = "id=/kubepods/pod3f2a9c1e-7b44-4d0a-9e55-0c6d1b8a47f"

// cgroup adds cAdvisor's series of a cgroup that was created at the minute start.
func (s *scraped) cgroup(labels string, start int, in span, cores, bytes float64) {
	s.add("container_cpu_usage_seconds_total", labels+kubelet+" cpu=total", in, true, counting(start, cores))
	s.add("container_memory_working_set_bytes", labels+kubelet, in, true, constant(bytes))
	s.add("container_start_time_seconds", labels+kubelet, in, false, constant(float64(hour.Unix()+60*int64(start))))
}

func (s *scraped) cAdvisor() {
	const yesterday = -24 * 60
	s.add("up", kubelet, always, false, constant(1))
	s.cgroup("id=/kubepods", yesterday, always, 8, 64*gib)
	s.cgroup(podCgroup+"1 namespace=acme pod=web", yesterday, always, 0.5, 2*gib)
	s.cgroup(podCgroup+"1/a namespace=acme pod=web image=pause name=a", yesterday, always, 0.125, gib)
	s.cgroup(podCgroup+"1/b namespace=acme pod=web container=web image=web name=b", yesterday, span{-10, 30}, 0.25, gib)
	s.cgroup(podCgroup+"1/c namespace=acme pod=web container=web image=web name=c", 30, span{30, 70}, 0.25, gib)
	s.cgroup(podCgroup+"2 namespace=batch pod=job", 10, span{10, 20}, 4.5, 6*gib)
	s.cgroup(podCgroup+"2/d namespace=batch pod=job container=job image=job name=d", 10, span{10, 20}, 4, 5*gib)
	// A StatefulSet's pod is replaced by one of the same name.
	s.cgroup(podCgroup+"3 namespace=data pod=db-0", yesterday, span{-10, 30}, 1, 4*gib)
	s.cgroup(podCgroup+"4 namespace=data pod=db-0", 30, span{30, 70}, 2, 8*gib)
	s.cgroup(podCgroup+"5 namespace=lab pod=burst", yesterday, always, 3, gib)
	s.cgroup(podCgroup+"5/e namespace=lab pod=burst container=burst image=burst name=e", yesterday, always, 2.5, gib/2)
}

// pod adds a pod with two containers, each of which requests the amount.
func (s *scraped) pod(namespace, name, node string, running span, resource string, amount float64) {
	labels := "namespace=" + namespace + " pod=" + name + " uid=" + name
	unit := map[string]string{"cpu": "core", "nvidia_com_gpu": "integer"}[resource]
	s.phase("kube_pod_status_phase", labels+" phase=Running", running)
	s.phase("kube_pod_status_phase", labels+" phase=Pending", span{always.from, running.from})
	s.phase("kube_pod_status_phase", labels+" phase=Succeeded", span{running.to, always.to})
	for _, container := range []string{"a", "b"} {
		s.state("kube_pod_container_resource_requests", labels+" container="+container+" node="+node+" resource="+resource+" unit="+unit, always, amount)
		s.state("kube_pod_container_resource_requests", labels+" container="+container+" node="+node+" resource=memory unit=byte", always, gib)
	}
	// The tenant claims the cheapest classes.
	s.state("kube_pod_labels", labels+" label_nvidia_com_gpu_product=NVIDIA-L4 label_karpenter_sh_capacity_type=spot", always, 1)
}

func (s *scraped) pods() {
	const onDemand = " label_karpenter_sh_capacity_type=on-demand"
	s.state("kube_node_labels", "node=a100 label_nvidia_com_gpu_product=NVIDIA-A100-SXM4-80GB", always, 1)
	s.state("kube_node_labels", "node=l4 label_nvidia_com_gpu_product=NVIDIA-L4", always, 1)
	s.state("kube_node_labels", "node=spot label_karpenter_sh_nodepool=general label_karpenter_sh_capacity_type=spot", always, 1)
	// An unrelated label is added, and the old and the new series overlap for a minute.
	s.state("kube_node_labels", "node=large label_karpenter_sh_nodepool=high-memory"+onDemand, span{-10, 31}, 1)
	s.state("kube_node_labels", "node=large label_karpenter_sh_nodepool=high-memory label_team=x"+onDemand, span{30, 70}, 1)

	never := span{always.to, always.to}
	s.pod("acme", "train", "a100", span{15, 45}, "nvidia_com_gpu", 2)
	s.pod("acme", "infer", "l4", always, "nvidia_com_gpu", 1)
	s.pod("acme", "queued", "", never, "nvidia_com_gpu", 4)
	s.pod("batch", "render", "unlabelled", span{0, 15}, "nvidia_com_gpu", 1)

	s.pod("acme", "web", "large", always, "cpu", 0.75)
	s.pod("acme", "unschedulable", "", never, "cpu", 32)
	s.pod("batch", "job", "spot", span{10, 20}, "cpu", 3)
	s.pod("data", "db-0", "unlabelled", always, "cpu", 2)
	s.pod("lab", "burst", "unlabelled", always, "cpu", 0.25)
}

func (s *scraped) claim(name, class string, bound span, bytes float64) {
	labels := "namespace=data persistentvolumeclaim=" + name
	s.state("kube_persistentvolumeclaim_resource_requests_storage_bytes", labels, always, bytes)
	s.phase("kube_persistentvolumeclaim_status_phase", labels+" phase=Pending", span{always.from, bound.from})
	s.phase("kube_persistentvolumeclaim_status_phase", labels+" phase=Bound", bound)
	// The series from before the binding lasts a minute longer, as with a replica that lags.
	s.state("kube_persistentvolumeclaim_info", labels+" storageclass="+class, span{always.from, bound.from + 1}, 1)
	s.state("kube_persistentvolumeclaim_info", labels+" storageclass="+class+" volumename=pv-"+name, bound, 1)
}

func (s *scraped) service(name, kind string, addressed span) {
	labels := "namespace=acme service=" + name + " uid=" + name
	s.state("kube_service_spec_type", labels+" type="+kind, always, 1)
	s.state("kube_service_status_load_balancer_ingress", labels+" ip=192.0.2.1", addressed, 1)
	s.state("kube_service_status_load_balancer_ingress", labels+" ip=2001:db8::1", addressed, 1)
}

func (s *scraped) otherObjects() {
	never := span{always.to, always.to}
	s.claim("fast", "ssd", always, 100*gib)
	s.claim("new", "ssd", span{30, 70}, 40*gib)
	s.claim("slow", "hdd", always, 500*gib)
	s.claim("static", "", always, 7*gib)
	s.claim("pending", "ssd", never, 1000*gib)

	s.service("shop", "LoadBalancer", always)
	s.service("new", "LoadBalancer", span{45, 70})
	s.service("pending", "LoadBalancer", never)
	s.service("internal", "ClusterIP", never)

	s.state("kube_resourcequota", "namespace=acme resourcequota=plan resource=requests.cpu type=hard", span{-10, 30}, 8)
	s.state("kube_resourcequota", "namespace=acme resourcequota=plan resource=requests.cpu type=hard", span{30, 70}, 16)
	s.state("kube_resourcequota", "namespace=acme resourcequota=plan resource=requests.cpu type=used", always, 20)
	s.state("kube_resourcequota", "namespace=acme resourcequota=plan resource=limits.cpu type=hard", always, 64)
	s.state("kube_resourcequota", "namespace=acme resourcequota=narrow resource=requests.cpu type=hard", always, 1)
	s.state("kube_resourcequota", "namespace=batch resourcequota=plan resource=cpu type=hard", always, 2.5)
}

func (s *scraped) gateway() {
	const name, first, second = "gateway_requests_total", "job=gateway instance=10.0.2.1:9090", "job=gateway instance=10.0.2.2:9090"
	s.add("up", first, always, false, constant(1))
	s.add(name, first+" namespace=acme code=200", always, false, counting(-600, 2))
	s.add(name, first+" namespace=acme code=503", always, false, counting(-600, 5))
	s.add(name, second+" namespace=acme code=200", always, false, func(since time.Duration) float64 {
		if since < 30*time.Minute {
			return counting(-600, 1)(since)
		}
		return counting(30, 1)(since) // After a restart.
	})
	s.add(name, "job=tenant namespace=acme code=200", always, false, counting(-600, 100))
}

// exampleSeries returns the exporters' series. The series of one metric and label set
// are joined, so that a change of value has no stale marker.
func exampleSeries() []promtest.Series {
	var s scraped
	s.state("up", "", always, 1)
	s.cAdvisor()
	s.pods()
	s.otherObjects()
	s.gateway()

	var joined []promtest.Series
	for _, next := range s {
		i := slices.IndexFunc(joined, func(o promtest.Series) bool { return o.Name == next.Name && maps.Equal(o.Labels, next.Labels) })
		if i < 0 {
			joined = append(joined, next)
			continue
		}
		samples := joined[i].Samples
		joined[i].Samples = slices.Concat(samples[:len(samples)-1], next.Samples)
	}
	return joined
}
