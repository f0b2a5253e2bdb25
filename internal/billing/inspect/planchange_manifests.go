package inspect

import (
	"maps"
	"regexp"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A Manifest is a whole Subscription without its status, because kubectl apply removes the
// fields that a manifest omits.
type Manifest struct {
	metav1.TypeMeta `json:",inline"`

	Metadata metav1.ObjectMeta         `json:"metadata"`
	Spec     v1alpha1.SubscriptionSpec `json:"spec"`
}

func (p *planner) manifests() []Manifest {
	all := make([]Manifest, 2*len(p.replacements))
	for i, r := range p.replacements {
		all[i] = manifestOf(&p.subscriptions[r.next])
		all[len(p.replacements)+i] = manifestOf(&p.subscriptions[r.old])
	}
	return all
}

func manifestOf(s *v1alpha1.Subscription) Manifest {
	m := Manifest{Spec: s.Spec, Metadata: metav1.ObjectMeta{Namespace: s.Namespace, Name: s.Name, Labels: s.Labels, Annotations: maps.Clone(s.Annotations)}}
	m.SetGroupVersionKind(v1alpha1.SubscriptionGroupVersionKind)
	delete(m.Metadata.Annotations, corev1.LastAppliedConfigAnnotation)
	return m
}

// successorOf returns the unnamed successor of a Subscription.
func (p *planner) successorOf(i int, parent ref.Key) v1alpha1.Subscription {
	old := p.subscriptions[i].DeepCopy()
	s := v1alpha1.Subscription{Spec: old.Spec, ObjectMeta: metav1.ObjectMeta{
		Namespace: old.Namespace, UID: types.UID("after-") + old.UID, Labels: old.Labels, Annotations: old.Annotations,
	}}
	// These describe the old object. The marks of a restore would pass the new one off as restored.
	ofOld := func(key, _ string) bool {
		return key == v1alpha1.AnnotationRestoredFrom || strings.HasPrefix(key, "velero.io/") || strings.HasPrefix(key, "crossplane.io/") ||
			key == "argocd.argoproj.io/tracking-id"
	}
	maps.DeleteFunc(s.Labels, ofOld)
	maps.DeleteFunc(s.Annotations, ofOld)
	metav1.SetMetaDataAnnotation(&s.ObjectMeta, v1alpha1.AnnotationSucceeds, old.Name)

	s.Spec.OfferingRef = reference(p.offeringAfter(i))
	if !parent.IsZero() {
		s.Spec.Parent = &v1alpha1.SubscriptionParent{SubscriptionRef: reference(parent)}
	}
	if old.Status.ActivatedAt != nil || !p.before[i].StartsAt.After(p.At) {
		s.Spec.StartsAt = &metav1.Time{Time: p.At}
	}
	return s
}

func reference(key ref.Key) v1alpha1.ObjectReference {
	return v1alpha1.ObjectReference{Namespace: key.Namespace, Name: key.Name}
}

var dateSuffix = regexp.MustCompile(`-\d{8}(-\d+)?$`)

// freeName returns the old name with the date of the change, in place of that of an earlier one.
func (p *planner) freeName(old *v1alpha1.Subscription) string {
	stem := old.Name
	if old.Annotations[v1alpha1.AnnotationSucceeds] != "" {
		stem = dateSuffix.ReplaceAllString(stem, "")
	}
	stem = strings.TrimRight(stem[:min(len(stem), validation.DNS1123SubdomainMaxLength-len("-20060102-9999"))], ".-") + p.At.Format("-20060102")
	key := ref.Key{Namespace: old.Namespace, Name: stem}
	for n := 2; p.names[key]; n++ {
		key.Name = stem + "-" + strconv.Itoa(n)
	}
	p.names[key] = true
	return key.Name
}

// retarget points the successors whose target is a replaced Subscription at its successor,
// so that deleting the old objects ends nothing.
func (p *planner) retarget() {
	renamed := map[ref.Key]string{}
	for _, r := range p.replacements {
		renamed[p.before[r.old].Key] = p.subscriptions[r.next].Name
	}
	for _, r := range p.replacements {
		s := &p.subscriptions[r.next]
		if target, ok := gate.TargetSubscription(objects.GateSubscription(s).Target); ok && renamed[target] != "" {
			s.Spec.Lifecycle.TargetRef.Name = renamed[target]
		}
	}
}
