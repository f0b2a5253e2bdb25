package invariants

import (
	"context"
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

func (cfg Config) subscriptions(ctx context.Context) ([]v1alpha1.Subscription, error) {
	var l v1alpha1.SubscriptionList
	err := cfg.API.List(ctx, &l)
	return l.Items, err
}

// activePeriods checks that each Subscription's timestamps are in order and match
// the database.
func (cfg Config) activePeriods(ctx context.Context) ([]string, error) {
	all, err := cfg.subscriptions(ctx)
	if err != nil {
		return nil, err
	}
	var found []string
	for i := range all {
		s := &all[i]
		from := s.Status.ActivatedAt
		to := s.Status.DeactivatedAt
		if from != nil && to != nil && to.Before(from) {
			found = append(found, fmt.Sprintf("StableTimestamps: %s/%s was deactivated at %s, before its activation at %s", s.Namespace, s.Name, to, from))
		}
		if cfg.DB == nil {
			continue
		}
		var storedFrom, storedTo *time.Time
		err := cfg.DB.QueryRow(ctx, "SELECT max(activated_at), max(deactivated_at) FROM subscriptions WHERE cluster_id = $1 AND uid = $2",
			cfg.Cluster, string(s.UID)).Scan(&storedFrom, &storedTo)
		if err != nil {
			return found, err
		}
		if storedFrom != nil && (from == nil || !from.Time.Equal(*storedFrom)) || storedTo != nil && (to == nil || !to.Time.Equal(*storedTo)) {
			found = append(found, fmt.Sprintf("StableTimestamps: %s/%s was active from %v to %v, but the database has %v to %v", s.Namespace, s.Name, from, to, storedFrom, storedTo))
		}
	}
	return found, nil
}

// active reports whether a Subscription is billed.
func active(s *v1alpha1.Subscription) bool {
	return s.Status.ActivatedAt != nil && s.Status.DeactivatedAt == nil
}

// families checks the parent and required Offerings of every active Subscription.
func (cfg Config) families(ctx context.Context) ([]string, error) {
	all, err := cfg.subscriptions(ctx)
	if err != nil {
		return nil, err
	}
	var list v1alpha1.OfferingList
	if err := cfg.API.List(ctx, &list); err != nil {
		return nil, err
	}
	offerings := map[v1alpha1.ObjectReference]*v1alpha1.Offering{}
	for i := range list.Items {
		offerings[v1alpha1.ObjectReference{Namespace: list.Items[i].Namespace, Name: list.Items[i].Name}] = &list.Items[i]
	}
	byName := map[v1alpha1.ObjectReference]*v1alpha1.Subscription{}
	for i := range all {
		byName[v1alpha1.ObjectReference{Namespace: all[i].Namespace, Name: all[i].Name}] = &all[i]
	}

	var found []string
	for i := range all {
		s := &all[i]
		if !active(s) || s.DeletionTimestamp != nil {
			continue
		}
		if p := s.Spec.Parent; p != nil && !orphaned(s) {
			if parent := byName[p.SubscriptionRef]; parent == nil || parent.Status.DeactivatedAt != nil {
				found = append(found, fmt.Sprintf("Coverage: %s/%s is active, but its parent is not", s.Namespace, s.Name))
			}
		}
		o := offerings[s.Spec.OfferingRef]
		if o == nil || o.Spec.Compatibility == nil {
			continue
		}
		for _, required := range o.Spec.Compatibility.RequiredOfferings {
			if !covered(s, required, all, byName) {
				found = append(found, fmt.Sprintf("Coverage: %s/%s is active, but required Offering %s/%s is not covered", s.Namespace, s.Name, required.Namespace, required.Name))
			}
		}
	}
	return found, nil
}

func orphaned(s *v1alpha1.Subscription) bool {
	return s.Spec.Lifecycle != nil && s.Spec.Lifecycle.OnParentDeactivate == v1alpha1.ParentDeactivateActionOrphan
}

// covered reports whether an active Subscription with the same root ancestor,
// other than s and its descendants, subscribes to the required Offering.
func covered(s *v1alpha1.Subscription, required v1alpha1.ObjectReference, all []v1alpha1.Subscription, byName map[v1alpha1.ObjectReference]*v1alpha1.Subscription) bool {
	for i := range all {
		p := &all[i]
		if p.Status.CompatibilityRoot == s.Status.CompatibilityRoot && active(p) && p.Spec.OfferingRef == required && !isSelfOrDescendant(p, s, byName) {
			return true
		}
	}
	return false
}

func isSelfOrDescendant(s, ancestor *v1alpha1.Subscription, byName map[v1alpha1.ObjectReference]*v1alpha1.Subscription) bool {
	for range len(byName) + 1 { // Bounded, because parents can form a cycle.
		if s == nil {
			return false
		}
		if s.UID == ancestor.UID {
			return true
		}
		if s.Spec.Parent == nil {
			return false
		}
		s = byName[s.Spec.Parent.SubscriptionRef]
	}
	return false
}

// released checks that a Subscription that exists only in the database has final
// charges for all its hours. An object restored from a backup has a new UID but
// counts as its original. If the copy was billed separately instead
// (superseded_by), the original's last hours belong to the copy.
func (cfg Config) released(ctx context.Context) ([]string, error) {
	all, err := cfg.subscriptions(ctx)
	if err != nil {
		return nil, err
	}
	uids := make([]string, 0, len(all))
	for i := range all {
		uids = append(uids, string(all[i].UID))
	}
	return cfg.queryStrings(ctx, `
SELECT concat_ws(' ', 'FinalBeforeRelease:', v.namespace || '/' || v.name, 'was active from', v.activated_at, 'to', v.deactivated_at,
       'and no longer exists, but is finalized only through', w.finalized_through)
  FROM (SELECT DISTINCT ON (uid) * FROM subscriptions WHERE cluster_id = $1 ORDER BY uid, id DESC) AS v
  LEFT JOIN subscription_watermarks AS w ON w.cluster_id = $1 AND w.subscription_uid = v.uid
  LEFT JOIN missing_subscriptions AS m ON m.cluster_id = $1 AND m.uid = v.uid
 WHERE NOT v.uid = ANY ($2::text[]::uuid[])
   AND NOT EXISTS (SELECT FROM subscription_restores AS r
                    WHERE r.cluster_id = $1 AND r.original_uid = v.uid AND r.uid = ANY ($2::text[]::uuid[]))
   AND v.activated_at IS NOT NULL
   AND (v.deactivated_at IS NULL
        OR m.superseded_by IS NULL AND (w.finalized_through IS NULL OR w.finalized_through + interval '1 hour' < v.deactivated_at)
        OR EXISTS (SELECT FROM subscription_charges AS c
                    WHERE c.cluster_id = $1 AND c.subscription_uid = v.uid AND NOT c.finalized))
 ORDER BY 1`, cfg.Cluster, uids)
}
