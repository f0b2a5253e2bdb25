package release

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/core/catalog/gate"
)

const maxWarnings = 20

var imageReasons = []gate.Reason{gate.ArtifactMissing, gate.RegistryNotBound, gate.ImageNotDeclared, gate.ImageNotRedirected, gate.ImagesUnchecked}

// observeImages adds the faults for which the Release has no exception, and the warnings.
// The images of a node that another Release configures are that Release's concern.
func (s *subject) observeImages(nodes []v1alpha1.PlanNode, states map[string]*rollout.Node, observed []gate.Node, o *outcome) {
	self := objects.Ref(s.release).String()
	for i, n := range nodes {
		state := states[n.ID]
		if n.Instance != "" && n.Instance != self {
			continue
		}
		observed[i].Findings = slices.Concat(observed[i].Findings, state.ImageFindings(s.release.Spec.ImageExceptions))
		o.unverified = o.unverified || state.Unverified()
		warnings := state.Warnings
		if state.Unchecked != "" {
			o.unchecked = cmp.Or(o.unchecked, n.Component+" "+n.Version+": "+state.Unchecked)
			warnings = append([]string{state.Unchecked}, warnings...)
		}
		for _, warning := range warnings {
			if len(o.status.Warnings) < maxWarnings {
				o.status.Warnings = append(o.status.Warnings, n.Component+" "+n.Version+": "+warning)
			}
		}
	}
}

func (o *outcome) blockedByImages() bool { return slices.Contains(imageReasons, o.verdict.Reason) }

// deployedButBlocked reports whether a Release runs somewhere while its images keep it from being ready.
func deployedButBlocked(outcomes []*outcome) bool {
	return slices.ContainsFunc(outcomes, func(o *outcome) bool { return o.deployed }) && slices.ContainsFunc(outcomes, (*outcome).blockedByImages)
}

// setImagesVerified reports the result of the image check, or nothing while there is none.
func setImagesVerified(release *v1alpha1.Release, outcomes []*outcome) {
	find := func(test func(*outcome) bool) *outcome {
		if i := slices.IndexFunc(outcomes, test); i >= 0 {
			return outcomes[i]
		}
		return nil
	}
	condition := v1alpha1.True(v1alpha1.TypeImagesVerified, v1alpha1.ReasonVerified, "")
	if o := find(func(o *outcome) bool { return len(o.status.Warnings) > 0 }); o != nil {
		condition = v1alpha1.True(v1alpha1.TypeImagesVerified, v1alpha1.ReasonVerifiedWithWarnings, o.describe(o.status.Warnings[0]))
	}
	if o := find(func(o *outcome) bool { return o.unchecked != "" }); o != nil {
		condition = v1alpha1.False(v1alpha1.TypeImagesVerified, string(gate.ImagesUnchecked), o.describe(o.unchecked))
	}
	if o := find((*outcome).blockedByImages); o != nil {
		condition = v1alpha1.False(v1alpha1.TypeImagesVerified, string(o.verdict.Reason), o.describe(o.verdict.Message))
	}
	pending := find(func(o *outcome) bool { return o.unverified || o.rendering != v1alpha1.ReasonAllRendered })
	if condition.Status == metav1.ConditionTrue && pending != nil {
		meta.RemoveStatusCondition(&release.Status.Conditions, v1alpha1.TypeImagesVerified)
		return
	}
	release.Report(condition)
}
