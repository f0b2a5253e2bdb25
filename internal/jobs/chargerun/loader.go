package chargerun

import (
	"context"
	"errors"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/finops/hour"
)

// A coverage selects the Subscriptions that a run charges.
type coverage int

const (
	coverAll     coverage = iota // The objects and the missing Subscriptions.
	coverOne                     // One deleted object.
	coverMissing                 // The missing Subscriptions.
)

// SettleMissing reports and settles the Subscriptions that disappeared before
// their release, and charges no others. It is the counterpart of [Release] for
// installations without a charge collector, and does nothing if one exists.
func SettleMissing(ctx context.Context, s Settings, d Dependencies) error {
	s.CostJob, s.Hint, d.Settled = types.NamespacedName{}, hour.Hint{}, nil
	r := newRun(s, d)
	r.coverage = coverMissing
	if err := r.locked(ctx); !errors.Is(err, errCollectorExists) {
		return err
	}
	return nil
}

// A loader determines the subjects of a run from the objects and the records.
type loader struct {
	coverage coverage
	missing  *missingSettler

	// gather reads the API server and calls visit for each Subscription.
	gather func(ctx context.Context, visit func(*v1alpha1.Subscription)) (snapshot, error)
}

// load returns the world with its subjects ordered by record uid.
func (l loader) load(ctx context.Context) (snapshot, error) {
	restored := adopter{pool: l.missing.pool, clusterID: l.missing.clusterID, now: l.missing.now}
	if l.coverage != coverOne {
		var err error
		if restored.unsettled, err = postgres.UnsettledRecords(ctx, restored.pool, restored.clusterID); err != nil {
			return snapshot{}, err
		}
	}
	w, err := l.gather(ctx, restored.consider)
	if err != nil {
		return snapshot{}, err
	}
	if l.coverage == coverMissing && w.hasChargeJob {
		return snapshot{}, errCollectorExists
	}
	if err := restored.adopt(ctx, w.subs); err != nil {
		return snapshot{}, err
	}
	l.missing.reporter.costJob = w.costJob
	missing, err := l.missing.find(ctx, restored.unsettled, w.subs)
	if err != nil {
		return snapshot{}, err
	}

	w.subs = slices.DeleteFunc(w.subs, func(s *subscriptionState) bool { return !s.activated() && !s.awaitingRelease })
	if l.coverage == coverMissing {
		if err := l.missing.markSeen(ctx, w.subs); err != nil {
			return snapshot{}, err
		}
		w.subs = nil
	}
	w.subs = append(w.subs, missing...)
	slices.SortFunc(w.subs, func(a, b *subscriptionState) int { return strings.Compare(a.uid, b.uid) })
	return w, nil
}
