package pricebook

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/controller/billing/opencost"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/kube"
)

const (
	// ConfigMapName is the ConfigMap from which OpenCost reads its prices.
	ConfigMapName = "finops-operator-custom-pricing-configs"

	// documentKey is the key of the pricing document in that ConfigMap.
	documentKey = "default.json"
)

// A pricingUpdate holds the desired pricing document and the steps left to apply it.
type pricingUpdate struct {
	document map[string]string // Nil if there is nothing to push.
	stored   *corev1.ConfigMap // Nil if not found.

	write   bool // The stored document differs.
	restart bool // A restart is pending from an earlier write.
}

// upToDate reports whether neither a write nor a restart is needed.
func (p pricingUpdate) upToDate() bool { return !p.write && !p.restart }

// compare renders the pricing document and compares it with the ConfigMap.
func (e *external) compare(ctx context.Context, b *v1alpha1.PriceBook) (pricingUpdate, error) {
	cm, err := e.document(ctx)
	if err != nil {
		return pricingUpdate{}, err
	}

	p := pricingUpdate{document: pricing.Document(b.Name, objects.PriceBook(b).At(e.now).Rates), stored: cm}
	p.write = cm == nil || !pricing.SameDocument(cm.Data[documentKey], p.document)
	if cm != nil {
		_, p.restart = cm.Annotations[opencost.AnnotationRestartPending]
	}

	return p, nil
}

// confirmStillActive checks with an uncached read that b is current and still active; a
// suspended controller may have a stale cache. The ConfigMap was read earlier, so
// if another document is written after this check, our write conflicts.
func (e *external) confirmStillActive(ctx context.Context, b *v1alpha1.PriceBook) error {
	current := &v1alpha1.PriceBook{}
	if err := e.live.Get(ctx, client.ObjectKeyFromObject(b), current); err != nil {
		return errors.Wrapf(err, "cannot read price book %q", key(b))
	}
	if current.UID != b.UID || current.Generation != b.Generation || !current.Status.Active {
		return errStale
	}

	return nil
}

// done returns the update with no steps left.
func (p pricingUpdate) done() pricingUpdate {
	return pricingUpdate{document: p.document, stored: p.stored}
}

// applyPricingUpdate stores the document and restarts OpenCost. If the restart is rate
// limited, it returns how long to wait. The restart-pending annotation is written
// with the document and removed after the restart, so the next reconcile resumes
// after a failure in between.
func (e *external) applyPricingUpdate(ctx context.Context, b *v1alpha1.PriceBook, p pricingUpdate) (wait time.Duration, err error) {
	if p.upToDate() {
		return 0, nil
	}
	cm := p.stored
	if p.write {
		if cm, err = e.store(ctx, p); err != nil {
			return 0, err
		}
	}
	switch wait, err := e.settings.OpenCost.Restart(ctx, e.client, e.live, e.clock.Now()); {
	case err != nil:
		if !alreadyReported(b, err) {
			e.record.Event(b, restartFailed(err))
		}
		return 0, err
	case wait > 0:
		return wait, nil
	}
	e.record.Event(b, restarted(e.settings.OpenCost))

	return 0, errors.Wrapf(e.clearRestartPending(ctx, cm), "cannot remove the restart-pending annotation from ConfigMap %q", client.ObjectKeyFromObject(cm).String())
}

// alreadyReported reports whether the Synced condition contains err, so that
// retries do not repeat the event.
func alreadyReported(b *v1alpha1.PriceBook, err error) bool {
	c := apimeta.FindStatusCondition(b.Status.Conditions, v1alpha1.TypeSynced)

	return c != nil && c.Status == metav1.ConditionFalse && strings.HasSuffix(c.Message, err.Error())
}

// clearRestartPending removes the restart-pending annotation, unless it now
// refers to a newer document.
func (e *external) clearRestartPending(ctx context.Context, cm *corev1.ConfigMap) error {
	restartedHash := cm.Annotations[opencost.AnnotationRestartPending]

	return kube.RetryOnConflict(func() error {
		before := cm.DeepCopy()
		meta.RemoveAnnotations(cm, opencost.AnnotationRestartPending)
		patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
		err := e.client.Patch(ctx, cm, patch, client.FieldOwner(reconciler.FieldManager))
		if !kerrors.IsConflict(err) {
			return client.IgnoreNotFound(err)
		}
		current, readErr := e.document(ctx)
		switch {
		case readErr != nil:
			return readErr
		case current == nil || current.Annotations[opencost.AnnotationRestartPending] != restartedHash:
			return nil
		}
		cm = current

		return err
	})
}

// store creates or patches the ConfigMap, preserving its other keys.
func (e *external) store(ctx context.Context, p pricingUpdate) (*corev1.ConfigMap, error) {
	text, err := pricing.EncodeDocument(p.document)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256([]byte(text))
	pending := map[string]string{opencost.AnnotationRestartPending: hex.EncodeToString(sum[:])}

	if p.stored == nil {
		cm := &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Namespace: e.settings.OpenCost.Namespace, Name: ConfigMapName, Annotations: pending},
			Data:       map[string]string{documentKey: text},
		}

		return cm, errors.Wrapf(e.client.Create(ctx, cm, client.FieldOwner(reconciler.FieldManager)),
			"cannot create the pricing document, ConfigMap %q", client.ObjectKeyFromObject(cm).String())
	}

	cm := p.stored.DeepCopy()
	meta.AddAnnotations(cm, pending)
	if cm.Data == nil {
		cm.Data = map[string]string{}
	}
	cm.Data[documentKey] = text

	// The optimistic lock keeps a former leader from overwriting a newer document.
	patch := client.MergeFromWithOptions(p.stored, client.MergeFromWithOptimisticLock{})

	return cm, errors.Wrapf(e.client.Patch(ctx, cm, patch, client.FieldOwner(reconciler.FieldManager)),
		"cannot write the pricing document, ConfigMap %q", client.ObjectKeyFromObject(cm).String())
}
