package registry

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/discovery"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/clients/oci"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
)

// checkInterval is the time between connection checks of a Registry that is not scanned.
const checkInterval = 10 * time.Minute

// A Reconciler scans registries when they are due and processes their notifications.
// The work queue ensures that a Registry has one of these running at a time.
type Reconciler struct {
	client  client.Client
	live    client.Reader // Bypasses the cache.
	events  event.Recorder
	options options.Options
	states  states
}

// Reconcile implements reconcile.Reconciler. Registry failures are reported in status
// and retried on their own schedule, instead of being returned.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	registry := &v1alpha1.Registry{}
	if err := r.client.Get(ctx, request.NamespacedName, registry); err != nil {
		if kerrors.IsNotFound(err) {
			r.states.forget(request.NamespacedName)
			r.options.Registries.Forget(request.NamespacedName)
			deleteMetrics(request.NamespacedName)
		}
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	p := r.newPass(registry)
	registry.Status = *p.state.status.DeepCopy()
	switch {
	case registry.DeletionTimestamp != nil:
		registry.Report(v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonDeleting, "discovery has stopped; deletion waits until no Target or RegistryBinding uses the Registry"))
		return ctrl.Result{}, p.writeStatus(ctx)
	case registry.Spec.Suspend:
		registry.Report(v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonSuspended, "spec.suspend is set"))
		return ctrl.Result{}, p.writeStatus(ctx)
	}
	runCtx, cancel := r.untilChanged(ctx, registry)
	defer cancel()
	problems := p.state.problems
	next := p.run(runCtx)
	if runCtx.Err() != nil {
		p.state.problems = problems
		return ctrl.Result{}, nil // A canceled scan says nothing about the registry.
	}
	p.summarize()
	if err := p.writeStatus(ctx); err != nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: max(next.Sub(p.now()), time.Millisecond)}, nil
}

// untilChanged returns a context that ends when the Registry's spec changes or it is
// deleted, so that a scan of a stalled registry does not delay a correction.
func (r *Reconciler) untilChanged(ctx context.Context, registry *v1alpha1.Registry) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	key := client.ObjectKeyFromObject(registry)
	uid := registry.UID
	generation := registry.Generation
	go wait.UntilWithContext(ctx, func(ctx context.Context) {
		var current v1alpha1.Registry
		if err := r.client.Get(ctx, key, &current); kerrors.IsNotFound(err) || err == nil && (current.UID != uid || current.Generation != generation) {
			cancel()
		}
	}, time.Second)
	return ctx, cancel
}

// A pass is one reconcile of a Registry.
type pass struct {
	*Reconciler

	registry    *v1alpha1.Registry
	state       *state
	scanOptions discovery.Options
}

func (r *Reconciler) newPass(registry *v1alpha1.Registry) *pass {
	spec := registry.Spec
	return &pass{Reconciler: r, registry: registry, state: r.states.of(registry), scanOptions: discovery.Options{
		Options: entry.Options{Host: spec.Hostname, PlainHTTP: spec.PlainHTTP, Aliases: spec.Aliases, RequireSignedLabels: r.options.RequireSignedLabels},
		SubPath: spec.SubPath, Components: spec.Components, Parallelism: r.options.DiscoveryParallelism,
	}}
}

func (p *pass) now() time.Time { return p.options.Clock.Now() }

// run does the work that is due and returns when there will be more.
func (p *pass) run(ctx context.Context) time.Time {
	s := p.state
	if scanNow := p.registry.Annotations[v1alpha1.AnnotationScanNow]; s.generation != p.registry.Generation || s.scanNow != scanNow {
		s.generation = p.registry.Generation
		s.scanNow = scanNow
		s.nextScan = time.Time{}
		s.throttledUntil = time.Time{}
		s.scanRetry = backoff{}
	}
	if !p.now().Before(s.nextScan) && !p.now().Before(s.throttledUntil) {
		delay := p.scanOrCheck(ctx)
		s.nextScan = p.now().Add(delay)
	}
	if p.now().Before(s.throttledUntil) {
		return s.throttledUntil
	}
	p.refresh(ctx)
	return s.queue.nextDue(s.nextScan)
}

// scanOrCheck scans the registry, or checks the connection if no scan is wanted. It
// returns the delay until the next call.
func (p *pass) scanOrCheck(ctx context.Context) time.Duration {
	p.options.Registries.Expire(p.registry)
	interval := checkInterval
	var result outcome
	switch {
	case p.registry.Spec.ScanInterval != nil:
		interval = p.registry.Spec.ScanInterval.Duration
		result = p.scan(ctx)
	case p.state.scanNow != "" && p.state.scanNow != p.registry.Status.LastHandledScanNow:
		result = p.scan(ctx)
	default:
		result = p.ping(ctx)
	}
	p.state.throttledUntil = p.now().Add(result.RetryAfter)
	if result.transient() {
		return min(p.state.scanRetry.next(), interval)
	}
	p.state.scanRetry = backoff{}
	return interval
}

func (p *pass) ping(ctx context.Context) outcome {
	var result outcome
	remote, err := p.options.Registries.Client(ctx, p.registry)
	if err != nil {
		result = notStarted(err)
	} else if err := remote.Ping(ctx); err != nil {
		result.fail(entry.ID{}, err)
	}
	meta.RemoveStatusCondition(&p.registry.Status.Conditions, v1alpha1.TypeScanComplete)
	discoveryOff := p.registry.Spec.WebhookPath == "" && p.state.scanNow == ""
	p.replaceProblems(result.Problems, func(old v1alpha1.RegistryProblem) bool { return old.Component == "" || discoveryOff })
	return result
}

func (p *pass) scan(ctx context.Context) outcome {
	start := p.now()
	result := p.discover(ctx, func(remote *oci.Client, w *writer) (discovery.Result, error) {
		known, err := w.records(ctx)
		if err != nil {
			return discovery.Result{}, err
		}
		return discovery.Scan(ctx, remote, p.scanOptions, known), nil
	})
	scanSeconds.WithLabelValues(p.registry.Namespace, p.registry.Name).Observe(p.now().Sub(start).Seconds())
	p.reportScan(&result)
	return result
}

// refresh processes the notifications that are due.
func (p *pass) refresh(ctx context.Context) {
	queued := p.state.queue.take(p.now())
	if len(queued) == 0 {
		return
	}
	result := p.discover(ctx, func(remote *oci.Client, w *writer) (discovery.Result, error) {
		var listErr error
		found := discovery.Refresh(ctx, remote, p.scanOptions, func(component string) []discovery.Record {
			known, err := w.records(ctx, client.MatchingFields{objects.IndexComponent: p.registry.Namespace + "/" + entry.ComponentObjectName(component)})
			listErr = cmp.Or(listErr, err)
			return known
		}, slices.Collect(maps.Keys(queued)))
		return found, listErr
	})
	p.state.throttledUntil = p.now().Add(result.RetryAfter)
	p.replaceProblems(result.Problems, func(old v1alpha1.RegistryProblem) bool {
		return result.Covers(idOf(old)) || result.Complete && old.Component == "" && old.Reason != v1alpha1.ReasonListingIncomplete
	})
	p.state.queue.repeat(p.now(), queued, &result.Result)
}

// discover reads the registry with read and writes the result to the API server.
// Dependency resolution in the namespace waits meanwhile. For a registry that may never
// answer, it waits only once there is something to write.
func (p *pass) discover(ctx context.Context, read func(*oci.Client, *writer) (discovery.Result, error)) outcome {
	remote, err := p.options.Registries.Client(ctx, p.registry)
	if err != nil {
		return notStarted(err)
	}
	end := func() {}
	defer func() { end() }()
	begin := sync.OnceFunc(func() { end = p.options.Scans.Begin(p.registry.Namespace) })
	p.scanOptions.OnChange = begin
	if p.responsive() {
		begin()
	}
	w := p.newWriter()
	if w.result.Result, err = read(remote, w); err != nil {
		return notStarted(apiProblem(err))
	}
	begin()
	w.write(ctx)
	return w.result
}

// responsive reports whether the registry answered the last requests for its current spec.
func (p *pass) responsive() bool {
	return p.registry.Status.ObservedGeneration == p.registry.Generation &&
		!slices.ContainsFunc(p.state.problems, func(found v1alpha1.RegistryProblem) bool { return found.Reason == v1alpha1.ReasonRegistryUnreachable })
}
