// Package billingaccount reconciles BillingAccounts. The external resource is the account's
// record in the database, from which months are settled. A spec that fails a check is not
// recorded, so the last valid one still applies. The charge run writes the totals.
package billingaccount

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/billing/warnings"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
)

// connector holds the dependencies that all reconciles share.
type connector struct {
	cache       client.Reader
	statuses    *reconciler.StatusWriter
	mirror      *mirror.Mirror // Nil without a database.
	record      event.Recorder
	clockOffset time.Duration

	// histories saves a query per reconcile. It maps the name of an account to its history.
	histories sync.Map
}

// A history holds the records of a name, as read for one object.
type history struct {
	object  types.UID
	records []postgres.ObjectVersion
}

// Connect returns a client for one reconcile.
func (c *connector) Connect(context.Context, *v1alpha1.BillingAccount) (managed.TypedExternalClient[*v1alpha1.BillingAccount], error) {
	return &external{connector: c}, nil
}

type external struct {
	*connector

	next postgres.ClusterObject // The version to record, under the account's identity.
}

// Observe identifies and checks the account, updates its status and compares it with its record.
func (e *external) Observe(ctx context.Context, a *v1alpha1.BillingAccount) (managed.ExternalObservation, error) {
	records, err := e.records(ctx, a)
	if err != nil {
		return managed.ExternalObservation{}, err
	}
	hasDrawn, err := e.hasDrawn(ctx, a)
	if err != nil {
		return managed.ExternalObservation{}, err
	}
	id := identify(a, records, hasDrawn)
	if e.next, err = objects.StoredAccount(a, e.clockOffset); err != nil {
		return managed.ExternalObservation{}, err
	}
	e.next.UID = id.uid
	open := slices.ContainsFunc(records, func(r postgres.ObjectVersion) bool { return r.UID == id.uid && r.DeletedAt.IsZero() })
	if meta.WasDeleted(a) {
		return managed.ExternalObservation{ResourceExists: open}, nil
	}

	ready, stored, err := e.check(ctx, a, id)
	if err != nil {
		return managed.ExternalObservation{}, err
	}
	if err := e.report(ctx, a, id, ready); err != nil {
		return managed.ExternalObservation{}, err
	}
	if ready.Status != metav1.ConditionTrue || e.mirror == nil {
		return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true}, nil
	}
	return managed.ExternalObservation{ResourceExists: open, ResourceUpToDate: stored}, nil
}

// check returns the Ready condition, and whether the next version is known to be recorded. Only
// one that is not gets compared with the account's history and draws.
func (e *external) check(ctx context.Context, a *v1alpha1.BillingAccount, id identity) (ready metav1.Condition, stored bool, err error) {
	ready = readiness(a, id)
	if ready.Status != metav1.ConditionTrue {
		return ready, false, nil
	}
	if stored, err = e.mirror.HasObject(ctx, e.next); err != nil {
		return ready, false, errors.Wrap(err, "cannot look up the BillingAccount in the mirror")
	}
	if stored {
		return ready, true, nil
	}
	standing, now, err := e.mirror.AccountStanding(ctx, id.uid)
	if err != nil {
		return ready, false, errors.Wrap(err, "cannot read the draws of the BillingAccount")
	}
	next, err := objects.NextVersion(e.next, now)
	if err != nil {
		return ready, false, err
	}
	if refusal := standing.CheckCredits(next); refusal != nil {
		ready = v1alpha1.NotReady(v1alpha1.ReasonCreditBelowDrawn, notApplied+refusal.Error())
	}
	return ready, false, nil
}

// hasDrawn reports whether credit is drawn under the account's recorded uid. It asks the database
// only if an annotation would change that uid.
func (e *external) hasDrawn(ctx context.Context, a *v1alpha1.BillingAccount) (bool, error) {
	uid := a.Status.RecordedUID
	from := a.Annotations[v1alpha1.AnnotationRestoredFrom]
	if uid == "" || from == "" || from == uid {
		return false, nil
	}
	standing, _, err := e.mirror.AccountStanding(ctx, uid)
	if err != nil {
		return false, errors.Wrap(err, "cannot read the draws of the BillingAccount")
	}
	for key, amount := range standing.Drawn {
		if key.AccountUID == uid && amount > 0 {
			return true, nil
		}
	}
	return false, nil
}

func (e *external) records(ctx context.Context, a *v1alpha1.BillingAccount) ([]postgres.ObjectVersion, error) {
	known, _ := e.histories.Load(a.Name)
	if h, ok := known.(history); ok && h.object == a.UID {
		return h.records, nil
	}
	records, err := e.mirror.AccountsNamed(ctx, a.Name)
	if err != nil {
		return nil, errors.Wrap(err, "cannot look up the BillingAccount in the mirror")
	}
	e.histories.Store(a.Name, history{a.UID, records})
	return records, nil
}

const notApplied = "the spec is not applied: "

func readiness(a *v1alpha1.BillingAccount, id identity) metav1.Condition {
	if err := objects.ValidateAccount(a); err != nil {
		return v1alpha1.NotReady(v1alpha1.ReasonInvalidSpec, notApplied+err.Error())
	}
	if id.doubt != "" {
		return v1alpha1.NotReady(v1alpha1.ReasonRestoreUnconfirmed, notApplied+id.doubt)
	}
	if id.uid != string(a.UID) {
		return v1alpha1.Ready(v1alpha1.ReasonValidationSucceeded, "the account was restored and continues under the uid "+id.uid)
	}
	return v1alpha1.Ready(v1alpha1.ReasonValidationSucceeded, "the account can be billed")
}

// report writes the status. It precedes the database write, so that a stale object is never recorded.
func (e *external) report(ctx context.Context, a *v1alpha1.BillingAccount, id identity, ready metav1.Condition) error {
	found, err := conflicts(ctx, e.cache, a)
	if err != nil {
		return err
	}
	reportConflicts(a, found)
	a.Report(ready)
	if e.mirror != nil {
		a.Status.RecordedUID = id.uid
	}
	unknown := objects.AccountWarnings(a, func(name string) bool {
		return !kerrors.IsNotFound(e.cache.Get(ctx, client.ObjectKey{Name: name}, &v1alpha1.CustomMeter{}))
	})
	added := warnings.SetCondition(&a.Status.Conditions, a.Generation, slices.Concat(id.warnings, unknown))
	if err := e.statuses.UpdateIfChanged(ctx, a); err != nil {
		return errors.Wrap(err, "cannot update the status of the BillingAccount")
	}
	warnings.Record(e.record, a, added)
	return nil
}

// Create records the first version, or reopens the record of a restored account.
func (e *external) Create(ctx context.Context, a *v1alpha1.BillingAccount) (managed.ExternalCreation, error) {
	e.histories.Delete(a.Name)
	if err := e.mirror.ClaimAccountName(ctx, a.Name, e.next.UID); err != nil {
		return managed.ExternalCreation{}, errors.Wrap(err, "cannot mirror the BillingAccount")
	}
	_, err := e.Update(ctx, a)
	return managed.ExternalCreation{}, err
}

// Update records a new version.
func (e *external) Update(ctx context.Context, _ *v1alpha1.BillingAccount) (managed.ExternalUpdate, error) {
	return managed.ExternalUpdate{}, errors.Wrap(e.mirror.StoreObject(ctx, postgres.BillingAccounts, e.next), "cannot mirror the BillingAccount")
}

// Delete marks the record as deleted.
func (e *external) Delete(ctx context.Context, a *v1alpha1.BillingAccount) (managed.ExternalDelete, error) {
	e.histories.Delete(a.Name)
	return managed.ExternalDelete{}, errors.Wrap(e.mirror.CloseObject(ctx, postgres.BillingAccounts, e.next.UID), "cannot close the BillingAccount in the mirror")
}

// Disconnect does nothing, because all clients are shared.
func (e *external) Disconnect(context.Context) error { return nil }
