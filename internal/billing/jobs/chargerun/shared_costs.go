package chargerun

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/pool"
)

// A monthPool is the pool of a SharedCost in a month that is not closed.
type monthPool struct {
	*pool.Pool

	month bill.Month
}

// publishSharedCosts writes the current pool of each SharedCost, and whether it has recipients.
func (p publisher) publishSharedCosts(ctx context.Context) error {
	if p.scope.kind != scopeAll {
		return nil
	}
	db := store.Store{Pool: p.db.pool, ClusterID: p.db.clusterID, Aggregation: p.db.aggregation}
	var pools map[string][]monthPool
	err := db.Read(ctx, store.Scope{}, func(snapshot *store.Snapshot) (err error) {
		pools, err = openPools(ctx, snapshot, p.pinned.Hour)
		return err
	})
	if err == nil {
		err = retryConflicts(func() error { return p.applySharedCosts(ctx, pools) })
	}
	if err != nil {
		return fmt.Errorf("cannot publish the pools of the SharedCosts: %w", err)
	}
	return nil
}

// openPools returns the pools of the months that are not closed, by name and oldest first.
func openPools(ctx context.Context, snapshot *store.Snapshot, now time.Time) (map[string][]monthPool, error) {
	loader, err := month.NewLoader(ctx, snapshot, month.Options{})
	if err != nil {
		return nil, err
	}
	ended, err := snapshot.EndedMonths(ctx, now)
	if err != nil {
		return nil, err
	}
	pools := map[string][]monthPool{}
	for _, m := range append(ended, bill.MonthOf(now)) {
		if len(loader.SharedCosts().In(m)) == 0 {
			continue
		}
		platform, err := loader.Platform(ctx, m)
		if err != nil {
			return nil, err
		}
		for i := range platform.Shared {
			each := &platform.Shared[i]
			pools[each.Name] = append(pools[each.Name], monthPool{each, m})
		}
	}
	return pools, nil
}

func (p publisher) applySharedCosts(ctx context.Context, pools map[string][]monthPool) error {
	var all v1alpha1.SharedCostList
	err := p.listIfServed(ctx, &all)
	for i := range all.Items {
		c := &all.Items[i]
		status, events := sharedCostStatus(c, pools[c.Name], bill.MonthOf(p.pinned.Hour), p.db.now)
		if !equality.Semantic.DeepEqual(status, poolFields(c.Status)) {
			err = errors.Join(err, p.applyClusterStatus(ctx, v1alpha1.SharedCostGroupVersionKind, c, status, events))
		}
	}
	return err
}

// poolFields returns the part of a status that the charge run owns.
func poolFields(s v1alpha1.SharedCostStatus) v1alpha1.SharedCostStatus {
	s.Namespaces = nil
	s.Conditions = slices.DeleteFunc(slices.Clone(s.Conditions), func(c metav1.Condition) bool { return c.Type != v1alpha1.TypeRecovered })
	return s
}

// sharedCostStatus returns the status to apply, and an event if it reports a new loss.
func sharedCostStatus(c *v1alpha1.SharedCost, pools []monthPool, current bill.Month, now time.Time) (status v1alpha1.SharedCostStatus, events []execution.Event) {
	if i := slices.IndexFunc(pools, func(p monthPool) bool { return p.month == current }); i >= 0 {
		recipients := int32(len(pools[i].Recipients)) //nolint:gosec // They are namespaces.
		status.MonthToDate = &v1alpha1.SharedCostPool{Period: current.String(), Total: decimalSums(pools[i].Total), Recipients: recipients}
	}
	// A fee is charged at the end of its period, so a candidate can still get a weight.
	i := slices.IndexFunc(pools, func(p monthPool) bool { return p.Unrecovered() && (p.Candidates == 0 || p.month < current) })
	if i < 0 {
		return status, nil
	}
	condition := metav1.Condition{
		Type: v1alpha1.TypeRecovered, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonNoRecipients,
		Message: pools[i].whyUnrecovered(current), ObservedGeneration: c.Generation,
	}
	before := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.TypeRecovered)
	if before == nil || before.Message != condition.Message {
		events = append(events, execution.Warning(v1alpha1.ReasonNoRecipients, condition.Message))
	}
	status.Conditions = []metav1.Condition{*transitionOf(before).withTime(condition, now)}
	return status, events
}

func (p monthPool) whyUnrecovered(current bill.Month) string {
	message := fmt.Sprintf("the pool of %s is not billed: no recipient has an active Subscription; correct spec.recipients", p.month)
	if p.Candidates > 0 {
		message = fmt.Sprintf("the pool of %s is not billed: no recipient has a charge that the split %s counts; change spec.split or spec.meter", p.month, p.Split)
	}
	if p.month < current {
		message += ", and set the annotation " + v1alpha1.AnnotationAppliesFrom
	}
	return message
}
