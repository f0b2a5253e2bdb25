package starter

import (
	"cmp"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
)

// A layout is how charts and operators expose one kind of query endpoint.
type layout struct {
	product string

	// identity matches "application/component" from a Service's labels, or "name/".
	identity *regexp.Regexp

	ports []int32  // The usual ones, as a port or a target port.
	paths []string // What can precede /api/v1.
}

const productPrometheus = "Prometheus"

// layouts has the preferred endpoint of a product first. Thanos Query reveals its replica labels,
// unlike its frontend, and Mimir's gateway supplies a default tenant.
var layouts = []layout{
	{productPrometheus, regexp.MustCompile(`(^|-)prometheus(-server|-operated|-k8s)?/(server|prometheus)?$`), []int32{9090}, []string{"", "/prometheus"}},
	{"Thanos", regexp.MustCompile(`(^|-)thanos(-query/|-querier/|/query$)`), []int32{9090, 10902}, []string{""}},
	{"Thanos", regexp.MustCompile(`(^|-)thanos(-query-frontend/|/query-frontend$)`), []int32{9090, 10902}, []string{""}},
	{"VictoriaMetrics", regexp.MustCompile(`^vmsingle[-/]|(^|-)victoria-metrics-single(-server)?/`), []int32{8428, 8429}, []string{""}},
	{"VictoriaMetrics", regexp.MustCompile(`(^|[-/])vmselect([-/]|$)`), []int32{8481}, []string{"/select/0/prometheus"}},
	{"Mimir", regexp.MustCompile(`(^|-)mimir[-/](gateway|nginx)/?$`), []int32{80, 8080}, []string{"/prometheus"}},
	{"Mimir", regexp.MustCompile(`(^|-)mimir[-/]query-frontend/?$`), []int32{8080}, []string{"/prometheus"}},
}

var (
	// otherComponent matches the components that charts install beside a server, under its name.
	otherComponent = regexp.MustCompile(`alertmanager|exporter|pushgateway|kube-state-metrics|operator|sidecar`)

	webPorts = []string{"web", "http-web", "http", "https"}
)

// A candidate is a Service that looks like a query endpoint.
type candidate struct {
	*corev1.Service

	layout int // An index of layouts.
	port   corev1.ServicePort
}

func recognize(s *corev1.Service) (candidate, bool) {
	component := cmp.Or(s.Labels["app.kubernetes.io/component"], s.Labels["component"])
	if s.Spec.Type == corev1.ServiceTypeExternalName || otherComponent.MatchString(component) {
		return candidate{}, false
	}
	identities := []string{s.Labels["app.kubernetes.io/name"] + "/" + component, s.Labels["app"] + "/" + component, s.Name + "/"}
	for i, l := range layouts {
		if !slices.ContainsFunc(identities, l.identity.MatchString) {
			continue
		}
		port := slices.IndexFunc(s.Spec.Ports, func(p corev1.ServicePort) bool {
			return slices.Contains(l.ports, p.Port) || slices.Contains(l.ports, p.TargetPort.IntVal)
		})
		if port < 0 {
			port = slices.IndexFunc(s.Spec.Ports, func(p corev1.ServicePort) bool { return slices.Contains(webPorts, p.Name) })
		}
		if port >= 0 {
			return candidate{Service: s, layout: i, port: s.Spec.Ports[port]}, true
		}
	}
	return candidate{}, false
}

func (c candidate) scheme() string {
	if c.port.Name == "https" || c.port.Port == 443 || c.port.AppProtocol != nil && *c.port.AppProtocol == "https" {
		return "https"
	}
	return "http"
}

// operated reports whether the Prometheus Operator created the Service for all servers of its namespace.
func (c candidate) operated() bool { return c.Name == "prometheus-operated" }

// detour is higher for the Services of a server that are less suitable to query it.
func (c candidate) detour() int {
	switch {
	case c.operated():
		return 3
	case c.Spec.Selector["statefulset.kubernetes.io/pod-name"] != "":
		return 2
	case c.Spec.ClusterIP == corev1.ClusterIPNone:
		return 1
	default:
		return 0
	}
}

// compareCandidates puts the preferred Service of each server first.
func compareCandidates(a, b candidate) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.layout, b.layout), cmp.Compare(a.detour(), b.detour()), cmp.Compare(a.Name, b.Name))
}

// repeats reports whether c leads to the same server as a preferred candidate.
func (c candidate) repeats(preferred candidate) bool {
	const release = "app.kubernetes.io/instance"
	product := layouts[c.layout].product
	switch {
	case c.Namespace != preferred.Namespace || product != layouts[preferred.layout].product:
		return false
	case c.operated():
		return true
	case product != productPrometheus && c.layout != preferred.layout:
		return product != "VictoriaMetrics" && c.Labels[release] == preferred.Labels[release]
	default:
		return narrows(c.Spec.Selector, preferred.Spec.Selector)
	}
}

// narrows reports whether selector a selects no pod that b does not.
func narrows(a, b map[string]string) bool {
	return len(b) > 0 && labels.SelectorFromValidatedSet(b).Matches(labels.Set(a))
}
