package target

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/oci"
)

// observeDeletion waits until the RenderTasks are gone. They need the Registry to delete
// their artifacts, and only the Target protects it from deletion.
func (e *external) observeDeletion(ctx context.Context, t *v1alpha1.Target) (managed.ExternalObservation, error) {
	tasks, err := e.tasks(ctx, t)
	if err != nil {
		return managed.ExternalObservation{}, err
	}
	return managed.ExternalObservation{ResourceExists: len(tasks) > 0 || !indexDeleted(t)}, nil
}

func indexDeleted(t *v1alpha1.Target) bool {
	return t.GetCondition(v1alpha1.TypeIndexPublished).Reason == v1alpha1.ReasonDeleting
}

// Delete removes the index and then the RenderTasks. The cluster keeps its workloads.
// Publishing an empty index first would uninstall them only if Flux happened to poll
// before the tag is gone, and in no particular order.
func (e *external) Delete(ctx context.Context, t *v1alpha1.Target) (managed.ExternalDelete, error) {
	if !indexDeleted(t) {
		if err := e.withdraw(ctx, t); err != nil {
			return managed.ExternalDelete{}, err
		}
	}
	tasks, err := e.tasks(ctx, t)
	for i := range tasks {
		if tasks[i].DeletionTimestamp == nil {
			err = cmp.Or(err, e.deleteTask(ctx, &tasks[i]))
		}
	}
	return managed.ExternalDelete{}, err
}

// withdraw deletes the index from the registry and from the status.
func (e *external) withdraw(ctx context.Context, t *v1alpha1.Target) error {
	if err := e.resolveRegistry(ctx, t); err != nil {
		return err
	}
	moved := e.trackMove(t)
	former := e.deleteFormerIndexes(ctx, t)
	if former != nil && e.now.Before(t.DeletionTimestamp.Add(e.WithdrawTimeout)) {
		return former
	}
	for _, kept := range t.Status.FormerIndexes {
		e.reportKept(t, kept.Reference, former)
	}
	t.Status.FormerIndexes = nil
	// A Target that never reached its registry has nothing there to wait for.
	if err := e.deleteIndexes(ctx); err != nil && t.Status.Index != nil && !moved {
		permanent := e.registry == nil || errors.Is(err, oci.ErrDeleteRefused)
		if !permanent && e.now.Before(t.DeletionTimestamp.Add(e.WithdrawTimeout)) {
			return err
		}
		e.reportKept(t, t.Status.Index.Reference, err)
	}
	// A RenderTask keeps its artifact for as long as the status lists it.
	t.Status = v1alpha1.TargetStatus{Conditions: t.Status.Conditions}
	reportMove(t)
	reportUnpublished(t, v1alpha1.ReasonDeleting, "")
	return e.statuses.UpdateIfChanged(ctx, t)
}

func (e *external) reportKept(t *v1alpha1.Target, reference string, cause error) {
	e.recorder.Event(t, xpevent.Warning("ArtifactKept", fmt.Errorf("%s stays in the registry: %w", reference, cause)))
}

func (e *external) deleteIndexes(ctx context.Context) (err error) {
	if e.registry == nil {
		return errors.New("the Registry does not exist or is not granted")
	}
	if e.client, err = e.Registries.Client(ctx, e.registry); err != nil {
		return err
	}
	return deleteTags(ctx, e.client, e.repository)
}

func deleteTags(ctx context.Context, registry *oci.Client, repository string) error {
	tags, err := registry.Tags(ctx, repository)
	for _, tag := range tags {
		if err := deleteTag(ctx, registry, repository, tag, ""); err != nil {
			return err
		}
	}
	return ignoreNotFound(err)
}
