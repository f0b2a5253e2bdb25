package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/memapi"
)

const (
	memorySize  = 100_000 // Subscriptions at scale 1.
	memoryLimit = 512     // MiB.
)

// measureMemory starts the controller twice on an in-memory API server, because activating
// this many Subscriptions on a real one takes 20 minutes. They are copies of Subscriptions
// that were activated and charged on the real one. The first start stores them in the
// database, and the second must write nothing.
func (f *fixture) measureMemory(ctx context.Context) (bench.Measurement, error) {
	n := f.env.Scaled(memorySize)
	original := &installation{size: min(n, sizingOfferings)}
	if err := f.measureInstallation(ctx, original); err != nil {
		return bench.Measurement{}, err
	}
	api := memapi.Start(memapi.ProviderResources...)
	defer api.Close()
	var err error
	if f.kubeconfig, err = f.provider.Kubeconfig(api.URL()); err != nil {
		return bench.Measurement{}, err
	}
	if err := errors.Join(f.stopController(), f.copyObjects(ctx, api, n)); err != nil {
		return bench.Measurement{}, err
	}

	m := bench.Measurement{Baseline: memoryLimit, Unit: "MiB"}
	var writes int
	for _, start := range []string{"first start", "restart"} {
		writes = api.Writes("subscriptions")
		took, err := f.reload(ctx, n, original.clockOffset)
		if err != nil {
			return m, err
		}
		if err := errors.Join(f.waitForReady(ctx, n), f.waitForMirror(ctx, n)); err != nil {
			return m, err
		}
		peak, err := f.controller.PeakMemory()
		if err := errors.Join(err, f.stopController()); err != nil {
			return m, err
		}
		writes = api.Writes("subscriptions") - writes
		note := fmt.Sprintf("%s with %d Subscriptions: %v, %.0f s, %d writes", start, n, peak, took.Seconds(), writes)
		f.env.Logf("%s", note)
		m.Value = max(m.Value, peak.MiB())
		m.Notes = append(m.Notes, note)
	}
	if writes > 0 {
		return m, fmt.Errorf("the restart wrote Subscriptions %d times, want 0", writes)
	}
	return m, nil
}

// copyObjects copies the installation to api, and repeats its Subscriptions until there are n.
func (f *fixture) copyObjects(ctx context.Context, api *memapi.Server, n int) error {
	var originals []unstructured.Unstructured
	for _, r := range memapi.ProviderResources {
		if r.Group != v1alpha1.GroupVersion.Group && r.Plural != "namespaces" {
			continue
		}
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(schema.GroupVersionKind{Group: r.Group, Version: r.Version, Kind: r.Kind + "List"})
		if err := f.List(ctx, list); err != nil {
			return fmt.Errorf("cannot list %s: %w", r.Plural, err)
		}
		for _, item := range list.Items {
			api.Restore(r.Plural, item.Object)
		}
		if r.Plural == "subscriptions" {
			originals = list.Items
		}
	}
	for _, s := range originals {
		if costs, _, _ := unstructured.NestedSlice(s.Object, "status", "costs"); len(costs) == 0 || len(s.GetManagedFields()) == 0 {
			return fmt.Errorf("cannot copy Subscription %s: it lacks costs or managed fields", s.GetName())
		}
	}
	for i := len(originals); i < n; i++ {
		api.Restore("subscriptions", copyOf(originals[i%len(originals)].Object, i))
	}
	return nil
}

// copyOf returns the ith Subscription. It shares the unchanged fields with the original.
func copyOf(original map[string]any, i int) map[string]any {
	o := maps.Clone(original)
	uid := fmt.Sprintf("00000000-0000-4000-8000-%012d", i)
	for section, fields := range map[string]map[string]any{
		"metadata": {"name": fmt.Sprintf("s-%d", i), "uid": uid, "labels": map[string]any{"crossplane.io/composite": fmt.Sprintf("tenant-%d", i)}},
		"spec":     {"usageSources": []any{map[string]any{"namespace": fmt.Sprintf("ns-%d", i)}}},
		"status":   {"compatibilityRoot": uid},
	} {
		unchanged, _ := original[section].(map[string]any)
		merged := maps.Clone(unchanged)
		maps.Copy(merged, fields)
		o[section] = merged
	}
	return o
}
