// Package subscriptionset reconciles SubscriptionSets. The external resources are the set's
// Subscriptions, its members, and its row in the database.
//
// Creating and deleting a Subscription are irreversible, so a plan that the cache suggests
// is made again from uncached reads before anything is written. The Subscription controller
// leaves the record of a deleted member open, and this one recreates the object.
package subscriptionset

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/sets"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

const (
	// maxNotes is the limit of status.skipped and status.exceptions.
	maxNotes = 50

	// writeTimeout leaves time for the status within the reconcile's deadline of one minute.
	// The next reconcile sends the remaining writes.
	writeTimeout = 30 * time.Second
)

// connector holds the dependencies that all reconciles share.
type connector struct {
	client      client.Client // Reads from the cache.
	live        client.Reader
	statuses    *reconciler.StatusWriter
	mirror      *mirror.Mirror // Nil without a database.
	clock       clock.PassiveClock
	clockOffset time.Duration
}

// Connect returns a client for one reconcile.
func (c *connector) Connect(context.Context, *v1alpha1.SubscriptionSet) (managed.TypedExternalClient[*v1alpha1.SubscriptionSet], error) {
	return &external{connector: c}, nil
}

type external struct {
	*connector

	plan sets.Plan
}

// Observe plans from the cache. A deleted set exists until uncached reads show nothing to prune.
func (e *external) Observe(ctx context.Context, set *v1alpha1.SubscriptionSet) (managed.ExternalObservation, error) {
	if meta.WasDeleted(set) {
		if err := e.decide(ctx, set, false); err != nil {
			return managed.ExternalObservation{}, err
		}
		return managed.ExternalObservation{ResourceExists: len(e.plan.Writes) > 0}, nil
	}
	if err := e.decide(ctx, set, true); err != nil {
		return managed.ExternalObservation{}, err
	}
	if len(e.plan.Writes) > 0 {
		return managed.ExternalObservation{ResourceExists: true}, nil // Update sets the status, including write errors.
	}
	report(set, e.plan)
	row, err := objects.Stored(set, set.Spec, e.clockOffset)
	if err != nil {
		return managed.ExternalObservation{}, err
	}
	stored, err := e.mirror.HasObject(ctx, row)
	return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: stored}, errors.Wrap(err, "cannot look up the SubscriptionSet in the mirror")
}

func (e *external) decide(ctx context.Context, set *v1alpha1.SubscriptionSet, cached bool) error {
	from := e.live
	if cached {
		from = e.client
	}
	c, err := readCluster(ctx, from, cached)
	if err != nil {
		return err
	}
	if !cached && !slices.ContainsFunc(c.Sets, func(s v1alpha1.SubscriptionSet) bool {
		return s.UID == set.UID && s.Generation == set.Generation && !meta.IsPaused(&s)
	}) {
		return kerrors.NewConflict(schema.GroupResource{Resource: "subscriptionsets"}, set.Name, errors.New("the cached object is out of date"))
	}
	c.Now = e.clock.Now()
	c.Wall = c.Now.Add(-e.clockOffset)
	c.OpenMembers = func(key ref.Key) []sets.OpenMember { return e.mirror.OpenMembers(ctx, key) }
	e.plan = sets.Decide(set, c)
	return nil
}

// Create is never called, because Observe reports that a set exists.
func (e *external) Create(context.Context, *v1alpha1.SubscriptionSet) (managed.ExternalCreation, error) {
	return managed.ExternalCreation{}, nil
}

// Update confirms and performs the plan, and records the set's version. A database outage
// does not keep it from creating Subscriptions.
func (e *external) Update(ctx context.Context, set *v1alpha1.SubscriptionSet) (managed.ExternalUpdate, error) {
	if len(e.plan.Writes) > 0 {
		if err := e.decide(ctx, set, false); err != nil {
			return managed.ExternalUpdate{}, err
		}
	}
	failed := e.perform(ctx)
	report(set, e.plan)
	row, err := objects.Stored(set, set.Spec, e.clockOffset)
	if err != nil {
		return managed.ExternalUpdate{}, cmp.Or(failed, err)
	}
	err = errors.Wrap(e.mirror.StoreObject(ctx, postgres.SubscriptionSets, row), "cannot mirror the SubscriptionSet")
	return managed.ExternalUpdate{}, cmp.Or(failed, err)
}

// Delete prunes the members.
func (e *external) Delete(ctx context.Context, _ *v1alpha1.SubscriptionSet) (managed.ExternalDelete, error) {
	return managed.ExternalDelete{}, e.perform(ctx)
}

// Disconnect does nothing, because all clients are shared.
func (e *external) Disconnect(context.Context) error { return nil }

// perform sends the plan's writes. It notes each failed creation, and returns the first error.
func (e *external) perform(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	errs := perform(ctx, e.client, e.plan.Writes)
	for i, err := range errs {
		if w := e.plan.Writes[i]; err != nil && w.Before == nil {
			e.plan.Exceptions = append(e.plan.Exceptions, v1alpha1.NamespaceNote{Namespace: w.After.Namespace, Reason: v1alpha1.ReasonNotActive, Message: err.Error()})
		}
	}
	return cmp.Or(errs...)
}

// report sets the status. The managed reconciler writes it.
func report(set *v1alpha1.SubscriptionSet, p sets.Plan) {
	set.Status.Selected = p.Selected
	set.Status.Active = p.Active
	set.Status.Skipped = firstNotes(p.Skipped, v1alpha1.ReasonPartlyMetered)
	set.Status.Exceptions = firstNotes(p.Exceptions, v1alpha1.ReasonNotActive, v1alpha1.ReasonMeteredTwice)
	covered := metav1.Condition{
		Type: v1alpha1.TypeCovered, Status: metav1.ConditionFalse,
		Message: fmt.Sprintf("%d of %d namespaces have an active Subscription of the set; %d skipped, %d exceptions", p.Active, p.Selected, len(p.Skipped), len(p.Exceptions)),
	}
	switch {
	case len(p.Exceptions) > 0:
		covered.Reason = v1alpha1.ReasonSubscriptionsDiffer
	case p.Pending > 0, p.Ready.Reason == v1alpha1.ReasonInvalidSpec:
		covered.Reason = v1alpha1.ReasonSubscriptionsPending
	case len(p.Skipped) > 0:
		covered.Reason = v1alpha1.ReasonNamespacesSkipped
	default:
		covered.Status = metav1.ConditionTrue
		covered.Reason = v1alpha1.ReasonNamespacesCovered
	}
	set.Report(p.Ready, covered)
}

// firstNotes bounds a list for the status. The urgent reasons come first, so that harmless
// entries cannot hide them.
func firstNotes(notes []v1alpha1.NamespaceNote, urgent ...string) []v1alpha1.NamespaceNote {
	slices.SortStableFunc(notes, func(a, b v1alpha1.NamespaceNote) int {
		return cmp.Or(cmp.Compare(slices.Index(urgent, b.Reason), slices.Index(urgent, a.Reason)), strings.Compare(a.Namespace, b.Namespace))
	})
	notes = notes[:min(len(notes), maxNotes)]
	for i := range notes {
		notes[i].Message = fmt.Sprintf("%.500s", notes[i].Message)
	}
	return notes
}
