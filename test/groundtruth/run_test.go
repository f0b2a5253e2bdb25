package groundtruth

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/providertest"
)

var (
	firstSeed = flag.Uint64("seed", 3, "first seed of the conformance test; odd seeds use OpenCost's Prometheus data source, even ones its collector")
	seeds     = flag.Uint64("seeds", 12, "number of seeds of the conformance test")
)

// TestBilledOnceOrReported runs random scenarios with outages, deletions and
// restores. All usage must be billed exactly once or be reported as missing.
func TestBilledOnceOrReported(t *testing.T) { runSeeds(t, 1, 2) }

func TestConformanceBilledOnceOrReported(t *testing.T) { runSeeds(t, *firstSeed, *seeds) }

func runSeeds(t *testing.T, first, count uint64) {
	binary := providertest.Binary(t)
	for seed := first; seed < first+count; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			r := newRun(t, binary, seed)
			r.subscribe()
			for hour := 1; hour <= r.hours; hour++ {
				r.collect(hour)
				r.changeObjects(hour)
			}
			r.check()
		})
	}
}

// A run applies a scenario to an installation. The clock offset of a process is
// fixed, so the controller runs only in hours in which objects change.
type run struct {
	*scenario
	*providertest.Installation

	t        *testing.T
	random   *rand.Rand
	openCost *openCost
	backups  map[int][]backup // By the hour of the restore.
}

func newRun(t *testing.T, binary string, seed uint64) *run {
	random := rand.New(rand.NewPCG(seed, 0))
	s := newScenario(seed, random)
	t.Logf("%d hours from %s, data source %s\nquery faults: %v\ndata faults: %v\nallocation collector down: %v\ncharge collector down: %v",
		s.hours, at(0, 0), s.dataSource, s.queryFaults, s.dataFaults, s.allocationDown, s.chargeDown)
	r := &run{scenario: s, t: t, random: random, openCost: &openCost{scenario: s}, backups: map[int][]backup{}}
	// The provider has to detect the data source from the OpenCost Deployment.
	r.Installation = providertest.Install(t, binary, r.openCost,
		corev1.EnvVar{Name: "COLLECTOR_DATA_SOURCE_ENABLED", Value: strconv.FormatBool(s.dataSource == "collector")})
	r.Env = append(r.Env, "HOURS_LOOKBACK=2", fmt.Sprint("MAX_BACKFILL_HOURS=", backfillLimit),
		fmt.Sprintf("EMPTY_CONFIRM_AFTER=%dh", confirmAfter), fmt.Sprintf("VANISHED_GRACE_PERIOD=%dh", gracePeriod))
	return r
}

func (r *run) subscribe() {
	shared := []*object{newPriceBook(), newCostJob("allocations", "ResourceCostCollection"), newCostJob("charges", "SubscriptionChargeCollection")}
	for _, o := range shared {
		r.Create(o)
	}
	for _, s := range r.subscriptions {
		if s.parent == "" {
			r.Create(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: s.namespace}})
		}
		r.Create(s.offering())
		r.Create(s.object())
	}
	defer r.StartController(at(0, changeMinute))()
	for _, s := range r.subscriptions {
		s.activated = r.awaitTimestamp(s, "activated", 0)
		s.lastSeen = s.activated
	}
	for _, o := range shared {
		r.awaitReconcile(o)
	}
}

// collect runs the collectors that are up, in random order. They may fail
// during faults, but not in the last hour.
func (r *run) collect(hour int) {
	r.openCost.hour.Store(int64(hour))
	jobs := []string{"allocations", "charges"}
	if hour < r.hours && r.random.IntN(4) == 0 {
		slices.Reverse(jobs)
	}
	down := map[string]bool{"allocations": r.allocationDown[hour], "charges": r.chargeDown[hour]}
	for _, job := range jobs {
		if down[job] {
			continue
		}
		if log, err := r.Collect(job, at(hour, collectMinute)); err != nil {
			r.t.Logf("hour %d: %s: %v: %s", hour, job, err, log[max(0, len(log)-400):])
			if hour == r.hours {
				r.t.Errorf("%s did not recover", job)
			}
		}
	}
	for _, s := range r.subscriptions {
		if s.ending == vanished && !r.chargeDown[hour] && r.get(s.object()) == nil {
			s.lastSeen = at(hour, 0)
		}
	}
}

// changeObjects applies one hour of the scenario: it simulates the loss of
// namespaces, restores objects from backups and deletes Subscriptions. Billing
// continues if a lost Subscription is seen again within the grace period.
func (r *run) changeObjects(hour int) {
	for _, namespace := range r.restores[hour] {
		r.loseNamespace(hour, namespace)
	}
	var toDelete []*subscription
	for _, s := range slices.Backward(r.subscriptions) { // Children first.
		if s.ending == staysActive || s.endHour != hour {
			continue
		}
		r.t.Logf("hour %d: %s: %s", hour, s, s.ending)
		if s.ending == vanished {
			r.forceDelete(s.object())
			s.ended = at(hour, changeMinute)
		} else {
			toDelete = append(toDelete, s)
		}
	}
	due := r.backups[hour]
	if len(due)+len(toDelete) == 0 {
		return
	}

	// Objects return before the controller starts, while it runs, or after it
	// has stopped. In the last case a collector sees them first.
	r.random.Shuffle(len(due), func(i, j int) { due[i], due[j] = due[j], due[i] })
	before, during, after := due[:len(due)/3], due[len(due)/3:len(due)*3/4], due[len(due)*3/4:]
	if r.chargeDown[hour+1] { // A restore that no process sees cannot end the grace period.
		during, after = due[len(before):], nil
	}
	for _, b := range before {
		r.restore(b)
	}
	stop := r.StartController(at(hour, changeMinute))
	for _, b := range before {
		r.awaitReconcile(b.saved)
	}
	for _, b := range during {
		r.restore(b)
	}
	for _, b := range during {
		r.awaitReconcile(b.saved)
	}
	for _, s := range toDelete {
		r.must(r.Client.Delete(r.t.Context(), s.object()))
		s.ended = r.awaitTimestamp(s, "deactivated", hour)
		if s.ending == finalizerRemoved {
			r.forceDelete(s.object())
		}
	}
	stop()
	for _, b := range after {
		r.t.Logf("hour %d: %s %s is restored while the controller is down", hour, b.saved.GetKind(), client.ObjectKeyFromObject(b.saved))
		if !b.withStatus { // Without evidence, a collector would wait for the controller.
			b.saved.SetAnnotations(map[string]string{"finops.stakater.com/restored-from": string(b.saved.GetUID())})
		}
		r.restore(b)
	}
}

// awaitTimestamp returns the time at which a Subscription was "activated" or
// "deactivated". The exact time depends on the machine's speed, so it is the one
// input that the expected amounts take from the provider.
func (r *run) awaitTimestamp(s *subscription, what string, hour int) time.Time {
	var stamp time.Time
	apitest.Eventually(r.t, fmt.Sprintf("%s being %s", s, what), func(ctx context.Context) error {
		o := s.object()
		r.must(r.Client.Get(ctx, client.ObjectKeyFromObject(o), o))
		if _, found, _ := unstructured.NestedString(o.Object, "status", what+"At"); !found {
			return fmt.Errorf("its status is %v", o.Object["status"])
		}
		return r.DB.QueryRow(ctx, "SELECT max("+what+"_at) FROM subscriptions WHERE namespace = $1 AND name = $2", s.namespace, s.name).Scan(&stamp)
	})
	if delay := stamp.Sub(at(hour, changeMinute)); delay < -time.Second || delay > 5*time.Minute {
		r.t.Errorf("%s was %s at %s, want about %s", s, what, stamp, at(hour, changeMinute))
	}
	return stamp
}

func (r *run) awaitReconcile(o *object) {
	apitest.Eventually(r.t, "a reconcile", func(ctx context.Context) error {
		r.must(r.Client.Get(ctx, client.ObjectKeyFromObject(o), o))
		if conditions, _, _ := unstructured.NestedSlice(o.Object, "status", "conditions"); !slices.ContainsFunc(conditions, isSynced) {
			return fmt.Errorf("%s %s has status %v", o.GetKind(), client.ObjectKeyFromObject(o), o.Object["status"])
		}
		return nil
	})
}

func (r *run) get(o *object) error {
	return r.Client.Get(r.t.Context(), client.ObjectKeyFromObject(o), o)
}

func (r *run) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}
