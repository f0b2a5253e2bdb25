package lifecycle

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

const (
	// statusLimit is the budget for a status, in bytes of JSON.
	statusLimit = 4000

	// runs is enough charge runs to overflow the execution history.
	runs = v1alpha1.MaxExecutionHistory + 2
)

// StatusSize returns the benchmark that limits the size of a Subscription's
// status.
func StatusSize() []bench.Goal {
	return []bench.Goal{{
		ID: "P15", Title: "status size of a Subscription with five meters", Ratio: "bytes of JSON / 4,000; the execution history must stop at 10 entries", Target: 1, AtMost: true,
		Run: func(ctx context.Context, env *bench.Env) (m bench.Measurement, err error) {
			f, err := newFixture(ctx, env)
			if err != nil {
				return bench.Measurement{}, err
			}
			defer func() { err = errors.Join(err, f.stop()) }()
			if err := f.seed(ctx); err != nil {
				return bench.Measurement{}, err
			}
			return f.measureStatus(ctx)
		},
	}}
}

// measureStatus builds the largest typical status: a Subscription with a parent, a
// requirement, a fee and usage on every meter.
func (f *fixture) measureStatus(ctx context.Context) (bench.Measurement, error) {
	metered := offering("metered", "node")
	metered.Spec.Pricing = v1alpha1.Pricing{
		SubscriptionFee: &v1alpha1.SubscriptionFee{TickAlignment: v1alpha1.TickAlignmentHourBoundary, Period: "1", PriceMicros: 123_456_789},
	}
	for _, m := range []v1alpha1.MeterName{v1alpha1.MeterCPUHour, v1alpha1.MeterGPUHour, v1alpha1.MeterRAMGbHour, v1alpha1.MeterPVGbHour, v1alpha1.MeterNetworkGb} {
		metered.Spec.Pricing.ResourcePricing = append(metered.Spec.Pricing.ResourcePricing, v1alpha1.Meter{Name: m})
	}
	charged := subscription("charged", "root", "metered")
	charged.Spec.UsageSources = []v1alpha1.UsageSource{{Namespace: "workloads"}}
	meta := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: tenant, Name: name} }
	err := f.create(ctx,
		priceBook(),
		&v1alpha1.CostJob{ObjectMeta: meta("charges"), Spec: v1alpha1.CostJobSpec{Type: v1alpha1.CostJobTypeSubscriptionChargeCollection, Interval: metav1.Duration{Duration: time.Hour}}},
		metered, subscription("root", "", "suite"), subscription("node-1", "root", "node"), charged)
	if err != nil {
		return bench.Measurement{}, err
	}
	if err := f.startController(ctx); err != nil {
		return bench.Measurement{}, err
	}
	if err := f.waitForReady(ctx, 3); err != nil {
		return bench.Measurement{}, err
	}
	if err := f.waitForIdle(ctx); err != nil {
		return bench.Measurement{}, err
	}
	first := f.clock.Now().UTC().Truncate(time.Hour)
	if err := f.seedUsage(ctx, first); err != nil {
		return bench.Measurement{}, err
	}
	for n := range runs {
		if _, err := f.charge(ctx, first.Add(time.Duration(n+1)*time.Hour), "COSTJOB_NAMESPACE="+tenant, "COSTJOB_NAME=charges"); err != nil {
			return bench.Measurement{}, err
		}
	}
	return f.statusSize(ctx)
}

// seedUsage inserts usage for every meter in the hours to be charged. The
// quantities are arbitrary, with many digits to make the status large.
func (f *fixture) seedUsage(ctx context.Context, first time.Time) error {
	return f.execSQL(ctx, ensureMonthsSQL(first), seedPriceBookSQL,
		fmt.Sprintf(`INSERT INTO provider_allocations (cluster_id, aggregation, hour, namespace, name, pod, controller, controller_kind,
		        alloc_start, alloc_end, collected_at, is_finalized, cpu_core_usage_avg, gpu_count, gpu_usage_avg, ram_bytes_usage_avg, pv_byte_hours,
		        network_transfer_bytes, network_receive_bytes, pricebook_id, currency)
		 SELECT 'default', 'namespace,pod,container', h, 'workloads', 'workloads/api/main', 'api', 'api', 'deployment', h, h + interval '1 hour', h,
		        true, 12.34567, 4, 3.21, 123456789012, 987654321098, 12345678901, 12345678901, (SELECT id FROM pricebooks LIMIT 1), 'EUR'
		   FROM generate_series('%s'::timestamptz, '%s'::timestamptz, interval '1 hour') AS h`, first.Format(time.RFC3339), first.Add(runs*time.Hour).Format(time.RFC3339)))
}

// charge executes the charge run scheduled for the hour pinned, with the clock one
// minute past it. variables (NAME=value) extend its environment.
func (f *fixture) charge(ctx context.Context, pinned time.Time, variables ...string) (runner.Stats, error) {
	offset := pinned.Add(time.Minute).Sub(f.clock.Now()).Round(time.Second)
	return f.provider.Run(ctx, []string{"--mode=collectionjob", "--clock-offset=" + offset.String()},
		append(variables, "KUBECONFIG="+f.server.Kubeconfig, "POSTGRES_CONNECTION_STRING="+f.db.DSN, "SCHEDULED_TIMESTAMP="+pinned.Format(time.RFC3339))...)
}

func (f *fixture) statusSize(ctx context.Context) (bench.Measurement, error) {
	s, j := subscription("charged", "", ""), &v1alpha1.CostJob{}
	if err := f.Get(ctx, client.ObjectKeyFromObject(s), s); err != nil {
		return bench.Measurement{}, fmt.Errorf("cannot read the Subscription: %w", err)
	}
	if err := f.Get(ctx, client.ObjectKey{Namespace: tenant, Name: "charges"}, j); err != nil {
		return bench.Measurement{}, fmt.Errorf("cannot read the CostJob: %w", err)
	}
	text, err := json.Marshal(s.Status)
	if err != nil {
		return bench.Measurement{}, fmt.Errorf("cannot encode the status: %w", err)
	}
	entries := 0
	for _, c := range s.Status.Costs {
		entries = max(entries, len(c.Breakdown))
	}
	if entries != 6 {
		return bench.Measurement{}, fmt.Errorf("the cost breakdown has %d entries, want a fee and five meters: %s", entries, text)
	}
	if n := len(j.Status.ExecutionHistory); n != v1alpha1.MaxExecutionHistory {
		return bench.Measurement{}, fmt.Errorf("the history has %d entries after %d runs, want %d", n, runs, v1alpha1.MaxExecutionHistory)
	}
	history, err := json.Marshal(j.Status)
	return bench.Measurement{Value: float64(len(text)), Baseline: statusLimit, Unit: "bytes", Notes: []string{
		fmt.Sprintf("%d cost buckets with %d entries each, %d conditions", len(s.Status.Costs), entries, len(s.Status.Conditions)),
		fmt.Sprintf("after %d runs, the CostJob status has %d history entries and %d bytes", runs, len(j.Status.ExecutionHistory), len(history)),
	}}, err
}
