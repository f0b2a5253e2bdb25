package v1alpha1

import (
	"slices"
	"unicode/utf8"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// maxMessage is the API server's limit for a condition message, in characters.
const maxMessage = 32768

// Report sets conditions for the current generation.
func (p *FinOpsProvider) Report(c ...metav1.Condition) {
	report(&p.Status.Conditions, p.Generation, c)
}

// Report sets conditions for the current generation and updates status.ready.
func (b *PriceBook) Report(c ...metav1.Condition) {
	report(&b.Status.Conditions, b.Generation, c)
	b.Status.Ready = readiness(b.Status.Conditions)
}

// Report sets conditions for the current generation.
func (j *CostJob) Report(c ...metav1.Condition) {
	report(&j.Status.Conditions, j.Generation, c)
}

// Report sets conditions for the current generation and updates status.ready.
func (o *Offering) Report(c ...metav1.Condition) {
	report(&o.Status.Conditions, o.Generation, c)
	o.Status.Ready = readiness(o.Status.Conditions)
}

// Report sets conditions for the current generation and updates status.ready.
func (s *Subscription) Report(c ...metav1.Condition) {
	report(&s.Status.Conditions, s.Generation, c)
	s.Status.Ready = readiness(s.Status.Conditions)
}

// Report sets conditions for the current generation.
func (m *CustomMeter) Report(c ...metav1.Condition) {
	report(&m.Status.Conditions, m.Generation, c)
}

// Report sets conditions for the current generation.
func (a *BillingAccount) Report(c ...metav1.Condition) {
	report(&a.Status.Conditions, a.Generation, c)
}

// Report sets conditions for the current generation.
func (s *SubscriptionSet) Report(c ...metav1.Condition) {
	report(&s.Status.Conditions, s.Generation, c)
}

// Report sets conditions for the current generation.
func (s *SharedCost) Report(c ...metav1.Condition) {
	report(&s.Status.Conditions, s.Generation, c)
}

// report sets conditions with the given observedGeneration. It is idempotent:
// lastTransitionTime changes only when a condition's status does.
func report(into *[]metav1.Condition, generation int64, conditions []metav1.Condition) {
	for _, c := range conditions {
		c.ObservedGeneration = generation
		c.Message = truncate(c.Message)
		c.LastTransitionTime = metav1.Time{} // SetStatusCondition sets it on a transition.
		meta.SetStatusCondition(into, c)
	}
}

// truncate limits a message to maxMessage characters, so that an error quoting a long
// response cannot make the status update fail.
func truncate(message string) string {
	if utf8.RuneCountInString(message) <= maxMessage {
		return message
	}

	return string([]rune(message)[:maxMessage-1]) + "…"
}

// readiness returns the status of the Ready condition, or "" if it is absent.
func readiness(conditions []metav1.Condition) metav1.ConditionStatus {
	if c := meta.FindStatusCondition(conditions, TypeReady); c != nil {
		return c.Status
	}

	return ""
}

// fromRuntime converts crossplane-runtime conditions. It drops the runtime's
// generic Ready conditions, which would overwrite the more specific ones that the
// controllers report.
func fromRuntime(conditions []xpv2.Condition) []metav1.Condition {
	generic := []xpv2.ConditionReason{xpv2.ReasonCreating, xpv2.ReasonDeleting, xpv2.ReasonAvailable, xpv2.ReasonUnavailable}

	out := make([]metav1.Condition, 0, len(conditions))
	for _, c := range conditions {
		if c.Type == xpv2.TypeReady && slices.Contains(generic, c.Reason) {
			continue
		}
		out = append(out, metav1.Condition{
			Type:    string(c.Type),
			Status:  metav1.ConditionStatus(c.Status),
			Reason:  string(c.Reason),
			Message: c.Message,
		})
	}

	return out
}

// runtimeCondition finds a condition and translates it for crossplane-runtime.
func runtimeCondition(conditions []metav1.Condition, t xpv2.ConditionType) xpv2.Condition {
	c := meta.FindStatusCondition(conditions, string(t))
	if c == nil {
		return xpv2.Condition{Type: t, Status: corev1.ConditionUnknown}
	}

	return xpv2.Condition{
		Type:               t,
		Status:             corev1.ConditionStatus(c.Status),
		LastTransitionTime: c.LastTransitionTime,
		Reason:             xpv2.ConditionReason(c.Reason),
		Message:            c.Message,
		ObservedGeneration: c.ObservedGeneration,
	}
}
