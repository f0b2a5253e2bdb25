package subscription

import (
	"context"
	"sync"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
)

// readOffering reads a Subscription's Offering as input for package gate, which
// decides whether the Subscription is billed.
func readOffering(ctx context.Context, from client.Reader, r v1alpha1.ObjectReference) gate.Read[gate.Offering] {
	o := &v1alpha1.Offering{}
	ok, err := get(ctx, from, "offeringRef", key(r), o)
	switch {
	case err != nil:
		return gate.Failed[gate.Offering](err)
	case !ok:
		return gate.Gone[gate.Offering]()
	}
	return objects.GateOffering(o)
}

// readRecordedTerms returns the terms of the Offering, such as the other Offerings it
// requires, as the database (e.mirror) recorded them when the Subscription was
// activated. They still apply if the Offering is deleted or recreated. It needs no
// query while the current Offering is the recorded one.
func (e *external) readRecordedTerms(ctx context.Context, s *v1alpha1.Subscription, current gate.Read[gate.Offering]) gate.Read[gate.Recorded] {
	if e.mirror == nil || s.Status.ActivatedAt == nil {
		return gate.Gone[gate.Recorded]()
	}
	stored, ok, err := e.mirror.Subscription(ctx, string(s.UID))
	if err != nil {
		return gate.Failed[gate.Recorded](err)
	}
	if !ok || stored.OfferingUID == "" {
		return gate.Gone[gate.Recorded]()
	}
	if o, err := current.Get(); err == nil && o != nil && o.UID == stored.OfferingUID {
		return gate.Found(gate.Recorded{OfferingUID: o.UID, SpecJSON: o.SpecJSON, Terms: o.Terms, Active: stored.ActivatedAt != nil})
	}
	recorded, err := e.terms.get(ctx, stored.OfferingUID).Get()
	switch {
	case err != nil:
		return gate.Failed[gate.Recorded](err)
	case recorded == nil:
		return gate.Gone[gate.Recorded]()
	}
	recorded.Active = stored.ActivatedAt != nil
	return gate.Found(*recorded)
}

// recordedTerms caches the terms of deleted or replaced Offerings by uid. Offering
// specs are immutable, so entries never expire.
type recordedTerms struct {
	load func(context.Context, postgres.OfferingKey) (postgres.RecordedOffering, bool, error)

	mu    sync.Mutex
	known map[string]gate.Recorded
}

func (r *recordedTerms) get(ctx context.Context, uid string) gate.Read[gate.Recorded] {
	if t, ok := r.cached(uid); ok {
		return gate.Found(t)
	}

	row, ok, err := r.load(ctx, postgres.OfferingKey{UID: uid})
	if err != nil {
		return gate.Failed[gate.Recorded](errors.Wrap(err, "cannot read the recorded terms"))
	}
	if !ok {
		return gate.Gone[gate.Recorded]()
	}
	t, err := objects.GateRecorded(uid, row.Spec)
	if err != nil {
		return gate.Failed[gate.Recorded](err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.known[uid] = t
	return gate.Found(t)
}

func (r *recordedTerms) cached(uid string) (gate.Recorded, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	t, ok := r.known[uid]
	return t, ok
}
