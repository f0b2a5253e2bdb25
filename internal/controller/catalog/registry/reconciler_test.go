package registry

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/registries"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

func TestPrivateRegistry(t *testing.T) {
	f := newFixture(t, registrytest.Options{Auth: true, TLS: true})
	f.object.Spec = v1alpha1.RegistrySpec{Hostname: f.remote.Config.Host, SolarSecretRef: &v1alpha1.LocalObjectReference{Name: "login"}}
	f.push("app:v1")
	f.scan("AuthenticationFailed")
	wantContains(t, f.wantCondition("Ready", "False", "AuthenticationFailed"), "Secret login does not exist")

	secret := &corev1.Secret{ObjectMeta: f.named("login"), StringData: map[string]string{"username": registrytest.Username, "password": "expired"}}
	catalogapitest.Create(t, f.client, secret)
	f.scan("TLSError")
	catalogapitest.Update(t, f.client, f.object, func() { f.object.Spec.CABundle = string(f.remote.Config.CABundle) })
	wantContains(t, f.wantCondition("Reachable", "False", "AuthenticationFailed"), "401")

	catalogapitest.Update(t, f.client, secret, func() { secret.Data["password"] = []byte(registrytest.Password) })
	f.scan()
	f.wantCondition("Ready", "True", "Available")
	f.version("app:v1")
}

// The test calls Reconcile itself, to see the requeue delays. They have up to 10% of jitter.
func TestSchedule(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	f.manager.Stop()
	f.options.Registries = registries.NewPool(f.client, f.clock)
	r := &Reconciler{client: f.client, live: f.client, events: event.NewNopRecorder(), options: f.options}
	var delay time.Duration
	reconcile := func(after time.Duration, wantScans int, wantDelay time.Duration) {
		t.Helper()
		f.clock.Step(after)
		result, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(f.object)})
		check.OK(t, err)
		check.Equal(t, f.proxy.TakeCounts()["GET _catalog"], wantScans)
		if delay = result.RequeueAfter; delay < wantDelay || delay > wantDelay*11/10 {
			t.Fatalf("requeued after %s, want %s", delay, wantDelay)
		}
	}
	catalogapitest.Create(t, f.client, f.object)
	reconcile(0, 0, 10*time.Minute)
	f.wantCondition("Ready", "True", "Available")
	catalogapitest.Update(t, f.client, f.object, func() { f.object.Spec.ScanInterval = &metav1.Duration{Duration: time.Hour} })
	reconcile(0, 1, time.Hour)
	reconcile(20*time.Minute, 0, 40*time.Minute)

	// Only the scan of a registry that answered last time holds back dependency resolution.
	unavailable := func(wantRunning bool) {
		f.proxy.Intercept("/", func(w http.ResponseWriter, _ *http.Request) {
			if f.options.Scans.Running(f.object.Namespace) != wantRunning {
				t.Errorf("want the scan to count as running: %t", wantRunning)
			}
			w.WriteHeader(http.StatusServiceUnavailable)
		})
	}
	unavailable(true)
	reconcile(delay, 1, time.Second)
	unavailable(false)
	reconcile(delay, 1, 2*time.Second)
	f.proxy.Intercept("/", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "3600")
		w.WriteHeader(http.StatusTooManyRequests)
	})
	reconcile(delay, 1, 5*time.Minute)
	reconcile(time.Minute, 0, 4*time.Minute)
	check.Equal(t, f.options.Scans.Running(f.object.Namespace), false)
	f.proxy.Intercept("/", registrytest.Status(http.StatusForbidden))
	reconcile(delay, 1, time.Hour)
	for reason, want := range map[string]float64{"AuthenticationFailed": 1, "RegistryUnreachable": 0} {
		check.Equal(t, testutil.ToFloat64(problemsGauge.WithLabelValues(f.object.Namespace, "main", reason)), want)
	}

	catalogapitest.Update(t, f.client, f.object, func() { f.object.Spec.Suspend = true })
	reconcile(delay, 0, 0)
	f.wantCondition("Ready", "False", "Suspended")
	check.OK(t, f.client.Delete(t.Context(), f.object))
	reconcile(0, 0, 0)
	check.Equal(t, problemsGauge.DeletePartialMatch(prometheus.Labels{"namespace": f.object.Namespace}), 0)
}

// Status has room for 50 problems. Newer warnings must not displace a rejection.
func TestListedProblems(t *testing.T) {
	all := []v1alpha1.RegistryProblem{{Component: "z", Reason: "TooLarge"}}
	for i := range int64(50) {
		all = append(all, v1alpha1.RegistryProblem{Component: fmt.Sprintf("c%02d", i), Reason: "InvalidLabel", Since: metav1.Unix(i, 0)})
	}
	check.Equal(t, listed(all), slices.Concat(all[2:], all[:1]))
}

// With one request at a time, the scan would need 50 timeouts of 30 seconds.
func TestSuspendCancelsScan(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	f.options.DiscoveryParallelism = 1
	f.restart()
	var stalled atomic.Bool
	f.proxy.Intercept("tags", func(_ http.ResponseWriter, r *http.Request) {
		stalled.Store(true)
		<-r.Context().Done()
	})
	f.object.Spec.Components, f.object.Spec.ScanInterval = strings.Fields(numbered(domain+"c%d ", 50)), &metav1.Duration{Duration: time.Hour}
	catalogapitest.Create(t, f.client, f.object)
	catalogapitest.Wait(t, f.client, f.object, func() error { return expect(stalled.Load(), true) })
	check.Equal(t, f.options.Scans.Running(f.object.Namespace), false) // It has nothing to deliver.
	catalogapitest.Update(t, f.client, f.object, func() { f.object.Spec.Suspend = true })
	f.wantCondition("Ready", "False", "Suspended")
	check.Equal(t, f.object.Status.Problems, nil)
}

func TestFirstScanHoldsResolutionOnceItFindsAVersion(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	f.push("app:v1")
	f.push("lib:v1")
	f.proxy.Intercept("lib/manifests", func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	f.object.Spec.ScanInterval = &metav1.Duration{Duration: time.Hour}
	catalogapitest.Create(t, f.client, f.object)
	catalogapitest.Wait(t, f.client, f.object, func() error { return expect(f.options.Scans.Running(f.object.Namespace), true) })
	check.Equal(t, len(f.versions()), 0)
	f.manager.Stop()
}
