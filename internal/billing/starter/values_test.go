package starter

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/clients/endpoint"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
)

func TestValues(t *testing.T) {
	type values = map[string]any
	cases := map[string]struct {
		url     string
		access  prometheus.Config
		want    values
		comment string
	}{
		"Service":     {url: "http://p.monitoring.svc:9090/prometheus", want: values{"url": "http://p.monitoring.svc:9090/prometheus"}},
		"PortForward": {url: "http://localhost:9090", want: values{"url": ""}, comment: "the URL inside the cluster"},
		"Loopback":    {url: "http://[::1]:9090", want: values{"url": ""}, comment: "the URL inside the cluster"},
		"Password":    {url: "https://me:hunter2@p.example", want: values{"url": "https://p.example"}, comment: "existingSecret"},
		"BadPassword": {url: "https://hunter2:1/x@p.example", want: values{"url": ""}, comment: "the URL inside the cluster"},
		"Token":       {url: "https://p.example", access: prometheus.Config{Auth: endpoint.Auth{Token: "hunter2"}}, want: values{"url": "https://p.example"}, comment: "tokenSecret"},
		"Headers":     {url: "https://p.example", access: prometheus.Config{Headers: "Key: hunter2"}, want: values{"url": "https://p.example"}, comment: "headersSecret"},
		"AWS": {
			url: "https://p.example", access: prometheus.Config{SigV4Region: "eu-west-1"},
			want: values{"url": "https://p.example", "sigv4Region": "eu-west-1"}, comment: "AWS role",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			text := Values(tc.url, tc.access)
			var got values
			must(t, yaml.UnmarshalStrict(text, &got))
			want := values{
				"opencost": values{"enabled": false}, "postgresql": values{"enabled": true}, "billingAPI": values{"enabled": true},
				"prometheus": tc.want,
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
			if strings.Contains(string(text), "hunter2") || !strings.Contains(string(text), tc.comment) {
				t.Errorf("want no secret and a comment with %q:\n%s", tc.comment, text)
			}
		})
	}
}
