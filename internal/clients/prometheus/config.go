package prometheus

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"github.com/provider-finops/provider-finops/internal/clients/endpoint"
)

// The environment variables of a [Config]. The URL, the token and the headers are secrets.
const (
	URLVariable       = "PROMETHEUS_URL"
	TokenVariable     = "PROMETHEUS_BEARER_TOKEN"
	TokenFileVariable = "PROMETHEUS_BEARER_TOKEN_FILE"
	CAFileVariable    = "PROMETHEUS_CA_FILE"
	HeadersVariable   = "PROMETHEUS_HEADERS"

	SigV4RegionVariable = "PROMETHEUS_SIGV4_REGION"
)

// A Config says how to reach a server with Prometheus's query API.
type Config struct {
	endpoint.Auth

	URL string // May include a path prefix, and a user and password.

	// Headers are sent with each request: "Name: value" or "Name=value", one per line or, on
	// a single line, separated by commas.
	Headers string

	// SigV4Region, if set, is the AWS region for which requests are signed, with credentials from
	// AWS's default chain.
	SigV4Region string

	// Local means that the files are not mounted into a pod, so errors do not suggest that.
	Local bool

	// Transport, if set, sends the requests, such as through the Kubernetes API server. CAFile replaces it.
	Transport http.RoundTripper
}

// FromEnvironment reads the variables without validating them. URL is empty if Prometheus
// is not configured.
func FromEnvironment(getenv func(string) string) Config {
	get := func(name string) string { return strings.TrimSpace(strings.TrimPrefix(getenv(name), "\uFEFF")) }
	return Config{
		URL: get(URLVariable), Headers: get(HeadersVariable), SigV4Region: get(SigV4RegionVariable),
		Auth: endpoint.Auth{Token: get(TokenVariable), TokenFile: get(TokenFileVariable), CAFile: get(CAFileVariable)},
	}
}

func (c Config) names() endpoint.Names {
	n := endpoint.Names{Server: "Prometheus", URL: URLVariable, Token: TokenVariable, TokenFile: TokenFileVariable, CAFile: CAFileVariable}
	if !c.Local {
		n.FileHint = endpoint.MountHint
	}
	return n
}

// Validate checks the settings, of which URL is required. It reads no file, and its error
// contains no secret.
func (c Config) Validate() error {
	_, _, err := c.parse()
	return err
}

func (c Config) parse() (*url.URL, http.Header, error) {
	base, err := c.names().Parse(c.URL)
	if err != nil {
		if !strings.Contains(c.URL, "://") {
			err = errors.New("it has no scheme") // The parser may take a user name for the scheme, and quote it.
		}
		return nil, nil, fmt.Errorf("%s must be a URL such as http://prometheus.monitoring:9090: %w", URLVariable, err)
	}
	headers, err := parseHeaders(c.Headers)
	if err != nil {
		return nil, nil, err
	}
	hasHeader := headers.Get("Authorization") != ""
	hasLogin := base.User != nil || c.Token != "" || c.TokenFile != ""
	switch {
	case c.SigV4Region != "" && !awsRegion.MatchString(c.SigV4Region):
		return nil, nil, fmt.Errorf("%s must be an AWS region such as eu-central-1", SigV4RegionVariable)
	case c.SigV4Region != "" && (hasHeader || hasLogin):
		return nil, nil, fmt.Errorf("%s is set; remove the bearer token, the user and password, or the header Authorization", SigV4RegionVariable)
	case hasHeader && hasLogin:
		return nil, nil, fmt.Errorf("%s sets Authorization; remove it, or the bearer token or the user and password", HeadersVariable)
	}
	return base, headers, c.names().Validate(c.Auth, base)
}

var awsRegion = regexp.MustCompile(`^[a-z]+(-[a-z]+)+-[0-9]+$`)

var headerLine = regexp.MustCompile(`^([A-Za-z0-9_-]+) *[:=] *([!-~][ -~]*)$`)

func parseHeaders(text string) (http.Header, error) {
	separator := ","
	if strings.Contains(text, "\n") {
		separator = "\n"
	}
	headers := http.Header{}
	for i, entry := range strings.Split(text, separator) {
		entry = strings.TrimSpace(entry)
		if entry == "" {
			continue
		}
		m := headerLine.FindStringSubmatch(entry)
		if m == nil {
			return nil, fmt.Errorf(`entry %d of %s must be a header in ASCII such as "X-Scope-OrgID: tenant"`, i+1, HeadersVariable)
		}
		switch name := http.CanonicalHeaderKey(m[1]); name {
		case "Host", "Content-Type", "Content-Length", "Accept-Encoding", "Transfer-Encoding", "Connection":
			return nil, fmt.Errorf("%s cannot set %s; remove it", HeadersVariable, name)
		default:
			headers.Add(name, m[2])
		}
	}
	return headers, nil
}
