package subscription

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

func TestPollIsNotLaterThanTheEndDate(t *testing.T) {
	now := time.Date(2027, time.January, 1, 0, 0, 0, 0, time.UTC)
	for left, want := range map[time.Duration]time.Duration{time.Hour: 10 * time.Minute, 8 * time.Minute: 7 * time.Minute, 0: time.Second, -time.Hour: 10 * time.Minute} {
		s := &v1alpha1.Subscription{Spec: v1alpha1.SubscriptionSpec{EndsAt: &metav1.Time{Time: now.Add(left)}}}
		if got := untilNextDate(clocktesting.NewFakePassiveClock(now), s, 10*time.Minute); got != want {
			t.Errorf("%s before the date, the interval is %s, want %s", left, got, want)
		}
	}
}
