package catalog

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/discovery"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
)

const (
	discoveryInterval  = time.Second
	apiServiceInterval = time.Minute
	requestTimeout     = 30 * time.Second
)

// kinds must all be served before any controller starts. With a consumer kind
// missing, the reference counter would release versions that are in use.
var kinds = []string{
	"Component", "ComponentVersion", "Profile", "ReferenceGrant", "Registry", "RegistryBinding",
	"Release", "ReleaseBinding", "RenderTask", "Target", "TargetReport",
}

// SetupWhenServed calls [Setup] once all catalog kinds are served, which may be long
// after the manager starts: Crossplane creates a CRD only when a policy activates it.
//
// If an aggregated API server owns the catalog's API group, it returns an error,
// or stops the manager when that happens later.
func SetupWhenServed(ctx context.Context, mgr ctrl.Manager, o options.Options) error {
	s := &startup{mgr: mgr, options: o}
	return s.register(ctx)
}

// startup is the runnable behind SetupWhenServed. It polls API discovery, which,
// unlike a watch on CRDs, needs no permission.
type startup struct {
	mgr     ctrl.Manager
	options options.Options

	discovery *discovery.DiscoveryClient
	missing   []string // Kinds or fields that were not served at the last check.
}

func (s *startup) register(ctx context.Context) (err error) {
	if s.discovery, err = discovery.NewDiscoveryClientForConfigAndClient(s.mgr.GetConfig(), s.mgr.GetHTTPClient()); err != nil {
		return fmt.Errorf("cannot create a discovery client: %w", err)
	}
	// This precedes leader election, so that not even a Lease is written.
	if err := s.check(ctx); err != nil {
		return err
	}
	if len(s.missing) == 0 {
		if err := Setup(s.mgr, s.options); err != nil {
			return err
		}
	}

	return s.mgr.Add(s)
}

// NeedLeaderElection returns false, because standby replicas also run the setup.
func (s *startup) NeedLeaderElection() bool { return false }

// Start implements manager.Runnable.
func (s *startup) Start(ctx context.Context) error {
	err := s.run(ctx)
	if ctx.Err() != nil {
		return nil //nolint:nilerr // A shutdown is no failure.
	}
	return err
}

func (s *startup) run(ctx context.Context) error {
	if len(s.missing) > 0 {
		err := wait.PollUntilContextCancel(ctx, discoveryInterval, false, func(ctx context.Context) (bool, error) {
			err := s.check(ctx)
			return err == nil && len(s.missing) == 0, s.onlyFatal(err)
		})
		if err != nil {
			return err
		}
		s.options.Logger.Info("all catalog kinds are served, starting the controllers")
		if err := Setup(s.mgr, s.options); err != nil {
			return err
		}
	}

	return wait.PollUntilContextCancel(ctx, min(apiServiceInterval, s.options.Poll), false, func(ctx context.Context) (bool, error) {
		return false, s.onlyFatal(checkAPIService(ctx, s.discovery.RESTClient()))
	})
}

// onlyFatal logs and drops the errors that a later check may not repeat.
func (s *startup) onlyFatal(err error) error {
	if err == nil || errors.Is(err, errForeignAPI) {
		return err
	}
	s.options.Logger.Info("cannot check the catalog's API group, retrying", "error", err.Error())

	return nil
}

// check updates s.missing. It reads the APIService last, because the kinds that
// discovery listed may be those of another server.
func (s *startup) check(ctx context.Context) error {
	missing, discoveryErr := s.unserved(ctx)
	if discoveryErr == nil && len(missing) == 0 {
		missing, discoveryErr = missingFields(ctx, s.discovery.RESTClient())
	}
	if err := checkAPIService(ctx, s.discovery.RESTClient()); err != nil {
		return err
	}
	if discoveryErr != nil {
		return discoveryErr
	}
	if len(missing) > 0 && !slices.Equal(missing, s.missing) {
		s.options.Logger.Info("the controllers wait until all catalog kinds are served: apply or activate their CRDs of this release", "missing", missing)
	}
	s.missing = missing

	return nil
}

func (s *startup) unserved(ctx context.Context) ([]string, error) {
	var list metav1.APIResourceList
	err := s.discovery.RESTClient().Get().AbsPath("apis", v1alpha1.GroupVersion.String()).Timeout(requestTimeout).Do(ctx).Into(&list)
	if err != nil && !kerrors.IsNotFound(err) {
		return nil, fmt.Errorf("cannot list the kinds of %s: %w", v1alpha1.GroupVersion, err)
	}

	return slices.DeleteFunc(slices.Clone(kinds), func(kind string) bool {
		return slices.ContainsFunc(list.APIResources, func(r metav1.APIResource) bool { return r.Kind == kind })
	}), nil
}
