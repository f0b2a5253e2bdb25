package refcount

import (
	"context"
	"encoding/pem"
	"errors"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	lockcontroller "github.com/provider-finops/provider-finops/internal/controller/catalog/lock"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
)

// The API server checks for finalizers once, at the start of a DELETE request. A lock is
// confirmed and committed during such a request, which no read can reveal.
func TestLockingDuringADeleteRequest(t *testing.T) {
	t.Parallel()
	for name, finalizers := range map[string][]string{"CreatedWithTheFinalizer": {v1alpha1.FinalizerComponentVersion}, "CreatedWithout": nil} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.opts.Settle, f.opts.SettleMax = time.Hour, time.Hour
			app, dependency := f.create("app 1: c ^1"), catalogapitest.Versions(f.public, "c 1")[0]
			dependency.Finalizers = finalizers
			catalogapitest.Create(t, f.client, dependency)
			catalogapitest.Start(t, f.opts, []string{f.public}, lockcontroller.Setup)
			catalogapitest.WaitCondition(t, f.client, dependency, "Ready", metav1.ConditionFalse, "Settling")

			finish := f.beginDelete(dependency)
			catalogapitest.Update(t, f.client, app, func() { app.Annotations = map[string]string{v1alpha1.AnnotationResolveNow: ""} })
			catalogapitest.WaitLock(t, f.client, app, "c 1")
			must(t, finish())

			// Only a finalizer that predates the request is certain to keep the version.
			if !exists(t, f.client, dependency) {
				t.Log("the version is gone although a lock was committed to it")
				assertEqual(t, "finalizers at its creation", nil, finalizers)
			}
			catalogapitest.WaitCondition(t, f.client, app, "Ready", metav1.ConditionFalse, "LockedVersionRemoved")
			assertEqual(t, "committed", false, objects.Committed(app))
		})
	}
}

// beginDelete sends a DELETE request and holds it in an admission webhook, which runs
// after the API server has read cv. finish lets the request end and returns its error.
func (f *fixture) beginDelete(cv *v1alpha1.ComponentVersion) (finish func() error) {
	var dryRuns, requests atomic.Int32
	held, done := make(chan struct{}), make(chan error, 1)
	release := sync.OnceFunc(func() { close(held) })
	server := httptest.NewTLSServer(&admission.Webhook{Handler: admission.HandlerFunc(func(_ context.Context, req admission.Request) admission.Response {
		if req.DryRun != nil && *req.DryRun {
			dryRuns.Add(1)
		} else {
			requests.Add(1)
			<-held
		}
		return admission.Allowed("")
	})})
	hook := &admissionregistrationv1.ValidatingWebhookConfiguration{ObjectMeta: metav1.ObjectMeta{Name: cv.Namespace}, Webhooks: []admissionregistrationv1.ValidatingWebhook{{
		Name: "hold.example.com", AdmissionReviewVersions: []string{"v1"}, SideEffects: new(admissionregistrationv1.SideEffectClassNone), TimeoutSeconds: new(int32(30)),
		ClientConfig:      admissionregistrationv1.WebhookClientConfig{URL: &server.URL, CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})},
		NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: cv.Namespace}},
		Rules: []admissionregistrationv1.RuleWithOperations{{
			Operations: []admissionregistrationv1.OperationType{admissionregistrationv1.Delete},
			Rule:       admissionregistrationv1.Rule{APIGroups: []string{v1alpha1.Group}, APIVersions: []string{"*"}, Resources: []string{"componentversions"}},
		}},
	}}}
	f.t.Cleanup(func() {
		release()
		server.Close()
		must(f.t, f.client.Delete(context.Background(), hook))
	})
	catalogapitest.Create(f.t, f.client, hook)

	called := func(n *atomic.Int32) error {
		if n.Load() == 0 {
			return errors.New("the webhook was not called")
		}
		return nil
	}
	apitest.Eventually(f.t, "an active webhook", func(ctx context.Context) error {
		return errors.Join(f.client.Delete(ctx, cv.DeepCopy(), client.DryRunAll), called(&dryRuns))
	})
	go func() { done <- f.client.Delete(f.t.Context(), cv.DeepCopy()) }()
	apitest.Eventually(f.t, "a held request", func(context.Context) error { return called(&requests) })
	return func() error {
		release()
		return <-done
	}
}
