package metricsauth_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"

	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/controller/metricsauth"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

func TestMain(m *testing.M) { os.Exit(apitest.Main(m)) }

// startServer serves a handler behind the filter and returns its URL.
func startServer(t *testing.T, config *rest.Config) string {
	t.Helper()
	httpClient, err := rest.HTTPClientFor(config)
	if err != nil {
		t.Fatal(err)
	}
	filter, err := metricsauth.Filter(config, httpClient)
	if err != nil {
		t.Fatal(err)
	}
	handler, err := filter(logr.Discard(), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if header := r.Header.Get("Authorization"); header != "" {
			t.Errorf("Authorization header behind the filter = %q, want none", header)
		}
		if r.URL.Query().Has("fail") {
			http.Error(w, "cannot gather metrics", http.StatusInternalServerError)
		}
	}))
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}

func requestStatus(t *testing.T, method, url, authorization string) int {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	if authorization != "" {
		r.Header.Set("Authorization", authorization)
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	if err := response.Body.Close(); err != nil {
		t.Error(err)
	}
	return response.StatusCode
}

// newToken creates a ServiceAccount and returns a token for it.
func newToken(t *testing.T, kube client.Client, namespace, name string) string {
	t.Helper()
	a := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	if err := kube.Create(t.Context(), a); err != nil {
		t.Fatal(err)
	}
	request := &authenticationv1.TokenRequest{}
	if err := kube.SubResource("token").Create(t.Context(), a, request); err != nil {
		t.Fatal(err)
	}
	return request.Status.Token
}

// TestFilter uses tokens issued and reviewed by a real API server.
func TestFilter(t *testing.T) {
	kube := apitest.Client(t)
	namespace := apitest.Namespace(t, kube)
	scraper, unbound := newToken(t, kube, namespace, "scraper"), newToken(t, kube, namespace, "unbound")

	// The same rules as finops-operator-metrics-reader.
	role := &rbacv1.ClusterRole{
		ObjectMeta: metav1.ObjectMeta{Name: namespace + "-metrics-reader"},
		Rules:      []rbacv1.PolicyRule{{NonResourceURLs: []string{"/metrics"}, Verbs: []string{"get"}}},
	}
	binding := &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: role.Name},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role.Name},
		Subjects:   []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: namespace, Name: "scraper"}},
	}
	for _, o := range []client.Object{role, binding} {
		if err := kube.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := kube.Delete(context.Background(), o); err != nil {
				t.Error(err)
			}
		})
	}
	url := startServer(t, apitest.Config(t))

	cases := map[string]struct {
		reason        string
		method, path  string
		authorization string
		want          int
	}{
		"Scraper":      {"The reader role grants access.", http.MethodGet, "/metrics", "Bearer " + scraper, http.StatusOK},
		"LowerCase":    {"The scheme is case-insensitive.", http.MethodGet, "/metrics", "bearer " + scraper, http.StatusOK},
		"Post":         {"The role grants only get.", http.MethodPost, "/metrics", "Bearer " + scraper, http.StatusForbidden},
		"OtherURL":     {"The role grants only /metrics.", http.MethodGet, "/debug", "Bearer " + scraper, http.StatusForbidden},
		"NoRole":       {"A valid token also needs the role.", http.MethodGet, "/metrics", "Bearer " + unbound, http.StatusForbidden},
		"InvalidToken": {"An invalid token is a client error.", http.MethodGet, "/metrics", "Bearer " + scraper + "x", http.StatusUnauthorized},
		"HandlerError": {"Other server errors keep their status.", http.MethodGet, "/metrics?fail", "Bearer " + scraper, http.StatusInternalServerError},
		"NoToken":      {"Anonymous requests are rejected.", http.MethodGet, "/metrics", "", http.StatusUnauthorized},
		"EmptyToken":   {"An empty token is rejected.", http.MethodGet, "/metrics", "Bearer ", http.StatusUnauthorized},
		"BasicAuth":    {"Only bearer tokens are accepted.", http.MethodGet, "/metrics", "Basic " + scraper, http.StatusUnauthorized},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			for _, attempt := range []string{"first", "second"} { // The second result is cached.
				if diff := cmp.Diff(tc.want, requestStatus(t, tc.method, url+tc.path, tc.authorization)); diff != "" {
					t.Errorf("%s (%s time) -want, +got:\n%s", tc.reason, attempt, diff)
				}
			}
		})
	}
}
