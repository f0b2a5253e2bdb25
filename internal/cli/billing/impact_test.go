package billing

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/inspect"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
	"github.com/provider-finops/provider-finops/internal/testkit/providertest"
)

// No fee period ends during the deletions on January 31, so the amounts do not depend on
// the speed of the machine.
var impactOfferings = map[string]string{
	"node":     dailyFee,
	"monthly":  "pricing: {subscriptionFee: {tickAlignment: MonthBoundary, period: '1', priceMicros: 300000000}}",
	"locked":   "pricing: {subscriptionFee: {tickAlignment: ActivatedAt, period: 40h, priceMicros: 7, currency: USD}}, lifecycle: {onParentDeactivate: Orphan, allowOverride: false}",
	"backup":   dailyFee + ", compatibility: {requiredOfferings: [{namespace: a, name: node}]}",
	"replaced": dailyFee + ", compatibility: {requiredOfferings: [{namespace: a, name: node}]}, lifecycle: {onParentDeactivate: Orphan}",
}

// "kubectl finops impact" must predict which Subscriptions a deletion deactivates, and
// their last (closing) fees. This runs seed 1 with six trees of Subscriptions.
func TestImpactMatchesController(t *testing.T) { checkImpact(t, providertest.Binary(t), 1, 6) }

func TestConformanceImpactMatchesController(t *testing.T) {
	binary := providertest.Binary(t)
	for seed := uint64(2); seed <= 4; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) { checkImpact(t, binary, seed, 16) })
	}
}

// An impactRun deletes members of random families (trees of Subscriptions), and compares
// the preview of the impact command with what the real controller and collector then do.
type impactRun struct {
	*providertest.Installation

	t      *testing.T
	random *rand.Rand
	edits  int
	ends   map[string]inspect.Ending // All predictions so far, by uid.
}

func checkImpact(t *testing.T, binary string, seed uint64, families int) {
	r := &impactRun{providertest.Install(t, binary, http.NotFoundHandler()), t, rand.New(rand.NewPCG(seed, 0)), 0, map[string]inspect.Ending{}}
	flag := fmt.Sprint("--enforce-allow-override=", seed%2 == 1)
	createNamespaces(t, r.Client, "a", "b")
	createObject(t, r.Client, "PriceBook", "a/prices", euroPrices, "")
	createObject(t, r.Client, "CostJob", providertest.Namespace+"/charges", "type: SubscriptionChargeCollection, interval: 1h", "")
	offerings := map[string]client.Object{}
	for name, spec := range impactOfferings {
		offerings[name] = createObject(t, r.Client, "Offering", "a/"+name, spec, "")
	}
	var names []string
	for range families {
		names = r.createFamily(names)
	}
	stop := r.StartController(billingtest.At("2027-01-30T10").Add(time.Minute), flag)
	r.awaitCount("the activations", len(names), "SELECT DISTINCT uid::text FROM subscriptions WHERE activated_at IS NOT NULL")
	r.awaitCount("the stored flags", 1, "SELECT cluster_id FROM controller_rules")
	apitest.Eventually(t, "an active PriceBook", func(ctx context.Context) error {
		var book v1alpha1.PriceBook
		if noError(t, r.Client.Get(ctx, client.ObjectKey{Namespace: "a", Name: "prices"}, &book)); !book.Status.Active {
			return fmt.Errorf("its status is %+v", book.Status)
		}
		return nil
	})
	stop()

	// Recreate an Offering with another spec. Its active Subscriptions must keep the old
	// price, required Offering and lifecycle policy.
	r.patch(offerings["replaced"], `{"metadata": {"finalizers": null}}`)
	noError(t, r.Client.Delete(t.Context(), offerings["replaced"]))
	createObject(t, r.Client, "Offering", "a/replaced", impactOfferings["monthly"], "")
	now := billingtest.At("2027-01-31T02").Add(time.Minute)
	r.StartController(now, flag)

	// Delete in three rounds, so that later ones cover Subscriptions that are already
	// deactivated or have lost their parent.
	r.random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	for deleted := range slices.Chunk(names[:3*families], families) {
		r.deleteAndCompare(deleted, now)
		now = now.Add(3 * time.Hour)
	}
	r.compareTree()

	r.collect(billingtest.At("2027-02-01T06"))
	reasons := map[gate.Reason]int{}
	for uid, e := range r.ends {
		reasons[e.Reason]++
		wantEqual(t, r.Strings(`SELECT format('map[%s:%s]', currency, sum(amount_micros)) FROM subscription_charges
			WHERE subscription_uid = $1 AND window_end > (SELECT max(deactivated_at) FROM subscriptions WHERE uid = $1) GROUP BY currency`, uid),
			[]string{fmt.Sprint(e.ClosingFee)})
	}
	// The causes are deletion, a deactivated parent, an unmet requirement and a missing target.
	if t.Log(reasons); len(reasons) < 4 {
		t.Error("the seed does not produce all four causes of a deactivation")
	}
}

// createFamily appends eight Subscriptions. Each depends only on earlier ones, so all
// of them activate.
func (r *impactRun) createFamily(names []string) []string {
	reference := func(name string) string { return "namespace: " + strings.Replace(name, "/", ", name: ", 1) }
	first, offerings := len(names), []string{"node", "node", "monthly", "locked"}
	for i := range 8 {
		offering, policy := oneOf(r.random, offerings...), oneOf(r.random, "Orphan", "Deactivate")
		// "backup" and "replaced" require a Subscription to "node" in the family.
		if offering == "node" {
			offerings = append(offerings, "backup", "replaced", "replaced")
		}
		spec := "offeringRef: {namespace: a, name: " + offering + "}"
		if i > 0 {
			spec += ", parent: {subscriptionRef: {" + reference(oneOf(r.random, names[first:]...)) + "}}" + oneOf(r.random, "", "",
				", lifecycle: {onParentDeactivate: "+policy+"}",
				", lifecycle: {onParentDeactivate: "+policy+", targetRef: {apiVersion: finops.stakater.com/v1alpha1, kind: Subscription, "+
					reference(oneOf(r.random, names...))+"}}")
		}
		names = append(names, fmt.Sprint(oneOf(r.random, "a", "b"), "/s", len(names)))
		createObject(r.t, r.Client, "Subscription", names[len(names)-1], spec, "")
	}
	return names
}

func (r *impactRun) plugin(now time.Time, args ...string) string {
	out := runPlugin(r.t, r.DSN, append(args, "-ojson", "--kubeconfig", r.Kubeconfig(), fmt.Sprint("--clock-offset=", now.Sub(testNow)))...).wantCode(r.t, 0)
	wantEqual(r.t, "", out.stderr)
	return out.stdout
}

func (r *impactRun) deleteAndCompare(deleted []string, now time.Time) {
	const endedSQL = "SELECT DISTINCT uid::text FROM subscriptions WHERE deactivated_at IS NOT NULL"
	before := r.list()
	impact := decodeJSON[inspect.Impact](r.t, r.plugin(now, append([]string{"impact"}, deleted...)...))
	for _, name := range deleted {
		noError(r.t, r.Client.Delete(r.t.Context(), before[name]))
	}
	for _, e := range impact.Ends {
		r.ends[e.UID] = e
	}
	r.awaitCount("the deletions", len(deleted), endedSQL+" AND namespace || '/' || name = ANY ($1)", deleted)
	apitest.Eventually(r.t, "the removal of the deleted objects", func(context.Context) error {
		if r.collect(now.Add(3 * time.Hour)); len(r.list()) > len(before)-len(deleted) {
			return fmt.Errorf("one of %v still exists", deleted)
		}
		return nil
	})
	r.awaitCount("the predicted deactivations", len(r.ends), endedSQL+" AND uid = ANY ($1)", slices.Collect(maps.Keys(r.ends)))

	var orphans []string
	for name, s := range r.reconcileActive() {
		if _, predicted := r.ends[string(s.UID)]; predicted != (s.Status.DeactivatedAt != nil) {
			r.t.Errorf("%s: predicted to end: %t, but its conditions are %v", name, predicted, s.Status.Conditions)
		}
		if s.Status.DeactivatedAt == nil && s.Spec.Parent != nil &&
			slices.ContainsFunc(impact.Ends, func(e inspect.Ending) bool { return e.Name == s.Spec.Parent.SubscriptionRef.Name }) {
			orphans = append(orphans, string(s.UID))
		}
	}
	wantEqual(r.t, slices.Sorted(slices.Values(orphans)), impact.Orphans)
}

// reconcileActive edits every active Subscription and waits until the controller has seen
// the edit, and therefore all earlier changes. If that deactivates none of them, no
// deactivation is pending.
func (r *impactRun) reconcileActive() (all map[string]*v1alpha1.Subscription) {
	r.edits++
	for _, s := range r.list() {
		if s.Status.DeactivatedAt == nil {
			r.patch(s, fmt.Sprintf(`{"spec": {"usageSources": [{"namespace": "%s-%d"}]}}`, s.Name, r.edits))
		}
	}
	apitest.Eventually(r.t, "a reconcile of every active Subscription", func(context.Context) error {
		all = r.list()
		for name, s := range all {
			if s.Status.DeactivatedAt == nil && meta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeReady).ObservedGeneration < s.Generation {
				return fmt.Errorf("%s is not reconciled", name)
			}
		}
		return nil
	})
	return all
}

// compareTree checks that "kubectl finops tree" shows the costs that the real collector published.
func (r *impactRun) compareTree() {
	for _, n := range decodeJSON[map[string][]inspect.Node](r.t, r.plugin(testNow, "tree"))["items"] {
		if n.Offering == "a/node" {
			wantEqual(r.t, r.Strings("SELECT format('map[EUR:%s]', sum(amount_micros)) FROM subscription_charges WHERE subscription_uid = $1", n.UID),
				[]string{fmt.Sprint(n.Cost)})
		}
	}
}

func (r *impactRun) list() map[string]*v1alpha1.Subscription {
	var list v1alpha1.SubscriptionList
	noError(r.t, r.Client.List(r.t.Context(), &list))
	byName := map[string]*v1alpha1.Subscription{}
	for _, s := range list.Items {
		byName[s.Namespace+"/"+s.Name] = &s
	}
	return byName
}

func (r *impactRun) patch(o client.Object, patch string) {
	noError(r.t, r.Client.Patch(r.t.Context(), o, client.RawPatch(types.MergePatchType, []byte(patch))))
}

func (r *impactRun) collect(now time.Time) {
	apitest.Eventually(r.t, "a charge run", func(context.Context) error {
		if log, err := r.Collect("charges", now); err != nil {
			return fmt.Errorf("%w: %s", err, log)
		}
		return nil
	})
}

func (r *impactRun) awaitCount(what string, want int, sql string, args ...any) {
	apitest.Eventually(r.t, what, func(ctx context.Context) error {
		tag, err := r.DB.Exec(ctx, sql, args...)
		if err == nil && int(tag.RowsAffected()) != want {
			return fmt.Errorf("got %d, want %d", tag.RowsAffected(), want)
		}
		return err
	})
}
