package provider

import (
	"context"
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// throttle suspends a process for 90% of the time until it exits.
func throttle(t *testing.T, p *process) {
	t.Helper()
	turns, over := time.NewTicker(10*time.Millisecond), make(chan struct{})
	t.Cleanup(func() { turns.Stop(); close(over) })
	go func() {
		for n := 0; ; n++ {
			turn := syscall.SIGSTOP
			if n%10 == 0 {
				turn = syscall.SIGCONT
			}
			if p.Process.Signal(turn) != nil {
				return // The process exited.
			}
			select {
			case <-turns.C:
			case <-over:
				return
			}
		}
	}()
}

// TestConformanceUnderResourceLimits runs the controller and both collectors concurrently, each with
// GOMEMLIMIT=64MiB and 10% of the CPU time. They share 17 connections (20 minus 3
// reserved) with work_mem at 1 MB, and must still produce correct results.
func TestConformanceUnderResourceLimits(t *testing.T) {
	g := newFixture(t)
	dsn, alterRole := pgtest.Role(t, g.db)
	alterRole("CONNECTION LIMIT 17")
	alterRole("SET work_mem = '1MB'")
	g.dsn = dsn
	scarce := func(cluster string, j *v1alpha1.CostJob, args ...string) *process {
		t.Helper()
		p := launch(t, append(g.environment(&faultProxy{}, cluster, j), "GOMEMLIMIT=64MiB"), args...)
		throttle(t, p)
		return p
	}

	j := g.setupCharge()
	controller := scarce("scarce", nil, "--health-probe-bind-address=0", clockOffsetFlag(t, soonAfter))
	for n := range 20 {
		g.subscribe(&v1alpha1.Subscription{
			ObjectMeta: metav1.ObjectMeta{Namespace: j.Namespace, Name: fmt.Sprintf("new-%d", n)},
			Spec:       v1alpha1.SubscriptionSpec{OfferingRef: v1alpha1.ObjectReference{Namespace: j.Namespace, Name: "basic"}},
		})
	}
	allocations, charges := g.costJob(), scarce("scarce", j, "--mode="+modeCharge, clockOffsetFlag(t, soonAfter))
	measurements := scarce("scarce", allocations, "--mode="+modeAllocation, clockOffsetFlag(t, soonAfter))
	for what, p := range map[string]*process{"charge": charges, "allocation": measurements} {
		if code := p.exitCode(); code != 0 {
			t.Errorf("%s run: exit code %d, want 0:\n%s", what, code, &p.output)
		}
	}
	apitest.Eventually(t, "activation of all Subscriptions", func(ctx context.Context) error {
		var list v1alpha1.SubscriptionList
		if err := g.List(ctx, &list, client.InNamespace(j.Namespace)); err != nil {
			return err
		}
		for _, s := range list.Items {
			if s.Status.ActivatedAt == nil {
				return fmt.Errorf("%s: %v", s.Name, s.Status.Conditions)
			}
		}
		return nil
	})
	again := scarce("scarce", j, "--mode="+modeCharge, clockOffsetFlag(t, "2026-04-01T13:00:30Z"))
	if code := again.exitCode(); code != 0 {
		t.Errorf("second charge run: exit code %d, want 0:\n%s", code, &again.output)
	}
	if err := controller.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if code := controller.exitCode(); code != 0 && code != 1 { // A throttled shutdown may time out.
		t.Errorf("controller: exit code %d, want 0 or 1:\n%s", code, &controller.output)
	}

	// 22 Subscriptions: 20 new ones and 2 from setupCharge. 3 allocations: one per
	// fetched hour.
	got := g.lines(`SELECT (SELECT count(DISTINCT subscription_uid) FROM subscription_charges) || ' charged, ' || (SELECT count(*) FROM provider_allocations) || ' measured'`)
	if diff := cmp.Diff([]string{"22 charged, 3 measured"}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	invariants.Check(t, g.invariantConfig("scarce"))
}
