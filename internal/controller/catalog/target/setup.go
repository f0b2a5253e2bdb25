// Package target reconciles Targets, whose external resource is the index. It plans the
// nodes that the bound Releases need, and publishes them once they are rendered. See
// docs/design/catalog.md#release-planning.
package target

import (
	"context"
	"sync"
	"time"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/release"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/catalog/plan"
)

const name = "target"

// A controller holds what all reconciles share.
type controller struct {
	options.Options

	cached   client.Client
	live     client.Reader
	statuses *reconciler.StatusWriter
	recorder xpevent.Recorder
	gate     *rollout.Gate
	requeue  reconciler.RequeueHints
	memos    sync.Map // Target UID → *memo.
}

// A memo is kept between the reconciles of a Target. Losing it is safe.
type memo struct {
	// header is the plan.json, without the plan, of the index with this digest.
	digest string
	header plan.Record

	unusedSince map[types.UID]time.Time // By RenderTask.
}

// Setup adds the Target and ReleaseBinding controllers to mgr.
func Setup(mgr ctrl.Manager, o options.Options) error {
	c := &controller{
		Options: o, cached: mgr.GetClient(), live: mgr.GetAPIReader(), gate: release.Gate(mgr, o),
		statuses: reconciler.NewStatusWriter(mgr.GetClient()), recorder: reconciler.Recorder(mgr, name),
	}
	kind := reconciler.Kind{Name: name, GVK: v1alpha1.GroupVersion.WithKind("Target"), Finalizer: v1alpha1.FinalizerTarget, Requeue: &c.requeue}
	r := reconciler.NewReconciler(mgr, o.Options, kind, c.statuses, c, managed.WithManagementPolicies())
	if err := c.watch(ctrl.NewControllerManagedBy(mgr).Named(name).WithOptions(o.ForControllerRuntime())).Complete(r); err != nil {
		return err
	}
	return setupBindings(mgr, o)
}

// Connect returns the client for one reconcile.
func (c *controller) Connect(_ context.Context, t *v1alpha1.Target) (managed.TypedExternalClient[*v1alpha1.Target], error) {
	stored, _ := c.memos.LoadOrStore(t.UID, &memo{})
	m, _ := stored.(*memo)
	return &external{controller: c, memo: m, now: c.Clock.Now()}, nil
}
