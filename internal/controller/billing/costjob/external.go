// Package costjob reconciles each CostJob into a CronJob and two Secrets with
// connection strings.
//
// The CronJob is built from an embedded template, the CostJob and the
// controller's environment. Manual edits are reverted. All three objects are
// garbage collected with the CostJob, so it needs no finalizer.
//
// The controller writes the conditions of the CronJob; the pods write the rest of
// the status. Ready, which Compositions wait for, means that the CronJob is up to
// date, not that its runs succeed.
package costjob

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	batchv1 "k8s.io/api/batch/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/kube"
)

// connector holds the dependencies shared by all reconciles.
type connector struct {
	client   client.Client
	live     client.Reader // Uncached.
	settings Settings
	record   event.Recorder
	clock    clock.PassiveClock
}

// Connect returns a client for one reconcile of one CostJob.
func (c *connector) Connect(context.Context, *v1alpha1.CostJob) (managed.TypedExternalClient[*v1alpha1.CostJob], error) {
	return &external{connector: c}, nil
}

type external struct {
	*connector

	next plan
}

// Observe compares the CronJob and the Secrets with the desired state.
func (e *external) Observe(ctx context.Context, j *v1alpha1.CostJob) (managed.ExternalObservation, error) {
	if meta.WasDeleted(j) {
		return managed.ExternalObservation{}, nil // Owned objects are garbage collected.
	}

	e.reportNamespace(j)
	var err error
	if e.next, err = e.gather(ctx, j); err != nil {
		e.reportConfigError(j, err)
		return managed.ExternalObservation{}, err
	}

	upToDate := e.next.upToDate(j)
	if upToDate {
		j.Report(e.scheduled())
	}
	if silent, ok := silentRun(j, e.next.cronJob, e.clock.Now()); ok {
		e.record.Event(j, silent)
	}

	return managed.ExternalObservation{ResourceExists: e.next.cronJob != nil, ResourceUpToDate: upToDate}, nil
}

// Create writes the Secrets and the CronJob.
func (e *external) Create(ctx context.Context, j *v1alpha1.CostJob) (managed.ExternalCreation, error) {
	if err := e.apply(ctx, j); err != nil {
		return managed.ExternalCreation{}, err
	}
	if e.lacksServiceAccount(j) {
		e.record.Event(j, accountElsewhere(j, e.settings.Namespace))
	}

	return managed.ExternalCreation{}, nil
}

// Update overwrites the Secrets and the CronJob.
func (e *external) Update(ctx context.Context, j *v1alpha1.CostJob) (managed.ExternalUpdate, error) {
	return managed.ExternalUpdate{}, e.apply(ctx, j)
}

// Delete does nothing; see Observe.
func (e *external) Delete(context.Context, *v1alpha1.CostJob) (managed.ExternalDelete, error) {
	return managed.ExternalDelete{}, nil
}

// Disconnect does nothing: the client is shared.
func (e *external) Disconnect(context.Context) error { return nil }

// apply executes the plan and sets the Ready condition.
func (e *external) apply(ctx context.Context, j *v1alpha1.CostJob) error {
	if err := e.next.explainAdoption(e.write(ctx, j)); err != nil {
		j.Report(notScheduled(err))
		return err
	}
	j.Report(e.scheduled())

	return nil
}

// write writes the Secrets first: the CronJob's pods cannot start without them.
func (e *external) write(ctx context.Context, j *v1alpha1.CostJob) error {
	for _, s := range e.next.secrets {
		if err := e.applySecret(ctx, s); err != nil {
			return err
		}
	}
	if err := e.applyCronJob(ctx); err != nil {
		return err
	}
	for _, name := range e.next.keptSecrets {
		e.record.Event(j, secretNotAdopted(name))
	}

	return e.annotateSchedule(ctx, j)
}

// applyCronJob creates or overwrites the CronJob. It retries conflicts, which are
// expected because Kubernetes updates the status concurrently.
func (e *external) applyCronJob(ctx context.Context) error {
	if e.next.cronJob == nil {
		c := e.next.wanted.DeepCopy()
		meta.AddAnnotations(c, map[string]string{annotationApplied: applied(1, e.next.hash)})
		return errors.Wrapf(e.client.Create(ctx, c, client.FieldOwner(reconciler.FieldManager)),
			"cannot create CronJob %q", client.ObjectKeyFromObject(c).String())
	}

	c := e.next.cronJob.DeepCopy()
	err := kube.RetryOnConflict(func() error {
		if e.next.matches(c) {
			return nil
		}
		err := e.overwrite(ctx, c)
		if !kerrors.IsConflict(err) {
			return err
		}
		if readErr := e.live.Get(ctx, client.ObjectKeyFromObject(c), c); readErr != nil {
			return readErr
		}

		return err
	})

	return errors.Wrapf(err, "cannot update CronJob %q", client.ObjectKeyFromObject(c).String())
}

// overwrite writes the desired spec and records the expected generation in
// annotationApplied. If the spec turns out to be unchanged, the generation does
// not increase and a second update corrects the annotation.
func (e *external) overwrite(ctx context.Context, current *batchv1.CronJob) error {
	current.Spec = *e.next.wanted.Spec.DeepCopy()
	current.Labels = e.next.wanted.Labels
	if !e.next.owns(current) {
		current.OwnerReferences = e.next.wanted.DeepCopy().OwnerReferences
	}
	for _, generation := range []func() int64{
		func() int64 { return current.Generation + 1 },
		func() int64 { return current.Generation },
	} {
		meta.AddAnnotations(current, map[string]string{annotationApplied: applied(generation(), e.next.hash)})
		if err := e.client.Update(ctx, current, client.FieldOwner(reconciler.FieldManager)); err != nil {
			return err
		}
		if current.Annotations[annotationApplied] == applied(current.Generation, e.next.hash) {
			return nil
		}
	}

	return errors.New("the generation changes on every identical update; check mutating admission for CronJobs")
}

// annotateSchedule sets the effective-schedule annotation if the interval is
// unsupported, and removes it otherwise.
func (e *external) annotateSchedule(ctx context.Context, j *v1alpha1.CostJob) error {
	if j.Annotations[v1alpha1.AnnotationEffectiveSchedule] == e.next.effective {
		return nil
	}
	annotated := j.DeepCopy()
	if e.next.effective == "" {
		meta.RemoveAnnotations(annotated, v1alpha1.AnnotationEffectiveSchedule)
	} else {
		meta.AddAnnotations(annotated, map[string]string{v1alpha1.AnnotationEffectiveSchedule: e.next.effective})
	}
	if err := e.client.Patch(ctx, annotated, client.MergeFrom(j), client.FieldOwner(reconciler.FieldManager)); err != nil {
		return errors.Wrap(err, "cannot annotate the CostJob with its effective schedule")
	}
	j.SetAnnotations(annotated.GetAnnotations())
	j.SetResourceVersion(annotated.GetResourceVersion())
	if e.next.effective != "" {
		e.record.Event(j, intervalNotRecognised(j, e.next.effective))
	}

	return nil
}

// lacksServiceAccount reports whether the CostJob uses the default ServiceAccount
// from outside its namespace, which prevents pod creation.
func (e *external) lacksServiceAccount(j *v1alpha1.CostJob) bool {
	return j.Annotations[v1alpha1.AnnotationServiceAccount] == "" && e.settings.Namespace != "" && e.settings.Namespace != j.Namespace
}
