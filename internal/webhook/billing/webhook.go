// Package billing implements the validating admission webhooks. They reject
// objects that can never become valid and the deletion of objects with dependents.
//
// The controllers repeat every check on each reconcile, so the webhooks only give
// earlier feedback and can be disabled. References to missing objects are
// admitted, so that manifests can be applied in any order.
//
// Only the creation of Offerings, Subscriptions and CustomMeters and the deletion of
// Offerings and CustomMeters depend on the webhooks, and a failed read rejects them.
// Updates, status writes and finalizer removal must work during an outage, so the
// webhooks for warnings, PriceBooks and SharedCosts fail open. The only edit of a Subscription
// that they reject is an end date in the past.
// The one for warnings also rejects invalid BillingAccounts, SubscriptionSets and CostJobs.
package billing

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/provider-finops/provider-finops/internal/core/billing/offer"
)

// Webhook paths. They must match the ValidatingWebhookConfiguration.
const (
	OfferingPath     = "/validate-finops-stakater-com-v1alpha1-offering"
	SubscriptionPath = "/validate-finops-stakater-com-v1alpha1-subscription"
	CustomMeterPath  = "/validate-finops-stakater-com-v1alpha1-custommeter"
	PriceBookPath    = "/validate-finops-stakater-com-v1alpha1-pricebook"
	SharedCostPath   = "/validate-finops-stakater-com-v1alpha1-sharedcost"
	WarningsPath     = "/warn-finops-stakater-com-v1alpha1"
)

// Settings configure the optional checks.
type Settings struct {
	// DetectParentCycles rejects a Subscription that would be its own ancestor.
	DetectParentCycles bool

	// Guard selects which dependents block the deletion of an Offering.
	Guard offer.Guard

	// Clock is the billing clock. Nil is the system clock.
	Clock clock.PassiveClock

	// Accounts is the database. Nil leaves the checks that need it to the controller.
	Accounts Accounts

	// SharedCosts is the database too. Nil omits the warnings about months.
	SharedCosts SharedCosts

	// ClockOffset is the difference between the billing clock and the API server's.
	ClockOffset time.Duration
}

// Setup registers the webhooks and their readiness checks. The Offering and
// Subscription controllers must also be set up, because the webhooks use their
// indexes.
func Setup(mgr ctrl.Manager, s Settings) error {
	open, err := SetupClosed(mgr, s)
	if err != nil {
		return err
	}

	return open()
}

// SetupClosed is like Setup, for controllers that are set up after the manager
// starts. Validation requests are rejected until open is called. The manager
// reports ready in the meantime, because the CRDs are not served yet.
func SetupClosed(mgr ctrl.Manager, s Settings) (open func() error, err error) {
	if s.Clock == nil {
		s.Clock = clock.RealClock{}
	}
	offerings := &offerings{cache: mgr.GetClient(), live: mgr.GetAPIReader(), guard: s.Guard}
	subscriptions := &subscriptions{cache: mgr.GetClient(), detectParentCycles: s.DetectParentCycles}
	d := &startupGuard{}
	warnings := admission.HandlerFunc(admitWithWarnings)

	dates := endDates{clock: s.Clock, live: mgr.GetAPIReader()}
	contracts := contractWarnings{live: mgr.GetAPIReader(), clock: s.Clock}
	server := mgr.GetWebhookServer()
	server.Register(OfferingPath, &admission.Webhook{Handler: d.wrap(offerings.handler())})
	server.Register(SubscriptionPath, &admission.Webhook{Handler: d.wrap(dates.wrap(warnSources(mgr.GetClient(), subscriptions.handler())))})
	server.Register(CustomMeterPath, &admission.Webhook{Handler: d.wrap((&customMeters{cache: mgr.GetClient(), live: mgr.GetAPIReader()}).handler())})
	// A recovered panic would reject the request, whereas a failed call is ignored.
	server.Register(PriceBookPath, &admission.Webhook{Handler: &priceBooks{live: mgr.GetAPIReader(), clock: s.Clock}, RecoverPanic: new(bool)})
	shared := &sharedCosts{live: mgr.GetAPIReader(), records: s.SharedCosts, clockOffset: s.ClockOffset}
	server.Register(SharedCostPath, &admission.Webhook{Handler: shared, RecoverPanic: new(bool)})
	checks := checkAccountsAndSets(mgr.GetAPIReader(), dates.wrap(d.onceSynced(warnSources(mgr.GetClient(), warnings), warnings)))
	server.Register(WarningsPath, &admission.Webhook{Handler: contracts.wrap(checkAccountEdits(s.Accounts, checks)), RecoverPanic: new(bool)})
	for name, ready := range map[string]func(*http.Request) error{"webhooks": server.StartedChecker(), "webhook-caches": d.check} {
		if err := mgr.AddReadyzCheck(name, ready); err != nil {
			return nil, errors.Wrapf(err, "cannot add readiness check %q", name)
		}
	}

	return func() error {
		d.open.Store(true)
		return errors.Wrap(mgr.Add(&d.cacheSync), "cannot add the webhook cache sync check")
	}, nil
}

// A startupGuard rejects requests until the controllers are set up.
type startupGuard struct {
	open      atomic.Bool
	cacheSync cacheSync
}

func (d *startupGuard) wrap(next admission.Handler) admission.Handler {
	return admission.HandlerFunc(func(ctx context.Context, req admission.Request) admission.Response {
		if !d.open.Load() {
			return admission.Errored(http.StatusServiceUnavailable,
				errors.New("the controllers of Offerings and Subscriptions are being set up: try again in a moment"))
		}
		return next.Handle(ctx, req)
	})
}

// onceSynced calls before until the caches can be read, and then next.
func (d *startupGuard) onceSynced(next, before admission.Handler) admission.Handler {
	return admission.HandlerFunc(func(ctx context.Context, req admission.Request) admission.Response {
		if !d.cacheSync.done.Load() {
			return before.Handle(ctx, req)
		}
		return next.Handle(ctx, req)
	})
}

func (d *startupGuard) check(r *http.Request) error {
	if !d.open.Load() {
		return nil
	}
	return d.cacheSync.check(r)
}

// cacheSync records whether the caches have synced. The webhook server starts earlier
// and cannot validate requests without them.
type cacheSync struct{ done atomic.Bool }

var _ manager.LeaderElectionRunnable = &cacheSync{}

// Start is called by the manager once the caches have synced.
func (f *cacheSync) Start(context.Context) error {
	f.done.Store(true)
	return nil
}

// NeedLeaderElection returns false, because standby replicas also serve webhooks.
func (f *cacheSync) NeedLeaderElection() bool { return false }

func (f *cacheSync) check(*http.Request) error {
	if !f.done.Load() {
		return errors.New("the caches have not synced yet")
	}
	return nil
}
