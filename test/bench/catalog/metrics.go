package catalog

import (
	"context"
	"errors"
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
)

func (f *fixture) apiMetrics(ctx context.Context) ([]byte, error) {
	c, err := kubernetes.NewForConfig(f.api.Config)
	if err != nil {
		return nil, err
	}
	text, err := c.RESTClient().Get().AbsPath("/metrics").DoRaw(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot read the API server's metrics: %w", err)
	}
	return text, nil
}

// total returns the sum of a metric's series in the Prometheus text format.
func total(text []byte, metric string) (sum float64) {
	for _, match := range regexp.MustCompile(`(?m)^`+metric+`(?:\{.*\})? ([\d.e+-]+)$`).FindAllSubmatch(text, -1) {
		n, _ := strconv.ParseFloat(string(match[1]), 64) // The pattern matches only numbers.
		sum += n
	}
	return sum
}

// cpuTime is in seconds. Unlike a duration, it varies little with the machine's load.
type cpuTime struct{ controller, apiServer float64 }

// cpuSince returns the CPU time used since an earlier result, or in total for the zero value.
func (f *fixture) cpuSince(ctx context.Context, before cpuTime) (cpuTime, error) {
	const metric = "process_cpu_seconds_total"
	server, serverErr := f.apiMetrics(ctx)
	controller, err := f.controller.Metrics(ctx)
	return cpuTime{total(controller, metric) - before.controller, total(server, metric) - before.apiServer}, errors.Join(serverErr, err)
}

func (c cpuTime) String() string {
	return fmt.Sprintf("%.1f s of CPU in the controller and %.1f s in the API server", c.controller, c.apiServer)
}

// awaitIdle waits until the controller has not reconciled for longer than its delays
// for batching.
func (f *fixture) awaitIdle(ctx context.Context) error {
	var last float64
	return wait.PollUntilContextTimeout(ctx, 3*time.Second, 30*time.Minute, true, func(ctx context.Context) (bool, error) {
		text, err := f.controller.Metrics(ctx)
		before := last
		last = total(text, "controller_runtime_reconcile_total")
		return last > 0 && last == before && total(text, "controller_runtime_active_workers") == 0, errors.Join(f.controller.Err(), err)
	})
}

// onlyRegistryWrites fails if anything but a Registry was written since before.
func (f *fixture) onlyRegistryWrites(ctx context.Context, before map[string]int) error {
	after, err := f.writes(ctx)
	for resource, n := range after {
		if n != before[resource] && !strings.HasPrefix(resource, "registries") {
			err = errors.Join(err, fmt.Errorf("nothing has changed, but the controller wrote %s %d times", resource, n-before[resource]))
		}
	}
	return err
}

var writesPattern = regexp.MustCompile(`(?m)^apiserver_request_total\{code="2.*group="` + regexp.QuoteMeta(v1alpha1.Group) +
	`",resource="(\w+)".*subresource="(\w*)",verb="(?:POST|PUT|PATCH|APPLY|DELETE)".* (\S+)$`)

// writes returns the successful writes to catalog objects since the API server started,
// by "resource" or "resource/status".
func (f *fixture) writes(ctx context.Context) (map[string]int, error) {
	text, err := f.apiMetrics(ctx)
	if err != nil {
		return nil, err
	}
	counts := map[string]int{}
	for _, match := range writesPattern.FindAllStringSubmatch(string(text), -1) {
		n, err := strconv.ParseFloat(match[3], 64)
		if err != nil {
			return nil, err
		}
		counts[path.Join(match[1], match[2])] += int(n)
	}
	return counts, nil
}
