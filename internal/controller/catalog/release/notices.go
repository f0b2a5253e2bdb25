package release

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/core/catalog/gate"
)

// reportNotices sets the conditions of next that do not affect its readiness.
func (r *Reconciler) reportNotices(ctx context.Context, s *subject, next *v1alpha1.Release, outcomes []*outcome) error {
	skipped, err := s.skippedResources(ctx, r.client)
	if len(skipped) > 0 {
		next.Report(v1alpha1.True(v1alpha1.TypeResourcesSkipped, v1alpha1.ReasonResourceNotDeployed,
			gate.Truncate("a component installs only one chart or manifest resource; not installed: "+strings.Join(skipped, "; "))))
	} else {
		meta.RemoveStatusCondition(&next.Status.Conditions, v1alpha1.TypeResourcesSkipped)
	}
	return errors.Join(err, r.subscriptions.report(ctx, next, deployedButBlocked(outcomes)))
}

// skippedResources describes what the root and its locked dependencies do not install.
func (s *subject) skippedResources(ctx context.Context, reader client.Reader) (skipped []string, _ error) {
	if s.root == nil {
		return nil, nil
	}
	add := func(component string, cv *v1alpha1.ComponentVersion) {
		if names := objects.Undeployed(cv); names != "" {
			skipped = append(skipped, names+" of "+component+" "+cv.Spec.Tag)
		}
	}
	add(s.component, s.root)
	if !objects.Committed(s.root) {
		return skipped, nil
	}
	for _, locked := range objects.Lock(s.root).Entries {
		cv, err := rollout.Find[v1alpha1.ComponentVersion](ctx, reader, locked.Ref)
		if err != nil {
			return nil, err
		}
		if cv != nil {
			add(locked.Component, cv)
		}
	}
	return skipped, nil
}

// newNotices returns a warning for each notice that needs attention and has changed.
func newNotices(stored, next *v1alpha1.Release) (events []event.Event) {
	for _, c := range next.Status.Conditions {
		switch c.Reason {
		case v1alpha1.ReasonResourceNotDeployed, v1alpha1.ReasonSubscriptionBlocked, v1alpha1.ReasonSubscriptionDeactivated:
			if before := cmp.Or(meta.FindStatusCondition(stored.Status.Conditions, c.Type), &metav1.Condition{}); before.Message != c.Message {
				events = append(events, event.Warning(event.Reason(c.Reason), errors.New(c.Message)))
			}
		}
	}
	return events
}
