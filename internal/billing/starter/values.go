package starter

import (
	"fmt"
	"net"
	"net/url"
	"strings"

	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
)

const valuesFormat = `# Chart values for the manifests beside this file, which have the meters, prices and Subscriptions.
opencost:
  enabled: false
prometheus:
%spostgresql:
  # Has no backups.
  enabled: true
billingAPI:
  enabled: true
`

// Values returns the chart values that bill from the Prometheus at a URL. access is how the preview
// reached it, or zero for a [Server]; its URL is ignored. Credentials and headers are never
// included: comments name the values that supply them.
func Values(prometheusURL string, access prometheus.Config) []byte {
	var lines strings.Builder
	add := func(needed bool, format string, args ...any) {
		if needed {
			fmt.Fprintf(&lines, "  "+format+"\n", args...)
		}
	}
	u, err := url.Parse(prometheusURL)
	if err != nil || u.Host == "" || strings.Contains(u.Path+u.RawQuery+u.Fragment, "@") { // Part of a password may be anywhere.
		u = &url.URL{}
	}
	address := (&url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path, RawPath: u.RawPath}).String()
	if isLocal(u.Hostname()) {
		address = ""
	}
	add(address == "", "# Required: the URL inside the cluster, such as http://prometheus-operated.monitoring:9090.")
	add(true, "url: %q", address)
	add(access.SigV4Region != "", "# Also give both ServiceAccounts an AWS role in serviceAccountAnnotations.\n  sigv4Region: %q", access.SigV4Region)
	add(u.User != nil, "# Required: a Secret with the URL and its password under the key PROMETHEUS_URL.\n  # existingSecret: NAME")
	add(access.Token != "" || access.TokenFile != "", "# Required: a Secret with the key token, or useServiceAccountToken: true.\n  # tokenSecret: NAME")
	add(access.CAFile != "", "# Required: a Secret with the key ca.crt.\n  # caSecret: NAME")
	add(access.Headers != "", "# Required: a Secret with one header per line under the key headers.\n  # headersSecret: NAME")
	return fmt.Appendf(nil, valuesFormat, lines.String())
}

// isLocal reports whether a host is the user's machine, as with kubectl port-forward.
func isLocal(host string) bool {
	ip := net.ParseIP(host)
	return strings.EqualFold(host, "localhost") || ip.IsLoopback() || ip.IsUnspecified()
}
