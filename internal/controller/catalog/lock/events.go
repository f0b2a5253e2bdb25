package lock

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog/lock"
	"github.com/provider-finops/provider-finops/internal/core/catalog/resolve"
)

// Event reasons.
const (
	eventLockAdvanced      xpevent.Reason = "LockAdvanced"
	eventLockHeld          xpevent.Reason = "LockHeld"
	eventUnresolved        xpevent.Reason = "Unresolved"
	eventDowngradeApproved xpevent.Reason = "DowngradeApproved"
)

// maxListed is the number of components that an event names.
const maxListed = 5

// recordEvents reports how the stored result differs from the previous one.
func (r *Reconciler) recordEvents(previous, cv *v1alpha1.ComponentVersion, result resolve.Result) {
	if !result.Closure.OK() {
		before := meta.FindStatusCondition(previous.Status.Conditions, v1alpha1.TypeClosureResolved)
		if cv.DeletionTimestamp == nil && (before == nil || before.Message != result.Closure.Message) {
			r.recorder.Event(cv, xpevent.Warning(eventUnresolved, errors.New(result.Closure.Message)))
		}
		return
	}
	before := objects.Lock(previous)
	if before.Revision != result.Lock.Revision {
		lockRevisions.Inc()
	}
	switch diff := lock.Diff(before, result.Lock); {
	case result.Downgrades != "":
		r.recorder.Event(cv, xpevent.Normal(eventDowngradeApproved, summarize(diff)))
	case previous.Spec.Lock != nil && len(diff) > 0:
		r.recorder.Event(cv, xpevent.Normal(eventLockAdvanced, summarize(diff)))
	}
	if held := heldBack(cv); len(held) > 0 && !slices.Equal(held, heldBack(previous)) {
		r.recorder.Event(cv, xpevent.Normal(eventLockHeld, summarize(held)))
	}
}

func heldBack(cv *v1alpha1.ComponentVersion) []string {
	var notes []string
	for _, d := range cv.Status.Dependencies {
		if d.HeldBack != nil {
			notes = append(notes, fmt.Sprintf("%s %s (%s)", d.Name, d.HeldBack.Version, d.HeldBack.Because))
		}
	}
	return notes
}

func summarize[T any](items []T) string {
	texts := make([]string, 0, maxListed+1)
	for _, item := range items[:min(len(items), maxListed)] {
		texts = append(texts, fmt.Sprint(item))
	}
	if len(items) > maxListed {
		texts = append(texts, fmt.Sprintf("and %d more", len(items)-maxListed))
	}
	return strings.Join(texts, ", ")
}
