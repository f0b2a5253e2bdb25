// Package opencost inspects and restarts the OpenCost Deployment. OpenCost reads
// its configuration only at startup. The client for its HTTP API is in
// clients/opencost.
package opencost

import (
	"context"
	"encoding/json"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	appsv1 "k8s.io/api/apps/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
)

const (
	// AnnotationRestartedAt is set on the pod template to trigger a rollout. Its
	// value is an RFC 3339 time in UTC, in whole seconds.
	AnnotationRestartedAt = "finops.stakater.com/restartedAt"

	// AnnotationRestartPending marks configuration that OpenCost has not loaded yet.
	// It is written with the change and removed after the restart, so that a failed
	// restart is retried.
	AnnotationRestartPending = "finops.stakater.com/restart-pending"
)

var restarts = promauto.With(metrics.Registry).NewCounterVec(prometheus.CounterOpts{
	Name: "finops_opencost_restarts_total",
	Help: "OpenCost restart attempts, by result.",
}, []string{"result"})

// An Installation identifies an OpenCost Deployment.
type Installation struct {
	// Namespace contains the Deployment and the pricing ConfigMap.
	Namespace string

	// Deployment is the name of the Deployment.
	Deployment string

	// MinInterval is the minimum time between restarts. Values below one second
	// count as one second.
	MinInterval time.Duration
}

// Exists is false for an installation without OpenCost.
func (i Installation) Exists() bool { return i.Deployment != "" }

// minRestartInterval coalesces a burst of edits into one immediate and one later
// restart; OpenCost takes longer than this to start anyway. It also ensures that
// each restart changes the value of AnnotationRestartedAt.
const minRestartInterval = time.Second

// retryInterval is the delay after a conflict on the Deployment.
const retryInterval = 100 * time.Millisecond

// Restart triggers a rollout of the Deployment. If the last restart is too recent
// or the patch conflicts, it returns how long to wait instead. A missing
// Deployment is an error, because the configuration would have no effect.
func (i Installation) Restart(ctx context.Context, c client.Client, live client.Reader, now time.Time) (wait time.Duration, err error) {
	wait, err = i.restart(ctx, c, live, now)
	switch {
	case err != nil:
		restarts.WithLabelValues("failure").Inc()
		return 0, errors.Wrapf(err, "cannot restart OpenCost, Deployment %q", i.Namespace+"/"+i.Deployment)
	case wait == 0:
		restarts.WithLabelValues("success").Inc()
	}

	return wait, nil
}

func (i Installation) restart(ctx context.Context, c client.Client, live client.Reader, now time.Time) (time.Duration, error) {
	d := &appsv1.Deployment{}
	if err := live.Get(ctx, client.ObjectKey{Namespace: i.Namespace, Name: i.Deployment}, d); err != nil {
		return 0, err
	}
	if wait := untilNext(d.Spec.Template.Annotations[AnnotationRestartedAt], now, i.MinInterval); wait > 0 {
		return wait, nil
	}

	// The resourceVersion precondition rejects a delayed restart from a former
	// leader.
	patch, err := json.Marshal(map[string]any{
		"metadata": map[string]any{"resourceVersion": d.ResourceVersion},
		"spec": map[string]any{"template": map[string]any{"metadata": map[string]any{
			"annotations": map[string]string{AnnotationRestartedAt: now.UTC().Format(time.RFC3339)},
		}}},
	})
	if err != nil {
		return 0, err
	}
	switch err := c.Patch(ctx, d, client.RawPatch(types.MergePatchType, patch), client.FieldOwner(reconciler.FieldManager)); {
	case kerrors.IsConflict(err):
		return retryInterval, nil
	case err != nil:
		return 0, err
	}

	return 0, nil
}

// untilNext returns the time until the next restart is allowed. It adds a second
// because last is truncated to seconds. An invalid or future value is ignored.
func untilNext(last string, now time.Time, interval time.Duration) time.Duration {
	at, err := time.Parse(time.RFC3339, last)
	if err != nil || at.After(now) {
		return 0
	}

	return max(0, at.Add(time.Second+max(interval, minRestartInterval)).Sub(now))
}
