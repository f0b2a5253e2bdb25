package catalog

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

// measureRestart adds a scanned registry to the fleet, and then restarts the controller.
func (f *fleet) measureRestart(ctx context.Context) (bench.Measurement, error) {
	informer, err := runner.NewProgram(ctx, f.env, "informer", "./test/bench/catalog/informer")
	if err != nil {
		return bench.Measurement{}, err
	}
	defer informer.Close()
	for _, step := range []func(context.Context) error{
		f.restart,
		f.pushComponents,
		func(ctx context.Context) error { return f.createRegistry(ctx, scannedNamespace) },
		func(ctx context.Context) error { return f.awaitScans(ctx, scannedNamespace, 1) },
		f.awaitResolved,
		f.restartUnchanged,
	} {
		if err := step(ctx); err != nil {
			return bench.Measurement{}, err
		}
	}
	peak, err := f.controller.PeakMemory()
	if err := errors.Join(err, f.stop()); err != nil {
		return bench.Measurement{}, err
	}
	bare, err := informer.Run(ctx, nil, "KUBECONFIG="+f.api.Kubeconfig)
	return bench.Measurement{Value: peak.MiB(), Baseline: bare.Memory.MiB(), Unit: "MiB", Notes: []string{
		fmt.Sprintf("%d discovered versions and %d Targets: %s; the baseline took %s", f.versionCount(), f.targets, peak, bare.Memory),
		"no push, and no write except the Registry's status",
	}}, err
}

// restartUnchanged fails if the new controller pushes or writes before it is idle.
func (f *fleet) restartUnchanged(ctx context.Context) error {
	before, err := f.writes(ctx)
	f.proxy.TakeCounts()
	if err := errors.Join(err, f.restart(ctx)); err != nil {
		return err
	}
	if err := errors.Join(f.awaitScans(ctx, scannedNamespace, 2), f.awaitIdle(ctx)); err != nil {
		return err
	}
	counts := f.proxy.TakeCounts()
	for request := range counts {
		if !strings.HasPrefix(request, "GET") && !strings.HasPrefix(request, "HEAD") {
			return fmt.Errorf("the restart changed the registry: %v", counts)
		}
	}
	return f.onlyRegistryWrites(ctx, before)
}
