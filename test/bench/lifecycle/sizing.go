package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/memtest"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

// installationSizes are the Subscription counts at scale 1.
var installationSizes = []int{1_000, 10_000}

const (
	sizingOfferings           = 100
	containersPerSubscription = 5

	// sizingTarget limits the cost per Subscription at the largest size, relative to
	// that at the second largest.
	sizingTarget = 1.3
)

// An installation holds the measurements for one number of Subscriptions.
type installation struct {
	size        int
	clockOffset string // The controller's flag.

	activation, restart          timing
	runningMemory, restartMemory memtest.Peak // Of the controller.
	charge                       runner.Stats
}

// installations are ordered by ascending size.
type installations []installation

func (all installations) curve(label, unit string, read func(*installation) float64) bench.Curve {
	c := bench.Curve{Label: label, Unit: unit, Of: "Subscriptions"}
	for i := range all {
		c.Points = append(c.Points, bench.Point{N: all[i].size, Value: read(&all[i])})
	}
	return c
}

// Sizing returns the benchmarks that activate, charge and reload Subscriptions on a real
// API server. Their curves form the sizing table.
func Sizing() []bench.Goal {
	shared := bench.Shared(measureInstallations)
	const ratio = "time per Subscription, largest size / second largest"
	return []bench.Goal{
		{ID: "G6", Title: "activation scaling", Ratio: ratio, Target: sizingTarget, AtMost: true, Run: bench.From(shared, installations.controller)},
		{ID: "G8", Title: "charge run scaling", Ratio: ratio, Target: sizingTarget, AtMost: true, Run: bench.From(shared, installations.chargeRun)},
	}
}

func (all installations) controller() bench.Measurement {
	return growth(all[len(all)-1].activation.cpu,
		all.curve("activation time", "s", func(i *installation) float64 { return i.activation.wall.Seconds() }),
		all.curve("controller CPU time for activation", "s", func(i *installation) float64 { return i.activation.cpu[runner.Provider].Seconds() }),
		all.curve("controller memory", "MiB", func(i *installation) float64 { return i.runningMemory.MiB() }),
		all.curve("restart time", "s", func(i *installation) float64 { return i.restart.wall.Seconds() }),
		all.curve("controller memory during a restart", "MiB", func(i *installation) float64 { return i.restartMemory.MiB() }))
}

func (all installations) chargeRun() bench.Measurement {
	return growth(all[len(all)-1].charge.Usage,
		all.curve("charge run time", "s", func(i *installation) float64 { return i.charge.Wall.Seconds() }),
		all.curve("charge run CPU time", "s", func(i *installation) float64 { return i.charge.CPU.Seconds() }),
		all.curve("charge run memory", "MiB", func(i *installation) float64 { return i.charge.Memory.MiB() }))
}

func growth(cpu runner.CPUUsage, seconds bench.Curve, related ...bench.Curve) bench.Measurement {
	m := seconds.LinearGrowth()
	m.Related = related
	m.Notes = append(m.Notes, cpu.String())
	for _, c := range related {
		m.Notes = append(m.Notes, c.Label+" by "+c.String())
	}
	return m
}

func measureInstallations(ctx context.Context, env *bench.Env) (installations, error) {
	var all installations
	for _, n := range env.Sizes(installationSizes) {
		f, err := newFixture(ctx, env)
		if err != nil {
			return nil, err
		}
		i := installation{size: n}
		if err := errors.Join(f.measureInstallation(ctx, &i), f.stop()); err != nil {
			return nil, fmt.Errorf("%d Subscriptions: %w", n, err)
		}
		all = append(all, i)
	}
	return all, nil
}

// measureInstallation activates the Subscriptions, charges their first hour while the
// controller runs, and restarts the controller.
func (f *fixture) measureInstallation(ctx context.Context, i *installation) (err error) {
	// Start the billing clock on the hour, so that all Subscriptions have the same hours.
	hour := f.clock.Now().UTC().Truncate(time.Hour).Add(time.Hour)
	i.clockOffset = "--clock-offset=" + hour.Add(time.Second).Sub(f.clock.Now()).Round(time.Second).String()
	if err := errors.Join(f.seed(ctx), f.create(ctx, priceBook())); err != nil {
		return err
	}
	if err := f.startController(ctx, i.clockOffset); err != nil {
		return err
	}
	if err := f.createOfferings(ctx, sizingOfferings, withMeters); err != nil {
		return err
	}

	f.env.Logf("activating %d Subscriptions", i.size)
	if i.activation, err = f.time(ctx, func() error { return f.activateMetered(ctx, i.size) }); err != nil {
		return err
	}
	// Do not wait for an idle controller: with 100,000 Subscriptions, resyncs never pause.
	if err := f.waitForMirror(ctx, i.size); err != nil {
		return err
	}

	f.env.Logf("activated in %s; %v; %s", i.activation.wall.Round(time.Second), i.activation.cpu, i.activation.requests)
	if i.charge, err = f.chargeFirstHour(ctx, hour, i.size); err != nil {
		return err
	}
	if i.runningMemory, err = f.controller.PeakMemory(); err != nil {
		return err
	}

	f.env.Logf("charged in %s with %v; %v; the controller used %v", i.charge.Wall.Round(time.Second), i.charge.Memory, i.charge.Usage, i.runningMemory)
	if err := f.stopController(); err != nil {
		return err
	}
	i.restart.cpu, err = runner.MeasureCPU(ctx, f.env, func() (err error) {
		i.restart.wall, err = f.reload(ctx, i.size, i.clockOffset)
		return err
	})
	if err != nil {
		return err
	}
	i.restartMemory, err = f.controller.PeakMemory()
	f.env.Logf("restarted in %s with %v; %v", i.restart.wall.Round(time.Second), i.restartMemory, i.restart.cpu)
	return err
}

// activateMetered creates n Subscriptions, each with its own usage namespace and the labels
// of a composed resource, and waits until they are ready.
func (f *fixture) activateMetered(ctx context.Context, n int) error {
	return f.activate(ctx, n, 0, func(i int) *v1alpha1.Subscription {
		s := subscription(fmt.Sprintf("s-%d", i), "", plan(i%sizingOfferings))
		s.Labels = map[string]string{"crossplane.io/composite": fmt.Sprintf("tenant-%d", i)}
		s.Spec.UsageSources = []v1alpha1.UsageSource{{Namespace: fmt.Sprintf("ns-%d", i)}}
		return s
	})
}

// chargeFirstHour stores usage for n Subscriptions and runs the charge run after the
// hour. It fails unless each has a fee, a CPU and a memory charge.
func (f *fixture) chargeFirstHour(ctx context.Context, hour time.Time, n int) (runner.Stats, error) {
	err := f.execSQL(ctx, ensureMonthsSQL(hour), seedPriceBookSQL, fmt.Sprintf(`
		INSERT INTO provider_allocations (cluster_id, aggregation, hour, namespace, name, pod, controller, controller_kind, alloc_start,
		       alloc_end, collected_at, is_finalized, cpu_core_usage_avg, ram_bytes_usage_avg, pricebook_id, currency)
		SELECT 'default', 'namespace,pod,container', h, 'ns-' || i, 'ns-' || i || '/api-' || pod || '/main', 'api-' || pod, 'api', 'deployment',
		       h, h + interval '1 hour', h, true, (i %% 800) / 100.0 + 0.00123, 3221225472 + i, (SELECT max(id) FROM pricebooks), 'EUR'
		  FROM CAST('%s' AS timestamptz) AS h, generate_series(0, %d - 1) AS i, generate_series(1, %d) AS pod`,
		hour.Format(time.RFC3339), n, containersPerSubscription), "CHECKPOINT")
	if err != nil {
		return runner.Stats{}, err
	}
	pinned := hour.Add(time.Hour)
	offset := pinned.Add(time.Minute).Sub(f.clock.Now()).Round(time.Second)
	stats, err := f.provider.Run(ctx, []string{"--mode=collectionjob", "--clock-offset=" + offset.String()},
		"KUBECONFIG="+f.kubeconfig, "POSTGRES_CONNECTION_STRING="+f.db.DSN, "SCHEDULED_TIMESTAMP="+pinned.Format(time.RFC3339))
	if err != nil {
		return runner.Stats{}, err
	}
	rows, err := f.queryCount(ctx, fmt.Sprintf("SELECT count(*) FROM subscription_charges WHERE window_start = '%s'", hour.Format(time.RFC3339)))
	if err != nil {
		return stats, err
	}
	if rows != 3*n {
		return stats, fmt.Errorf("%d rows were charged, want %d", rows, 3*n)
	}
	return stats, nil
}

// withMeters gives an Offering an hourly fee and two meters.
func withMeters(o *v1alpha1.Offering) {
	o.Spec.Pricing = v1alpha1.Pricing{
		SubscriptionFee: &v1alpha1.SubscriptionFee{TickAlignment: v1alpha1.TickAlignmentHourBoundary, Period: "1", PriceMicros: 123_456},
		ResourcePricing: []v1alpha1.Meter{{Name: v1alpha1.MeterCPUHour}, {Name: v1alpha1.MeterRAMGbHour}},
	}
}

// priceBook returns a PriceBook with a rate for every meter.
func priceBook() *v1alpha1.PriceBook {
	return &v1alpha1.PriceBook{ObjectMeta: metav1.ObjectMeta{Namespace: tenant, Name: "tariff"}, Spec: v1alpha1.PriceBookSpec{
		Currency: "EUR", ValuationMode: v1alpha1.ValuationModeCurrency,
		Rates: &v1alpha1.PriceRates{CPUHour: "0.031", GPUHour: "2.5", RAMGbHour: "0.004", PVGbHour: "0.0001", NetworkGiB: "0.09"},
	}}
}
