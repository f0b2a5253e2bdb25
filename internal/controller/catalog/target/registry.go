package target

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/clients/oci"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/index"
	"github.com/provider-finops/provider-finops/internal/core/catalog/plan"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// readTimeout leaves time to plan after a registry did not answer.
const readTimeout = 20 * time.Second

// resolveRegistry sets e.registry, or reports why there is none.
func (e *external) resolveRegistry(ctx context.Context, t *v1alpha1.Target) error {
	ref := objects.Resolve(t.Spec.RenderRegistryRef, t.Namespace)
	granted, err := rollout.Granted(ctx, e.cached, catalog.Target, t.Namespace, "Registry", ref.Namespace)
	if granted {
		e.registry, err = rollout.Find[v1alpha1.Registry](ctx, e.cached, ref)
	}
	if e.registry != nil {
		e.repository = index.Repository(objects.RenderPrefix(e.registry), objects.Ref(t))
	}
	if err != nil {
		return err
	}
	if e.registry != nil {
		return nil
	}
	reason := v1alpha1.ReasonNotFound
	message := fmt.Sprintf("Registry %s in spec.renderRegistryRef does not exist", ref)
	if !granted {
		reason = v1alpha1.ReasonNotGranted
		message = rollout.NotGranted(catalog.Target, t.Namespace, "Registry", ref.Namespace)
	}
	t.Report(v1alpha1.False(v1alpha1.TypeRegistryResolved, reason, message))
	reportUnpublished(t, reason, message)
	return nil
}

// registryFailed reports a failed request and returns its error.
func (e *external) registryFailed(t *v1alpha1.Target, err error) error {
	condition := registryResolved
	denied := problem.ReasonOf(err) == problem.AuthenticationFailed
	switch {
	case errors.Is(err, oci.ErrTagImmutable):
		err = fmt.Errorf("%w, because every new index overwrites it", err)
	case denied && e.client != nil: // Otherwise the Secret is at fault.
		err = fmt.Errorf("%w; to publish below another project or organization, set spec.renderPrefix of Registry %s", err, objects.Ref(e.registry))
	}
	if denied && e.registry.Spec.SolarSecretRef == nil {
		condition = v1alpha1.False(v1alpha1.TypeRegistryResolved, v1alpha1.ReasonMissingSolarSecretRef,
			fmt.Sprintf("the registry requires credentials; set spec.solarSecretRef of Registry %s", objects.Ref(e.registry)))
	}
	t.Report(condition)
	reportUnpublished(t, v1alpha1.ReasonPushFailed, err.Error())
	return err
}

var registryResolved = v1alpha1.True(v1alpha1.TypeRegistryResolved, v1alpha1.ReasonResolved, "")

func (e *external) reference() string {
	return e.registry.Spec.Hostname + "/" + e.repository + ":" + index.CurrentTag
}

// readIndex compares the registry with status.index. The registry is ahead after a crash
// between push and status update, and after a restore; the status is then replaced.
func (e *external) readIndex(ctx context.Context, t *v1alpha1.Target) (err error) {
	if e.registry == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	if e.client, err = e.Registries.Client(ctx, e.registry); err != nil {
		return err
	}
	if rollout.PublishedPlan(t).Validate() != nil {
		t.Status.Index = nil
	}
	resolve := e.client.Resolve
	if mayPush(t) {
		resolve = e.client.ResolveForPush
	}
	digest, err := resolve(ctx, e.repository, index.CurrentTag)
	if err != nil {
		return ignoreNotFound(err)
	}
	stored := t.Status.Index
	e.intact = stored != nil && stored.Digest == digest
	if !e.intact || e.memo.digest != digest {
		record, err := e.readRecord(ctx, t, digest)
		switch {
		case err != nil && problem.ReasonOf(err).RequestFailed():
			return err
		case err != nil && stored == nil:
			return fmt.Errorf("cannot restore the status from %s: %w; tag an intact index again, or delete the tag to publish without knowing what the cluster runs; "+
				"Flux then reinstalls each Helm release whose name changes, so first set spec.releaseName of the Releases to the deployed names", e.reference(), err)
		case err != nil || (!e.intact && stored != nil && record.Sequence <= t.Status.BootstrapVersion):
			e.intact = false // The tag was overwritten.
			return nil
		case !e.intact:
			if err := e.tagVersion(ctx, t, digest, record.Sequence); err != nil {
				return err
			}
			e.restore(t, digest, record)
		}
		e.memo.remember(digest, record)
	}
	if e.memo.header.TargetUID != string(t.UID) && t.Status.Index.RestoredAt == nil {
		t.Status.Index.RestoredAt = e.timestamp()
	}
	return nil
}

func (e *external) restore(t *v1alpha1.Target, digest string, record plan.Record) {
	// A crash loses one status update at most. More means that etcd was rolled back.
	rolledBack := record.Sequence > t.Status.BootstrapVersion+1
	e.setIndex(t, digest, record)
	e.restored = true
	if rolledBack {
		t.Status.Index.RestoredAt = e.timestamp()
	}
	e.recorder.Event(t, xpevent.Normal("IndexRestored", fmt.Sprintf("Read the status of index v%d from the registry", record.Sequence)))
}

func (e *external) readRecord(ctx context.Context, t *v1alpha1.Target, digest string) (plan.Record, error) {
	manifest, err := e.client.Manifest(ctx, e.repository, digest)
	if err != nil {
		return plan.Record{}, err
	}
	var data json.RawMessage
	fetch := func(digest string, limit int64) ([]byte, error) {
		return e.client.Blob(ctx, e.repository, digest, limit)
	}
	if err := index.ReadPlan(manifest.Data, fetch, &data); err != nil {
		return plan.Record{}, err
	}
	record, err := plan.DecodeRecord(data)
	if err != nil {
		return plan.Record{}, problem.New(problem.UnreadableDescriptor, "%v", err)
	}
	if record.Target != objects.Ref(t).String() {
		return plan.Record{}, problem.New(problem.UnreadableDescriptor, "the index belongs to Target %.320q", record.Target)
	}
	return record, nil
}

// setIndex records the index that the registry has.
func (e *external) setIndex(t *v1alpha1.Target, digest string, record plan.Record) {
	stored := cmp.Or(t.Status.Index, &v1alpha1.TargetIndex{})
	if e.trackMove(t) {
		e.recorder.Event(t, xpevent.Warning("IndexMoved", fmt.Errorf("the index moved from %s to %s; bootstrap the cluster again", stored.Reference, e.reference())))
	}
	stored.Reference = e.reference()
	stored.Digest = digest
	stored.PushedAt = &metav1.Time{Time: record.PushedAt}
	rollout.SetPublished(stored, record.Plan)
	t.Status.Index = stored
	t.Status.BootstrapVersion = record.Sequence
	e.intact = true
	reportMove(t)
}

func (m *memo) remember(digest string, record plan.Record) {
	record.Plan = plan.Plan{}
	m.digest = digest
	m.header = record
}

// timestamp returns the time with the precision that the API server stores.
func (e *external) timestamp() *metav1.Time {
	return &metav1.Time{Time: e.now.UTC().Truncate(time.Second)}
}

func ignoreNotFound(err error) error {
	if problem.ReasonOf(err) == problem.NotFound {
		return nil
	}
	return err
}
