package inspect

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// records holds the database state that the controller uses to decide whether to
// deactivate a Subscription. rules are the controller's flags, and terms the stored
// Offering specs. restores maps the uid of a Subscription that was restored from a
// backup to its original uid.
type records struct {
	rules    gate.Rules
	hasRules bool
	restores store.Restores
	terms    map[string]gate.Recorded // By the Subscription's original uid.
	removed  map[ref.Key]ref.Key      // The parents of ancestors that no longer exist.
}

func (r *records) load(ctx context.Context, s *store.Snapshot) (err error) {
	if r.rules, r.hasRules, err = s.Rules(ctx); err != nil {
		return err
	}
	if r.restores, err = s.Restores(ctx); err != nil {
		return err
	}
	latest, err := postgres.LatestSubscriptions(ctx, s.Tx, s.ClusterID)
	if err != nil {
		return err
	}
	offerings, err := recordedOfferings(ctx, s, latest)
	if err != nil {
		return err
	}
	r.terms = make(map[string]gate.Recorded, len(latest))
	r.removed = map[ref.Key]ref.Key{}
	for _, row := range latest {
		if terms, found := offerings[row.OfferingUID]; found {
			terms.Active = row.ActivatedAt != nil
			r.terms[row.UID] = terms
		}
	}
	removed := slices.DeleteFunc(latest, func(row postgres.LatestSubscription) bool { return row.DeletedAt == nil || row.ParentName == "" })
	slices.SortFunc(removed, func(a, b postgres.LatestSubscription) int { return cmp.Compare(a.ID, b.ID) })
	for _, row := range removed { // If a name was reused, the later Subscription wins.
		r.removed[ref.Key{Namespace: row.Namespace, Name: row.Name}] = ref.Key{Namespace: row.ParentNamespace, Name: row.ParentName}
	}
	return nil
}

func recordedOfferings(ctx context.Context, s *store.Snapshot, of []postgres.LatestSubscription) (map[string]gate.Recorded, error) {
	keys := map[postgres.OfferingKey]bool{}
	for _, row := range of {
		if row.OfferingUID != "" {
			keys[postgres.OfferingKey{UID: row.OfferingUID}] = true
		}
	}
	rows, err := postgres.RecordedOfferings(ctx, s.Tx, s.ClusterID, slices.Collect(maps.Keys(keys))...)
	if err != nil {
		return nil, err
	}
	byUID := make(map[string]gate.Recorded, len(rows))
	for _, row := range rows {
		if byUID[row.UID], err = objects.GateRecorded(row.UID, row.Spec); err != nil {
			return nil, err
		}
	}
	return byUID, nil
}
