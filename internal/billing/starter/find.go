package starter

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/clients/endpoint"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
)

const (
	listTimeout    = 30 * time.Second
	confirmTimeout = 5 * time.Second
	confirmAtOnce  = 16

	passURL = "pass --prometheus-url, for example http://localhost:9090 after kubectl port-forward"
)

var errOpenShift = errors.New("OpenShift's monitoring needs a token, which the API server's proxy does not pass on; " +
	"pass --prometheus-url https://HOST with the host from 'oc get route thanos-querier -n openshift-monitoring', " +
	"and set PROMETHEUS_BEARER_TOKEN to the output of 'oc whoami -t'. The user needs the ClusterRole cluster-monitoring-view")

// A Server is a Service that answers Prometheus queries.
type Server struct {
	Namespace, Service string
	Port               int32
	Product            string // Prometheus, Thanos, VictoriaMetrics or Mimir.
	URL                string // Inside the cluster.

	client *prometheus.Client
}

// Source returns a client that queries the server through the API server's service proxy.
func (s Server) Source() measure.Source { return s.client }

// String returns namespace/service:port.
func (s Server) String() string { return fmt.Sprintf("%s/%s:%d", s.Namespace, s.Service, s.Port) }

// Find returns the servers that answer a query through the API server's service proxy, by
// namespace, each once. If there is none, the error says why and which flag to use instead.
func Find(ctx context.Context, config *rest.Config) ([]Server, error) {
	p, err := newProxy(config)
	if err != nil {
		return nil, fmt.Errorf("cannot use the kubeconfig: %w", err)
	}
	candidates, err := p.list(ctx)
	if apierrors.IsForbidden(err) {
		return nil, fmt.Errorf("cannot look for Prometheus without the permission to list services in all namespaces; ask for it, or %s", passURL)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot list the Services to find Prometheus: %w; check the kubeconfig, or %s", err, passURL)
	}

	servers := make([]Server, len(candidates))
	failures := make([]error, len(candidates))
	var group errgroup.Group
	group.SetLimit(confirmAtOnce)
	for i, c := range candidates {
		group.Go(func() error {
			servers[i], failures[i] = p.confirm(ctx, c)
			return nil
		})
	}
	_ = group.Wait() // No function returns an error.
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}

	var found []Server
	var confirmed []candidate
	for i, c := range candidates {
		if failures[i] == nil && !slices.ContainsFunc(confirmed, c.repeats) {
			confirmed = append(confirmed, c)
			found = append(found, servers[i])
		}
	}
	if len(found) == 0 {
		return nil, noServer(candidates, failures)
	}
	return found, nil
}

func noServer(candidates []candidate, failures []error) error {
	const shown = 5
	if slices.Contains(failures, errOpenShift) {
		return errOpenShift
	}
	if len(candidates) == 0 {
		return errors.New("the cluster has no Service of Prometheus, Thanos Query, VictoriaMetrics or Mimir with the usual labels or names; " + passURL)
	}
	var reasons []string
	for i, c := range candidates[:min(len(candidates), shown)] {
		reasons = append(reasons, fmt.Sprintf("\n  %s/%s:%d: %v", c.Namespace, c.Name, c.port.Port, failures[i]))
	}
	return fmt.Errorf("no Prometheus answers through the API server; %s%s", passURL, strings.Join(reasons, ""))
}

// A proxy reaches Services through the API server.
type proxy struct {
	base   *url.URL
	client *http.Client
	core   *corev1client.CoreV1Client
}

func newProxy(config *rest.Config) (*proxy, error) {
	base, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return nil, err
	}
	transport, err := rest.TransportFor(config)
	if err != nil {
		return nil, err
	}
	// The transport would add the user's credentials to the target of a redirect.
	client := &http.Client{Transport: transport, CheckRedirect: endpoint.NoRedirect}
	core, err := corev1client.NewForConfigAndClient(config, client)
	return &proxy{base: base, client: client, core: core}, err
}

func (p *proxy) list(ctx context.Context) ([]candidate, error) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	var candidates []candidate
	options := metav1.ListOptions{Limit: 500}
	for {
		page, err := p.core.Services(metav1.NamespaceAll).List(ctx, options)
		if err != nil {
			return nil, err
		}
		for _, service := range page.Items {
			if c, ok := recognize(&service); ok {
				candidates = append(candidates, c)
			}
		}
		if page.Continue == "" {
			slices.SortFunc(candidates, compareCandidates)
			return candidates, nil
		}
		options.Continue = page.Continue
	}
}

var errNoQueryAPI = errors.New("it has no query API at the usual path")

// confirm sends a candidate one query, and another only if it has a second possible path.
func (p *proxy) confirm(ctx context.Context, c candidate) (Server, error) {
	if c.Namespace == "openshift-monitoring" || c.Namespace == "openshift-user-workload-monitoring" {
		return Server{}, errOpenShift
	}
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	l := layouts[c.layout]
	for _, path := range l.paths {
		base := p.base.JoinPath("api/v1/namespaces", c.Namespace, "services", fmt.Sprintf("%s:%s:%d", c.scheme(), c.Name, c.port.Port), "proxy", path).String()
		err := p.query(ctx, base)
		if errors.Is(err, errNoQueryAPI) {
			continue
		}
		if err != nil {
			return Server{}, err
		}
		client, err := prometheus.New(prometheus.Config{URL: base, Local: true, Transport: p.client.Transport})
		return Server{
			Namespace: c.Namespace, Service: c.Name, Port: c.port.Port, Product: l.product, client: client,
			URL: fmt.Sprintf("%s://%s.%s.svc:%d%s", c.scheme(), c.Name, c.Namespace, c.port.Port, path),
		}, err
	}
	return Server{}, errNoQueryAPI
}

// query does not use the Prometheus client, because it must tell the API server's refusal from the Service's.
func (p *proxy) query(ctx context.Context, base string) error {
	const maxBytes = 64 << 10
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, base+"/api/v1/query?query=vector%281%29", http.NoBody)
	if err != nil {
		return endpoint.WithoutURL(err)
	}
	response, err := p.client.Do(request)
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("no answer within %s; a firewall or a NetworkPolicy may block the API server", confirmTimeout)
	}
	if err != nil {
		return endpoint.WithoutURL(err)
	}
	defer response.Body.Close() //nolint:errcheck // A close error does not affect the data read.
	var body struct {
		Kind    string `json:"kind"`
		Status  string `json:"status"`
		Message string `json:"message"`
	}
	_ = json.NewDecoder(io.LimitReader(response.Body, maxBytes)).Decode(&body) // The status decides about other bodies.

	switch status := response.StatusCode; {
	case status == http.StatusOK && body.Status == "success":
		return nil
	case status == http.StatusForbidden && body.Kind == "Status":
		return errors.New("you need the permission to get services/proxy in its namespace")
	case status == http.StatusUnauthorized || status == http.StatusForbidden:
		return errors.New("it needs credentials or a tenant; also pass --prometheus-token-file, or --prometheus-header 'X-Scope-OrgID: TENANT'")
	case status == http.StatusNotFound && body.Kind == "Status":
		return errors.New("it has no endpoints")
	case body.Kind == "Status":
		return fmt.Errorf("the API server says %.200q", body.Message)
	case status >= http.StatusInternalServerError:
		return fmt.Errorf("status %d", status)
	default:
		return errNoQueryAPI
	}
}
