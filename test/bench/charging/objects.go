package charging

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// Names of the generated objects.
const (
	catalogue    = "catalogue"
	tenant       = "bench"
	offeringName = "both"
)

// activatedAt is the activation time of every Subscription.
var activatedAt = time.Date(2026, time.March, 5, 0, 0, 0, 0, time.UTC)

// subscription returns the nth Subscription, with realistic labels and
// managedFields.
func subscription(n int) v1alpha1.Subscription {
	written := metav1.NewTime(activatedAt)
	fields := `{"f:metadata":{"f:finalizers":{".":{},"v:\"finops.stakater.com/subscription\"":{}}},"f:spec":{".":{},"f:offeringRef":{".":{},"f:name":{},"f:namespace":{}},"f:usageSources":{}}}`
	return v1alpha1.Subscription{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: tenant, Name: fmt.Sprintf("member-%d", n), UID: types.UID(fmt.Sprintf("00000000-0000-4000-8000-%012d", n)),
			ResourceVersion: "1", Generation: 1, Finalizers: []string{v1alpha1.SubscriptionFinalizer}, CreationTimestamp: written,
			Labels: map[string]string{"app.kubernetes.io/managed-by": "crossplane", "crossplane.io/composite": fmt.Sprintf("tenant-%d", n)},
			ManagedFields: []metav1.ManagedFieldsEntry{
				{Manager: "crossplane", Operation: metav1.ManagedFieldsOperationApply, APIVersion: v1alpha1.GroupVersion.String(), Time: &written, FieldsType: "FieldsV1", FieldsV1: &metav1.FieldsV1{Raw: []byte(fields)}},
				{Manager: "finops-controller", Operation: metav1.ManagedFieldsOperationUpdate, APIVersion: v1alpha1.GroupVersion.String(), Time: &written, FieldsType: "FieldsV1", FieldsV1: &metav1.FieldsV1{Raw: []byte(fields)}, Subresource: "status"},
			},
		},
		Spec: v1alpha1.SubscriptionSpec{
			OfferingRef:  v1alpha1.ObjectReference{Namespace: catalogue, Name: offeringName},
			UsageSources: []v1alpha1.UsageSource{{Namespace: fmt.Sprintf("ns-%d", n)}},
		},
		Status: v1alpha1.SubscriptionStatus{ActivatedAt: &written},
	}
}

// offering returns the shared Offering, which has a fee and two meters.
func offering() v1alpha1.Offering {
	return v1alpha1.Offering{
		ObjectMeta: metav1.ObjectMeta{Namespace: catalogue, Name: offeringName, UID: "10000000-0000-4000-8000-000000000001", Generation: 1},
		Spec: v1alpha1.OfferingSpec{Pricing: v1alpha1.Pricing{
			SubscriptionFee: &v1alpha1.SubscriptionFee{TickAlignment: v1alpha1.TickAlignmentHourBoundary, Period: "1", PriceMicros: 1000},
			ResourcePricing: []v1alpha1.Meter{{Name: v1alpha1.MeterCPUHour}, {Name: v1alpha1.MeterRAMGbHour}},
		}},
	}
}
