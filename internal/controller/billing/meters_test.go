package billing

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/jackc/pgx/v5/pgxpool"
	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// A meterFixture creates objects from YAML and waits for text in them.
type meterFixture struct {
	t  *testing.T
	c  client.Client
	ns string
}

func (s meterFixture) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s meterFixture) create(kind, name, spec string) *unstructured.Unstructured {
	s.t.Helper()
	o := &unstructured.Unstructured{}
	s.must(yaml.Unmarshal([]byte("spec: {"+spec+"}"), &o.Object))
	o.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
	o.SetName(name)
	if kind != "CustomMeter" {
		o.SetNamespace(s.ns)
	}
	s.must(s.c.Create(s.t.Context(), o))
	if kind == "PriceBook" { // The election is shared with other tests.
		s.t.Cleanup(func() { s.must(s.c.Delete(context.Background(), o)) })
	}
	return o
}

func (s meterFixture) patch(o client.Object, text string) {
	s.t.Helper()
	patch, err := yaml.YAMLToJSON([]byte(text))
	s.must(err)
	s.must(s.c.Patch(s.t.Context(), o, client.RawPatch(types.MergePatchType, patch)))
}

// await waits until the JSON of the status contains each text, or lacks one that starts with "!".
func (s meterFixture) await(o *unstructured.Unstructured, texts ...string) {
	s.t.Helper()
	apitest.Eventually(s.t, fmt.Sprint(o.GetName(), texts), func(ctx context.Context) error {
		s.must(s.c.Get(ctx, client.ObjectKeyFromObject(o), o))
		status, err := json.Marshal(o.Object["status"])
		for _, want := range texts {
			if text, absent := strings.CutPrefix(want, "!"); strings.Contains(string(status), text) == absent {
				return fmt.Errorf("got %s", status)
			}
		}
		return err
	})
}

// grant gives the user "upgraded" all verbs, and waits until that applies.
func (s meterFixture) grant(groups []string, resources ...string) {
	s.t.Helper()
	role := &rbacv1.ClusterRole{
		ObjectMeta: metav1.ObjectMeta{GenerateName: "upgraded-"},
		Rules:      []rbacv1.PolicyRule{{APIGroups: groups, Resources: resources, Verbs: []string{"*"}}},
	}
	s.must(s.c.Create(s.t.Context(), role))
	s.must(s.c.Create(s.t.Context(), &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: role.Name},
		RoleRef:    rbacv1.RoleRef{Kind: "ClusterRole", Name: role.Name}, Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: "upgraded"}},
	}))
	apitest.Eventually(s.t, "the binding", func(ctx context.Context) error {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User: "upgraded", ResourceAttributes: &authorizationv1.ResourceAttributes{Group: groups[0], Resource: resources[0], Verb: "list"},
		}}
		if err := s.c.Create(ctx, review); err != nil || review.Status.Allowed {
			return err
		}
		return fmt.Errorf("cannot list %s", resources[0])
	})
}

type fixedPool struct{ pool *pgxpool.Pool }

func (s fixedPool) Pool() (*pgxpool.Pool, error) { return s.pool, nil }

// TestCustomMetersWithoutOpenCost starts with the RBAC rules of a release without CustomMeters.
func TestCustomMetersWithoutOpenCost(t *testing.T) {
	c := apitest.Client(t)
	s := meterFixture{t, c, apitest.Namespace(t, c)}
	s.grant([]string{v1alpha1.GroupVersion.Group, "", "batch"},
		"finopsproviders", "pricebooks", "costjobs", "offerings", "subscriptions", "*/status", "namespaces", "events", "secrets", "cronjobs")
	mgr, _ := apitest.ManagerAs(t, "upgraded")
	o := reconciler.Options{Logger: logging.NewNopLogger(), Clock: clock.RealClock{}, Poll: time.Hour, MaxConcurrentReconciles: 4, Limiter: ratelimiter.NewGlobal(1000)}
	settings := Settings{CostJob: testSettings(s.ns).CostJob}
	settings.CostJob.OpenCostURL = ""
	s.must(SetupAsServed(t.Context(), mgr, o, settings, nil))
	apitest.Run(t, mgr)
	const ready = `"ready":"True"`

	book := s.create("PriceBook", "custom", `currency: EUR, valuationMode: currency, customRates: [{meter: disk, class: ssd, price: "0.10", per: Month}]`)
	s.patch(book, `metadata: {annotations: {finops.stakater.com/active: "true"}}`)
	s.await(book, `"active":true`, ready, "ReconcileSuccess", "!activePricing")
	s.await(s.create("CostJob", "charges", "type: SubscriptionChargeCollection"), `"reason":"Scheduled"`)
	s.await(s.create("CostJob", "usage", "type: ResourceCostCollection"), "runs without OpenCost")
	s.await(s.create("CostJob", "meters", "type: CustomMeterCollection"), "set PROMETHEUS_URL")
	s.create("Offering", "free", "pricing: {}")
	s.await(s.create("Subscription", "free", "offeringRef: {name: free, namespace: "+s.ns+"}"), "activatedAt")
	s.await(s.create("Offering", "tiers", `pricing: {resourcePricing: [{name: subscription, monthly: {included: "1"}}]}`), "InvalidMonthlyTerms")
	offering := s.create("Offering", "db", "pricing: {customMeters: [{name: disk, margins: {factorMilli: 1105}}, {name: calls}]}")
	s.await(offering, "cannot read CustomMeters")

	s.grant([]string{v1alpha1.GroupVersion.Group}, "custommeters")
	s.await(offering, "CustomMeterNotFound")
	s.await(book, "UnknownMeter")
	s.await(s.create("CustomMeter", "disk", "unit: GiB-Hours, declared: {}"), "ValidationSucceeded")
	s.await(book, "!UnknownMeter")
	// Its own readiness does not matter to the Offering.
	s.await(s.create("CustomMeter", "calls", "unit: Requests, prometheus: {type: Counter, query: calls_total}"), "PrometheusNotConfigured")
	s.await(offering, "CustomRateMissing", "!resolvedPricing")

	rates := `spec: {customRates: [{meter: disk, class: ssd, price: "0.10", per: Month}, {meter: calls, price: "%s", per: %s}]}`
	s.patch(book, fmt.Sprintf(rates, "0.0004", "Month"))
	s.await(offering, "CustomRateInvalid")
	s.await(book, "MonthlyCounterRate")
	s.patch(book, fmt.Sprintf(rates, "0.0004", "Hour"))
	s.await(offering, ready, "!newer rates", `"customRates":[{"class":"ssd","meter":"disk","per":"Month","price":"0.1105","type":"Declared","unit":"GiB-Hours"},`+
		`{"meter":"calls","price":"0.0004","type":"Counter","unit":"Requests"}]`)

	sub := s.create("Subscription", "db", `offeringRef: {name: db, namespace: `+s.ns+`}, quantities: [{meter: calls, value: "1"}]`)
	s.await(sub, "activatedAt", "charges for calls, but usageSources", "QuantityIgnored", "charges for disk, but quantities")
	s.patch(sub, `spec: {usageSources: [{namespace: shop}], quantities: [{meter: disk, class: ssd, value: "20"}]}`)
	s.await(sub, "!SpecWarning")

	s.patch(book, `spec: {customRates: [{meter: calls, price: "0.0004"}]}`)
	s.await(sub, "OfferingNotReady", "!deactivatedAt")
	s.patch(book, fmt.Sprintf(rates, "0.0005", "Hour"))
	s.await(offering, ready, "newer rates", `"price":"0.0004"`)
	s.await(sub, ready, "!deactivatedAt")
}

// offsetClock runs at the speed of the real one.
type offsetClock struct{ offset time.Duration }

func (c offsetClock) Now() time.Time                  { return clock.RealClock{}.Now().Add(c.offset) }
func (c offsetClock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }

// TestScheduledChange starts the billing clock shortly before a change. Nothing but the
// requeue triggers the reconciles after it.
func TestScheduledChange(t *testing.T) {
	c, db := apitest.Client(t), pgtest.Database(t)
	s := meterFixture{t, c, apitest.Namespace(t, c)}
	from := offsetClock{}.Now().UTC().Truncate(time.Hour).Add(2 * time.Hour)
	s.must(c.Create(t.Context(), deployment(s.ns)))
	book := s.create("PriceBook", "dated", `currency: EUR, valuationMode: currency, rates: {cpuHour: "0.03"},
  scheduled: [{from: "`+from.Format(time.RFC3339)+`", rates: {cpuHour: "0.035"}, customRates: [{meter: seats, price: "2"}]}]`)
	s.patch(book, `metadata: {annotations: {finops.stakater.com/active: "true"}}`)
	s.create("CustomMeter", "seats", "unit: Seat-Hours, declared: {}")
	offering := s.create("Offering", "seats", "pricing: {resourcePricing: [{name: cpuHour}], customMeters: [{name: seats}]}")

	mgr, _ := apitest.Manager(t)
	now := offsetClock{from.Sub(offsetClock{}.Now()) - 3*time.Second}
	settings := testSettings(s.ns)
	settings.Mirror = mirror.New(fixedPool{db.Pool}, "default", now)
	s.must(Setup(mgr, reconciler.Options{Logger: logging.NewNopLogger(), Clock: now, Poll: time.Hour, MaxConcurrentReconciles: 4, Limiter: ratelimiter.NewGlobal(1000)}, settings))
	apitest.Run(t, mgr)

	s.await(book, `"CPU":"0.035"`)
	s.await(offering, `"unitPriceMicros":35000`, `"price":"2"`)
	stored := func(want string) {
		t.Helper()
		apitest.Eventually(t, "the stored schedule", func(ctx context.Context) error {
			var got string
			if err := db.Pool.QueryRow(ctx, "SELECT coalesce(jsonb_array_length(schedule), 0)::text FROM current_pricebooks").Scan(&got); err != nil || got == want {
				return err
			}
			return fmt.Errorf("it has %s entries", got)
		})
	}
	stored("2")
	s.patch(book, "spec: {scheduled: null}")
	stored("0")
	s.await(book, `"CPU":"0.03"`)
}
