package demo

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"time"
)

// The demo bills OpenCost responses that were recorded in a cluster with a known
// load. In the hour whose calculation it prints, a batch pod ran from minute 5 to
// minute 17 at about 0.9 cores.
const (
	batchNamespace = "batch"
	batchJob       = "etl"
	batchMinutes   = 12
	batchCores     = 0.9
	batchTolerance = 0.05 // The load varies, and Prometheus samples it.
)

// checkBatch compares the CPU billed for the batch pod with its known load, so it
// assumes nothing about how OpenCost averages a short-lived pod. The pod's share
// is the parent Subscription's CPU charge divided by the rate, minus the core
// hours of the other pods.
func (d *demo) checkBatch(ctx context.Context, hour time.Time) error {
	s, err := d.subscription(ctx, parent)
	if err != nil {
		return err
	}
	book, err := d.priceBook(ctx)
	if err != nil {
		return err
	}
	rate, err := book.micros(cpuMeter) // The parent's Offering has no margin.
	if err != nil {
		return err
	}
	measured, err := d.allocations(ctx, hour)
	if err != nil {
		return err
	}
	stored, err := d.storedCharges(ctx)
	if err != nil {
		return err
	}

	at := slices.IndexFunc(measured, func(a allocation) bool { return a.Properties.Controller == batchJob })
	if at < 0 {
		return errors.New("the recorded hour has no batch pod")
	}
	coreHours := new(big.Rat).SetInt64(stored[key{parent, hour.Unix(), cpuMeter}])
	coreHours.Quo(coreHours, rate)
	for i, a := range measured {
		if i != at && s.selects(a) {
			coreHours.Sub(coreHours, amount(a.CPUCoreUsageAverage))
		}
	}
	pod := measured[at]
	used := batchCores * batchMinutes / 60
	billed, _ := coreHours.Float64()

	d.blank()
	d.printf("%s on %s includes the short-lived pod %s/%s:", cpuMeter, parent, batchNamespace, pod.Properties.Pod)
	d.printf("    recorded load                        %d minutes at about %g cores: %.2f core hours", batchMinutes, batchCores, used)
	d.printf("    OpenCost reports                     %g minutes, %s cores averaged over the whole hour", pod.End.Sub(pod.Start).Minutes(), pod.CPUCoreUsageAverage)
	d.printf("    charged                              %.4f core hours", billed)
	if billed < used*(1-batchTolerance) || billed > used*(1+batchTolerance) {
		return fmt.Errorf("pod %s is charged %.4f core hours, but used about %.2f", pod.Properties.Pod, billed, used)
	}
	return nil
}
