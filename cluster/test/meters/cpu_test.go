//go:build linux

package meters

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/product"
)

// What a Job loses depends on when it ends between two scrapes. Many Jobs, at an
// interval that shares no factor with the scrape interval, average that out.
const (
	jobs        = 18
	jobInterval = 13 * time.Second
	busyFor     = jobs*jobInterval + 90*time.Second
)

// TestConformanceCPU bills real pods with examples/meters/cpu.yaml, from the
// kubelet's cAdvisor through Prometheus and both collectors. Nothing is replayed.
func TestConformanceCPU(t *testing.T) {
	if !namespaces.Inside() {
		reexecIsolated(t)
		return
	}
	// The least share of the kernel's count that each namespace must be billed.
	least := map[string]float64{"steady": 0.98, "restarting": 0.98, "jobs": 0.80}

	c := startCluster(t)
	c.kubectl("apply", "-f", "examples/meters/cpu.yaml", "-f", "examples/meters/plan/costjob.yaml", "-f", "examples/collectors")
	c.apply("prices.yaml", nil)
	for namespace := range least {
		c.apply("tenant.yaml", map[string]string{"NAMESPACE": namespace})
	}
	c.kubectl("wait", "subscriptions.finops.stakater.com", "--all", "--all-namespaces", "--for=condition=Ready", waitFlag)

	began := time.Now()
	stopReading := readKernel(t)
	c.runWorkloads()
	billed := c.bill(began)
	used := stopReading()

	total := map[string]float64{}
	stored := c.storedSeconds()
	for _, pod := range c.pods() {
		m := pod.Metadata
		if used[m.UID] == 0 || stored[m.Namespace+"/"+m.Name] > used[m.UID]+unreadSeconds {
			t.Errorf("pod %s/%s: stored %.3f core-seconds, but the kernel counted %.3f", m.Namespace, m.Name, stored[m.Namespace+"/"+m.Name], used[m.UID])
		}
		if restarts := pod.Status.ContainerStatuses[0].RestartCount; m.Namespace == "restarting" && restarts < 3 {
			t.Errorf("the container restarted only %d times", restarts)
		}
		total[m.Namespace] += used[m.UID]
	}
	for namespace, least := range least {
		share := billed[namespace] / total[namespace]
		t.Logf("%s: billed %.3f of %.3f core-seconds, %.2f%%", namespace, billed[namespace], total[namespace], 100*share)
		if !(share >= least && share <= 1) {
			t.Errorf("%s: want %.0f%% to 100%%", namespace, 100*least)
		}
	}
}

// runWorkloads returns when Prometheus has seen all that the pods used. The two
// long-running pods become idle first, so that the instant of comparison does not matter.
func (c *cluster) runWorkloads() {
	idleFrom := strconv.FormatInt(time.Now().Add(busyFor).Unix(), 10)
	c.apply("pod.yaml", map[string]string{"NAMESPACE": "steady", "EXIT_AFTER": "1h", "IDLE_FROM": idleFrom})
	c.apply("pod.yaml", map[string]string{"NAMESPACE": "restarting", "EXIT_AFTER": "50s", "IDLE_FROM": idleFrom})
	next := time.Tick(jobInterval)
	for i := range jobs {
		c.apply("job.yaml", map[string]string{"NAME": fmt.Sprint("job-", i)})
		<-next
	}
	c.kubectl("wait", "jobs", "--all", "--namespace=jobs", "--for=condition=Complete", waitFlag)
	c.awaitSeries(`count(timestamp(container_cpu_usage_seconds_total{pod="workload", container="", image=""}) > ` + idleFrom + ` + 1) == 2`)
	// Per-container series exist, as in production, and the meter must not add them.
	c.awaitSeries(`container_cpu_usage_seconds_total{namespace="steady", container="workload"}`)
}

// bill ends the hour, runs the collectors and returns each namespace's amount.
func (c *cluster) bill(began time.Time) map[string]float64 {
	ctx, p := c.t.Context(), c.inst.Product
	next := time.Now().UTC().Truncate(time.Hour).Add(time.Hour)
	check(c.t, p.StartHour(ctx, next))
	for _, costJob := range []string{"meters-hourly", "charges-hourly"} {
		_, err := p.RunCostJob(ctx, product.Namespace, costJob, next)
		check(c.t, err)
	}

	const hour = "2006-01-02T15"
	cmd := process.Command(ctx, filepath.Join(c.programs, project.PluginName), "--clock-offset="+time.Until(p.Now()).String(),
		"bill", "--database", "--by=namespace", "--from="+began.UTC().Format(hour), "--to="+next.Format(hour), "--output=json")
	cmd.Env, cmd.Stderr = []string{"POSTGRES_CONNECTION_STRING=" + p.DSN}, c.t.Output()
	out, err := cmd.Output()
	check(c.t, err)
	var bill struct {
		Items []struct {
			Keys struct {
				Namespace string `json:"namespace"`
			} `json:"keys"`
			Total struct {
				Micros float64 `json:"EUR,string"`
			} `json:"total"`
		} `json:"items"`
	}
	check(c.t, json.Unmarshal(out, &bill))
	amounts := map[string]float64{}
	for _, item := range bill.Items {
		amounts[item.Keys.Namespace] = item.Total.Micros / 1e6
	}
	return amounts
}

// storedSeconds returns the collected core-seconds by namespace/pod.
func (c *cluster) storedSeconds() map[string]float64 {
	var rows []struct {
		Pod     string
		Seconds float64
	}
	check(c.t, c.inst.Psql.Rows(c.t.Context(), &rows, `SELECT namespace || '/' || pod AS pod, sum(total * 3600 / sum_per_unit) AS seconds
		FROM custom_usage JOIN custom_meter_hours USING (cluster_id, meter, hour) GROUP BY 1`))
	seconds := map[string]float64{}
	for _, row := range rows {
		seconds[row.Pod] = row.Seconds
	}
	return seconds
}

type pod struct {
	Metadata struct{ Namespace, Name, UID string }
	Status   struct{ ContainerStatuses []struct{ RestartCount int } }
}

func (c *cluster) pods() []pod {
	var list struct{ Items []pod }
	check(c.t, c.inst.Product.Kubectl.Get(c.t.Context(), &list, "pods", "--all-namespaces", "--field-selector=metadata.namespace!=opencost"))
	if len(list.Items) != jobs+2 {
		c.t.Errorf("got %d pods, want %d", len(list.Items), jobs+2)
	}
	return list.Items
}
