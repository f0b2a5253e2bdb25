// Package meters reads CustomMeters for controllers that must also run without them,
// because the CRD or its RBAC rules may be installed later, or never.
package meters

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// ErrUnavailable is returned until [Gate.Open] is called.
var ErrUnavailable = errors.New("cannot read CustomMeters: apply or activate their CRD, and apply the controller's RBAC rules")

// A Gate holds back reads and watches of CustomMeters. An informer for a kind that it
// cannot list would block its readers and then stop the manager. A nil Gate is open.
type Gate struct {
	opened chan struct{}
	once   sync.Once
}

// NewGate returns a closed Gate.
func NewGate() *Gate { return &Gate{opened: make(chan struct{})} }

// Open is called once CustomMeters can be listed.
func (g *Gate) Open() {
	if g != nil {
		g.once.Do(func() { close(g.opened) })
	}
}

// Catalog is like the function [Catalog], but fails while the Gate is closed.
func (g *Gate) Catalog(ctx context.Context, reader client.Reader) (meter.Catalog, map[meter.Name]bool, error) {
	if g != nil {
		select {
		case <-g.opened:
		default:
			return nil, nil, ErrUnavailable
		}
	}
	return Catalog(ctx, reader)
}

// Watch returns a source of spec changes that starts when the Gate opens. At that
// time it also calls enqueue with a nameless meter, which stands for any.
func (g *Gate) Watch(c cache.Cache, enqueue handler.MapFunc) source.Source {
	changes := source.Kind[client.Object](c, &v1alpha1.CustomMeter{}, handler.EnqueueRequestsFromMapFunc(enqueue), predicate.GenerationChangedPredicate{})
	if g == nil {
		return changes
	}
	return source.Func(func(ctx context.Context, q workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		go func() {
			select {
			case <-g.opened:
				// Start fails only for missing arguments. WaitForSync receives its result.
				_ = changes.Start(ctx, q)
				_ = changes.WaitForSync(ctx)
				for _, request := range enqueue(ctx, &v1alpha1.CustomMeter{}) {
					q.Add(request)
				}
			case <-ctx.Done():
			}
		}()
		return nil
	})
}

// Catalog returns all CustomMeters, and the names of those that are being deleted.
func Catalog(ctx context.Context, reader client.Reader) (catalog meter.Catalog, deleting map[meter.Name]bool, err error) {
	list := &v1alpha1.CustomMeterList{}
	if err := reader.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, nil, fmt.Errorf("cannot list CustomMeters: %w", err)
	}
	catalog = meter.Catalog{}
	deleting = map[meter.Name]bool{}
	for i := range list.Items {
		m := &list.Items[i]
		described := meter.Custom{Name: meter.Name(m.Name), Title: m.Spec.DisplayName, Unit: m.Spec.Unit, Kind: meter.Declared}
		if p := m.Spec.Prometheus; p != nil {
			described.Kind = meter.Kind(p.Type)
		}
		catalog[described.Name] = described
		deleting[described.Name] = m.DeletionTimestamp != nil
	}
	return catalog, deleting, nil
}
