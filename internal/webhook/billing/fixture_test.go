package billing_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/go-logr/logr"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/billing/offering"
	"github.com/provider-finops/provider-finops/internal/controller/billing/subscription"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
	billingwebhook "github.com/provider-finops/provider-finops/internal/webhook/billing"
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	os.Exit(apitest.Main(m))
}

// A fixture is an API server configured to call the webhooks.
type fixture struct {
	client.Client

	ns   string
	hook *admissionregistrationv1.ValidatingWebhookConfiguration
}

// serve runs the webhooks, and the controllers whose indexes they use, and
// installs the configuration that is shipped.
func serve(t *testing.T, endpoint apitest.WebhookEndpoint, s billingwebhook.Settings) *fixture {
	t.Helper()
	run(t, endpoint, s)
	f := install(t, endpoint)
	f.waitForWebhook(t, true)
	return f
}

// run runs the webhooks until the test ends.
func run(t *testing.T, endpoint apitest.WebhookEndpoint, s billingwebhook.Settings) {
	t.Helper()
	mgr, _ := apitest.Manager(t, endpoint.Serve)
	o := reconciler.Options{Logger: logging.NewNopLogger(), Clock: clock.RealClock{}, MaxConcurrentReconciles: 2, Limiter: ratelimiter.NewGlobal(500)}
	for _, setup := range []func() error{
		func() error { return offering.Setup(mgr, o, nil, offering.Settings{}) },
		func() error { return subscription.Setup(mgr, o, nil, subscription.Settings{}) },
		func() error { return billingwebhook.Setup(mgr, s) },
	} {
		if err := setup(); err != nil {
			t.Fatal(err)
		}
	}
	apitest.Run(t, mgr)
}

// install points the webhook configuration at the endpoint.
func install(t *testing.T, endpoint apitest.WebhookEndpoint) *fixture {
	t.Helper()
	f := &fixture{Client: apitest.Client(t)}
	t.Cleanup(func() { f.waitForWebhook(t, false) }) // After the configuration is gone.
	f.ns, f.hook = apitest.Namespace(t, f), endpoint.Install(t, f)
	return f
}

// waitForWebhook waits until the API server starts or stops calling the webhooks.
func (f *fixture) waitForWebhook(t *testing.T, want bool) {
	t.Helper()
	ctx := context.WithoutCancel(t.Context())
	what := map[bool]string{true: "the API server to call the webhook", false: "the API server to stop calling the webhook"}[want]
	eventually(ctx, t, what, func() error {
		for _, o := range []client.Object{selfParent(metav1.NamespaceDefault, "probe"), newOffering(metav1.NamespaceDefault, "probe", "probe")} {
			err := f.Create(ctx, o, client.DryRunAll)
			if called := rejectionOf(err).Reason == v1alpha1.ReasonCircularDependencyDetected; called != want || (!want && err != nil) {
				return errors.Join(errors.New("not yet"), err)
			}
		}
		return nil
	})
}

// waitTimeout allows for the namespace controller's long requeue delay.
const waitTimeout = 3 * time.Minute

// eventually polls until check succeeds. It takes a context so that it works
// during cleanup.
func eventually(ctx context.Context, t *testing.T, what string, check func() error) {
	t.Helper()
	var last error
	err := wait.PollUntilContextTimeout(ctx, 20*time.Millisecond, waitTimeout, true, func(context.Context) (bool, error) {
		last = check()
		return last == nil, nil
	})
	if err != nil {
		t.Errorf("timed out waiting for %s: %v", what, last)
	}
}

// waitForFinalizers waits for the objects' finalizers, which implies that they are cached.
func (f *fixture) waitForFinalizers(t *testing.T, objects ...client.Object) {
	t.Helper()
	for _, o := range objects {
		apitest.Eventually(t, "a finalizer on "+o.GetName(), func(ctx context.Context) error {
			if err := f.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
				return err
			}
			if len(o.GetFinalizers()) == 0 {
				return errors.New("no finalizer")
			}
			return nil
		})
	}
}

// create creates objects and fails the test on rejection.
func (f *fixture) create(t *testing.T, objects ...client.Object) {
	t.Helper()
	for _, o := range objects {
		if err := f.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}
}

// mergePatch patches an object.
func (f *fixture) mergePatch(t *testing.T, o client.Object, patch string) error {
	t.Helper()
	return f.Patch(t.Context(), o, client.RawPatch(types.MergePatchType, []byte(patch)))
}

// waitForDeletion waits until the objects do not exist.
func (f *fixture) waitForDeletion(t *testing.T, objects ...client.Object) {
	t.Helper()
	for _, o := range objects {
		eventually(t.Context(), t, "the removal of "+o.GetName(), func() error {
			if err := f.Get(t.Context(), client.ObjectKeyFromObject(o), o); !kerrors.IsNotFound(err) {
				return errors.Join(fmt.Errorf("object still exists: %+v", o), err)
			}
			return nil
		})
	}
}

// checkInvariants checks the invariants, including convergence, after a fault.
func (f *fixture) checkInvariants(t *testing.T) {
	t.Helper()
	invariants.Check(t, invariants.Config{API: f, QuietPolls: 25})
}

func newOffering(ns, name string, requires ...string) *v1alpha1.Offering {
	o := &v1alpha1.Offering{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name}}
	for _, r := range requires {
		addRequirement(o, ns, r)
	}
	return o
}

func addRequirement(o *v1alpha1.Offering, ns, name string) {
	if o.Spec.Compatibility == nil {
		o.Spec.Compatibility = &v1alpha1.Compatibility{}
	}
	o.Spec.Compatibility.RequiredOfferings = append(o.Spec.Compatibility.RequiredOfferings, v1alpha1.ObjectReference{Namespace: ns, Name: name})
}

func newSubscription(ns, name, offering string) *v1alpha1.Subscription {
	return &v1alpha1.Subscription{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name},
		Spec:       v1alpha1.SubscriptionSpec{OfferingRef: v1alpha1.ObjectReference{Namespace: ns, Name: offering}},
	}
}

func childOf(s *v1alpha1.Subscription, ns, name string) *v1alpha1.Subscription {
	s.Spec.Parent = &v1alpha1.SubscriptionParent{SubscriptionRef: v1alpha1.ObjectReference{Namespace: ns, Name: name}}
	return s
}

func selfParent(ns, name string) *v1alpha1.Subscription {
	return childOf(newSubscription(ns, name, "any"), ns, name)
}

func targeting(s *v1alpha1.Subscription, apiVersion, name string) *v1alpha1.Subscription {
	s.Spec.Lifecycle = &v1alpha1.SubscriptionLifecycle{TargetRef: &v1alpha1.TargetReference{
		APIVersion: apiVersion, Kind: "Subscription", Namespace: s.Namespace, Name: name,
	}}
	return s
}

// rejection is the rejection as a client sees it.
type rejection struct{ Reason, Message string }

func rejectionOf(err error) rejection {
	var status kerrors.APIStatus
	switch {
	case err == nil:
		return rejection{}
	case !errors.As(err, &status):
		return rejection{Message: err.Error()} // Not an admission response.
	}
	return rejection{string(status.Status().Reason), status.Status().Message}
}
