package objects

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// namesPerSet bounds the Subscriptions of one set in a namespace. One that has ended keeps
// its name until its charges are final.
const namesPerSet = 20

// Billed reports whether a Subscription is activated and not deactivated.
func Billed(s *v1alpha1.Subscription) bool {
	return s.Status.ActivatedAt != nil && s.Status.DeactivatedAt == nil
}

// SetOf returns the name of the SubscriptionSet that a Subscription is labelled with, or "".
func SetOf(s *v1alpha1.Subscription) string { return s.Labels[v1alpha1.LabelSubscriptionSet] }

// MemberNames returns the names that a set gives its Subscriptions, in order of preference.
func MemberNames(set string) []string {
	names := []string{set}
	for n := 2; n <= namesPerSet; n++ {
		names = append(names, fmt.Sprintf("%s-%d", set, n))
	}
	return names
}

// FollowsTemplate reports whether the immutable fields of s are those of the set's template.
func FollowsTemplate(set *v1alpha1.SubscriptionSet, s *v1alpha1.Subscription) bool {
	t := &set.Spec.Template.Spec
	return s.Spec.OfferingRef == t.OfferingRef && ptr.Equal(s.Spec.Parent, t.Parent)
}

// SetEnabled reports whether a set creates Subscriptions.
func SetEnabled(set *v1alpha1.SubscriptionSet) bool {
	return set.DeletionTimestamp == nil && !meta.IsPaused(set) && ValidateSet(set) == nil
}

// SetRecreates reports whether the set would create s again, with the same name, Offering
// and parent. ns is the namespace of s.
func SetRecreates(set *v1alpha1.SubscriptionSet, ns metav1.Object, s *v1alpha1.Subscription) bool {
	return SetEnabled(set) && ns.GetDeletionTimestamp() == nil && Selects(&set.Spec.NamespaceSelector)(ns.GetLabels()) &&
		FollowsTemplate(set, s) && slices.Contains(MemberNames(set.Name), s.Name)
}

// ValidateSet checks what the CRD's schema cannot. The error names the field.
func ValidateSet(set *v1alpha1.SubscriptionSet) error {
	m := ptr.Deref(set.Spec.Template.Metadata, v1alpha1.TemplateMetadata{})
	path := field.NewPath("spec", "template", "metadata")
	errs := slices.Concat(metavalidation.ValidateLabels(m.Labels, path.Child("labels")), apivalidation.ValidateAnnotations(m.Annotations, path.Child("annotations")))
	return cmp.Or(validateNamespaceSelector(&set.Spec.NamespaceSelector), withExample(errs, "{example.org/team: platform}"))
}
