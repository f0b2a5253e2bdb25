package provider

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sync/errgroup"

	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/billing/web"
)

const (
	uiReadTimeout     = 10 * time.Second
	uiWriteTimeout    = web.HostedTimeout + 2*time.Second // With time to report the timeout.
	uiIdleTimeout     = 2 * time.Minute
	uiShutdownTimeout = gracePeriod - time.Second
)

var pathPrefixPattern = regexp.MustCompile(`^(/[\w-]+)*/?$`)

// uiFlags holds the flags of --mode=ui.
type uiFlags struct{ address, server, caFile, prefix, signOutURL string }

func (u *uiFlags) bind(set *flag.FlagSet) {
	set.StringVar(&u.address, "ui-bind-address", ":8080", "HTTP address of the hosted page")
	set.StringVar(&u.server, "ui-api-server", "", "HTTPS URL of the API server to which the hosted page passes tokens (default: from KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT)")
	set.StringVar(&u.caFile, "ui-ca-file", "", "file with the CA of --ui-api-server (default: the system's CAs)")
	set.StringVar(&u.prefix, "ui-path-prefix", "/", "path of the hosted page, such as /bills")
	set.StringVar(&u.signOutURL, "ui-sign-out-url", "", "path or HTTPS URL that ends the proxy's session, and gets the address to return to in the parameter rd")
}

// options validates the flags. The error lists every invalid one, without quoting URLs,
// which can have a password. It never reads a kubeconfig or a ServiceAccount's token.
func (u *uiFlags) options(getenv func(string) string, log logr.Logger) (web.HostedOptions, error) {
	o := web.HostedOptions{Prefix: strings.TrimSuffix(u.prefix, "/"), SignOutURL: u.signOutURL}
	var errs []error
	if _, _, err := splitAddress(u.address); err != nil {
		errs = append(errs, fmt.Errorf("--ui-bind-address must be an address such as :8080: %w", err))
	}
	if !pathPrefixPattern.MatchString(u.prefix) {
		errs = append(errs, fmt.Errorf("--ui-path-prefix must be a path of letters, digits, - and _, such as /bills, not %q", u.prefix))
	}
	if link, err := url.Parse(u.signOutURL); err != nil || link.User != nil || u.signOutURL != "" && link.Scheme != "https" && !strings.HasPrefix(u.signOutURL, "/") {
		errs = append(errs, errors.New("--ui-sign-out-url must be a path such as /oauth2/sign_out, or an HTTPS URL without credentials"))
	}
	server := u.server
	if host := getenv("KUBERNETES_SERVICE_HOST"); server == "" && host != "" {
		server = "https://" + net.JoinHostPort(host, cmp.Or(getenv("KUBERNETES_SERVICE_PORT"), "443"))
	}
	logError := func(r *http.Request, err error) { log.Error(err, "cannot forward a request", "path", r.URL.Path) }
	if link, err := url.Parse(server); err != nil || link.Scheme != "https" || link.Host == "" || link.User != nil || link.RawQuery != "" {
		errs = append(errs, errors.New("--ui-api-server must be an HTTPS URL without credentials or a query; outside a pod, it is required"))
	} else if o.Reports, err = api.NewForwarder(server, u.caFile, logError); err != nil {
		errs = append(errs, fmt.Errorf("cannot use --ui-ca-file: %w", err))
	}
	return o, errors.Join(errs...)
}

// runUI serves the hosted page until ctx is canceled.
func runUI(ctx context.Context, f *flags, getenv func(string) string) error {
	log := newLogger(f)
	o, err := f.ui.options(getenv, log)
	if _, _, invalid := splitAddress(f.probeAddress); invalid != nil && f.probeAddress != "0" {
		err = errors.Join(err, fmt.Errorf("--health-probe-bind-address must be an address such as :8081, or 0: %w", invalid))
	}
	if err != nil {
		return &settingError{err}
	}
	o.Now = businessClock(f.clockOffset).Now
	logClockOffset(log, f)

	// The page listens first, so that a successful probe means that it accepts connections.
	page, err := new(net.ListenConfig).Listen(ctx, "tcp", f.ui.address)
	if err != nil {
		return fmt.Errorf("cannot listen on --ui-bind-address: %w", err)
	}
	defer func() { _ = page.Close() }()
	group, ctx := errgroup.WithContext(ctx)
	if f.probeAddress != "0" {
		probes, err := new(net.ListenConfig).Listen(ctx, "tcp", f.probeAddress)
		if err != nil {
			return fmt.Errorf("cannot listen on --health-probe-bind-address: %w", err)
		}
		group.Go(func() error { return serveHTTP(ctx, probes, probeHandler()) })
	}
	log.Info("serving the page", "address", f.ui.address, "path", o.Prefix+"/")
	group.Go(func() error { return serveHTTP(ctx, page, web.NewHostedHandler(o)) })
	return group.Wait()
}

// probeHandler does not depend on the API server, so that the page can report its outage.
func probeHandler() http.Handler {
	mux := http.NewServeMux()
	for _, path := range []string{"/healthz", "/readyz"} {
		mux.HandleFunc("GET "+path, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "ok") })
	}
	return mux
}

// serveHTTP serves until ctx is canceled, and then lets the requests in progress finish.
func serveHTTP(ctx context.Context, listener net.Listener, handler http.Handler) error {
	server := &http.Server{Handler: handler, ReadHeaderTimeout: uiReadTimeout, WriteTimeout: uiWriteTimeout, IdleTimeout: uiIdleTimeout}
	failed := make(chan error, 1)
	go func() { failed <- server.Serve(listener) }()
	select {
	case err := <-failed:
		return fmt.Errorf("cannot serve on %s: %w", listener.Addr(), err)
	case <-ctx.Done():
	}
	grace, cancel := context.WithTimeout(context.WithoutCancel(ctx), uiShutdownTimeout)
	defer cancel()
	if server.Shutdown(grace) != nil {
		_ = server.Close() // Aborts the remaining responses.
	}
	return nil
}
