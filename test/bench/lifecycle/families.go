package lifecycle

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

const (
	// tenant is the namespace of all objects.
	tenant = "tenant"

	// workers is enough concurrent requests to saturate the API server.
	workers = 16

	// planPrefix is the name prefix of the Offerings of measureBulk.
	planPrefix = "plan-"

	pageSize = 500
)

func offering(name string, requires ...string) *v1alpha1.Offering {
	o := &v1alpha1.Offering{ObjectMeta: metav1.ObjectMeta{Namespace: tenant, Name: name}}
	for _, r := range requires {
		if o.Spec.Compatibility == nil {
			o.Spec.Compatibility = &v1alpha1.Compatibility{}
		}
		o.Spec.Compatibility.RequiredOfferings = append(o.Spec.Compatibility.RequiredOfferings, v1alpha1.ObjectReference{Namespace: tenant, Name: r})
	}
	return o
}

func subscription(name, parent, offering string) *v1alpha1.Subscription {
	s := &v1alpha1.Subscription{
		ObjectMeta: metav1.ObjectMeta{Namespace: tenant, Name: name},
		Spec:       v1alpha1.SubscriptionSpec{OfferingRef: v1alpha1.ObjectReference{Namespace: tenant, Name: offering}},
	}
	if parent != "" {
		s.Spec.Parent = &v1alpha1.SubscriptionParent{SubscriptionRef: v1alpha1.ObjectReference{Namespace: tenant, Name: parent}}
	}
	return s
}

// seed creates the namespace and Offerings that every benchmark needs. A Subscription
// to "part" requires one to "node" in its family, the tree linked by spec.parent.
// "suite" and "plain" have no requirements.
func (f *fixture) seed(ctx context.Context) error {
	return f.create(ctx,
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: tenant}},
		offering("suite"), offering("node"), offering("part", "node"), offering("plain"))
}

// plan returns the name of an Offering of measureBulk.
func plan(i int) string { return planPrefix + strconv.Itoa(i) }

// createOfferings creates n Offerings, modified by with, and waits until they are ready.
func (f *fixture) createOfferings(ctx context.Context, n int, with func(*v1alpha1.Offering)) error {
	err := parallel(ctx, n, func(ctx context.Context, i int) error {
		o := offering(plan(i))
		with(o)
		return f.Create(ctx, o)
	})
	if err != nil {
		return err
	}
	return f.wait(ctx, "the Offerings to be ready", func(ctx context.Context) (bool, error) {
		ready := 0
		for page := ""; ; {
			list := &v1alpha1.OfferingList{}
			if err := f.List(ctx, list, client.InNamespace(tenant), client.Limit(pageSize), client.Continue(page)); err != nil {
				return false, fmt.Errorf("cannot list Offerings: %w", err)
			}
			for i := range list.Items {
				if strings.HasPrefix(list.Items[i].Name, planPrefix) && list.Items[i].Status.Ready == metav1.ConditionTrue {
					ready++
				}
			}
			if page = list.Continue; page == "" {
				return ready == n, nil
			}
		}
	})
}

func (f *fixture) create(ctx context.Context, objects ...client.Object) error {
	for _, o := range objects {
		if err := f.Create(ctx, o); err != nil {
			return fmt.Errorf("cannot create %s: %w", o.GetName(), err)
		}
	}
	return nil
}

// parallel calls do n times, with at most workers calls at once.
func parallel(ctx context.Context, n int, do func(ctx context.Context, i int) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(workers)
	for i := range n {
		group.Go(func() error { return do(ctx, i) })
	}
	return group.Wait()
}

// states counts Subscriptions by state.
type states struct{ ready, deactivated, all int }

func (f *fixture) states(ctx context.Context) (states, error) {
	var s states
	for page := ""; ; {
		list := &v1alpha1.SubscriptionList{}
		if err := f.List(ctx, list, client.InNamespace(tenant), client.Limit(pageSize), client.Continue(page)); err != nil {
			return s, fmt.Errorf("cannot list Subscriptions: %w", err)
		}
		for i := range list.Items {
			s.all++
			if list.Items[i].Status.Ready == metav1.ConditionTrue {
				s.ready++
			}
			if list.Items[i].Status.DeactivatedAt != nil {
				s.deactivated++
			}
		}
		if page = list.Continue; page == "" {
			return s, nil
		}
	}
}

// rawRate returns the status updates per second that the API server sustains with
// no controller running. Each update imitates a deactivation.
func (f *fixture) rawRate(ctx context.Context, n int) (float64, error) {
	scratch := make([]*v1alpha1.Subscription, n)
	err := parallel(ctx, n, func(ctx context.Context, i int) error {
		s := subscription(fmt.Sprintf("scratch-%d", i), "root", "part")
		s.Finalizers = []string{v1alpha1.SubscriptionFinalizer}
		if err := f.Create(ctx, s); err != nil {
			return err
		}
		now := metav1.NewTime(f.clock.Now())
		s.Status.ActivatedAt = &now
		s.Status.CompatibilityRoot = string(s.UID)
		s.Report(v1alpha1.Ready(v1alpha1.ReasonActivationSucceeded, "every gate passes"), v1alpha1.Active(v1alpha1.ReasonActivationSucceeded, "every gate passes"))
		s.SetConditions(xpv2.ReconcileSuccess())
		scratch[i] = s
		return f.Status().Update(ctx, s)
	})
	if err != nil {
		return 0, err
	}
	now := metav1.NewTime(f.clock.Now())
	start := f.clock.Now()
	err = parallel(ctx, n, func(ctx context.Context, i int) error {
		s := scratch[i]
		s.Status.DeactivatedAt = &now
		s.Report(
			v1alpha1.NotReady(v1alpha1.ReasonValidationSucceeded, "deactivated: "+v1alpha1.ReasonCompatibilityRequirementNotMet),
			v1alpha1.Inactive(v1alpha1.ReasonCompatibilityRequirementNotMet, "required offering tenant/node not covered by an active subscription in the family"))
		return f.Status().Update(ctx, s)
	})
	took := f.clock.Since(start)
	if err != nil {
		return 0, err
	}
	err = parallel(ctx, n, func(ctx context.Context, i int) error {
		if err := f.Patch(ctx, scratch[i], client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))); err != nil {
			return err
		}
		return f.Delete(ctx, scratch[i])
	})
	return float64(n) / took.Seconds(), err
}

// rawRateAround returns the harmonic mean of the raw rate before and after do,
// because machine load can change within a minute.
func (f *fixture) rawRateAround(ctx context.Context, do func() error) (float64, error) {
	before, err := f.rawRate(ctx, f.env.Scaled(sampleSize))
	if err != nil {
		return 0, err
	}
	if err := do(); err != nil {
		return 0, err
	}
	if err := f.stopController(); err != nil {
		return 0, err
	}
	after, err := f.rawRate(ctx, f.env.Scaled(sampleSize))
	f.env.Logf("%.0f raw status writes/s before, %.0f after", before, after)
	return 2 / (1/before + 1/after), err
}
