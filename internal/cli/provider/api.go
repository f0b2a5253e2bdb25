package provider

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"path/filepath"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/certwatcher"

	"github.com/provider-finops/provider-finops/internal/billing/api/apiserver"
	"github.com/provider-finops/provider-finops/internal/billing/audit"
)

// maxAPIQueries is far above PostgreSQL's default of 100 connections.
const maxAPIQueries = 1000

// apiFlags holds the flags of --mode=api.
type apiFlags struct {
	address, certPath string
	maxQueries        int
}

func (a *apiFlags) bind(set *flag.FlagSet) {
	set.StringVar(&a.address, "api-bind-address", ":9444", "HTTPS address of the billing API, and of its /healthz and /readyz")
	set.StringVar(&a.certPath, "api-cert-path", "", "directory with the billing API's tls.crt and tls.key; required with --mode=api")
	set.IntVar(&a.maxQueries, "api-max-queries", 4, "maximum concurrent reports of the billing API, from 1 to 1000; one user or namespace gets half")
}

// options validates the flags and variables. The error lists every invalid one.
func (a *apiFlags) options(getenv func(string) string) (o apiserver.Options, err error) {
	var errs []error
	if o.Database, err = audit.FromEnvironment(getenv); err != nil {
		errs = append(errs, err)
	} else {
		errs = append(errs, o.Database.Database.Validate())
	}
	if _, _, err := splitAddress(a.address); err != nil {
		errs = append(errs, fmt.Errorf("--api-bind-address must be an address such as :9444: %w", err))
	}
	if a.maxQueries < 1 || a.maxQueries > maxAPIQueries {
		errs = append(errs, fmt.Errorf("--api-max-queries must be from 1 to %d, not %d", maxAPIQueries, a.maxQueries))
	} else {
		o.MaxQueries = int32(a.maxQueries)
	}
	if a.certPath == "" {
		errs = append(errs, errors.New("--api-cert-path must be set to a directory with tls.crt and tls.key"))
	} else if o.Certificates, err = certwatcher.New(filepath.Join(a.certPath, "tls.crt"), filepath.Join(a.certPath, "tls.key")); err != nil {
		errs = append(errs, fmt.Errorf("cannot load the certificate in --api-cert-path: %w", err))
	}
	return o, errors.Join(errs...)
}

// runAPI serves the billing API until ctx is canceled.
func runAPI(ctx context.Context, f *flags, getenv func(string) string) error {
	o, err := f.api.options(getenv)
	if err != nil {
		return &settingError{err}
	}
	o.Log = newLogger(f)
	o.Now = businessClock(f.clockOffset).Now
	ctrl.SetLogger(o.Log)
	logClockOffset(o.Log, f)
	if o.Cluster, err = newRESTConfig(f.maxReconcileRate); err != nil {
		return err
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", f.api.address)
	if err != nil {
		return fmt.Errorf("cannot listen on --api-bind-address: %w", err)
	}
	defer func() { _ = listener.Close() }()
	o.Log.Info("serving the billing API", "address", f.api.address)
	return apiserver.Serve(ctx, listener, o)
}
