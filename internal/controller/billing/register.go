// Package billing registers the billing controllers with a manager.
package billing

import (
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/meters"
	"github.com/provider-finops/provider-finops/internal/controller/billing/billingaccount"
	"github.com/provider-finops/provider-finops/internal/controller/billing/costjob"
	"github.com/provider-finops/provider-finops/internal/controller/billing/custommeter"
	"github.com/provider-finops/provider-finops/internal/controller/billing/finopsprovider"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/billing/offering"
	"github.com/provider-finops/provider-finops/internal/controller/billing/opencost"
	"github.com/provider-finops/provider-finops/internal/controller/billing/pricebook"
	"github.com/provider-finops/provider-finops/internal/controller/billing/restore"
	"github.com/provider-finops/provider-finops/internal/controller/billing/sharedcost"
	"github.com/provider-finops/provider-finops/internal/controller/billing/subscription"
	"github.com/provider-finops/provider-finops/internal/controller/billing/subscriptionset"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
)

// Settings configure the individual controllers.
type Settings struct {
	// Mirror records Offerings and Subscriptions in the database. Nil disables it.
	Mirror *mirror.Mirror

	// OpenCost is the installation to configure and restart.
	OpenCost opencost.Installation

	// PriceBookNamespaces restricts where the cluster's active PriceBook may be.
	// Empty means all namespaces.
	PriceBookNamespaces []string

	// ClockOffset is the difference between the billing clock and the API server's.
	ClockOffset time.Duration

	// Bundled is true if the multi-tenant operator runs OpenCost (MTO_ENABLED).
	Bundled bool

	// Offering and Subscription override the defaults of those controllers.
	Offering     offering.Settings
	Subscription subscription.Settings

	// CostJob configures the collector pods.
	CostJob costjob.Settings

	// CustomMeter configures the trial of queries.
	CustomMeter custommeter.Settings
}

// Setup adds all controllers to the manager. All CRDs must be installed.
func Setup(mgr ctrl.Manager, o reconciler.Options, s Settings) error {
	for _, p := range controllerGroups(mgr, o, s, nil) {
		if err := p.setup(); err != nil {
			return err
		}
	}

	return nil
}

// A controllerGroup is a set of controllers that start together. All its kinds
// must be served first, because an informer for a missing kind stops the manager.
type controllerGroup struct {
	kinds []schema.GroupVersionKind
	setup func() error

	// optional is true if billing must go on while the group's CRDs or RBAC rules are
	// missing, as after an upgrade of only the image.
	optional bool
}

// controllerGroups returns all groups. The Offering and Subscription controllers
// form one, because they watch each other's kinds. They also need PriceBooks for
// prices, and CostJobs, which charge Subscriptions and remove their finalizers.
// The optional afterSetup runs once that group is set up.
func controllerGroups(mgr ctrl.Manager, o reconciler.Options, s Settings, afterSetup func() error) []controllerGroup {
	s.CostJob.OpenCost = s.OpenCost
	meterGate := meters.NewGate()
	s.Offering.Meters = meterGate
	named := func(name string, setup func() error) func() error {
		return func() error { return errors.Wrapf(setup(), "cannot set up %s", name) }
	}
	if afterSetup == nil {
		afterSetup = func() error { return nil }
	}
	inOrder := func(steps ...func() error) func() error {
		return func() error {
			for _, step := range steps {
				if err := step(); err != nil {
					return err
				}
			}
			return nil
		}
	}

	return []controllerGroup{
		{
			kinds: []schema.GroupVersionKind{v1alpha1.FinOpsProviderGroupVersionKind},
			setup: named(finopsprovider.Name, func() error { return finopsprovider.Setup(mgr, o, s.OpenCost, s.Bundled) }),
		},
		{
			kinds: []schema.GroupVersionKind{v1alpha1.PriceBookGroupVersionKind},
			setup: named(pricebook.Name, func() error {
				return pricebook.Setup(mgr, o, pricebook.Settings{OpenCost: s.OpenCost, Namespaces: s.PriceBookNamespaces, Meters: meterGate, Mirror: s.Mirror})
			}),
		},
		{
			kinds: []schema.GroupVersionKind{v1alpha1.CostJobGroupVersionKind},
			setup: named(costjob.Name, func() error { return costjob.Setup(mgr, o, s.CostJob) }),
		},
		{
			kinds: []schema.GroupVersionKind{
				v1alpha1.OfferingGroupVersionKind, v1alpha1.SubscriptionGroupVersionKind,
				v1alpha1.PriceBookGroupVersionKind, v1alpha1.CostJobGroupVersionKind,
			},
			setup: inOrder(
				named(offering.Name, func() error { return offering.Setup(mgr, o, s.Mirror, s.Offering) }),
				named(subscription.Name, func() error { return subscription.Setup(mgr, o, s.Mirror, s.Subscription) }),
				func() error { return restore.Setup(mgr, restore.PollInterval) },
				afterSetup,
			),
		},
		{
			kinds: []schema.GroupVersionKind{v1alpha1.CustomMeterGroupVersionKind, v1alpha1.OfferingGroupVersionKind, v1alpha1.CostJobGroupVersionKind},
			setup: named(custommeter.Name, func() error {
				defer meterGate.Open()
				return custommeter.Setup(mgr, o, s.Mirror, s.CustomMeter)
			}),
			optional: true,
		},
		{
			kinds:    []schema.GroupVersionKind{v1alpha1.BillingAccountGroupVersionKind, v1alpha1.CustomMeterGroupVersionKind},
			setup:    named(billingaccount.Name, func() error { return billingaccount.Setup(mgr, o, s.Mirror, s.ClockOffset) }),
			optional: true,
		},
		{
			kinds: []schema.GroupVersionKind{
				v1alpha1.SubscriptionSetGroupVersionKind, v1alpha1.OfferingGroupVersionKind, v1alpha1.SubscriptionGroupVersionKind,
			},
			setup:    named(subscriptionset.Name, func() error { return subscriptionset.Setup(mgr, o, s.Mirror, s.ClockOffset) }),
			optional: true,
		},
		{
			kinds:    []schema.GroupVersionKind{v1alpha1.SharedCostGroupVersionKind, v1alpha1.CustomMeterGroupVersionKind},
			setup:    named(sharedcost.Name, func() error { return sharedcost.Setup(mgr, o, s.Mirror, s.ClockOffset) }),
			optional: true,
		},
	}
}
