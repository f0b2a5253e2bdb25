package charging

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/test/bench"
)

// writers is the concurrency of setup and baseline requests.
const writers = 16

// hourly times a charge run on a real API server after an hour has passed, so that
// every status changes. The baseline is the time for the status patches alone.
func hourly(ctx context.Context, env *bench.Env) (_ bench.Measurement, err error) {
	r, err := newFixture(ctx, env)
	if err != nil {
		return bench.Measurement{}, err
	}
	defer r.Close()

	api, err := r.StartAPIServer()
	if err != nil {
		return bench.Measurement{}, err
	}
	defer func() { err = errors.Join(err, api.Stop()) }()
	return r.hourly(ctx, api.Client, api.Kubeconfig)
}

func (r *fixture) hourly(ctx context.Context, kube client.Client, kubeconfig string) (bench.Measurement, error) {
	size := r.Env.Scaled(subscriptions)
	pool, drop, err := r.database(ctx, 4, size, size)
	if err != nil {
		return bench.Measurement{}, err
	}
	defer drop()
	r.Env.Logf("creating %d Subscriptions", size)
	if err := populate(ctx, kube, size); err != nil {
		return bench.Measurement{}, err
	}
	if _, err := r.run(ctx, kubeconfig, pool, activatedAt.Add(time.Hour)); err != nil {
		return bench.Measurement{}, err
	}

	r.Env.Logf("patching %d statuses", size)
	before, err := patchAll(ctx, kube, size, 1)
	if err != nil {
		return bench.Measurement{}, err
	}
	r.Env.Logf("charging the next hour")
	changed, err := r.run(ctx, kubeconfig, pool, activatedAt.Add(2*time.Hour))
	if err != nil {
		return bench.Measurement{}, err
	}
	unchanged, err := r.run(ctx, kubeconfig, pool, activatedAt.Add(2*time.Hour))
	if err != nil {
		return bench.Measurement{}, err
	}
	after, err := patchAll(ctx, kube, size, 2)
	if err != nil {
		return bench.Measurement{}, err
	}
	baseline := (before + after) / 2 // Average out changes in machine load.
	return bench.Measurement{
		Value: changed.Wall.Seconds(), Baseline: baseline.Seconds(), Unit: "s",
		Notes: []string{
			fmt.Sprintf("%d Subscriptions, all changed; the patches alone took %s before and %s after", size, before.Round(1e6), after.Round(1e6)),
			changed.Usage.String(),
			fmt.Sprintf("replay with no changes (list requests only): %s; peak memory of the measured run: %v", unchanged.Wall.Round(1e6), changed.Memory),
		},
	}, nil
}

// populate creates size active Subscriptions.
func populate(ctx context.Context, kube client.Client, size int) error {
	for _, name := range []string{catalogue, tenant} {
		if err := kube.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}); err != nil {
			return fmt.Errorf("cannot create namespace %q: %w", name, err)
		}
	}
	o := offering()
	o.UID = ""
	if err := kube.Create(ctx, &o); err != nil {
		return fmt.Errorf("cannot create the Offering: %w", err)
	}
	return parallel(ctx, size, func(ctx context.Context, n int) error {
		s := subscription(n)
		activated := s.Status.ActivatedAt
		s.ObjectMeta = metav1.ObjectMeta{Namespace: s.Namespace, Name: s.Name, Finalizers: s.Finalizers, Labels: s.Labels}
		if err := kube.Create(ctx, &s); err != nil {
			return fmt.Errorf("cannot create a Subscription: %w", err)
		}
		s.Status.ActivatedAt = activated
		s.Report(v1alpha1.Active(v1alpha1.ReasonActivationSucceeded, ""))
		if err := kube.Status().Update(ctx, &s, client.FieldOwner("finops-controller")); err != nil {
			return fmt.Errorf("cannot activate a Subscription: %w", err)
		}
		return nil
	})
}

// patchAll times a server-side apply of status.costs to every Subscription. The
// patches are the same size as the charge run's.
func patchAll(ctx context.Context, kube client.Client, size int, amount int64) (time.Duration, error) {
	start := time.Now()
	err := parallel(ctx, size, func(ctx context.Context, n int) error {
		costs := make([]any, 0, 3)
		for _, g := range []string{"hour", "day", "month"} {
			costs = append(costs, map[string]any{
				"granularity": g, "start": "2026-03-05T01:00:00Z", "endExclusive": "2026-03-05T02:00:00Z", "current": amount, "projected": amount,
				"breakdown": []any{
					map[string]any{"name": "subscription", "current": amount, "projected": amount},
					map[string]any{"name": "cpuHour", "current": amount},
					map[string]any{"name": "ramGbHour", "current": amount},
				},
			})
		}
		o := &unstructured.Unstructured{Object: map[string]any{"status": map[string]any{"costs": costs}}}
		o.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("Subscription"))
		o.SetNamespace(tenant)
		o.SetName(fmt.Sprintf("member-%d", n))
		if err := kube.Status().Apply(ctx, client.ApplyConfigurationFromUnstructured(o), client.FieldOwner("bench"), client.ForceOwnership); err != nil {
			return fmt.Errorf("cannot patch a status: %w", err)
		}
		return nil
	})
	return time.Since(start), err
}

func parallel(ctx context.Context, size int, do func(context.Context, int) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(writers)
	for n := range size {
		group.Go(func() error { return do(ctx, n) })
	}
	return group.Wait()
}
