package target

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/index"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// trackMove records status.index as a former index, and returns true, if the Registry now
// names another location. The cluster follows that index until it is bootstrapped again,
// so it and its artifacts must stay.
func (e *external) trackMove(t *v1alpha1.Target) bool {
	stored := t.Status.Index
	if e.registry == nil || stored == nil || stored.Reference == "" || stored.Reference == e.reference() {
		return false
	}
	others := slices.DeleteFunc(t.Status.FormerIndexes, func(f v1alpha1.FormerIndex) bool {
		return f.Reference == e.reference() || f.Reference == stored.Reference
	})
	t.Status.FormerIndexes = slices.Concat(others, []v1alpha1.FormerIndex{{Reference: stored.Reference, Digest: stored.Digest}})
	return true
}

// finishMove deletes the former indexes once the bootstrapped annotation names the current
// one. A failure does not stop publishing: it is added to the condition and retried.
func (e *external) finishMove(ctx context.Context, t *v1alpha1.Target) {
	var err error
	if t.Status.Index != nil && t.Annotations[v1alpha1.AnnotationBootstrapped] == t.Status.Index.Reference && allows(t, xpv2.ManagementActionDelete) {
		ctx, cancel := context.WithTimeout(ctx, readTimeout)
		defer cancel()
		err = e.deleteFormerIndexes(ctx, t)
	}
	if err == nil {
		reportMove(t)
		return
	}
	t.Report(v1alpha1.True(v1alpha1.TypeIndexMoved, v1alpha1.ReasonDeleting, "cannot delete a former index: "+err.Error()))
	e.wakeAt(t, e.now.Add(recheck))
}

func reportMove(t *v1alpha1.Target) {
	if len(t.Status.FormerIndexes) == 0 || t.Status.Index == nil {
		meta.RemoveStatusCondition(&t.Status.Conditions, v1alpha1.TypeIndexMoved)
		return
	}
	references := make([]string, len(t.Status.FormerIndexes))
	for i, former := range t.Status.FormerIndexes {
		references[i] = former.Reference
	}
	t.Report(v1alpha1.True(v1alpha1.TypeIndexMoved, v1alpha1.ReasonBootstrapRequired, fmt.Sprintf(
		`a cluster that follows %s gets no updates; apply the output of "solarctl target bootstrap %s -n %s" to it, then annotate this Target with %s=%s`,
		summary(references), t.Name, t.Namespace, v1alpha1.AnnotationBootstrapped, t.Status.Index.Reference)))
}

// deleteFormerIndexes leaves in the status only those for which a retry can help, and
// returns the first of their errors. Their RenderTasks then delete the artifacts.
func (e *external) deleteFormerIndexes(ctx context.Context, t *v1alpha1.Target) (first error) {
	t.Status.FormerIndexes = slices.DeleteFunc(t.Status.FormerIndexes, func(former v1alpha1.FormerIndex) bool {
		err := e.deleteFormerIndex(ctx, t, former)
		if reason := problem.ReasonOf(err); reason == problem.RegistryUnreachable || reason == problem.TLSError {
			first = cmp.Or(first, err)
			return false
		}
		if err != nil {
			e.reportKept(t, former.Reference, err)
		}
		return true
	})
	return first
}

func (e *external) deleteFormerIndex(ctx context.Context, t *v1alpha1.Target, former v1alpha1.FormerIndex) error {
	host, repository, _ := strings.Cut(strings.TrimSuffix(former.Reference, ":"+index.CurrentTag), "/")
	registry, err := e.formerRegistry(ctx, t, former, host)
	if err != nil {
		return err
	}
	remote, err := e.Registries.Client(ctx, registry)
	if err != nil {
		return err
	}
	switch digest, err := remote.Resolve(ctx, repository, index.CurrentTag); {
	case ignoreNotFound(err) != nil:
		return err
	case t.Status.Index != nil && digest == t.Status.Index.Digest && former.Reference != t.Status.Index.Reference:
		return nil // Both host names lead to the same registry.
	case err == nil && digest != former.Digest:
		return problem.New(problem.PushFailed, "the tag was overwritten after the index moved")
	}
	return deleteTags(ctx, remote, repository)
}

// formerRegistry returns the Registry that received the artifacts of a former index or,
// failing that, the current one if it has the same host.
func (e *external) formerRegistry(ctx context.Context, t *v1alpha1.Target, former v1alpha1.FormerIndex, host string) (*v1alpha1.Registry, error) {
	tasks, err := e.tasks(ctx, t)
	if err != nil {
		return nil, err
	}
	var candidates []v1alpha1.ObjectReference
	for i := range tasks {
		if task := &tasks[i]; task.Status.RegistryRef != nil && indexOf(task) == former.Reference {
			candidates = append(candidates, *task.Status.RegistryRef)
		}
	}
	for _, candidate := range append(candidates, t.Spec.RenderRegistryRef) {
		ref := objects.Resolve(candidate, t.Namespace)
		granted, grantErr := rollout.Granted(ctx, e.cached, catalog.Target, t.Namespace, "Registry", ref.Namespace)
		registry, findErr := rollout.Find[v1alpha1.Registry](ctx, e.cached, ref)
		if err := errors.Join(grantErr, findErr); err != nil {
			return nil, err
		}
		if granted && registry != nil && registry.Spec.Hostname == host {
			return registry, nil
		}
	}
	return nil, problem.New(problem.NotFound, "no Registry of the Target has the host %s", host)
}

// indexOf returns the reference of the index at the location of a task's artifact.
func indexOf(task *v1alpha1.RenderTask) string {
	id := objects.Identity(task)
	return index.Reference(id.Host, id.Prefix, id.Target)
}
