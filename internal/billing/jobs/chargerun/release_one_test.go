package chargerun_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
	finops "github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// release stores the last charges of one deleted Subscription and removes its finalizer,
// as the controller does when there is no charge collector.
func (s *scenario) release(ctx context.Context, settings chargerun.Settings, sub *v1alpha1.Subscription, now string) (finops.Blocker, error) {
	api, err := client.New(s.requests.config, client.Options{Scheme: apitest.Scheme()})
	if err != nil {
		return finops.Blocker{}, err
	}
	return chargerun.Release(ctx, settings, chargerun.Dependencies{
		Client: api, Clock: clocktesting.NewFakePassiveClock(at(now)), Log: s.logger(),
	}, chargerun.Target{Key: client.ObjectKeyFromObject(sub), UID: sub.UID})
}

// newReleaseScenario has no charge collector and three Subscriptions: "sub" and
// "neighbour" are deleted, "active" is not.
func newReleaseScenario(t *testing.T) *scenario {
	t.Helper()
	s := newScenario(t)
	s.createActivePriceBook()
	priceBook := s.storeRates("EUR", 20000)
	s.createCostJob("allocations", v1alpha1.CostJobTypeResourceCostCollection)
	s.createOffering("both", withMeters(fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000), v1alpha1.MeterCPUHour))
	for _, name := range []string{"sub", "neighbour", "active"} {
		s.createSubscription(name, "both", "2026-04-01T12:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
	}
	for _, h := range []string{"2026-04-01T12:00:00Z", "2026-04-01T13:00:00Z", "2026-04-01T14:00:00Z"} {
		s.storeAllocation(h, "api-1", "1", priceBook, h != "2026-04-01T14:00:00Z")
	}
	s.deleteAndDeactivate("sub", "2026-04-01T13:30:00Z")
	s.deleteAndDeactivate("neighbour", "2026-04-01T13:30:00Z")
	s.requests.takeWrites()
	return s
}

// releasedCharges returns the final charges of "sub". Its second hour has the full fee
// but only the usage before the deactivation. The format is "name day hour source micros
// currency".
func releasedCharges() []string {
	return []string{
		"sub 01 12 cpuHour 20000 EUR", "sub 01 12 subscription 40000000 EUR",
		"sub 01 13 cpuHour 10000 EUR", "sub 01 13 subscription 40000000 EUR",
	}
}

// filterByName keeps the charges of one Subscription. It modifies charges.
func filterByName(name string, charges []string) []string {
	return slices.DeleteFunc(charges, func(l string) bool { return !strings.HasPrefix(l, name+" ") })
}

// TestReleaseOne checks that Release touches only its target, counts no unclaimed
// usage and writes the same charges as a full run.
func TestReleaseOne(t *testing.T) {
	s := newReleaseScenario(t)
	sub := s.get("sub")
	if blocker, err := s.release(t.Context(), s.settings, sub, "2026-04-01T14:00:05Z"); err != nil || blocker != (finops.Blocker{}) {
		t.Fatalf("Release() = %+v, %v, want no blocker and no error", blocker, err)
	}
	if !s.gone("sub") || s.gone("neighbour") || s.gone("active") {
		t.Errorf("released: sub %t, neighbour %t, active %t, want only sub", s.gone("sub"), s.gone("neighbour"), s.gone("active"))
	}
	if diff := cmp.Diff(releasedCharges(), s.charges()); diff != "" {
		t.Errorf("charges: -want, +got:\n%s", diff)
	}
	if diff := cmp.Diff([]string{"01 13"}, s.watermarks()); diff != "" {
		t.Errorf("watermarks: -want, +got:\n%s", diff)
	}
	path := "/apis/finops.stakater.com/v1alpha1/namespaces/" + s.namespace + "/subscriptions/sub"
	if diff := cmp.Diff([]string{"PATCH " + path + "/status", "PATCH " + path}, s.requests.takeWrites()); diff != "" {
		t.Errorf("writes: -want, +got:\n%s", diff)
	}
	if diff := cmp.Diff([]string{"sub Released"}, s.events()); diff != "" {
		t.Errorf("events: -want, +got:\n%s", diff)
	}
	mirrored := `SELECT concat_ws(' ', name, deleted_at IS NOT NULL) FROM subscriptions ORDER BY name`
	if diff := cmp.Diff([]string{"sub t"}, s.queryStrings(mirrored)); diff != "" {
		t.Errorf("mirror: -want, +got:\n%s", diff)
	}
	if claims := s.queryStrings(`SELECT concat_ws(' ', hour, meter) FROM usage_claims`); len(claims) != 0 {
		t.Errorf("usage claims = %v, want none", claims)
	}
	if blocker, err := s.release(t.Context(), s.settings, sub, "2026-04-01T14:10:05Z"); err != nil || blocker != (finops.Blocker{}) || len(s.requests.takeWrites()) > 0 {
		t.Errorf("second Release() = %+v, %v, want no blocker, error or write", blocker, err)
	}

	s.mustRun("2026-04-01T14:00:00Z")
	charges := s.charges()
	for _, name := range []string{"sub", "neighbour"} {
		got := filterByName(name, slices.Clone(charges))
		for i := range got {
			got[i] = "sub" + strings.TrimPrefix(got[i], name)
		}
		if diff := cmp.Diff(releasedCharges(), got); diff != "" {
			t.Errorf("charges of %s after a full run: -want, +got:\n%s", name, diff)
		}
	}
	if len(s.queryStrings(`SELECT hour::text FROM usage_claims`)) == 0 || !s.gone("neighbour") {
		t.Error("the full run must count usage and release neighbour")
	}
	s.checkInvariants(nil, "2026-04-01T14:00:00Z")
}

func TestReleaseIgnoresReusedName(t *testing.T) {
	s := newReleaseScenario(t)
	before := s.get("sub")
	s.clearFinalizer("sub")
	s.createSubscription("sub", "both", "2026-04-01T12:00:00Z")
	s.deleteAndDeactivate("sub", "2026-04-01T13:30:00Z")
	s.requests.takeWrites()
	if blocker, err := s.release(t.Context(), s.settings, before, "2026-04-01T14:00:05Z"); err != nil || blocker != (finops.Blocker{}) {
		t.Errorf("Release() of the old uid = %+v, %v, want no blocker and no error", blocker, err)
	}
	if rows, writes := s.charges(), s.requests.takeWrites(); s.gone("sub") || len(rows)+len(writes) > 0 {
		t.Errorf("charges = %v, writes = %v, want the new object untouched", rows, writes)
	}
}

// TestReleaseConcurrently mixes releases by several replicas that act as leader with
// the last runs of a deleted collector. All must succeed and charge only once.
func TestReleaseConcurrently(t *testing.T) {
	s := newReleaseScenario(t)
	sub := s.get("sub")
	var group errgroup.Group
	for i := range 6 {
		group.Go(func() error {
			if i%3 == 0 {
				return s.run("2026-04-01T14:00:00Z")
			}
			blocker, err := s.release(t.Context(), s.settings, sub, "2026-04-01T14:00:05Z")
			if err == nil && blocker != (finops.Blocker{}) {
				return fmt.Errorf("release is blocked: %+v", blocker)
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		t.Error(err)
	}
	if !s.gone("sub") {
		t.Error("Subscription was not released")
	}
	if diff := cmp.Diff(releasedCharges(), filterByName("sub", s.charges())); diff != "" {
		t.Errorf("charges: -want, +got:\n%s", diff)
	}
	s.checkInvariants(nil, "2026-04-01T14:00:00Z")
}

// TestReleaseInterrupted checks that the finalizer stays if the database is
// unavailable or the final patch fails, and that a retry adds no charges.
func TestReleaseInterrupted(t *testing.T) {
	s := newReleaseScenario(t)
	sub := s.get("sub")

	unreachable := s.settings
	unreachable.Database.DSN = "postgres://user:secret-word@127.0.0.1:1/none"
	unreachable.DatabaseInitTimeout = time.Second
	if _, err := s.release(t.Context(), unreachable, sub, "2026-04-01T14:00:05Z"); err == nil || strings.Contains(err.Error(), "secret-word") || s.gone("sub") {
		t.Errorf("Release() without a database = %v, released %t, want an error without the password and no release", err, s.gone("sub"))
	}

	s.requests.onWrite = func(r *http.Request) error {
		if strings.HasSuffix(r.URL.Path, "/sub") {
			return errKilled
		}
		return nil
	}
	blocker, err := s.release(t.Context(), s.settings, sub, "2026-04-01T14:00:05Z")
	if err != nil || blocker.Gate != finops.GateError || !strings.Contains(blocker.Reason, errKilled.Error()) {
		t.Errorf("Release() = %+v, %v, want a blocker with the patch error", blocker, err)
	}
	if diff := cmp.Diff(releasedCharges(), s.charges()); diff != "" || s.gone("sub") {
		t.Errorf("gone: %t; charges: -want, +got:\n%s", s.gone("sub"), diff)
	}
	s.requests.onWrite = nil
	before := s.dump()
	if blocker, err := s.release(t.Context(), s.settings, sub, "2026-04-01T14:10:05Z"); err != nil || blocker != (finops.Blocker{}) || !s.gone("sub") {
		t.Errorf("retried Release() = %+v, %v, released %t, want a release", blocker, err, s.gone("sub"))
	}
	if diff := cmp.Diff(before, s.dump()); diff != "" {
		t.Errorf("the retry changed the database: -before, +after:\n%s", diff)
	}
}

// TestReleaseWithControllerRBAC runs Release with only the permissions that the
// install manifests grant the controller.
func TestReleaseWithControllerRBAC(t *testing.T) {
	s := newReleaseScenario(t)
	root, err := apitest.Root()
	s.must(err)
	granted := 0
	for _, file := range []string{"20-controller.yaml", "30-collectors.yaml"} {
		text, err := os.ReadFile(filepath.Join(root, "cluster", "install", "access", file))
		s.must(err)
		for document := range strings.SplitSeq(string(text), "\n---\n") {
			u := &unstructured.Unstructured{}
			s.must(yaml.Unmarshal([]byte(document), &u.Object))
			if !strings.HasPrefix(u.GetKind(), "Cluster") {
				continue // Roles in the controller's namespace do not apply here.
			}
			s.must(s.api.Create(t.Context(), u))
			t.Cleanup(func() { s.must(s.api.Delete(context.Background(), u)) })
			granted++
		}
	}
	if granted < 6 {
		t.Fatalf("created %d roles and bindings, want at least 6", granted)
	}

	config := rest.CopyConfig(s.requests.config)
	config.Impersonate.UserName = "system:serviceaccount:finops-operator-system:finops-operator-controller-manager"
	api, err := client.New(config, client.Options{Scheme: apitest.Scheme()})
	s.must(err)
	sub := s.get("sub")
	apitest.Eventually(t, "the release", func(ctx context.Context) error { // RBAC changes take effect asynchronously.
		blocker, err := chargerun.Release(ctx, s.settings, chargerun.Dependencies{
			Client: api, Clock: clocktesting.NewFakePassiveClock(at("2026-04-01T14:00:05Z")), Log: s.logger(),
		}, chargerun.Target{Key: client.ObjectKeyFromObject(sub), UID: sub.UID})
		if err == nil && blocker != (finops.Blocker{}) {
			return fmt.Errorf("release is blocked: %+v", blocker)
		}
		return err
	})
	if !s.gone("sub") || len(filterByName("sub", s.charges())) != 4 || !slices.Contains(s.events(), "sub Released") {
		t.Errorf("released %t, charges %v, events %v, want a release, four charges and a Released event", s.gone("sub"), s.charges(), s.events())
	}
}
