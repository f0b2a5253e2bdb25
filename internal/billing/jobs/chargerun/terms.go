package chargerun

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/go-logr/logr"
	"github.com/jackc/pgx/v5"
	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
)

// An offering holds the parsed billing terms of an Offering, read from the object or from
// the mirror.
type offering struct {
	uid       string
	created   time.Time
	versionID int64 // Zero while no mirror row is known.
	spec      v1alpha1.OfferingSpec
	terms     charge.Terms
	err       error // Set if the terms are invalid.
}

func newOffering(uid string, spec v1alpha1.OfferingSpec) *offering {
	o := &offering{uid: uid, spec: spec}
	o.terms, o.err = objects.Terms(spec.Pricing)
	return o
}

// A termsResolver determines the terms of each Subscription and the mirror
// versions that its charges reference.
type termsResolver struct {
	db       database
	api      apiReader
	reporter eventReporter
	log      logr.Logger
}

// resolve sets the calculator and the mirror versions of each
// activated Subscription. One without valid terms is marked as failed, so it is not
// charged and keeps our finalizer.
func (r termsResolver) resolve(ctx context.Context, snap snapshot) error {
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
	// Skip released Subscriptions, which have lost our finalizer but still have another.
	// Their charges are final, and new rows would stay provisional once the object is
	// gone.
	activated = slices.DeleteFunc(activated, func(s *subscriptionState) bool { return s.finalizerRemoved && recorded[s.uid].released })
	offerings, err := r.loadOfferings(ctx, snap, activated, recorded)
	if err != nil {
		return err
	}
	for _, s := range activated {
		s.setTerms(offerings.termsFor(s, recorded[s.uid]))
	}
	for _, s := range snap.subs {
		if !s.activated() && recorded[s.uid].active {
			activated = append(activated, s) // Only the mirror has an activation, so reread the object.
		}
	}
	return r.ensureVersions(ctx, activated, recorded)
}

// A latestVersion summarizes the latest mirror row of a Subscription.
type latestVersion struct {
	versionID   int64
	offeringUID string // Empty if it was recorded before its Offering was known.
	active      bool   // The row has an activation time.
	upToDate    bool   // The row has the period and usage sources that the run bills.
	released    bool
	edited      bool // The object has other quantities.

	// missingTime describes a recorded time that the status lacks because the object
	// was restored from a backup.
	missingTime string
}

// loadVersions returns the latest version of each mirrored Subscription, by uid.
func (r termsResolver) loadVersions(ctx context.Context, subs []*subscriptionState) (map[string]latestVersion, error) {
	uids := make([]string, len(subs))
	byUID := make(map[string]*subscriptionState, len(subs))
	for i, s := range subs {
		uids[i] = s.uid
		byUID[s.uid] = s
	}
	recorded := make(map[string]latestVersion, len(subs))
	err := postgres.NewestSubscriptions(ctx, r.db.pool, r.db.clusterID, uids, func(newest postgres.RecordedSubscription) {
		if s := byUID[newest.UID]; s != nil {
			if s.preferRecordedTimes(newest) {
				r.log.Info("status and database differ in activation or deactivation time; using the database", "subscription", s.key)
			}
			recorded[s.uid] = latestVersion{
				versionID: newest.ID, offeringUID: newest.OfferingUID, active: newest.ActivatedAt != nil, upToDate: s.matchesRecord(newest),
				released: newest.Released, missingTime: s.describeMissingTime(newest), edited: s.hasUnrecordedEdit(newest),
			}
			s.declares = newest.Quantities != nil
		}
	})
	return recorded, err
}

// setTerms creates the calculator, or fails the Subscription if o is nil or invalid.
func (s *subscriptionState) setTerms(o *offering) {
	switch {
	case o == nil:
		s.fail(fmt.Errorf("cannot find offering %q in the cluster or the database", s.offering))
	case o.err != nil:
		s.fail(fmt.Errorf("cannot use the terms of offering %q: %w", s.offering, o.err))
	default:
		calculator := charge.NewCalculator(o.terms, s.period, s.sources.nonEmpty())
		s.calculator = &calculator
		s.offeringUID = o.uid
		s.offeringVersionID = o.versionID
		s.billedSpec = &o.spec
	}
}

// ensureVersions sets the mirror row that each Subscription's charges reference.
// It inserts a row if the latest is absent or has different billing inputs, because
// the controller may lag and an audit reads only the mirror. Other changes are left
// to the controller.
func (r termsResolver) ensureVersions(ctx context.Context, activated []*subscriptionState, recorded map[string]latestVersion) error {
	outdated := map[string]*subscriptionState{}
	for _, s := range activated {
		newest := recorded[s.uid]
		s.declares = s.declares || s.quantities != quantitiesDigest{}
		s.versionID = newest.versionID
		if !newest.upToDate || newest.edited {
			outdated[s.uid] = s
		}
	}
	if len(outdated) == 0 {
		return nil
	}

	if err := r.storeVersions(ctx, outdated, recorded); err != nil {
		return err
	}
	var late []*subscriptionState
	for _, s := range outdated {
		switch before := recorded[s.uid]; {
		case s.versionID == 0, before.edited && s.versionID == before.versionID:
			s.changedDuringLoad = true // Deleted or edited since the first list.
		case before.edited:
			late = append(late, s)
		}
	}
	r.reporter.reportLateEdits(ctx, late, r.db.now)
	return nil
}

// storeVersions inserts the rows in one statement. If the database rejects the data,
// it bisects the set, so that only the offending Subscriptions fail.
func (r termsResolver) storeVersions(ctx context.Context, outdated map[string]*subscriptionState, recorded map[string]latestVersion) error {
	err := pgx.BeginFunc(ctx, r.db.pool, func(tx pgx.Tx) error {
		versions := r.readVersions(ctx, outdated, recorded)
		return postgres.AddMissingSubscriptions(ctx, tx, r.db.clusterID, r.db.now, versions, func(uid string, id int64) {
			if s := outdated[uid]; s != nil {
				s.versionID = id
			}
		})
	})
	if !postgres.IsDataError(err) {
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

// readVersions rereads the objects, which the run does not retain, and yields a
// mirror row for each wanted one that has not changed.
func (r termsResolver) readVersions(ctx context.Context, wanted map[string]*subscriptionState, recorded map[string]latestVersion) iter.Seq2[postgres.Subscription, error] {
	return func(yield func(postgres.Subscription, error) bool) {
		byObject := make(map[types.UID]*subscriptionState, len(wanted))
		for _, s := range wanted {
			byObject[s.objectUID] = s
		}
		for o, err := range r.api.subscriptions(ctx) {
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
				s.fail(fmt.Errorf("subscription %q was restored from a backup and its status lacks the recorded %s; the controller will restore it", s.key, missingTime))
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
