package mirror

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

// probeInterval is how often a failed database is probed. Without probing, each
// object would wait out its own backoff after an outage.
const probeInterval = 5 * time.Second

// Start calls [Mirror.Probe] periodically until ctx is canceled.
func (m *Mirror) Start(ctx context.Context) error {
	wait.UntilWithContext(ctx, m.Probe, probeInterval)
	return nil
}

// Probe checks whether the database has recovered from a failure, and if so triggers
// the sources returned by [Mirror.RequeueOnRecovery].
func (m *Mirror) Probe(ctx context.Context) {
	m.mu.Lock()
	if !m.needsRequeue {
		m.mu.Unlock()
		return
	}
	m.failedAt = time.Time{} // Probes bypass the backoff.
	if _, err := m.ensureLoaded(ctx); err != nil {
		m.mu.Unlock()
		return
	}
	m.needsRequeue = false
	callbacks := m.onRecovery
	m.mu.Unlock()
	for _, f := range callbacks {
		f()
	}
}

// Usable reports whether a write is likely to succeed. It is true for a nil Mirror.
func (m *Mirror) Usable() bool {
	if m == nil {
		return true
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.loaded && !m.needsRequeue
}

// RequeueOnRecovery returns a source that enqueues the result of all whenever the
// database recovers.
func (m *Mirror) RequeueOnRecovery(all func(context.Context) []reconcile.Request) source.Source {
	return source.Func(func(ctx context.Context, q workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		if m == nil {
			return nil
		}
		m.mu.Lock()
		defer m.mu.Unlock()
		m.onRecovery = append(m.onRecovery, func() {
			for _, r := range all(ctx) {
				q.Forget(r) // Reset the backoff that the outage caused.
				q.Add(r)
			}
		})
		return nil
	})
}
