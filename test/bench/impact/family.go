package impact

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

const (
	namespace = "default"
	clusterID = "bench"
	workers   = 16
)

func name(i int) string { return fmt.Sprint("member-", i) }

func reference(name string) v1alpha1.ObjectReference {
	return v1alpha1.ObjectReference{Namespace: namespace, Name: name}
}

// createFamily stores a tree of active Subscriptions (a family) in the API server and
// the database. Member 0 is the root. Member 1 and its children, the other odd
// members, subscribe to "node". The even members are children of the root and
// subscribe to "backup", which requires "node". Deleting member 1 therefore
// deactivates all but the root.
func createFamily(ctx context.Context, c client.Client, dsn string, size int) error {
	offerings := make([]postgres.Offering, 3)
	for i, name := range []string{"backup", "node", "suite"} {
		o := &v1alpha1.Offering{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
		o.Spec.Pricing.SubscriptionFee = &v1alpha1.SubscriptionFee{TickAlignment: "MonthBoundary", Period: "1", PriceMicros: 1_000_000}
		if name == "backup" {
			o.Spec.Compatibility = &v1alpha1.Compatibility{RequiredOfferings: []v1alpha1.ObjectReference{reference("node")}}
		}
		var err error
		if offerings[i].Object, err = create(ctx, c, o, o.Spec); err != nil {
			return err
		}
	}
	root, err := createMember(ctx, c, 0, offerings[2], "")
	if err != nil {
		return err
	}
	members := make([]postgres.Subscription, size)
	members[0] = root
	var group errgroup.Group
	group.SetLimit(workers)
	for i := 1; i < size; i++ {
		group.Go(func() (err error) {
			members[i], err = createMember(ctx, c, i, offerings[i%2], root.UID)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	return record(ctx, dsn, offerings, members)
}

func createMember(ctx context.Context, c client.Client, i int, offering postgres.Offering, root string) (postgres.Subscription, error) {
	s := &v1alpha1.Subscription{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name(i), Finalizers: []string{v1alpha1.SubscriptionFinalizer}}}
	s.Spec.OfferingRef = reference(offering.Name)
	if i > 0 {
		// The parent is member 1 for odd i from 3 on, and otherwise the root.
		s.Spec.Parent = &v1alpha1.SubscriptionParent{SubscriptionRef: reference(name(min(i%2, i-1)))}
	}
	object, err := create(ctx, c, s, s.Spec)
	if err != nil {
		return postgres.Subscription{}, err
	}
	if i == 0 {
		root = object.UID
	}
	s.Status = v1alpha1.SubscriptionStatus{Ready: metav1.ConditionTrue, ActivatedAt: new(metav1.Now()), CompatibilityRoot: root}
	s.Report(v1alpha1.Ready(v1alpha1.ReasonActivationSucceeded, ""))
	s.Report(v1alpha1.Active(v1alpha1.ReasonActivationSucceeded, ""))
	return postgres.Subscription{
		Object: object, OfferingNamespace: namespace, OfferingName: offering.Name, OfferingUID: offering.UID,
		CompatibilityRoot: root, ActivatedAt: s.Status.ActivatedAt.Time,
	}, c.Status().Update(ctx, s)
}

func create(ctx context.Context, c client.Client, o client.Object, spec any) (postgres.Object, error) {
	text, err := json.Marshal(spec)
	if err == nil {
		err = c.Create(ctx, o)
	}
	return postgres.Object{Namespace: namespace, Name: o.GetName(), UID: string(o.GetUID()), Generation: 1, Spec: text}, err
}

func record(ctx context.Context, dsn string, offerings []postgres.Offering, members []postgres.Subscription) error {
	pool, err := postgres.Open(ctx, postgres.Config{DSN: dsn})
	if err != nil {
		return err
	}
	defer pool.Close()
	if _, err := postgres.StoreOfferings(ctx, pool, clusterID, time.Now(), offerings...); err != nil {
		return err
	}
	if _, err := postgres.StoreSubscriptions(ctx, pool, clusterID, time.Now(), members...); err != nil {
		return err
	}
	_, err = pool.Exec(ctx, "ANALYZE")
	return err
}
