// Package preflight checks that images, charts and blobs exist in a registry before
// anything that refers to them is deployed.
package preflight

import (
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// How long each kind of result is cached.
const (
	PresentTTL = 10 * time.Minute
	MissingTTL = 30 * time.Second
	FailureTTL = 5 * time.Second
)

const (
	maxParallel = 8 // Requests per registry.
	maxWait     = 5 * time.Second
)

// ErrPending means that the request continues in the background.
var ErrPending = errors.New("the registry has not answered yet")

// A Client sends HEAD requests to one registry. *oci.Client implements it.
type Client interface {
	Resolve(ctx context.Context, repository, reference string) (string, error)
	HasBlob(ctx context.Context, repository, digest string) error
}

// An Artifact is a manifest or blob in a registry.
type Artifact struct {
	// Registry identifies the host and the credentials. Results are not shared between
	// different values, so one tenant's access reveals nothing to another.
	Registry   string
	Repository string
	// Reference is a digest or, for a manifest, a tag.
	Reference string
	Blob      bool
}

// A Request asks for one Artifact. Connect is called only if no result is cached.
type Request struct {
	Artifact

	Connect func(context.Context) (Client, error)
}

// A Result has exactly one field set.
type Result struct {
	Digest  string
	Missing bool
	// Err means that the registry gave no usable answer.
	Err error
}

// A Checker caches results and limits requests. It is safe for concurrent use.
type Checker struct {
	clock clock.PassiveClock

	mu         sync.Mutex
	registries map[string]*registry
	nextSweep  time.Time
}

type registry struct {
	slots  chan struct{}
	probes map[Artifact]*probe
	// stalled is set from a timed-out wait until the next answer. Callers do not wait
	// for a stalled registry, so it cannot occupy a controller's workers.
	stalled bool
}

type probe struct {
	done    chan struct{}
	result  Result
	expires time.Time // Zero while the request runs.
}

func (p *probe) expired(now time.Time) bool { return !p.expires.IsZero() && !now.Before(p.expires) }

// New returns a Checker with an empty cache.
func New(c clock.PassiveClock) *Checker {
	return &Checker{clock: c, registries: map[string]*registry{}}
}

// Check returns one Result per Request. It waits at most five seconds.
func (c *Checker) Check(ctx context.Context, requests []Request) []Result {
	probes, awaited := c.start(ctx, requests)
	if len(awaited) > 0 {
		limit, cancel := context.WithTimeout(ctx, maxWait)
		defer cancel()
		for _, p := range awaited {
			select {
			case <-p.done:
			case <-limit.Done():
			}
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	results := make([]Result, len(probes))
	for i, p := range probes {
		results[i] = p.result
		if p.expires.IsZero() {
			c.registries[requests[i].Registry].stalled = true
		}
	}
	return results
}

// start returns the probe of each request, and those that are worth waiting for.
func (c *Checker) start(ctx context.Context, requests []Request) (probes, awaited []*probe) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.clock.Now()
	c.sweep(now)
	for _, request := range requests {
		r := c.registries[request.Registry]
		if r == nil {
			r = &registry{slots: make(chan struct{}, maxParallel), probes: map[Artifact]*probe{}}
			c.registries[request.Registry] = r
		}
		p := r.probes[request.Artifact]
		if p == nil || p.expired(now) {
			interim := Result{Err: ErrPending}
			if p != nil && p.result.Err != nil {
				interim = p.result // Keep reporting the cause during a retry.
			}
			p = &probe{done: make(chan struct{}), result: interim}
			r.probes[request.Artifact] = p
			// Other callers share the probe. The client has its own timeout.
			go c.run(context.WithoutCancel(ctx), r, p, request)
		}
		probes = append(probes, p)
		if p.expires.IsZero() && !r.stalled {
			awaited = append(awaited, p)
		}
	}
	return probes, awaited
}

func (c *Checker) run(ctx context.Context, r *registry, p *probe, request Request) {
	defer close(p.done)
	r.slots <- struct{}{}
	result, ttl := head(ctx, request)
	<-r.slots

	c.mu.Lock()
	defer c.mu.Unlock()
	p.result = result
	p.expires = c.clock.Now().Add(ttl)
	if result.Err == nil {
		r.stalled = false
	}
}

func head(ctx context.Context, request Request) (Result, time.Duration) {
	client, err := request.Connect(ctx)
	if err != nil {
		return Result{Err: err}, FailureTTL
	}
	digest := request.Reference
	if request.Blob {
		err = client.HasBlob(ctx, request.Repository, digest)
	} else {
		digest, err = client.Resolve(ctx, request.Repository, request.Reference)
	}
	switch {
	case err == nil:
		return Result{Digest: digest}, PresentTTL
	case problem.ReasonOf(err) == problem.NotFound:
		return Result{Missing: true}, MissingTTL
	}
	return Result{Err: err}, max(FailureTTL, problem.From(err).RetryAfter)
}

// sweep frees expired results. The caller holds the lock.
func (c *Checker) sweep(now time.Time) {
	if now.Before(c.nextSweep) {
		return
	}
	c.nextSweep = now.Add(PresentTTL)
	maps.DeleteFunc(c.registries, func(_ string, r *registry) bool {
		maps.DeleteFunc(r.probes, func(_ Artifact, p *probe) bool { return p.expired(now) })
		return len(r.probes) == 0
	})
}
