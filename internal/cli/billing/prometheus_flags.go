package billing

import (
	"cmp"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// prometheusFlags select and authenticate to a Prometheus.
type prometheusFlags struct {
	prometheus prometheus.Config
	headers    []string
	timeout    time.Duration
}

func (f *prometheusFlags) add(flags *pflag.FlagSet) {
	flags.StringVar(&f.prometheus.URL, "prometheus-url", "", "The `URL` of Prometheus")
	flags.StringVar(&f.prometheus.TokenFile, "prometheus-token-file", "", "A `FILE` with a bearer token")
	flags.StringVar(&f.prometheus.CAFile, "prometheus-ca-file", "", "A `FILE` with the PEM certificates to trust")
	flags.StringVar(&f.prometheus.SigV4Region, "prometheus-sigv4-region", "", "The AWS `REGION` for which to sign requests, with AWS's default credentials")
	flags.StringArrayVar(&f.headers, "prometheus-header", nil, "A `HEADER` to send, as 'Name: value'; can be repeated")
	flags.DurationVar(&f.timeout, "prometheus-timeout", prometheus.DefaultTimeout, "The time limit for one query")
}

// validate checks the flags that apply with or without a URL.
func (f *prometheusFlags) validate() error {
	if f.timeout <= 0 {
		return bill.Invalidf("invalid --prometheus-timeout %s: use a duration such as 90s", f.timeout)
	}
	return nil
}

// config combines the flags with the environment.
func (f *prometheusFlags) config(getenv func(string) string) prometheus.Config {
	c := prometheus.FromEnvironment(getenv)
	c.URL = cmp.Or(f.prometheus.URL, c.URL)
	c.CAFile = cmp.Or(f.prometheus.CAFile, c.CAFile)
	c.SigV4Region = cmp.Or(f.prometheus.SigV4Region, c.SigV4Region)
	c.Local = true
	if f.prometheus.TokenFile != "" {
		c.Token = ""
		c.TokenFile = f.prometheus.TokenFile
	}
	if len(f.headers) > 0 {
		c.Headers = strings.Join(f.headers, "\n") + "\n"
	}
	return c
}

// client returns a client for the result of config. Its errors are usage errors.
func (f *prometheusFlags) client(getenv func(string) string) (*prometheus.Client, error) {
	if err := f.validate(); err != nil {
		return nil, err
	}
	c := f.config(getenv)
	if c.URL == "" {
		return nil, bill.Invalidf("pass --prometheus-url or set PROMETHEUS_URL, for example to http://localhost:9090 after kubectl port-forward")
	}
	client, err := prometheus.New(c)
	if err != nil {
		return nil, bill.Invalidf("invalid Prometheus flags or variables: %w", err)
	}
	return client, nil
}
