package billing

import (
	"context"
	"strings"
	"time"

	xpcontroller "github.com/crossplane/crossplane-runtime/v2/pkg/controller"
	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/gate"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/customresourcesgate"
	authorizationv1 "k8s.io/api/authorization/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
)

const (
	// Polling for the RBAC permission to watch CRDs.
	rbacTimeout      = 30 * time.Second
	rbacPollInterval = time.Second

	// Polling for an established CRD to appear in API discovery.
	discoveryTimeout      = time.Minute
	discoveryPollInterval = 100 * time.Millisecond
)

// SetupAsServed adds each controller to the manager as soon as the kinds it needs
// are served. With safe-start, Crossplane creates a package's CRDs only when a
// policy activates them.
//
// It calls afterSetup once the Offering and Subscription controllers are set up,
// which may be long after the manager starts.
func SetupAsServed(ctx context.Context, mgr ctrl.Manager, o reconciler.Options, s Settings, afterSetup func() error) error {
	var waiting []controllerGroup
	missing := map[schema.GroupVersionKind]bool{}
	for _, p := range controllerGroups(mgr, o, s, afterSetup) {
		if p.optional {
			if err := setupOptional(ctx, mgr, o.Logger, p); err != nil {
				return err
			}
			continue
		}
		absent, err := unserved(mgr.GetRESTMapper(), p.kinds)
		if err != nil {
			return err
		}
		if len(absent) > 0 {
			waiting = append(waiting, p)
			for _, kind := range absent {
				missing[kind] = true
			}
			continue
		}
		if err := p.setup(); err != nil {
			return err
		}
	}
	if len(waiting) == 0 {
		return nil // No need to watch CRDs.
	}
	for kind := range missing {
		o.Logger.Info("a kind is not served yet: its controllers wait for the CRD", "kind", kind.Kind)
	}

	return setupLater(ctx, mgr, o, waiting)
}

// unserved returns the kinds that the API server does not serve.
func unserved(mapper meta.RESTMapper, kinds []schema.GroupVersionKind) ([]schema.GroupVersionKind, error) {
	var absent []schema.GroupVersionKind
	for _, kind := range kinds {
		_, err := mapper.RESTMapping(kind.GroupKind(), kind.Version)
		switch {
		case meta.IsNoMatchError(err):
			absent = append(absent, kind)
		case err != nil:
			return nil, errors.Wrapf(err, "cannot check whether %s is served", kind.Kind)
		}
	}

	return absent, nil
}

// setupLater sets up each group once all its CRDs are established.
func setupLater(ctx context.Context, mgr ctrl.Manager, o reconciler.Options, waiting []controllerGroup) error {
	if err := waitForCRDAccess(ctx, mgr); err != nil {
		return err
	}
	failures := &setupErrors{errs: make(chan error, len(waiting))}
	if err := mgr.Add(failures); err != nil {
		return errors.Wrap(err, "cannot add the handler for deferred setup errors")
	}
	crdGate := new(gate.Gate[schema.GroupVersionKind])
	for _, p := range waiting {
		crdGate.Register(func() {
			if err := waitForDiscovery(ctx, mgr.GetRESTMapper(), p.kinds); err != nil {
				failures.errs <- err
				return
			}
			o.Logger.Info("CRDs established, starting controllers", "kinds", kindNames(p.kinds))
			if err := p.setup(); err != nil {
				failures.errs <- err
			}
		}, p.kinds...)
	}

	return errors.Wrap(customresourcesgate.Setup(unelectedManager{mgr}, xpcontroller.Options{
		Logger: o.Logger, Gate: &servedGate{Gate: crdGate, mapper: mgr.GetRESTMapper()},
	}), "cannot watch CRDs")
}

// waitForDiscovery waits until API discovery lists the kinds. Discovery lags
// behind a CRD's Established condition, and controller setup fails in between.
func waitForDiscovery(ctx context.Context, mapper meta.RESTMapper, kinds []schema.GroupVersionKind) error {
	var absent []schema.GroupVersionKind
	var failed error
	err := wait.PollUntilContextTimeout(ctx, discoveryPollInterval, discoveryTimeout, true, func(context.Context) (bool, error) {
		absent, failed = unserved(mapper, kinds)
		return failed == nil && len(absent) == 0, nil // Retry on errors.
	})
	switch {
	case err == nil:
		return nil
	case failed != nil:
		return failed
	}

	return errors.Wrapf(err, "API discovery does not list %s although the CRDs are established", strings.Join(kindNames(absent), ", "))
}

// servedGate treats a terminating CRD as ready while it is still served. Its
// deletion cannot finish until the controllers finalize the remaining objects.
type servedGate struct {
	xpcontroller.Gate

	mapper meta.RESTMapper
}

// Set implements controller.Gate.
func (g *servedGate) Set(kind schema.GroupVersionKind, ready bool) bool {
	if !ready && kind.Group == v1alpha1.GroupVersion.Group {
		absent, err := unserved(g.mapper, []schema.GroupVersionKind{kind})
		ready = err == nil && len(absent) == 0
	}

	return g.Gate.Set(kind, ready)
}

func kindNames(kinds []schema.GroupVersionKind) []string {
	names := make([]string, 0, len(kinds))
	for _, kind := range kinds {
		names = append(names, kind.Kind)
	}
	return names
}

// waitForCRDAccess waits for permission to watch CRDs, because a forbidden watch
// would block forever. Crossplane grants it to safe-start providers shortly after
// starting them. The plain manifests do not grant it.
func waitForCRDAccess(ctx context.Context, mgr ctrl.Manager) error {
	denied := ""
	err := wait.PollUntilContextTimeout(ctx, rbacPollInterval, rbacTimeout, true, func(ctx context.Context) (done bool, err error) {
		denied, err = deniedVerb(ctx, mgr.GetClient())
		return denied == "", err
	})
	if wait.Interrupted(err) && denied != "" {
		return errors.Errorf("not every kind of %s is served, and the controller may not %s customresourcedefinitions to wait for them: apply the CRDs first",
			v1alpha1.GroupVersion.Group, denied)
	}

	return errors.Wrap(err, "cannot check the permission to watch CRDs")
}

// deniedVerb returns the first verb that a CRD watch needs and RBAC denies, or an
// empty string.
func deniedVerb(ctx context.Context, c client.Client) (string, error) {
	for _, verb := range []string{"get", "list", "watch"} {
		review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{
			ResourceAttributes: &authorizationv1.ResourceAttributes{Group: apiextensionsv1.GroupName, Resource: "customresourcedefinitions", Verb: verb},
		}}
		if err := c.Create(ctx, review); err != nil {
			return "", err
		}
		if !review.Status.Allowed {
			return verb, nil
		}
	}

	return "", nil
}

// TrimCRD is a cache transform that keeps only the CRD fields that the gate
// reads. The schemas would otherwise dominate the cache's memory.
func TrimCRD(obj any) (any, error) {
	crd, ok := obj.(*apiextensionsv1.CustomResourceDefinition)
	if !ok {
		return obj, nil
	}
	kept := &apiextensionsv1.CustomResourceDefinition{
		ObjectMeta: metav1.ObjectMeta{
			Name: crd.Name, UID: crd.UID, ResourceVersion: crd.ResourceVersion, DeletionTimestamp: crd.DeletionTimestamp,
		},
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: crd.Spec.Group,
			Names: apiextensionsv1.CustomResourceDefinitionNames{Kind: crd.Spec.Names.Kind},
		},
		Status: apiextensionsv1.CustomResourceDefinitionStatus{Conditions: crd.Status.Conditions},
	}
	for _, v := range crd.Spec.Versions {
		kept.Spec.Versions = append(kept.Spec.Versions, apiextensionsv1.CustomResourceDefinitionVersion{Name: v.Name, Served: v.Served})
	}

	return kept, nil
}

// setupErrors stops the manager if a deferred setup fails. Otherwise the process
// would appear healthy with controllers missing.
type setupErrors struct{ errs chan error }

var _ manager.LeaderElectionRunnable = &setupErrors{}

// Start returns the first setup error, or nil when ctx is done.
func (f *setupErrors) Start(ctx context.Context) error {
	select {
	case err := <-f.errs:
		return err
	case <-ctx.Done():
		return nil
	}
}

// NeedLeaderElection returns false, because standby replicas also run the setup.
func (f *setupErrors) NeedLeaderElection() bool { return false }

// unelectedManager runs its controllers without leader election. Standby replicas
// serve webhooks, so they need their caches set up too.
type unelectedManager struct{ ctrl.Manager }

// GetControllerOptions implements manager.Manager.
func (m unelectedManager) GetControllerOptions() config.Controller {
	o := m.Manager.GetControllerOptions()
	no := false
	o.NeedLeaderElection = &no

	return o
}
