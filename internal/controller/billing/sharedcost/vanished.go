package sharedcost

import (
	"context"
	"fmt"
	"maps"
	"sync"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

const reasonVanished event.Reason = "SharedCostVanished"

// A sweeper ends the records of the SharedCosts that disappeared without their finalizer, which
// would otherwise be billed every month.
type sweeper struct {
	*connector

	live client.Reader // Uncached.
	log  logging.Logger

	// vanished maps the name of each record that this process has ended to the bill.Month in which it did.
	vanished sync.Map
}

// Reconcile checks all records. It reads them before the objects, so that it cannot end that of a
// new object, and again afterwards, so that it does not report an ordinary deletion.
func (s *sweeper) Reconcile(ctx context.Context, _ reconcile.Request) (reconcile.Result, error) {
	before, err := s.openRecords(ctx)
	if err != nil || len(before) == 0 {
		return reconcile.Result{}, err
	}
	var existing v1alpha1.SharedCostList
	if err := s.live.List(ctx, &existing); err != nil {
		return reconcile.Result{}, errors.Wrap(err, "cannot list the SharedCosts")
	}
	open, err := s.openRecords(ctx)
	if err != nil {
		return reconcile.Result{}, err
	}
	for i := range existing.Items {
		delete(open, existing.Items[i].Name)
	}
	for name, v := range open {
		if v.UID != before[name].UID {
			continue
		}
		if err := s.end(ctx, v); err != nil {
			return reconcile.Result{}, err
		}
	}
	return reconcile.Result{}, nil
}

func (s *sweeper) openRecords(ctx context.Context) (map[string]postgres.ObjectVersion, error) {
	records, err := s.mirror.SharedCosts(ctx)
	maps.DeleteFunc(records, func(_ string, v postgres.ObjectVersion) bool { return !v.DeletedAt.IsZero() })
	return records, counted(err)
}

func (s *sweeper) end(ctx context.Context, v postgres.ObjectVersion) error {
	now := s.clock.Now()
	if err := s.mirror.CloseSharedCost(ctx, v.UID, now); err != nil {
		return counted(err)
	}
	s.vanished.Store(v.Name, bill.MonthOf(now))
	message := fmt.Sprintf("the SharedCost disappeared without its finalizer and is not billed from %s on; to bill it, create it again", bill.MonthOf(now))
	s.log.Info(message, "name", v.Name)
	gone := &v1alpha1.SharedCost{ObjectMeta: metav1.ObjectMeta{Name: v.Name, UID: types.UID(v.UID)}}
	s.record.Event(gone, event.Warning(reasonVanished, errors.New(message)))
	return nil
}
