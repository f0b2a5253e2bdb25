package provider

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
)

var every = flag.Int("every", 30, "send SIGTERM at every n-th request of a process")

// TestConformanceRecoversFromSIGTERM sends SIGTERM at successive points of a run, with responsive
// and with unresponsive servers. The process must exit and record the interruption if
// it can. The next run must produce the result of an uninterrupted one.
func TestConformanceRecoversFromSIGTERM(t *testing.T) {
	g := newFixture(t)
	kinds := map[string]struct {
		mode    string
		setup   func() *v1alpha1.CostJob
		outcome func(cluster string, j *v1alpha1.CostJob) []string
	}{
		"Allocation": {modeAllocation, g.costJob, g.allocationSnapshot},
		"Charge":     {modeCharge, g.setupCharge, g.chargeSnapshot},
	}
	for name, kind := range kinds {
		g.run(name, func(t *testing.T) {
			args := []string{"--mode=" + kind.mode, clockOffsetFlag(t, soonAfter)}
			j, whole := kind.setup(), &faultProxy{}
			if p := launch(t, g.environment(whole, name+"-baseline", j), args...); p.exitCode() != 0 {
				t.Fatalf("baseline run failed:\n%s", &p.output)
			}
			want := kind.outcome(name+"-baseline", j)
			if len(want) == 0 {
				t.Fatal("baseline run stored nothing")
			}
			interruptions := map[bool]int{}
			for _, silent := range []bool{false, true} {
				step := *every
				if silent {
					step *= 3 // Each shutdown waits several seconds for a timeout.
				}
				for n := 1 + step/3; n <= whole.total(); n += step {
					g.run(fmt.Sprintf("At%dOf%dSilent%t", n, whole.total(), silent), func(t *testing.T) {
						cluster, j := t.Name(), kind.setup()
						records, interrupted := g.interruptRun(cluster, j, n, silent, args)
						if interrupted {
							interruptions[silent]++
						}
						p := launch(t, g.environment(&faultProxy{}, cluster, j), args...)
						if code := p.exitCode(); code != 0 {
							t.Errorf("next run: exit code %d, want 0:\n%s", code, &p.output)
						}
						if diff := cmp.Diff(want, kind.outcome(cluster, j)); diff != "" {
							t.Errorf("-baseline, +after retry:\n%s", diff)
						}
						w := g.invariantConfig(cluster)
						w.Records = map[types.NamespacedName]int{client.ObjectKeyFromObject(j): records + 1}
						invariants.Check(t, w)
					})
				}
			}
			if interruptions[false] == 0 {
				t.Error("no run recorded an interruption although the API server was available")
			}
		})
	}

	g.run("Controller", func(*testing.T) {
		for silent, moments := range map[bool][]int{false: {1, 12, 60}, true: {12, 60}} {
			for _, n := range moments {
				g.run(fmt.Sprintf("At%dSilent%t", n, silent), func(t *testing.T) {
					p, proxy := launchStopped(t, func(p *faultProxy) []string { return g.environment(p, t.Name(), nil) }, n, silent, "--leader-elect", "--health-probe-bind-address=0")
					if code := p.exitCode(); code != 0 && code != 1 || !proxy.injected() {
						t.Errorf("exit code %d, SIGTERM sent: %t:\n%s", code, proxy.injected(), &p.output)
					}
				})
			}
		}
	})
}

// launchStopped starts a process and sends it SIGTERM at its n-th request.
func launchStopped(t *testing.T, environment func(*faultProxy) []string, n int, silent bool, args ...string) (p *process, proxy *faultProxy) {
	t.Helper()
	proxy = &faultProxy{at: n, blackhole: silent}
	started := make(chan *process, 1)
	proxy.inject = func() {
		p := <-started
		if err := p.Process.Signal(syscall.SIGTERM); err != nil && !errors.Is(err, os.ErrProcessDone) { // It may exit after its last request.
			t.Errorf("cannot send SIGTERM: %v", err)
		}
	}
	p = launch(t, environment(proxy), args...)
	started <- p
	return p, proxy
}

// interruptRun terminates a run and checks its exit code. It returns the number of
// execution records and whether the interruption was recorded.
func (g *fixture) interruptRun(cluster string, j *v1alpha1.CostJob, n int, silent bool, args []string) (records int, interrupted bool) {
	g.t.Helper()
	p, proxy := launchStopped(g.t, func(p *faultProxy) []string { return g.environment(p, cluster, j) }, n, silent, args...)
	code := p.exitCode()
	if !proxy.injected() && code != 0 {
		g.t.Errorf("exit code %d before SIGTERM:\n%s", code, &p.output)
	}

	written := g.records(j)
	last := strings.Join(written, "; ")
	interrupted = code == 1 && strings.HasPrefix(last, "Failed the run was interrupted: ") && len(written) == 1
	switch {
	case interrupted:
	case code == 0 && last == "Success": // The run had already finished.
	case code == 1 && silent && last == "": // The API server was unresponsive.
	case code == 1 && last == "" && p.recordFailed(): // Writing the record timed out.
	default:
		g.t.Errorf("unexpected exit code %d with records %q:\n%s", code, last, &p.output)
	}
	return len(written), interrupted
}

// allocationSnapshot returns the stored allocations and each hour's collection
// state.
func (g *fixture) allocationSnapshot(cluster string, _ *v1alpha1.CostJob) []string {
	g.t.Helper()
	return append(
		g.lines(`SELECT concat_ws(' ', hour, name, cpu_core_usage_avg, is_finalized) FROM provider_allocations WHERE cluster_id = $1 ORDER BY hour, name`, cluster),
		g.lines(`SELECT concat_ws(' ', hour, state, row_count) FROM allocation_hours WHERE cluster_id = $1 ORDER BY hour`, cluster)...)
}

// chargeSnapshot returns the stored charges and the status.costs of each Subscription.
func (g *fixture) chargeSnapshot(cluster string, j *v1alpha1.CostJob) []string {
	g.t.Helper()
	rows := g.lines(`
SELECT concat_ws(' ', v.name, c.window_start, c.charge_source, c.amount_micros, c.currency, c.finalized, w.finalized_through, v.deleted_at IS NOT NULL)
  FROM (SELECT DISTINCT ON (uid) * FROM subscriptions WHERE cluster_id = $1 ORDER BY uid, id DESC) AS v
  JOIN subscription_charges AS c ON c.cluster_id = $1 AND c.subscription_uid = v.uid
  JOIN subscription_watermarks AS w ON w.cluster_id = $1 AND w.subscription_uid = v.uid
 WHERE v.namespace = $2 ORDER BY 1`, cluster, j.Namespace)
	var list v1alpha1.SubscriptionList
	if err := g.List(g.t.Context(), &list, client.InNamespace(j.Namespace)); err != nil {
		g.t.Fatal(err)
	}
	for _, s := range list.Items {
		rows = append(rows, fmt.Sprintf("%s %v", s.Name, s.Status.Costs))
	}
	return rows
}

// setupCharge creates an active Subscription and a deleted one whose finalizer the
// next charge run removes.
func (g *fixture) setupCharge() *v1alpha1.CostJob {
	g.t.Helper()
	j := g.costJob()
	ns := j.Namespace
	g.create(&v1alpha1.Offering{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "basic"},
		Spec: v1alpha1.OfferingSpec{Pricing: v1alpha1.Pricing{SubscriptionFee: &v1alpha1.SubscriptionFee{
			TickAlignment: v1alpha1.TickAlignmentHourBoundary, Period: "1", PriceMicros: 40_000_000,
		}}},
	})
	for name, ended := range map[string]*metav1.Time{"leaves": new(parseTime(g.t, "2026-04-01T10:30:00Z")), "stays": nil} {
		s := &v1alpha1.Subscription{
			ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name, Finalizers: []string{v1alpha1.SubscriptionFinalizer}},
			Spec:       v1alpha1.SubscriptionSpec{OfferingRef: v1alpha1.ObjectReference{Namespace: ns, Name: "basic"}},
		}
		g.subscribe(s)
		s.Status.ActivatedAt, s.Status.DeactivatedAt = new(parseTime(g.t, "2026-04-01T08:20:00Z")), ended
		if err := g.Status().Update(g.t.Context(), s); err != nil {
			g.t.Fatal(err)
		}
		if ended != nil {
			if err := g.Delete(g.t.Context(), s); err != nil {
				g.t.Fatal(err)
			}
		}
	}
	return j
}

func parseTime(t *testing.T, text string) metav1.Time {
	t.Helper()
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		t.Fatal(err)
	}
	return metav1.NewTime(at)
}
