package billing

import (
	"cmp"
	"context"
	"crypto/md5"
	_ "embed"
	"fmt"
	"net/http/httptest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
	"github.com/provider-finops/provider-finops/test/bench/stubapi"
)

var (
	//go:embed sql/reopen.sql
	reopenSQL string

	//go:embed sql/rewind.sql
	rewindSQL string
)

// hourlyDuration runs the charge run for every hour from 21:00 on 31 January to 03:00 on
// 1 February. It compares the faster of the last two runs of each day. The others store
// versions or begin the month.
func hourlyDuration(ctx context.Context, f *fixture) (bench.Measurement, error) {
	provider, err := runner.New(ctx, f.Env, "hourly")
	if err != nil {
		return bench.Measurement{}, err
	}
	defer provider.Close()
	for _, sql := range []string{reopenSQL, rewindSQL, "VACUUM ANALYZE stored_charge_sums, subscription_watermarks"} {
		if _, err := f.pool.Exec(ctx, sql); err != nil {
			return bench.Measurement{}, fmt.Errorf("cannot rewind the month: %w", err)
		}
	}
	faster := map[time.Month]runner.Stats{}
	for hour := -3; hour <= 3; hour++ {
		pinned := monthStart.AddDate(0, 1, 0).Add(time.Duration(hour) * time.Hour)
		stats, err := f.chargeHour(ctx, provider, pinned)
		if err != nil {
			return bench.Measurement{}, err
		}
		f.Env.Logf("the run at %s took %.2f s", pinned.Format(time.DateTime), stats.Wall.Seconds())
		timed := hour == -2 || hour == -1 || hour >= 2
		if best, ok := faster[pinned.Month()]; timed && (!ok || stats.Wall < best.Wall) {
			faster[pinned.Month()] = stats
		}
	}
	last := faster[time.January]
	first := faster[time.February]
	return bench.Measurement{
		Value: last.Wall.Seconds(), Baseline: first.Wall.Seconds(), Unit: "s",
		Notes: []string{"last day's " + last.Usage.String(), "first day's " + first.Usage.String()},
	}, nil
}

// chargeHour runs the charge run that is scheduled for pinned. The hour before must get
// the amounts that every day of the month has, and each Subscription a status.
func (f *fixture) chargeHour(ctx context.Context, provider *runner.Runner, pinned time.Time) (runner.Stats, error) {
	api := &stubapi.Server{Size: f.size, Offering: offering(), Subscription: func(n int) v1alpha1.Subscription { return subscription(n, pinned) }}
	server := httptest.NewServer(api.Handler())
	defer server.Close()
	kubeconfig, err := provider.Kubeconfig(server.URL)
	if err := cmp.Or(err, runner.Checkpoint(ctx, f.pool)); err != nil {
		return runner.Stats{}, err
	}
	offset := time.Until(pinned.Add(time.Minute)).Round(time.Second)
	stats, err := provider.Run(ctx, []string{"--mode=collectionjob", "--clock-offset=" + offset.String()}, "KUBECONFIG="+kubeconfig,
		"CLUSTER_ID=bench", "POSTGRES_CONNECTION_STRING="+f.pool.Config().ConnString(), "SCHEDULED_TIMESTAMP="+pinned.Format(time.RFC3339))
	if err != nil {
		return stats, err
	}
	var got, want int64
	ended := pinned.Add(-time.Hour)
	err = f.pool.QueryRow(ctx, `
		SELECT (SELECT coalesce(sum(amount_micros), 0) FROM subscription_charges WHERE cluster_id = 'bench' AND window_start = $1 AND finalized),
		       (SELECT sum(amount) FROM day_charges WHERE hour = $2)`, ended, monthStart.Add(time.Duration(ended.Hour())*time.Hour)).Scan(&got, &want)
	if err != nil {
		return stats, err
	}
	if patched := api.Patched.Load(); got != want || patched != int64(f.size) {
		return stats, fmt.Errorf("the run at %s charged %d micros and wrote %d statuses, want %d and %d", pinned.Format(time.DateTime), got, patched, want, f.size)
	}
	return stats, nil
}

// uid returns the uid that objects.sql gives to a name.
func uid(name string) types.UID {
	sum := md5.Sum([]byte(name))
	return types.UID(fmt.Sprintf("%x-%x-%x-%x-%x", sum[:4], sum[4:6], sum[6:8], sum[8:10], sum[10:]))
}

func offering() v1alpha1.Offering {
	return v1alpha1.Offering{
		ObjectMeta: metav1.ObjectMeta{Namespace: "catalogue", Name: "platform", UID: uid("platform"), Generation: 1},
		Spec: v1alpha1.OfferingSpec{Pricing: v1alpha1.Pricing{
			SubscriptionFee: &v1alpha1.SubscriptionFee{TickAlignment: v1alpha1.TickAlignmentHourBoundary, Period: "1", PriceMicros: feeMicros, Currency: "EUR"},
			ResourcePricing: []v1alpha1.Meter{{Name: v1alpha1.MeterCPUHour}, {Name: v1alpha1.MeterRAMGbHour}},
		}},
	}
}

// subscription returns the nth Subscription of objects.sql as the run at pinned finds it.
func subscription(n int, pinned time.Time) v1alpha1.Subscription {
	namespace := fmt.Sprint("team-", n/10)
	name := fmt.Sprint("service-", n)
	activated := metav1.NewTime(monthStart)
	s := v1alpha1.Subscription{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: namespace, Name: name, UID: uid(name), ResourceVersion: "1", Generation: 1,
			CreationTimestamp: activated, Finalizers: []string{v1alpha1.SubscriptionFinalizer},
		},
		Spec: v1alpha1.SubscriptionSpec{
			OfferingRef:  v1alpha1.ObjectReference{Namespace: "catalogue", Name: "platform"},
			UsageSources: []v1alpha1.UsageSource{{Namespace: namespace, Name: name, ResourceType: "Deployment"}},
		},
		Status: v1alpha1.SubscriptionStatus{ActivatedAt: &activated},
	}
	if pinned.After(monthStart.AddDate(0, 1, 0)) { // Only a month's first run has to add up the month before.
		s.Status.LastMonth = &v1alpha1.MonthTotal{Period: month, TotalMicros: map[string]int64{"EUR": hours * feeMicros}}
	}
	return s
}
