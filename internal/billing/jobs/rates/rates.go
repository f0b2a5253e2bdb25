// Package rates selects the PriceBook of a collector run and stores its rates, so that
// all collectors price an hour alike.
package rates

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A Resolver selects a PriceBook as [collection.CandidatePriceBooks] describes.
type Resolver struct {
	ClusterID   string
	Namespace   string // Of the CostJob.
	ActiveFirst bool   // PRICEBOOK_RESOLUTION=active.
	Log         logr.Logger
}

// A Book is the PriceBook of a run. Its method At returns the stored rates of any hour.
// The zero value means that no PriceBook is usable, and At then returns nil.
type Book struct {
	postgres.PriceBookSchedule

	Key ref.Key

	// NotActive names this PriceBook and the active one if they differ, as in
	// "PriceBook a/b; the active one is c/d".
	NotActive string
}

// List reads the PriceBooks of all namespaces.
func List(ctx context.Context, reader client.Reader, timeout time.Duration) ([]v1alpha1.PriceBook, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	list := &v1alpha1.PriceBookList{}
	if err := reader.List(ctx, list); err != nil {
		return nil, fmt.Errorf("cannot list the PriceBooks: %w", err)
	}
	return list.Items, nil
}

// Resolve selects one of found and stores its rates, past and scheduled. An invalid
// PriceBook keeps its last valid rates and schedule, and is skipped if it never had any.
func (r Resolver) Resolve(ctx context.Context, db postgres.DB, found []v1alpha1.PriceBook, now time.Time) (Book, error) {
	books := make([]pricing.PriceBook, len(found))
	for i := range found {
		books[i] = objects.PriceBook(&found[i])
	}

	for _, b := range collection.CandidatePriceBooks(books, r.Namespace, r.ActiveFirst) {
		uid := found[slices.IndexFunc(books, func(other pricing.PriceBook) bool { return other.Key == b.Key })].UID
		schedule, err := r.store(ctx, db, b, string(uid), now)
		if err != nil {
			return Book{}, err
		}
		if len(schedule) > 0 {
			return Book{PriceBookSchedule: schedule, Key: b.Key, NotActive: notActive(b, books)}, nil
		}
	}
	return Book{}, nil
}

func (r Resolver) store(ctx context.Context, db postgres.DB, b pricing.PriceBook, uid string, now time.Time) (postgres.PriceBookSchedule, error) {
	if _, err := b.Validate(); err != nil {
		r.Log.Info("PriceBook is invalid; falling back to its last valid rates", "priceBook", b.Key.String(), "reason", err.Error())
		return postgres.LastPriceBook(ctx, db, r.ClusterID, uid)
	}
	return postgres.StoreSchedule(ctx, db, r.ClusterID, postgres.PriceBook{
		Namespace: b.Key.Namespace, Name: b.Key.Name, UID: uid, Generation: b.Generation, Example: b.Example,
	}, b.Timeline(), now)
}

func notActive(used pricing.PriceBook, books []pricing.PriceBook) string {
	if used.Active {
		return ""
	}
	active := "none"
	if i := slices.IndexFunc(books, func(b pricing.PriceBook) bool { return b.Active }); i >= 0 {
		active = books[i].Key.String()
	}
	return fmt.Sprintf("PriceBook %s; the active one is %s", used.Key, active)
}
