package release

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
)

// changes returns the events for a status update, at most one per reason. The outcomes
// are in the order of next.Status.Targets.
func changes(stored, next *v1alpha1.Release, outcomes []*outcome) []event.Event {
	before := make(map[string]v1alpha1.ReleaseTargetStatus, len(stored.Status.Targets))
	for _, t := range stored.Status.Targets {
		before[t.Target] = t
	}
	events := newNotices(stored, next)
	for i, t := range next.Status.Targets {
		o := outcomes[i]
		old := before[t.Target]
		if o.progressing || len(t.Blocking) == 0 || slices.Equal(old.Blocking, t.Blocking) {
			continue
		}
		reason := event.Reason("DependencyBlocked")
		if o.kept {
			reason = "KeptPrevious"
		} else if t.Phase != v1alpha1.PhaseBlocked {
			reason = "Rejected"
		}
		if !slices.ContainsFunc(events, func(e event.Event) bool { return e.Reason == reason }) {
			events = append(events, event.Warning(reason, errors.New(o.describe(t.Message))))
		}
	}
	if i := slices.IndexFunc(next.Status.Targets, func(t v1alpha1.ReleaseTargetStatus) bool {
		return len(t.Warnings) > 0 && !slices.Equal(before[t.Target].Warnings, t.Warnings)
	}); i >= 0 {
		events = append(events, event.Warning("RenderWarning", errors.New(outcomes[i].describe(strings.Join(next.Status.Targets[i].Warnings, "; ")))))
	}

	published := func(r *v1alpha1.Release) bool {
		return meta.IsStatusConditionTrue(r.Status.Conditions, v1alpha1.TypePublished)
	}
	if published(next) && (!published(stored) || stored.Status.LockDigest != next.Status.LockDigest || stored.Status.Version != next.Status.Version) {
		events = append(events, event.Normal("Published", fmt.Sprintf("%s %s is published for all Targets", next.Status.Component, next.Status.Version)))
	}
	return events
}
