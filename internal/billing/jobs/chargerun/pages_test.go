package chargerun

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

func TestNextPageLimit(t *testing.T) {
	cases := map[string]struct {
		reason string
		limit  int64
		bytes  int64
		want   int64
	}{
		"Small":      {reason: "Small objects get the maximum limit.", limit: firstPageLimit, bytes: 50 << 10, want: maxPageLimit},
		"Empty":      {reason: "An empty page does not lower the limit.", limit: firstPageLimit, bytes: 0, want: maxPageLimit},
		"OnTarget":   {reason: "A page of the target size keeps the limit.", limit: 100, bytes: targetPageBytes, want: 100},
		"Large":      {reason: "A page of four times the target quarters the limit.", limit: 100, bytes: 4 * targetPageBytes, want: 25},
		"Huge":       {reason: "The limit is at least one.", limit: 2, bytes: 1000 * targetPageBytes, want: 1},
		"SmallAgain": {reason: "The limit recovers after a large object.", limit: 1, bytes: targetPageBytes / 50, want: 50},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := nextPageLimit(tc.limit, tc.bytes); got != tc.want {
				t.Errorf("%s\nnextPageLimit() = %d, want %d", tc.reason, got, tc.want)
			}
		})
	}
}

func TestEncodedSize(t *testing.T) {
	large := strings.Repeat("x", 100_000)
	annotated := metav1.ObjectMeta{Annotations: map[string]string{"note": large}}
	for name, object := range map[string]any{
		"UsageSources": &v1alpha1.Subscription{Spec: v1alpha1.SubscriptionSpec{UsageSources: []v1alpha1.UsageSource{{Name: large}}}},
		"Annotations":  &v1alpha1.Subscription{ObjectMeta: annotated},
		"Offering":     &v1alpha1.Offering{ObjectMeta: annotated},
	} {
		if got := encodedSize(object); got < 100_000 || got > 105_000 {
			t.Errorf("%s: encodedSize() = %d, want 100000 to 105000", name, got)
		}
	}
}
