package starter

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/measure"
)

// A Plan is what can be billed from one Prometheus.
type Plan struct {
	Meters    []v1alpha1.CustomMeter // Empty if nothing can be measured.
	PriceBook v1alpha1.PriceBook

	// Unused are meters that fit, but have nothing to measure in the period: gpu, if no pod has
	// requested one. They belong in manifests that bill from now on.
	Unused []v1alpha1.CustomMeter

	// Lacking are the shipped meters whose metrics Prometheus does not have in the period.
	Lacking []v1alpha1.CustomMeter

	// Missing says what cannot be measured or may be wrong, each with its remedy.
	Missing []string
}

// GPUMeter names the only meter that can be in [Plan.Unused].
const GPUMeter = "gpu"

const (
	cpuMetric      = "container_cpu_usage_seconds_total"
	memoryMetric   = "container_memory_working_set_bytes"
	requestsMetric = "kube_pod_container_resource_requests"
	phaseMetric    = "kube_pod_status_phase"

	initRequestsMetric = "kube_pod_init_container_resource_requests"
	initInfoMetric     = "kube_pod_init_container_info"
	initRunningMetric  = "kube_pod_init_container_status_running"

	ofSidecars   = `restart_policy="Always"`
	ofPods       = `namespace!="", pod!="", container="", image=""`
	ofContainers = `namespace!="", pod!="", container!~"|POD", image!=""`
)

var claimMetrics = []string{"kube_persistentvolumeclaim_resource_requests_storage_bytes", "kube_persistentvolumeclaim_status_phase", "kube_persistentvolumeclaim_info"}

// A fitting builds a Plan.
type fitting struct {
	*probe
	*shipped

	cAdvisor, state *exporter
	requests        bool // kube-state-metrics reports the requests of running pods.
	plan            Plan
}

// Fit adapts the starter meters to the metrics that source has in a period. It prefers what exists
// at the end of the period, and fails only if a query does.
func Fit(ctx context.Context, source measure.Source, from, to time.Time) (Plan, error) {
	s, err := readShipped()
	if err != nil {
		return Plan{}, err
	}
	f := &fitting{
		probe: newProbe(ctx, source, from, to), shipped: s, plan: Plan{PriceBook: s.prices},
		cAdvisor: newExporter("cAdvisor", s.podCPU.Spec.Prometheus.Query, s.podCPU.Spec.Prometheus.HealthQuery),
		state:    newExporter("kube-state-metrics", s.storage.Spec.Prometheus.Query, s.storage.Spec.Prometheus.HealthQuery),
	}
	f.requests = f.has(f.state, phaseMetric, `phase="Running"`) && f.has(f.state, requestsMetric, "")
	if !f.requests {
		f.notef("requests and GPUs are not measured, because Prometheus lacks %s or %s; install kube-state-metrics and keep these metrics", requestsMetric, phaseMetric)
	}
	f.fitCPU()
	f.fitMemory()
	f.noteSidecars()
	f.fitStorage()
	f.fitGPU()
	if f.err != nil {
		return Plan{}, fmt.Errorf("cannot find out which metrics Prometheus has: %w", f.err)
	}
	fitted := slices.Concat(f.plan.Meters, f.plan.Unused)
	for _, m := range []v1alpha1.CustomMeter{s.cpu, s.memory, s.storage, s.gpu} {
		if !slices.ContainsFunc(fitted, func(other v1alpha1.CustomMeter) bool { return other.Name == m.Name }) {
			f.plan.Lacking = append(f.plan.Lacking, m)
		}
	}
	return f.plan, nil
}

func (f *fitting) notef(format string, args ...any) {
	if note := fmt.Sprintf(format, args...); !slices.Contains(f.plan.Missing, note) {
		f.plan.Missing = append(f.plan.Missing, note)
	}
}

// use returns the source of whichever meter has series, or nil.
func (f *fitting) use(metric string, pods, containers *v1alpha1.CustomMeter) *v1alpha1.PrometheusSource {
	switch {
	case f.has(f.cAdvisor, metric, ofPods):
		return pods.Spec.Prometheus
	case f.has(f.cAdvisor, metric, ofContainers):
		return containers.Spec.Prometheus
	}
	f.notef("the use of %s is not measured, because Prometheus has no %s of pods; scrape the kubelets' /metrics/cadvisor and keep that metric", pods.Name, metric)
	return nil
}

func (f *fitting) fitCPU() {
	source := f.cpu.DeepCopy().Spec.Prometheus
	switch use := f.use(cpuMetric, &f.podCPU, &f.containerCPU); {
	case use == nil && !f.requests:
		return
	case use == nil:
		// It stays a Counter, because the type cannot be changed when cAdvisor is scraped later.
		source.HealthQuery = f.storage.Spec.Prometheus.HealthQuery
	case !f.requests:
		source = use
	default:
		source.Query = use.Query
	}
	f.plan.Meters = append(f.plan.Meters, f.adapted(&f.cpu, source))
}

func (f *fitting) fitMemory() {
	source := f.memory.DeepCopy().Spec.Prometheus
	requests := strings.ReplaceAll(f.cpu.Spec.Prometheus.MinimumQuery, `resource="cpu"`, `resource="memory"`)
	switch use := f.use(memoryMetric, &f.podMemory, &f.containerMemory); {
	case use == nil && !f.requests:
		return
	case use == nil:
		source.Query = requests
		source.HealthQuery = f.storage.Spec.Prometheus.HealthQuery
	case !f.requests:
		source = use
	default:
		source.Query = larger(use.Query, requests)
	}
	f.plan.Meters = append(f.plan.Meters, f.adapted(&f.memory, source))
}

// larger returns the query for the larger of two gauges per pod, laid out as in the starter's memory meter.
func larger(use, requests string) string {
	indent := func(query, by string) string { return by + strings.ReplaceAll(strings.TrimSpace(query), "\n", "\n"+by) }
	return fmt.Sprintf("max by (namespace, pod) (\n  label_replace(\n%s,\n    \"basis\", \"use\", \"\", \"\"\n  )\n  or\n%s\n)\n", indent(use, "    "), indent(requests, "  "))
}

// noteSidecars reports sidecars whose requests the meters cannot add to their pods'.
func (f *fitting) noteSidecars() {
	if !f.requests {
		return
	}
	// The meters do not rely on this sign of a sidecar: other init containers run again after a reboot.
	unmarked := fmt.Sprintf("count(%s == 1 and on (namespace, pod, uid) %s == 1 unless on (namespace, pod, uid, container) %s)",
		f.state.selector(initRunningMetric, ""), f.state.selector(phaseMetric, `phase="Running"`), f.state.selector(initInfoMetric, ofSidecars))
	if len(f.ask(unmarked)) > 0 {
		f.notef("the requests of sidecars may be left out, because running pods have running init containers that %s does not mark with %s; "+
			"use kube-state-metrics 2.11 or newer, and keep that metric", initInfoMetric, ofSidecars)
	}
	if f.has(f.state, initInfoMetric, ofSidecars) && !f.has(f.state, initRequestsMetric, "") {
		f.notef("the requests of sidecars are not measured, because Prometheus has no %s; unless they request nothing, keep that metric", initRequestsMetric)
	}
}

func (f *fitting) fitStorage() {
	for _, metric := range claimMetrics {
		if !f.has(f.state, metric, "") {
			f.notef("storage is not measured, because Prometheus has no %s; unless the cluster has no PersistentVolumeClaims, keep kube-state-metrics's kube_persistentvolumeclaim_* metrics", metric)
			return
		}
	}
	f.plan.Meters = append(f.plan.Meters, f.adapted(&f.storage, f.storage.Spec.Prometheus))
}

func (f *fitting) fitGPU() {
	if !f.requests {
		return
	}
	gpu := f.adapted(&f.gpu, f.gpu.Spec.Prometheus)
	resources := sumBy(f.count([]string{"resource"}, f.state.selector(requestsMetric, `resource=~".+_gpu|nvidia_com_(mig|gpu)_.+", resource!="nvidia_com_gpu"`)), "resource")
	if len(resources) > 0 {
		f.notef("the GPUs that pods request as %s are not measured; copy the meter gpu for each of these resources", quoted(resources))
	}
	if f.has(f.state, requestsMetric, `resource="nvidia_com_gpu"`) {
		f.plan.Meters = append(f.plan.Meters, gpu)
	} else {
		f.plan.Unused = append(f.plan.Unused, gpu)
	}
}

// adapted returns a copy of a meter with another source, which selects the actual jobs and targets.
func (f *fitting) adapted(m *v1alpha1.CustomMeter, source *v1alpha1.PrometheusSource) v1alpha1.CustomMeter {
	actual := strings.NewReplacer(f.cAdvisor.shippedUp, f.cAdvisor.up, f.cAdvisor.shippedJob, f.cAdvisor.job, f.state.shippedUp, f.state.up, f.state.shippedJob, f.state.job)
	source = source.DeepCopy()
	source.Query = actual.Replace(source.Query)
	source.MinimumQuery = actual.Replace(source.MinimumQuery)
	source.HealthQuery = actual.Replace(source.HealthQuery)
	m = m.DeepCopy()
	m.Spec.Prometheus = source
	return *m
}
