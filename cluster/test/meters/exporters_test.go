//go:build linux

package meters

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/node"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

const (
	stateJob = "kube-state-metrics"

	// stateVariable passes the path of kube-state-metrics to the re-executed test.
	stateVariable = "FINOPS_TEST_KUBE_STATE_METRICS"

	// The running pod of objects.yaml holds heldGiB, and its processes need less than overheadGiB themselves.
	heldGiB     = 0.25
	overheadGiB = 0.05
	limitCores  = 0.04
)

// A level is the range that a gauge's only row must have, in the meter's unit per hour.
type level struct {
	class       string
	least, most float64
}

func exactly(class string, value float64) level {
	return level{class: class, least: value, most: value}
}

// TestConformanceExporters measures the objects of objects.yaml with the example meters, from
// kube-state-metrics and the kubelet's cAdvisor. Two jobs scrape cAdvisor, and must count once.
func TestConformanceExporters(t *testing.T) {
	if !namespaces.Inside() {
		buildStateMetrics(t)
		reexecIsolated(t)
		return
	}
	workingSet := level{least: heldGiB, most: heldGiB + overheadGiB}
	gauges := map[string]level{
		"gpu":               exactly("NVIDIA-L4", 2),
		"cpu-requests":      exactly("general", 0.04+0.21),
		"storage":           exactly("ssd", 30),
		"load-balancers":    exactly("", 1),
		"cpu-quota":         exactly("", 6),
		"memory":            workingSet,
		"containers/memory": workingSet,
		"starter/gpu":       exactly("NVIDIA-L4", 2),
		"starter/storage":   exactly("ssd", 30),
		"starter/cpu":       exactly("", 0.04+0.21), // The requests exceed the use.
		"starter/memory":    workingSet,             // The working set exceeds the request.
	}

	c := startNode(t)
	began := time.Now()
	c.createObjects()
	jobs := []string{c.startStateMetrics(), c.cAdvisorJob("kubelet"), c.cAdvisorJob("kubernetes-nodes-cadvisor")}
	// A first Prometheus shows when the exporters have caught up. In the second, the levels are constant.
	c.startPrometheus(jobs...)
	c.awaitSeries(`count(count by (__name__) ({__name__=~"kube_(node_labels|pod_info|persistentvolumeclaim_info|service_info|resourcequota)"})) == 5`)
	c.awaitSeries(fmt.Sprintf(`count(container_memory_working_set_bytes{job="kubelet", pod="running"} >= %g * 2^30) == 2`, heldGiB))
	c.awaitSeries(`absent(container_start_time_seconds{pod="finished"})`)
	c.startPrometheus(jobs...)
	c.awaitSeries(`min(count_over_time(up[1h:1m])) >= 2`)

	for name, want := range gauges {
		got := c.try(name, began)
		exporter := `job="` + stateJob + `"`
		if want == workingSet {
			exporter = `job!="` + stateJob + `"`
		}
		hours := c.awaitSeries(fmt.Sprintf(`count_over_time(max(up{%s})[1h:1m] @ %d)`, exporter, got.end.Unix())) / 60
		const rounding = 2e-6
		t.Logf("%s: %g in %.0f minutes", name, got.quantity, 60*hours)
		if got.class != want.class || got.quantity < want.least*hours-rounding || got.quantity > want.most*hours+rounding {
			t.Errorf("%s: got %g of class %q, want %g hours of %+v", name, got.quantity, got.class, hours, want)
		}
	}
	// TestConformanceCPU checks accuracy. Here the limit of the busy container exposes double counting.
	for _, name := range []string{"cpu", "containers/cpu"} {
		got := c.try(name, began)
		const startupSeconds = 1.5 // Of the runtime, and to fill the memory.
		most := limitCores*got.end.Sub(began).Seconds() + startupSeconds
		t.Logf("%s: %.2f core-seconds of at most %.2f", name, 3600*got.quantity, most)
		if seconds := 3600 * got.quantity; seconds <= 0 || seconds > most {
			t.Errorf("%s: got %g core-seconds, want more than 0 and at most %g", name, seconds, most)
		}
	}
}

func buildStateMetrics(t *testing.T) {
	t.Helper()
	if os.Geteuid() != 0 {
		return // The test is skipped.
	}
	root, err := toolbox.ProjectRoot(".")
	check(t, err)
	box, err := toolbox.KubeStateMetrics(t.Context(), root, os.Stderr)
	check(t, err)
	t.Setenv(stateVariable, box.Path(stateJob))
}

// createObjects also stands in for a device plugin, GPU Feature Discovery, Karpenter and a load balancer's controller.
func (c *cluster) createObjects() {
	c.kubectl("label", "node", node.Name, "nvidia.com/gpu.product=NVIDIA-L4", "karpenter.sh/nodepool=general", "karpenter.sh/capacity-type=on-demand")
	c.kubectl("patch", "node", node.Name, "--subresource=status", `--patch={"status": {"capacity": {"nvidia.com/gpu": "4"}}}`)
	c.kubectl("wait", "node", node.Name, `--for=jsonpath={.status.allocatable.nvidia\.com/gpu}=4`, waitFlag)
	c.apply("objects.yaml", nil)
	c.kubectl("patch", "service", "addressed", "--namespace=acme", "--subresource=status",
		`--patch={"status": {"loadBalancer": {"ingress": [{"ip": "192.0.2.1"}, {"hostname": "shop.example"}]}}}`)
	for object, state := range map[string]string{
		"pod/running":        "condition=Ready",
		"pod/finished":       "jsonpath={.status.phase}=Succeeded",
		"pvc/bound":          "jsonpath={.status.phase}=Bound",
		"resourcequota/plan": "jsonpath={.status.hard}",
	} {
		c.kubectl("wait", object, "--namespace=acme", "--for="+state, waitFlag)
	}
}

// startStateMetrics starts kube-state-metrics with the flags that the examples ask for, and returns its scrape job.
func (c *cluster) startStateMetrics() string {
	ports, err := process.FreePorts(2)
	check(c.t, err)
	exporter, err := process.Start(process.Spec{
		Name: stateJob, Path: os.Getenv(stateVariable), LogDir: c.t.TempDir(),
		Args: []string{
			"--kubeconfig=" + c.inst.Testbed.Kubeconfig,
			"--host=127.0.0.1", "--port=" + strconv.Itoa(ports[0]), "--telemetry-host=127.0.0.1", "--telemetry-port=" + strconv.Itoa(ports[1]),
			"--metric-labels-allowlist=nodes=[nvidia.com/gpu.product,karpenter.sh/capacity-type,karpenter.sh/nodepool]",
		},
	})
	check(c.t, err)
	c.t.Cleanup(func() {
		exporter.Stop(time.Second)
		if c.t.Failed() {
			c.t.Log(process.Tail(exporter.Log(), 10))
		}
	})
	return fmt.Sprintf("  - {job_name: %s, scrape_interval: 15s, static_configs: [{targets: ['127.0.0.1:%d']}]}\n", stateJob, ports[0])
}

// A trial is the usage of the namespace acme until end.
type trial struct {
	class    string
	quantity float64
	end      time.Time
}

// manifest returns the file of a meter: name is its path in examples/meters without the extension,
// or starter/ and the name of a meter in examples/starter.
func (c *cluster) manifest(name string) string {
	name, starter := strings.CutPrefix(name, "starter/")
	if !starter {
		return "../../../examples/meters/" + name + ".yaml"
	}
	text, err := os.ReadFile("../../../examples/starter/10-meters.yaml")
	check(c.t, err)
	file := filepath.Join(c.t.TempDir(), "meter.yaml")
	for document := range strings.SplitSeq(string(text), "\n---\n") {
		if strings.Contains(document, "\n  name: "+name+"\n") {
			check(c.t, os.WriteFile(file, []byte(document), 0o600))
		}
	}
	return file
}

// try runs "meter try" on an example, for each hour since began.
func (c *cluster) try(name string, began time.Time) trial {
	var sum trial
	now := time.Now().Truncate(time.Minute)
	for hour := began.UTC().Truncate(time.Hour); hour.Before(now); hour = hour.Add(time.Hour) {
		cmd := process.Command(c.t.Context(), filepath.Join(c.programs, project.PluginName), "meter", "try", "--output=json",
			"--filename="+c.manifest(name), "--period="+hour.Format("2006-01-02T15"), "--prometheus-url="+c.inst.Product.Prometheus)
		var warnings strings.Builder
		cmd.Stderr = &warnings
		out, err := cmd.Output()
		if err != nil {
			c.t.Fatalf("cannot try %s: %v\n%s", name, err, &warnings)
		}
		var result struct {
			Period struct {
				To time.Time `json:"to"`
			} `json:"period"`
			Meters [1]struct {
				Rows []struct {
					Namespace string  `json:"namespace"`
					Class     string  `json:"class"`
					Quantity  float64 `json:"quantity,string"`
				} `json:"rows"`
			} `json:"meters"`
		}
		check(c.t, json.Unmarshal(out, &result))
		sum.end = result.Period.To
		for i, row := range result.Meters[0].Rows {
			if row.Namespace == "opencost" { // The harness's own pod.
				continue
			}
			if i > 0 || row.Namespace != "acme" {
				c.t.Errorf("%s: unexpected row %+v", name, row)
			}
			sum.class = row.Class
			sum.quantity += row.Quantity
		}
	}
	return sum
}
