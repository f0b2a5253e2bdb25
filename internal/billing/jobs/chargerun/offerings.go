package chargerun

import (
	"context"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// An offeringIndex holds the Offerings whose terms may apply in a run. They come from the
// API server or from the mirror, which also has deleted ones.
type offeringIndex struct {
	current map[ref.Key]*offering // From the API server.
	byUID   map[string]*offering  // From the mirror.
	byName  map[ref.Key]*offering // The latest mirror row for each name.
	log     func(s *subscriptionState, message string)
}

// loadOfferings collects the current Offerings of the Subscriptions and the recorded
// ones that were deleted or replaced. It mirrors current Offerings that have no row.
func (r termsResolver) loadOfferings(ctx context.Context, snap snapshot, activated []*subscriptionState, recorded map[string]latestVersion) (offeringIndex, error) {
	c := offeringIndex{
		current: make(map[ref.Key]*offering, len(snap.offerings)),
		byUID:   map[string]*offering{},
		byName:  map[ref.Key]*offering{},
		log: func(s *subscriptionState, message string) {
			r.log.Info(message, "subscription", s.key, "offering", s.offering.String())
		},
	}
	wanted := map[postgres.OfferingKey]bool{}
	for _, s := range activated {
		recordedUID := recorded[s.uid].offeringUID
		if o, exists := snap.offerings[s.offering]; exists {
			wanted[postgres.OfferingKey{UID: string(o.UID)}] = true
			if c.current[s.offering] == nil {
				c.current[s.offering] = newOffering(string(o.UID), o.Spec)
				c.current[s.offering].created = o.CreationTimestamp.Time
			}
		}
		switch {
		case recordedUID != "":
			wanted[postgres.OfferingKey{UID: recordedUID}] = true
		case snap.offerings[s.offering] == nil:
			wanted[postgres.OfferingKey{Namespace: s.offering.Namespace, Name: s.offering.Name}] = true
		}
	}
	keys := make([]postgres.OfferingKey, 0, len(wanted))
	for k := range wanted {
		keys = append(keys, k)
	}
	rows, err := postgres.RecordedOfferings(ctx, r.db.pool, r.db.clusterID, keys...)
	if err != nil {
		return offeringIndex{}, err
	}
	for _, row := range rows { // Ordered by id, so the latest row for a name wins.
		o := recordedOffering(row)
		c.byUID[row.UID] = o
		c.byName[ref.Key{Namespace: row.Namespace, Name: row.Name}] = o
	}
	return c, r.mirrorOfferings(ctx, snap, c)
}

// recordedOffering parses a mirror row.
func recordedOffering(row postgres.RecordedOffering) *offering {
	spec, err := objects.RecordedSpec(row)
	if err != nil {
		return &offering{uid: row.UID, versionID: row.ID, err: err}
	}
	o := newOffering(row.UID, spec)
	o.versionID = row.ID
	return o
}

// mirrorOfferings sets the versionID of each current Offering to its latest mirror
// row, even an outdated one, and inserts a row if there is none.
func (r termsResolver) mirrorOfferings(ctx context.Context, snap snapshot, c offeringIndex) error {
	var missing []postgres.Offering
	for key, o := range c.current {
		if row := c.byUID[o.uid]; row != nil {
			o.versionID = row.versionID
			continue
		}
		object := snap.offerings[key]
		spec, err := json.Marshal(object.Spec)
		if err != nil {
			return fmt.Errorf("cannot encode offering %q: %w", key, err)
		}
		v := postgres.Offering{Object: postgres.Object{
			Namespace: key.Namespace, Name: key.Name, UID: o.uid, Generation: object.Generation,
			Spec: spec, Labels: object.Labels, Annotations: object.Annotations,
		}}
		if p := object.Status.ResolvedPricing; p != nil {
			if v.ResolvedPricing, err = json.Marshal(p); err != nil {
				return fmt.Errorf("cannot encode the price of offering %q: %w", key, err)
			}
		}
		missing = append(missing, v)
	}
	stored, err := postgres.StoreMissingOfferings(ctx, r.db.pool, r.db.clusterID, r.db.now, missing...)
	if err != nil {
		return err
	}
	ids := make(map[string]int64, len(stored))
	for _, v := range stored {
		ids[v.UID] = v.ID
	}
	for _, o := range c.current {
		if o.versionID == 0 {
			o.versionID = ids[o.uid]
		}
	}
	return nil
}

// termsFor returns the Offering to bill a Subscription by, or nil if none is known.
// The recorded terms apply if the Offering was deleted, or was replaced after the
// activation by one with different terms. Otherwise the current Offering applies.
func (c offeringIndex) termsFor(s *subscriptionState, newest latestVersion) *offering {
	current := c.current[s.offering]
	recorded := c.byUID[newest.offeringUID]
	switch {
	case current == nil && recorded == nil && newest.offeringUID == "":
		recorded = c.byName[s.offering]
		fallthrough
	case current == nil:
		if recorded != nil {
			c.log(s, "using recorded offering terms")
		}
		return recorded
	case recorded == nil || recorded.uid == current.uid || equality.Semantic.DeepEqual(recorded.spec, current.spec):
		return current
	case gate.ReplacedBeforeActivation(newest.active, current.created, s.activeSince):
		return current
	default:
		c.log(s, "offering was replaced; recorded terms apply")
		return recorded
	}
}
