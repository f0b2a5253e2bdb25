package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/memtest"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

// installationSizes are the Subscription counts at scale 1.
var installationSizes = []int{1_000, 10_000, 100_000}

const (
	sizingOfferings           = 100
	containersPerSubscription = 5

	// sizingTarget limits the cost per Subscription at the largest size, relative to
	// that at the second largest.
	sizingTarget = 1.3
)

// An installation holds the measurements for one number of Subscriptions.
type installation struct {
	size int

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

// cpuNotes describes the CPU time at the sizes that a goal compares.
func (all installations) cpuNotes(read func(*installation) runner.CPUUsage) []string {
	var notes []string
	for i := max(len(all)-2, 0); i < len(all); i++ {
		notes = append(notes, fmt.Sprintf("at %d, %v", all[i].size, read(&all[i])))
	}
	return notes
}

// Sizing returns the benchmarks that activate, charge and reload up to 100,000
// Subscriptions on a real API server. Their curves form the sizing table.
func Sizing() []bench.Goal {
	var (
		first sync.Once
		all   installations
		err   error
	)
	goal := func(id, label, unit string, read func(*installation) float64, cpu func(*installation) runner.CPUUsage) bench.Goal {
		return bench.Goal{
			ID: id, Title: "sizing: " + label, Ratio: label + " per Subscription, largest size / second largest", Target: sizingTarget, AtMost: true,
			Run: func(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
				first.Do(func() { all, err = measureInstallations(ctx, env) })
				if err != nil {
					return bench.Measurement{}, err
				}
				m := all.curve(label, unit, read).LinearGrowth()
				if cpu != nil {
					m.Notes = append(m.Notes, all.cpuNotes(cpu)...)
				}
				return m, nil
			},
		}
	}
	return []bench.Goal{
		goal("G6", "activation time", "s", func(i *installation) float64 { return i.activation.wall.Seconds() },
			func(i *installation) runner.CPUUsage { return i.activation.cpu }),
		goal("G6c", "controller CPU time for activation", "s", func(i *installation) float64 { return i.activation.cpu[runner.Provider].Seconds() }, nil),
		goal("G6m", "controller memory", "MiB", func(i *installation) float64 { return i.runningMemory.MiB() }, nil),
		goal("G7", "restart time", "s", func(i *installation) float64 { return i.restart.wall.Seconds() },
			func(i *installation) runner.CPUUsage { return i.restart.cpu }),
		goal("G7m", "controller memory during a restart", "MiB", func(i *installation) float64 { return i.restartMemory.MiB() }, nil),
		goal("G8", "charge run time", "s", func(i *installation) float64 { return i.charge.Wall.Seconds() },
			func(i *installation) runner.CPUUsage { return i.charge.Usage }),
		goal("G8c", "charge run CPU time", "s", func(i *installation) float64 { return i.charge.CPU.Seconds() }, nil),
		goal("G8m", "charge run memory", "MiB", func(i *installation) float64 { return i.charge.Memory.MiB() }, nil),
	}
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
	clockOffset := "--clock-offset=" + hour.Add(time.Second).Sub(f.clock.Now()).Round(time.Second).String()
	if err := errors.Join(f.seed(ctx), f.create(ctx, priceBook())); err != nil {
		return err
	}
	if err := f.startController(ctx, clockOffset); err != nil {
		return err
	}
	if err := f.createOfferings(ctx, sizingOfferings, withMeters); err != nil {
		return err
	}

	f.env.Logf("activating %d Subscriptions", i.size)
	if i.activation, err = f.time(ctx, func() error { return f.activateMetered(ctx, i.size) }); err != nil {
		return err
	}
	// Do not wait for an idle controller: at the largest size, resyncs never pause.
	err = f.wait(ctx, "the activations to be mirrored", func(ctx context.Context) (bool, error) {
		mirrored, err := f.queryCount(ctx, "SELECT count(DISTINCT uid) FROM subscriptions WHERE activated_at IS NOT NULL")
		return mirrored == i.size, err
	})
	if err != nil {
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
		i.restart.wall, err = f.reload(ctx, i.size, clockOffset)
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
	err := parallel(ctx, n, func(ctx context.Context, i int) error {
		s := subscription(fmt.Sprintf("s-%d", i), "", plan(i%sizingOfferings))
		s.Labels = map[string]string{"crossplane.io/composite": fmt.Sprintf("tenant-%d", i)}
		s.Spec.UsageSources = []v1alpha1.UsageSource{{Namespace: fmt.Sprintf("ns-%d", i)}}
		return f.Create(ctx, s)
	})
	if err != nil {
		return fmt.Errorf("cannot create a Subscription: %w", err)
	}
	return f.waitForReady(ctx, n)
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
	stats, err := f.charge(ctx, hour.Add(time.Hour))
	if err != nil {
		return runner.Stats{}, err
	}
	rows, err := f.queryCount(ctx, fmt.Sprintf("SELECT count(*) FROM subscription_charges WHERE window_start = '%s'", hour.Format(time.RFC3339)))
	if err == nil && rows != 3*n {
		err = fmt.Errorf("%d rows were charged, want %d", rows, 3*n)
	}
	return stats, err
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
