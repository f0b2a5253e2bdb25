package billing

import (
	"context"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	optionalPollInterval = 5 * time.Second
	optionalListTimeout  = 10 * time.Second
)

// setupOptional sets up a group now or as soon as its kinds can be listed. It polls,
// because the plain manifests do not let the controller watch CRDs, and a watch would not
// show missing RBAC rules.
func setupOptional(ctx context.Context, mgr ctrl.Manager, log logging.Logger, g controllerGroup) error {
	w := &optionalGroup{controllerGroup: g, live: mgr.GetAPIReader(), log: log.WithValues("kinds", strings.Join(kindNames(g.kinds), ","))}
	err := w.probe(ctx)
	if err == nil {
		return g.setup()
	}
	w.log.Info("an optional controller waits for its CRDs or RBAC rules; billing continues without it", "error", err.Error())

	return errors.Wrap(mgr.Add(w), "cannot wait for an optional kind")
}

type optionalGroup struct {
	controllerGroup

	live client.Reader
	log  logging.Logger
}

func (w *optionalGroup) probe(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, optionalListTimeout)
	defer cancel()
	for _, kind := range w.kinds {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
		if err := w.live.List(ctx, list, client.Limit(1)); err != nil {
			return errors.Wrapf(err, "cannot list %s", kind.Kind)
		}
	}

	return nil
}

// Start implements manager.Runnable.
func (w *optionalGroup) Start(ctx context.Context) error {
	err := wait.PollUntilContextCancel(ctx, optionalPollInterval, false, func(ctx context.Context) (bool, error) {
		if w.probe(ctx) == nil {
			w.log.Info("the kinds can be listed, starting controllers")
			return true, w.setup()
		}
		return false, nil
	})
	if ctx.Err() != nil {
		return nil //nolint:nilerr // The manager is stopping.
	}

	return errors.Wrap(err, "cannot start an optional controller")
}

// NeedLeaderElection returns false, so that a standby replica is ready to take over.
func (w *optionalGroup) NeedLeaderElection() bool { return false }
