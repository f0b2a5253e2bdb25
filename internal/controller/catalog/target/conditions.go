package target

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog/plan"
)

func releasesResolved(result plan.Result) metav1.Condition {
	filtered := releasesWhere(result, func(v plan.Verdict) bool { return v.State == plan.Filtered })
	switch {
	case len(result.Verdicts) == 0:
		return v1alpha1.True(v1alpha1.TypeReleasesResolved, v1alpha1.ReasonNoReleaseBindings, "")
	case len(filtered) > 0:
		return v1alpha1.True(v1alpha1.TypeReleasesResolved, v1alpha1.ReasonResolved, "filtered by unique name or anti-affinity: "+summary(filtered))
	default:
		return v1alpha1.True(v1alpha1.TypeReleasesResolved, v1alpha1.ReasonNoConflicts, "")
	}
}

func planned(result plan.Result) metav1.Condition {
	rejected := releasesWhere(result, func(v plan.Verdict) bool { return isRejection(v1alpha1.ReleaseState(v.State), v.Reason) })
	switch {
	case len(rejected) > 0:
		return v1alpha1.True(v1alpha1.TypePlanned, v1alpha1.ReasonPartlyRejected, "see status.releases for "+summary(rejected))
	case len(result.Plan.Nodes) == 0:
		return v1alpha1.True(v1alpha1.TypePlanned, v1alpha1.ReasonEmpty, "")
	default:
		return v1alpha1.True(v1alpha1.TypePlanned, v1alpha1.ReasonPlanned, "")
	}
}

// isRejection is false for a published Release whose next state is merely not due yet.
func isRejection(state v1alpha1.ReleaseState, reason string) bool {
	pending := []string{v1alpha1.ReasonNotResolved, v1alpha1.ReasonGated, v1alpha1.ReasonPlanPending, v1alpha1.ReasonDryRun}
	return state == v1alpha1.ReleaseStateRejected || (state == v1alpha1.ReleaseStateKeptPrevious && !slices.Contains(pending, reason))
}

func reportPublished(t *v1alpha1.Target, waiting []string) {
	if len(waiting) > 0 {
		reportUnpublished(t, v1alpha1.ReasonWaitingForRender, "Releases that are not rendered: "+summary(waiting))
		return
	}
	t.Report(v1alpha1.True(v1alpha1.TypeIndexPublished, v1alpha1.ReasonPublished, ""), v1alpha1.True(v1alpha1.TypeReady, v1alpha1.ReasonAvailable, ""))
}

func reportUnpublished(t *v1alpha1.Target, reason, message string) {
	t.Report(v1alpha1.False(v1alpha1.TypeIndexPublished, reason, message), v1alpha1.False(v1alpha1.TypeReady, reason, message))
}

func releasesWhere(result plan.Result, match func(plan.Verdict) bool) []string {
	var names []string
	for _, v := range result.Verdicts {
		if match(v) {
			names = append(names, v.Release.String())
		}
	}
	return names
}

func summary(names []string) string {
	const listed = 5
	if len(names) <= listed {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:listed], ", "), len(names)-listed)
}
