package catalog

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/test/bench"
)

const (
	scannedNamespace = "scanned"
	rescans          = 3
)

type discoveryRun struct {
	*fixture

	first, unchanged bench.Measurement
}

func measureScans(ctx context.Context, env *bench.Env) (*discoveryRun, error) {
	f, err := newFixture(ctx, env)
	if err != nil {
		return nil, err
	}
	defer f.close()
	r := &discoveryRun{fixture: f}
	for _, step := range []func(context.Context) error{r.restart, r.pushComponents, r.firstScan, r.awaitResolved, r.rescan, r.firstScanBaseline} {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	return r, nil
}

func (r *discoveryRun) restart(ctx context.Context) error {
	return errors.Join(r.stop(), r.start(ctx, "--settle=1s"))
}

func (r *discoveryRun) firstScan(ctx context.Context) error {
	cpu, err := r.cpuSince(ctx, cpuTime{})
	if err != nil {
		return err
	}
	r.proxy.TakeCounts()
	start := time.Now()
	if err := r.createRegistry(ctx, scannedNamespace); err != nil {
		return err
	}
	if err := r.awaitScans(ctx, scannedNamespace, 1); err != nil {
		return err
	}
	r.first = bench.Measurement{Value: time.Since(start).Seconds(), Unit: "s"}
	requests := 0
	versions := r.versionCount()
	for _, n := range r.proxy.TakeCounts() {
		requests += n
	}
	if requests > 4*versions {
		return fmt.Errorf("the first scan of %d versions took %d requests, want at most 4 each", versions, requests)
	}
	cpu, err = r.cpuSince(ctx, cpu)
	writes, writesErr := r.writes(ctx)
	r.env.Logf("scanned in %.1f s; writes so far: %v", r.first.Value, writes)
	r.first.Notes = []string{fmt.Sprintf("%d component versions, %d registry requests, %s", versions, requests, cpu)}
	return errors.Join(err, writesErr)
}

// rescan restarts the controller and then times further scans. The scan at startup is
// not timed, because all controllers start with it, but it must not download or write either.
func (r *discoveryRun) rescan(ctx context.Context) error {
	before, err := r.writes(ctx)
	if err := errors.Join(err, r.restart(ctx)); err != nil {
		return err
	}
	if err := errors.Join(r.awaitScans(ctx, scannedNamespace, 2), r.awaitIdle(ctx)); err != nil {
		return err
	}
	var scans, baselines [rescans]float64
	for i := range int64(rescans) {
		start := time.Now()
		patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:"%d"}}}`, v1alpha1.AnnotationScanNow, i)
		if err := r.api.Client.Patch(ctx, r.sourceRegistry(scannedNamespace), client.RawPatch(types.MergePatchType, patch)); err != nil {
			return err
		}
		if err := r.awaitScans(ctx, scannedNamespace, 3+i); err != nil {
			return err
		}
		scans[i] = time.Since(start).Seconds()
		if baselines[i], err = r.readBare(ctx, http.MethodHead); err != nil {
			return err
		}
	}
	r.unchanged = bench.Measurement{Value: slices.Min(scans[:]), Baseline: slices.Min(baselines[:]), Unit: "s", Notes: []string{"no download and no write except the Registry's status, also after a restart"}}
	if counts := r.proxy.TakeCounts(); counts["GET blobs"]+counts["GET manifests"] > 0 {
		return fmt.Errorf("scans of an unchanged registry downloaded content: %v", counts)
	}
	return r.onlyRegistryWrites(ctx, before)
}
