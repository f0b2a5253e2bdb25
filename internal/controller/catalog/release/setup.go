// Package release reconciles Releases. For each bound Target it evaluates the gate (see
// package gate), creates RenderTasks in dependency order, and reports whether the Target
// has published the result in its index.
package release

import (
	"context"
	"errors"
	"fmt"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

const name = "solar-release"

// Gate returns the gate that the Release and Target controllers evaluate.
func Gate(mgr ctrl.Manager, o options.Options) *rollout.Gate {
	return &rollout.Gate{Reader: mgr.GetClient(), Registries: o.Registries, Preflight: o.Preflight, Strict: o.RegistryBindingStrict}
}

// Setup adds the Release controller to the manager.
func Setup(mgr ctrl.Manager, o options.Options) error {
	r := &Reconciler{
		client: mgr.GetClient(), gate: Gate(mgr, o), options: o,
		previews: rollout.NewPreviewer(rollout.Renderer{Reader: mgr.GetClient(), Registries: o.Registries, Charts: o.Charts, RequireSignedLabels: o.RequireSignedLabels}),
		statuses: reconciler.NewStatusWriter(mgr.GetClient()), events: reconciler.Recorder(mgr, name),
		timer: clock.RealClock{}, creating: cache.NewExpiring(), memos: map[catalog.Ref]*memo{},
		subscriptions: &subscriptions{mgr: mgr, options: o},
	}
	if err := mgr.GetFieldIndexer().IndexField(context.Background(), &v1alpha1.Target{}, indexDeployed, deployedReleases); err != nil {
		return fmt.Errorf("cannot index Targets by Release: %w", err)
	}
	err := metrics.Registry.Register(collector{mgr.GetClient()})
	var registered prometheus.AlreadyRegisteredError // Managers in one process share the registry.
	if err != nil && !errors.As(err, &registered) {
		return fmt.Errorf("cannot register the metrics of Releases: %w", err)
	}

	specChanged := builder.WithPredicates(predicate.GenerationChangedPredicate{})
	return ctrl.NewControllerManagedBy(mgr).Named(name).WithOptions(o.ForControllerRuntime()).
		For(&v1alpha1.Release{}).
		Watches(&v1alpha1.ReleaseBinding{}, r.watch()).
		Watches(&v1alpha1.Profile{}, r.watch()).
		Watches(&v1alpha1.Target{}, r.watch()).
		Watches(&v1alpha1.TargetReport{}, r.watch()).
		Watches(&v1alpha1.RenderTask{}, r.watch()).
		Watches(&v1alpha1.ComponentVersion{}, r.watch(), builder.WithPredicates(predicate.Funcs{UpdateFunc: versionChanged})).
		Watches(&v1alpha1.Registry{}, r.watch(), specChanged).
		Watches(&v1alpha1.RegistryBinding{}, r.watch(), specChanged).
		Watches(&v1alpha1.ReferenceGrant{}, r.watch(), specChanged).
		WatchesRawSource(r.subscriptions).
		Complete(r)
}
