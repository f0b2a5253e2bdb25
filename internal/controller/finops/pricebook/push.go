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
	"github.com/provider-finops/provider-finops/internal/controller/opencost"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/convert"
	"github.com/provider-finops/provider-finops/internal/finops/pricing"
)

const (
	// ConfigMapName is where OpenCost takes its prices from.
	ConfigMapName = "finops-operator-custom-pricing-configs"

	// documentKey is the file in it.
	documentKey = "default.json"
)

// A push is what OpenCost is told and what is missing for that.
type push struct {
	document map[string]string // Nil if it is told nothing.
	stored   *corev1.ConfigMap // Nil if there is none.

	write   bool // The stored document is another one.
	restart bool // OpenCost has not been restarted on the stored one.
}

// upToDate says that OpenCost runs on the document, or is told nothing.
func (p push) upToDate() bool { return !p.write && !p.restart }

// compare renders a book and holds it against what is stored.
func (e *external) compare(ctx context.Context, b *v1alpha1.PriceBook) (push, error) {
	cm, err := e.document(ctx)
	if err != nil {
		return push{}, err
	}

	p := push{document: pricing.Document(b.Name, *convert.Book(b).Rates), stored: cm}
	p.write = cm == nil || !pricing.SameDocument(cm.Data[documentKey], p.document)
	if cm != nil {
		_, p.restart = cm.Annotations[opencost.AnnotationRestartPending]
	}

	return p, nil
}

// confirm asks the server whether the book still is what OpenCost is to be told
// of. A controller that has been suspended may see the cluster of a while ago, in
// which this book was the active one. The document has been read before, so if
// another book's comes between, the write of this one fails on its version.
func (e *external) confirm(ctx context.Context, b *v1alpha1.PriceBook) error {
	current := &v1alpha1.PriceBook{}
	if err := e.live.Get(ctx, client.ObjectKeyFromObject(b), current); err != nil {
		return errors.Wrapf(err, "cannot read price book %q", key(b))
	}
	if current.UID != b.UID || current.Generation != b.Generation || !current.Status.Active {
		return errStale
	}

	return nil
}

// done is the push after all of it has happened.
func (p push) done() push { return push{document: p.document, stored: p.stored} }

// applyPush stores the document and restarts OpenCost, or returns after how long
// OpenCost may be restarted again. The mark that a restart is due is stored with
// the document and removed only after the restart, so whatever fails in between
// is made up for by the next reconcile (BETTER-PB-3).
func (e *external) applyPush(ctx context.Context, b *v1alpha1.PriceBook, p push) (wait time.Duration, err error) {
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

	return 0, errors.Wrapf(e.clearRestartPending(ctx, cm), "cannot note the restart of OpenCost on ConfigMap %q", client.ObjectKeyFromObject(cm).String())
}

// alreadyReported says whether the book carries the error already: it is tried again and
// again, and one event is enough.
func alreadyReported(b *v1alpha1.PriceBook, err error) bool {
	c := apimeta.FindStatusCondition(b.Status.Conditions, v1alpha1.TypeSynced)

	return c != nil && c.Status == metav1.ConditionFalse && strings.HasSuffix(c.Message, err.Error())
}

// clearRestartPending removes the mark that a restart is due, if it is still about the document
// that OpenCost was restarted on: another may have been written since.
func (e *external) clearRestartPending(ctx context.Context, cm *corev1.ConfigMap) error {
	restartedHash := cm.Annotations[opencost.AnnotationRestartPending]

	return convert.RetryOnConflict(func() error {
		before := cm.DeepCopy()
		meta.RemoveAnnotations(cm, opencost.AnnotationRestartPending)
		patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
		err := e.client.Patch(ctx, cm, patch, client.FieldOwner(reconciler.FieldManager))
		if !kerrors.IsConflict(err) {
			return client.IgnoreNotFound(err)
		}
		current, readFailure := e.document(ctx)
		switch {
		case readFailure != nil:
			return readFailure
		case current == nil || current.Annotations[opencost.AnnotationRestartPending] != restartedHash:
			return nil
		}
		cm = current

		return err
	})
}

// store creates or patches the ConfigMap. Keys of others stay.
func (e *external) store(ctx context.Context, p push) (*corev1.ConfigMap, error) {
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

	// A document that was rendered long ago, by a controller that has been
	// replaced since, must not come on top of a newer one.
	patch := client.MergeFromWithOptions(p.stored, client.MergeFromWithOptimisticLock{})

	return cm, errors.Wrapf(e.client.Patch(ctx, cm, patch, client.FieldOwner(reconciler.FieldManager)),
		"cannot write the pricing document, ConfigMap %q", client.ObjectKeyFromObject(cm).String())
}
