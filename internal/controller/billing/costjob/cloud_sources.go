package costjob

import (
	"context"
	"slices"
	"time"

	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/cloudimport"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/cloudcosts"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
)

// SourcesName is the name of the controller of [SetupSources].
const SourcesName = "cloud-source-controller"

const sourcesTimeout, sourcesRetry = time.Minute, 15 * time.Second

// SetupSources adds a controller that records each CloudCostCollection CostJob as a source, so that
// a close waits for one that has never run, and retires the sources of deleted ones. It compares
// all CostJobs with the database, so it needs no finalizer. Without a database it adds nothing.
func SetupSources(mgr ctrl.Manager, o reconciler.Options, m *mirror.Mirror) error {
	if m == nil {
		return nil
	}
	all := []reconcile.Request{{NamespacedName: client.ObjectKey{Name: "all"}}}
	return ctrl.NewControllerManagedBy(mgr).
		Named(SourcesName).
		WithOptions(o.ForControllerRuntime()).
		Watches(&v1alpha1.CostJob{}, handler.EnqueueRequestsFromMapFunc(func(context.Context, client.Object) []reconcile.Request { return all }),
			builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		WatchesRawSource(source.Func(func(_ context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
			queue.Add(all[0]) // The last CostJob may have been deleted while no controller ran.
			return nil
		})).
		Complete(reconcile.Func(func(ctx context.Context, _ reconcile.Request) (reconcile.Result, error) {
			ctx, cancel := context.WithTimeout(ctx, sourcesTimeout)
			defer cancel()
			pool, clusterID, err := m.Database()
			if err != nil {
				return reconcile.Result{RequeueAfter: sourcesRetry}, nil // The connection reports its own state.
			}
			if err := syncSources(ctx, mgr.GetClient(), cloudimport.Store{Pool: pool, ClusterID: clusterID}, o.Clock.Now()); err != nil {
				return reconcile.Result{}, err
			}
			return reconcile.Result{RequeueAfter: o.Poll}, nil
		}))
}

func syncSources(ctx context.Context, kube client.Reader, db cloudimport.Store, now time.Time) error {
	live, err := db.CostJobs(ctx)
	if err != nil {
		return err
	}
	var jobs v1alpha1.CostJobList
	if err := kube.List(ctx, &jobs); err != nil {
		return err
	}
	for i := range jobs.Items {
		j := &jobs.Items[i]
		if !cloudcosts.Collects(j) {
			continue
		}
		if at := slices.Index(live, cloudcosts.SourceName(j)); at >= 0 {
			live = slices.Delete(live, at, at+1)
			continue
		}
		config, _ := cloudcosts.Config(j) // A close also waits for a CostJob that is invalid.
		if err := db.Register(ctx, config, now); err != nil {
			return err
		}
	}
	for _, name := range live {
		if err := db.Retire(ctx, name, now); err != nil {
			return err
		}
	}
	return nil
}
