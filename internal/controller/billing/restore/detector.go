// Package restore stops the manager when etcd is restored from a backup. After a
// restore, watches wait for resourceVersions that do not exist yet and the
// controllers' in-memory state is invalid. Only a restart recovers from that.
//
// A restore is detected by a decreasing list resourceVersion. It goes unnoticed
// if the backup is so recent that the API server's startup writes close the gap.
package restore

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// PollInterval is the time between checks. Each check lists at most one object.
const PollInterval = 5 * time.Second

// ErrRestored means that etcd was restored from a backup.
var ErrRestored = errors.New("the API server's resourceVersion decreased: etcd was restored from a backup, so the controller must restart to rebuild its caches")

// Setup adds a runnable that checks at the given interval and stops the manager
// after a restore.
func Setup(mgr ctrl.Manager, interval time.Duration) error {
	return mgr.Add(&detector{live: mgr.GetAPIReader(), interval: interval})
}

type detector struct {
	live     client.Reader
	interval time.Duration
}

// NeedLeaderElection returns false, because standby replicas also have caches.
func (*detector) NeedLeaderElection() bool { return false }

// Start polls until ctx is done or it detects a restore.
func (w *detector) Start(ctx context.Context) error {
	latest := "1" // The lowest valid resourceVersion.
	err := wait.PollUntilContextCancel(ctx, w.interval, true, func(ctx context.Context) (bool, error) {
		current, err := w.resourceVersion(ctx)
		if err != nil {
			return false, nil //nolint:nilerr // Retry while the API server is unavailable.
		}
		order, err := resourceversion.CompareResourceVersion(current, latest)
		if err != nil {
			return false, nil //nolint:nilerr // A malformed value is not evidence of a restore.
		}
		if order < 0 {
			return false, ErrRestored
		}
		latest = current
		return false, nil
	})
	if errors.Is(err, ErrRestored) {
		return err
	}
	return nil
}

// resourceVersion returns the current list resourceVersion: the etcd revision.
func (w *detector) resourceVersion(ctx context.Context) (string, error) {
	l := &metav1.PartialObjectMetadataList{}
	l.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("SubscriptionList"))
	if err := w.live.List(ctx, l, client.Limit(1)); err != nil {
		return "", err
	}
	return l.ResourceVersion, nil
}
