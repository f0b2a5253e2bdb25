package catalog

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

const (
	scannedNamespace = "scanned"
	notifications    = 21
	rescans          = 3
)

// discoveryGoals share one run, because each needs the catalog that the first scan creates.
func discoveryGoals() []bench.Goal {
	var run discoveryRun
	result := shared(run.measure)
	return []bench.Goal{
		{ID: "S5", Title: "first scan of a registry", Ratio: "time until all objects exist / time to download the descriptors and create the objects", Target: 1.5, AtMost: true, Run: result(&run.first)},
		{ID: "S6", Title: "scan of an unchanged registry", Ratio: "time / time for the listings and one HEAD request per tag", Target: 1.3, AtMost: true, Run: result(&run.unchanged)},
		{ID: "S7", Title: "webhook notification of one push", Ratio: "time until the ComponentVersion exists / the same in an empty registry", Target: 2, AtMost: true, Run: result(&run.notified)},
	}
}

type discoveryRun struct {
	*fixture

	webhook                    string // The receiver's address.
	first, unchanged, notified bench.Measurement
}

func (r *discoveryRun) measure(ctx context.Context, env *bench.Env) (err error) {
	if r.fixture, err = newFixture(ctx, env); err != nil {
		return err
	}
	defer r.close()
	for _, step := range []func(context.Context) error{
		r.restart, r.notifyEmpty, r.pushComponents, r.firstScan, r.awaitResolved, r.rescan, r.notifyFull, r.firstScanBaseline,
	} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (r *discoveryRun) restart(ctx context.Context) (err error) {
	if r.webhook, err = runner.FreeAddress(ctx); err != nil {
		return err
	}
	return errors.Join(r.stop(), r.start(ctx, "--settle=1s", "--discovery-webhook-address="+r.webhook))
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
	requests, versions := 0, r.versionCount()+notifications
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

func (r *discoveryRun) notifyEmpty(ctx context.Context) (err error) {
	const namespace = "empty"
	if err := r.createRegistry(ctx, namespace); err != nil {
		return err
	}
	if err := r.awaitScans(ctx, namespace, 1); err != nil {
		return err
	}
	r.notified.Baseline, err = r.notify(ctx, namespace)
	return errors.Join(err, r.api.Client.Delete(ctx, r.sourceRegistry(namespace)))
}

func (r *discoveryRun) notifyFull(ctx context.Context) (err error) {
	r.notified.Unit = "ms"
	r.notified.Value, err = r.notify(ctx, scannedNamespace)
	return err
}

// notify adds versions of a new component one by one. It returns the median number of
// milliseconds between a notification and the creation of its ComponentVersion.
func (r *discoveryRun) notify(ctx context.Context, namespace string) (float64, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	component := "example.com/" + namespace
	changes, err := r.watch(ctx, &v1alpha1.ComponentVersionList{}, "0", client.MatchingLabels{v1alpha1.LabelComponent: entry.ComponentObjectName(component)})
	if err != nil {
		return 0, err
	}
	defer changes.Stop()
	var latencies [notifications]float64
	for i := range latencies {
		if err := r.seedVersion(fmt.Sprintf("%s:v%d", component, i)); err != nil {
			return 0, err
		}
		start := time.Now()
		body := fmt.Sprintf(`{"type":"image.created","data":{"repository":"component-descriptors/%s","version":"v%d"}}`, component, i)
		if _, err := send(ctx, http.MethodPost, "http://"+r.webhook+"/webhook/"+namespace, body); err != nil {
			return 0, err
		}
		for added := false; !added; {
			change, open := <-changes.ResultChan()
			if !open {
				return 0, errors.New("the watch ended before the notified version was created")
			}
			added = change.Type == watch.Added
		}
		latencies[i] = time.Since(start).Seconds() * 1000
	}
	slices.Sort(latencies[:])
	return latencies[notifications/2], nil
}
