package starter

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/rest"

	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

func TestMain(m *testing.M) { os.Exit(apitest.Main(m)) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// service parses "[namespace/]name port=number[:target],... labels [selector [headless]]". In labels,
// ~ stands for app.kubernetes.io/. The selector defaults to the labels.
func service(t *testing.T, text string) corev1.Service {
	t.Helper()
	fields := append(strings.Fields(strings.ReplaceAll(text, "~", "app.kubernetes.io/")), "", "")
	s := corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: "mon", Name: fields[0]}}
	if namespace, name, found := strings.Cut(fields[0], "/"); found {
		s.Namespace = namespace
		s.Name = name
	}
	for port := range strings.SplitSeq(fields[1], ",") {
		name, numbers, _ := strings.Cut(port, "=")
		own, target, _ := strings.Cut(numbers, ":")
		number, err := strconv.ParseInt(own, 10, 32)
		must(t, err)
		s.Spec.Ports = append(s.Spec.Ports, corev1.ServicePort{Name: name, Port: int32(number), TargetPort: intstr.Parse(cmp.Or(target, own))})
	}
	var err error
	s.Labels, err = labels.ConvertSelectorToLabelsMap(fields[2])
	must(t, err)
	s.Spec.Selector, err = labels.ConvertSelectorToLabelsMap(cmp.Or(fields[3], fields[2]))
	must(t, err)
	if fields[4] == "headless" {
		s.Spec.ClusterIP = corev1.ClusterIPNone
	}
	return s
}

// standIn imitates an API server, whose own proxy refuses loopback endpoints. It lists one Service
// per page, and passes requests below prefix to backend for every Service.
func standIn(t *testing.T, backend http.Handler, prefix string, services ...string) *rest.Config {
	t.Helper()
	var items []corev1.Service
	for _, text := range services {
		items = append(items, service(t, text))
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/k8s/api/v1/services", func(w http.ResponseWriter, r *http.Request) {
		i, _ := strconv.Atoi(r.FormValue("continue"))
		page := corev1.ServiceList{Items: items[i : i+1]}
		if i+1 < len(items) {
			page.Continue = strconv.Itoa(i + 1)
		}
		w.Header().Set("Content-Type", "application/json")
		if err := json.NewEncoder(w).Encode(page); err != nil {
			t.Error(err)
		}
	})
	mux.HandleFunc("/k8s/api/v1/namespaces/{namespace}/services/{service}/proxy"+prefix+"/api/{path...}", func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer mine" {
			t.Errorf("%s lacks the kubeconfig's token", r.URL)
		}
		r.URL.Path = "/api/" + r.PathValue("path")
		backend.ServeHTTP(w, r)
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return &rest.Config{Host: server.URL + "/k8s", BearerToken: "mine", QPS: -1}
}

const operated = "prometheus-operated web=9090 operated-prometheus=true ~name=prometheus headless"

// Every Service answers, so one that is mistaken for a server is found.
func TestFind(t *testing.T) {
	now := time.Date(2027, 1, 15, 10, 0, 0, 0, time.UTC)
	server := promtest.Start(t)
	server.Load(t, promtest.Up("node", now, now))
	target, err := url.Parse(server.URL)
	must(t, err)

	cases := map[string]struct {
		services []string
		prefix   string
		want     []string
	}{
		"KubePrometheusStack": {
			services: []string{
				operated,
				"kps-kube-prometheus-stack-prometheus http-web=9090,reloader-web=8080 app=kube-prometheus-stack-prometheus ~name=prometheus,prometheus=kps",
				"kps-kube-prometheus-stack-alertmanager http-web=9093 app=kube-prometheus-stack-alertmanager",
				"kps-kube-prometheus-stack-operator https=443 app=kube-prometheus-stack-operator,~name=kube-prometheus-stack-prometheus-operator",
				"kps-kube-prometheus-stack-thanos-discovery http=10902 app=kube-prometheus-stack-thanos-discovery",
				"kps-prometheus-node-exporter http=9100 ~name=prometheus-node-exporter,~component=metrics",
				"kps-kube-state-metrics http=8080 ~name=kube-state-metrics,~component=metrics",
				"alertmanager-operated web=9093 operated-alertmanager=true",
			},
			want: []string{"http://kps-kube-prometheus-stack-prometheus.mon.svc:9090"},
		},
		"PrometheusChart": {
			services: []string{
				"prometheus-server-headless http=80:9090 ~name=prometheus,~component=server ~name=prometheus headless",
				"prometheus-server http=80:9090 ~name=prometheus,~component=server ~name=prometheus",
				"prometheus-prometheus-pushgateway http=9091 ~name=prometheus-pushgateway",
				"prometheus-alertmanager http=80:9093 app=prometheus,component=alertmanager",
			},
			want: []string{"http://prometheus-server.mon.svc:80"},
		},
		"KubePrometheus": {
			services: []string{
				operated, "prometheus-k8s reloader-web=8080,web=9090 ~name=prometheus,~component=prometheus",
				"prometheus-adapter https=443 ~name=prometheus-adapter,~component=metrics-adapter",
				"prometheus-operator https=8443 ~name=prometheus-operator,~component=controller",
			},
			want: []string{"http://prometheus-k8s.mon.svc:9090"},
		},
		"Bitnami": {
			services: []string{
				operated, "b-kube-prometheus-prometheus http=9090 ~name=kube-prometheus,~component=prometheus",
				"b-kube-prometheus-prometheus-thanos grpc=10901 ~name=kube-prometheus,~component=prometheus x=y",
				"b-kube-prometheus-operator http=8080 ~name=kube-prometheus,~component=operator",
			},
			want: []string{"http://b-kube-prometheus-prometheus.mon.svc:9090"},
		},
		"RoutePrefix": {services: []string{operated}, prefix: "/prometheus", want: []string{"http://prometheus-operated.mon.svc:9090/prometheus"}},
		"Several": {
			services: []string{"team/" + operated, operated, "thanos-query grpc=10901,http=9090 ~name=thanos-query,~component=query-layer"},
			want:     []string{"http://prometheus-operated.mon.svc:9090", "http://thanos-query.mon.svc:9090", "http://prometheus-operated.team.svc:9090"},
		},
		"Thanos": {
			services: []string{
				"t-thanos-query-frontend http=9090 ~name=thanos,~component=query-frontend", "t-thanos-query http=9090 ~name=thanos,~component=query",
				"t-thanos-query-grpc grpc=10901 ~name=thanos,~component=query", "t-thanos-storegateway http=9090 ~name=thanos,~component=storegateway",
			},
			want: []string{"http://t-thanos-query.mon.svc:9090"},
		},
		"VMSingle": {
			services: []string{"vmsingle-vm http=8429 ~name=vmsingle,~component=monitoring", "vmagent-vm http=8429 ~name=vmagent,~component=monitoring"},
			want:     []string{"http://vmsingle-vm.mon.svc:8429"},
		},
		"VMCluster": {
			services: []string{"vmselect-vm http=8481 ~name=vmselect", "vminsert-vm http=8480 ~name=vminsert"},
			prefix:   "/select/0/prometheus", want: []string{"http://vmselect-vm.mon.svc:8481/select/0/prometheus"},
		},
		"Mimir": {
			services: []string{
				"mimir-query-frontend http-metrics=8080 ~name=mimir,~component=query-frontend", "mimir-nginx http-metric=80 ~name=mimir,~component=nginx",
				"mimir-distributor http-metrics=8080 ~name=mimir,~component=distributor",
			},
			prefix: "/prometheus", want: []string{"http://mimir-nginx.mon.svc:80/prometheus"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			servers, err := Find(t.Context(), standIn(t, httputil.NewSingleHostReverseProxy(target), tc.prefix, tc.services...))
			must(t, err)
			var got []string
			for _, s := range servers {
				must(t, s.Source().Each(t.Context(), prometheus.Query{Expr: "up", End: now}, func(*series.Series) error {
					got = append(got, s.URL)
					return nil
				}))
			}
			if !slices.Equal(got, tc.want) {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}

func TestFindExplainsFailures(t *testing.T) {
	cases := map[string]struct {
		service string
		status  int
		want    string
	}{
		"None":      {"shop http=80 app=shop", http.StatusOK, "has no Service of Prometheus"},
		"OpenShift": {"openshift-monitoring/thanos-querier web=9091,tenancy=9092 ~name=thanos-query,~component=query-layer", http.StatusOK, "oc whoami -t"},
		"Tenant":    {"mimir-query-frontend http-metrics=8080 ~name=mimir", http.StatusUnauthorized, "X-Scope-OrgID"},
		"Exporter":  {"shop-prometheus http=9090 app=shop", http.StatusOK, "mon/shop-prometheus:9090: it has no query API"},
		"Redirect":  {operated, http.StatusFound, "it has no query API"},
		"Starting":  {operated, http.StatusServiceUnavailable, "status 503"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			backend := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Location", "/login")
				http.Error(w, "text", tc.status)
			})
			_, err := Find(t.Context(), standIn(t, backend, "/prometheus", tc.service))
			if err == nil || !strings.Contains(err.Error(), tc.want) || !strings.Contains(err.Error(), "--prometheus-url") {
				t.Errorf("got %v, want %q and the flag", err, tc.want)
			}
		})
	}
}

func TestFindNamesThePermission(t *testing.T) {
	kube := apitest.Client(t)
	s := service(t, apitest.Namespace(t, kube)+"/"+operated)
	must(t, kube.Create(t.Context(), &s))
	user := rest.CopyConfig(apitest.Config(t))
	user.Impersonate.UserName = "viewer"

	for i, step := range []struct{ want, verb, resource string }{
		{"list services in all namespaces", "list", "services"},
		{"get services/proxy", "get", "services/proxy"},
		{"it has no endpoints", "", ""},
	} {
		apitest.Eventually(t, step.want, func(ctx context.Context) error {
			if _, err := Find(ctx, user); err == nil || !strings.Contains(err.Error(), step.want) {
				return fmt.Errorf("got %q", fmt.Sprint(err))
			}
			return nil
		})
		if step.verb == "" {
			break
		}
		name := metav1.ObjectMeta{Name: fmt.Sprint("viewer-", i)}
		must(t, kube.Create(t.Context(), &rbacv1.ClusterRole{
			ObjectMeta: name, Rules: []rbacv1.PolicyRule{{APIGroups: []string{""}, Verbs: []string{step.verb}, Resources: []string{step.resource}}},
		}))
		must(t, kube.Create(t.Context(), &rbacv1.ClusterRoleBinding{
			ObjectMeta: name, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: name.Name}, Subjects: []rbacv1.Subject{{Kind: "User", Name: "viewer"}},
		}))
	}
}
