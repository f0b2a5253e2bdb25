package chargerun

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/convert"
	"github.com/provider-finops/provider-finops/internal/finops/charge"
)

// An offering is terms that Subscriptions are charged on, from the object or
// from what was recorded of it.
type offering struct {
	uid       string
	created   time.Time
	versionID int64 // Zero while no mirror row is known.
	spec      v1alpha1.OfferingSpec
	terms     charge.Terms
	err       error // The terms cannot be used.
}

func newOffering(uid string, spec v1alpha1.OfferingSpec) *offering {
	o := &offering{uid: uid, spec: spec}
	o.terms, o.err = convert.Terms(spec.Pricing)
	return o
}

// resolve finds the terms and the versions of everybody who is billed. Whose
// terms cannot be told has that recorded against it, and is neither charged nor
// let go.
func (r *run) resolve(ctx context.Context, snap snapshot) error {
	var activated []*subscriptionState
	for _, s := range snap.subs {
		if s.activated() {
			activated = append(activated, s)
		}
	}
	recorded, err := r.loadVersions(ctx, snap.subs)
	if err != nil {
		return err
	}
	// Who was let go, and is kept by somebody else's finalizer, is settled. Rows of
	// hours that go on would be left open when it goes at last.
	activated = slices.DeleteFunc(activated, func(s *subscriptionState) bool { return s.finalizerRemoved && recorded[s.uid].released })
	catalogue, err := r.loadCatalogue(ctx, snap, activated, recorded)
	if err != nil {
		return err
	}
	for _, s := range activated {
		r.bind(s, catalogue.termsFor(s, recorded[s.uid]))
	}
	for _, s := range snap.subs {
		if !s.activated() && recorded[s.uid].active {
			activated = append(activated, s) // To be looked at once more.
		}
	}
	return r.ensureVersions(ctx, activated, recorded)
}

// A latestVersion is what a run has to know of the newest mirror row of a Subscription.
type latestVersion struct {
	versionID   int64
	offeringUID string // Empty if it was recorded before its Offering was known.
	active      bool   // It was recorded after it had been activated.
	upToDate    bool   // It says what the Subscription is charged by.
	released    bool   // It was settled and let go.

	// missingTime is what it tells of a life, and the object does not: that was restored
	// from an earlier copy.
	missingTime string
}

// loadVersions reads the newest mirror rows, by uid. Who has none is not in it.
func (r *run) loadVersions(ctx context.Context, subs []*subscriptionState) (map[string]latestVersion, error) {
	uids := make([]string, len(subs))
	byUID := make(map[string]*subscriptionState, len(subs))
	for i, s := range subs {
		uids[i], byUID[s.uid] = s.uid, s
	}
	recorded := make(map[string]latestVersion, len(subs))
	err := postgres.NewestSubscriptions(ctx, r.pool, r.ClusterID, uids, func(newest postgres.RecordedSubscription) {
		if s := byUID[newest.UID]; s != nil {
			if s.preferRecordedTimes(newest) {
				r.log.Info("a Subscription tells another life than is recorded, which stands", "subscription", s.key)
			}
			recorded[s.uid] = latestVersion{
				versionID: newest.ID, offeringUID: newest.OfferingUID, active: newest.ActivatedAt != nil, upToDate: s.matchesRecord(newest),
				released: newest.Gone, missingTime: s.describeMissingTime(newest),
			}
		}
	})
	return recorded, err
}

// bind applies terms to a Subscription.
func (r *run) bind(s *subscriptionState, o *offering) {
	switch {
	case o == nil:
		s.fail(fmt.Errorf("cannot find offering %q, nor a record of it", s.offering))
	case o.err != nil:
		s.fail(fmt.Errorf("cannot use the terms of offering %q: %w", s.offering, o.err))
	default:
		bill := charge.NewBill(o.terms, s.period, s.sources.nonEmpty())
		s.bill, s.offeringUID, s.offeringVersionID = &bill, o.uid, o.versionID
	}
}

// ensureVersions finds the mirror row that the charges of each Subscription name. One
// without any row gets one here, and so does one that is charged by what its
// newest row does not say: the controller may not have come to it yet, and an
// audit reads nothing else. All of them in one statement (design R7); what else
// makes a version the controller knows better.
func (r *run) ensureVersions(ctx context.Context, activated []*subscriptionState, recorded map[string]latestVersion) error {
	outdated := map[string]*subscriptionState{}
	for _, s := range activated {
		newest := recorded[s.uid]
		if s.versionID = newest.versionID; !newest.upToDate {
			outdated[s.uid] = s
		}
	}
	if len(outdated) == 0 {
		return nil
	}

	if err := r.storeVersions(ctx, outdated, recorded); err != nil {
		return err
	}
	for _, s := range outdated {
		if s.versionID == 0 {
			s.changedDuringLoad = true // It is gone by now.
		}
	}
	return nil
}

// storeVersions adds the rows of Subscriptions in one statement. What the database refuses
// of one of them would keep everybody from being charged, so their halves are tried
// then: nobody is left out but whose fault it is.
func (r *run) storeVersions(ctx context.Context, outdated map[string]*subscriptionState, recorded map[string]latestVersion) error {
	err := pgx.BeginFunc(ctx, r.pool, func(tx pgx.Tx) error {
		versions := r.readVersions(ctx, outdated, recorded)
		return postgres.AddMissingSubscriptions(ctx, tx, r.ClusterID, r.now, versions, func(uid string, id int64) {
			if s := outdated[uid]; s != nil {
				s.versionID = id
			}
		})
	})
	if !postgres.IsRefusedData(err) {
		return err
	}
	if len(outdated) == 1 {
		for _, s := range outdated {
			s.fail(err)
		}
		return nil
	}
	for uids := range slices.Chunk(slices.Sorted(maps.Keys(outdated)), (len(outdated)+1)/2) {
		half := make(map[string]*subscriptionState, len(uids))
		for _, uid := range uids {
			half[uid] = outdated[uid]
		}
		if err := r.storeVersions(ctx, half, recorded); err != nil {
			return err
		}
	}
	return nil
}

// readVersions reads the objects once more, a page at a time.
func (r *run) readVersions(ctx context.Context, wanted map[string]*subscriptionState, recorded map[string]latestVersion) iter.Seq2[postgres.Subscription, error] {
	return func(yield func(postgres.Subscription, error) bool) {
		byObject := make(map[types.UID]*subscriptionState, len(wanted))
		for _, s := range wanted {
			byObject[s.objectUID] = s
		}
		for o, err := range r.subscriptions(ctx) {
			if err != nil {
				yield(postgres.Subscription{}, fmt.Errorf("cannot list Subscriptions: %w", err))
				return
			}
			s := byObject[o.UID]
			if s == nil {
				continue
			}
			if !s.matchesObject(o) {
				s.changedDuringLoad = true
				continue
			}
			if missingTime := recorded[s.uid].missingTime; missingTime != "" {
				s.fail(fmt.Errorf("subscription %q was restored from an earlier copy: %s, as the database knows; the controller will say so on the object", s.key, missingTime))
				continue
			}
			spec, err := json.Marshal(o.Spec)
			if err != nil {
				yield(postgres.Subscription{}, fmt.Errorf("cannot encode subscription \"%s/%s\": %w", o.Namespace, o.Name, err))
				return
			}
			if !yield(newVersion(o, spec, s), nil) {
				return
			}
		}
	}
}
