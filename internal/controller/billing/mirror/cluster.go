package mirror

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
)

// A ClusterRecorder stores two things in the database for "kubectl finops":
//
//   - the controller flags that affect when Subscriptions end (Rules);
//   - the namespace UID of each recorded Subscription that lacks one. Reconciles
//     cannot add it for Subscriptions that are already deleted.
//
// It runs on the leader, at startup and after each database outage.
type ClusterRecorder struct {
	Mirror      *Mirror
	Live        client.Reader
	Rules       gate.Rules
	ClockOffset time.Duration // --clock-offset, which the times in the database include.
	Log         logr.Logger
}

// Start runs until ctx is done. It retries failed writes.
func (r ClusterRecorder) Start(ctx context.Context) error {
	var upToDate atomic.Bool
	r.Mirror.mu.Lock()
	r.Mirror.onRecovery = append(r.Mirror.onRecovery, func() { upToDate.Store(false) })
	r.Mirror.mu.Unlock()

	wait.UntilWithContext(ctx, func(ctx context.Context) {
		pool, err := r.Mirror.source.Pool()
		if err != nil || upToDate.Swap(true) { // The connection logs its own errors.
			return
		}
		if err := r.record(ctx, pool); err != nil && ctx.Err() == nil {
			upToDate.Store(false)
			Errors.WithLabelValues("Subscription").Inc()
			r.Log.Info("cannot record the rules and namespaces, retrying", "error", err.Error())
		}
	}, probeInterval)
	return nil
}

func (r ClusterRecorder) record(ctx context.Context, db postgres.DB) error {
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	clusterID := r.Mirror.clusterID
	now := r.Mirror.clock.Now()
	if err := postgres.StoreControllerRules(ctx, db, clusterID, now, r.Rules); err != nil {
		return err
	}

	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("NamespaceList"))
	if err := r.Live.List(ctx, list); err != nil {
		return fmt.Errorf("cannot list namespaces: %w", err)
	}
	live := make([]postgres.Namespace, len(list.Items))
	for i, n := range list.Items {
		live[i] = postgres.Namespace{Name: n.Name, UID: string(n.UID), CreatedAt: n.CreationTimestamp.Add(r.ClockOffset)}
	}
	return postgres.BackfillNamespaces(ctx, db, clusterID, now, live)
}
