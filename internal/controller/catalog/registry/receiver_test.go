package registry

import (
	"net/http"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/clock"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

const token = "test-token"

// enableWebhook creates a Registry that is not scanned periodically.
func (f *fixture) enableWebhook(flavor string) *corev1.Secret {
	f.object.Spec.Flavor, f.object.Spec.WebhookPath, f.object.Spec.SolarSecretRef = flavor, "main", &v1alpha1.LocalObjectReference{Name: "hook"}
	secret := &corev1.Secret{ObjectMeta: f.named("hook"), StringData: map[string]string{"webhookToken": token + "\n"}}
	catalogapitest.Create(f.t, f.client, secret, f.object)
	f.wantCondition("Ready", "True", "Available")
	return secret
}

func (f *fixture) post(suffix, authorization, body string) int {
	request, err := http.NewRequest(http.MethodPost, f.hookURL+suffix, strings.NewReader(body))
	check.OK(f.t, err)
	request.Header.Set("Authorization", authorization)
	response, err := http.DefaultClient.Do(request)
	check.OK(f.t, err)
	check.OK(f.t, response.Body.Close())
	return response.StatusCode
}

func TestNotificationsOfRealRegistry(t *testing.T) {
	f := newFixture(t, registrytest.Options{WebhookToken: token})
	f.options.Clock = clock.RealClock{}
	f.restart()
	f.enableWebhook("distribution")
	f.push("app:v1")
	f.push("app:v2")
	cv := f.version("app:v1")
	f.remote.Delete(t, "", domain+"app:v1")
	catalogapitest.WaitCondition(t, f.client, cv, "SourceAvailable", "False", "RemovedFromRegistry")
	check.Equal(t, removed(f.version("app:v2")), false)
	f.push("app:v1")
	catalogapitest.WaitCondition(t, f.client, cv, "SourceAvailable", "True", "Present")
	check.Equal(t, f.proxy.TakeCounts()["GET _catalog"], 0)
}

func TestNotificationIsRetried(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	f.options.Clock = clock.RealClock{}
	f.restart()
	f.enableWebhook("generic")
	f.push("lib:v1")
	f.push("app:v1", "lib:v1")
	f.proxy.Intercept("lib/", registrytest.Status(http.StatusServiceUnavailable))
	check.Equal(t, f.post("", "Bearer "+token, `{"type":"image.created","data":{"repository":"component-descriptors/example.com/app","version":"v1"}}`), 202)
	catalogapitest.Wait(t, f.client, f.object, func() error { return expect(f.object.Status.ProblemCount, 1) })
	f.proxy.Intercept("", nil)
	catalogapitest.Wait(t, f.client, f.object, func() error { return expect(f.object.Status.ProblemCount, 0) })
	check.Equal(t, len(f.versions()), 2)
}

// The scan is anonymous, and the payloads have the shape of Harbor's default format.
func TestPublicHarborProject(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	f.proxy.Model(registrytest.Model{Service: registrytest.Harbor, Project: "component-descriptors", Public: true})
	f.push("app:v1")
	f.object.Spec.Components = []string{domain + "app"}
	f.object.Annotations = map[string]string{v1alpha1.AnnotationScanNow: "1"}
	f.enableWebhook("harbor")
	cv := f.version("app:v1")

	notify := func(kind, tag string) {
		check.Equal(t, f.post("", "Bearer "+token, `{"type":"`+kind+`","event_data":{"resources":[{"tag":"`+tag+`"}],`+
			`"repository":{"namespace":"component-descriptors","repo_full_name":"component-descriptors/example.com/app"}}}`), 202)
	}
	f.push("app:v2")
	notify("PUSH_ARTIFACT", "v2")
	check.Equal(t, removed(f.version("app:v2")), false)
	f.remote.Delete(t, "", domain+"app:v1")
	notify("DELETE_ARTIFACT", "v1")
	catalogapitest.WaitCondition(t, f.client, cv, "SourceAvailable", "False", "RemovedFromRegistry")
}

func TestReceiverResponses(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	secret := f.enableWebhook("distribution")
	const valid = "Bearer " + token
	events := func(n int) string { return `{"events":[{}` + strings.Repeat(",{}", n-1) + "]}" }
	for name, tc := range map[string]struct {
		suffix, authorization, body string
		want                        int
	}{
		"no token":       {"", "", events(1), 401},
		"wrong token":    {"", valid + "x", events(1), 401},
		"basic password": {"", "Basic OnRlc3QtdG9rZW4=", events(1), 202},
		"unknown path":   {"x", valid, events(1), 404},
		"other format":   {"", valid, "{}", 400},
		"100 events":     {"", valid, events(100), 202},
		"101 events":     {"", valid, events(101), 413},
		"1 MiB":          {"", valid, pad(events(1), 1<<20), 202},
		"over 1 MiB":     {"", valid, pad(events(1), 1<<20+1), 413},
	} {
		if got := f.post(tc.suffix, tc.authorization, tc.body); got != tc.want {
			t.Errorf("%s: got HTTP %d, want %d", name, got, tc.want)
		}
	}

	// The Secret is cached for 30 seconds.
	rotate := func(value string) {
		catalogapitest.Update(t, f.client, secret, func() { secret.Data["webhookToken"] = []byte(value) })
		f.clock.Step(30 * time.Second)
	}
	rotate("new")
	check.Equal(t, []int{f.post("", valid, events(1)), f.post("", "Bearer new", events(1))}, []int{401, 202})
	rotate("")
	check.Equal(t, f.post("", "", events(1)), 503)
	check.OK(t, f.client.Delete(t.Context(), secret))
	f.clock.Step(30 * time.Second)
	check.Equal(t, f.post("", "", events(1)), 503)
}
