package metering

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// meters returns the meters that Prometheus measures, by name. They come from the stored
// versions, so that a deleted meter's last hours are settled too.
func (r *run) meters(ctx context.Context) ([]*meterRun, error) {
	rank, err := r.storeVersions(ctx)
	if err != nil {
		return nil, err
	}
	versions, err := postgres.CustomMeters.Latest(ctx, r.Pool, r.clusterID)
	if err != nil {
		return nil, err
	}
	newest := map[string]postgres.ObjectVersion{}
	created := map[string]time.Time{}
	for _, v := range versions {
		if first, known := created[v.Name]; !known || v.CreatedAt.Before(first) {
			created[v.Name] = v.CreatedAt
		}
		if rank[newest[v.Name].UID] == 0 { // An object that exists supersedes others of its name.
			newest[v.Name] = v
		}
	}

	var meters []*meterRun
	for _, name := range slices.Sorted(maps.Keys(newest)) {
		var spec v1alpha1.CustomMeterSpec
		v := newest[name]
		if err := json.Unmarshal(v.Spec, &spec); err != nil {
			return nil, fmt.Errorf("cannot read the stored CustomMeter %q: %w", name, err)
		}
		if spec.Prometheus != nil {
			meters = append(meters, r.newMeterRun(v, &spec, hour.Of(created[name]), rank[v.UID]))
		}
	}
	return meters, nil
}

// newMeterRun prepares the collection of one meter. rank is its position by age among the existing
// CustomMeters, from 1, or zero if it is deleted.
func (r *run) newMeterRun(v postgres.ObjectVersion, spec *v1alpha1.CustomMeterSpec, first time.Time, rank int) *meterRun {
	m := &meterRun{
		run: r, unit: spec.Unit, first: first, last: r.Pinned,
		ledger: postgres.MeterLedger{ClusterID: r.clusterID, Meter: meter.Name(v.Name), VersionID: v.ID},
		meter:  measure.Meter{Source: r.Source, Timeout: r.Settings.Timeouts.HTTPClient},
	}
	m.meter.Definition, m.refusal = objects.MeterDefinition(spec.Prometheus)
	switch {
	case rank > 0:
		m.object = new(execution.Reference("CustomMeter", types.NamespacedName{Name: v.Name}, types.UID(v.UID)))
	case !v.DeletedAt.IsZero() && v.DeletedAt.Before(r.Pinned):
		m.last = hour.Of(v.DeletedAt)
	}
	if rank > meter.MaxCustom {
		m.refusal = fmt.Errorf("the cluster has more than %d CustomMeters, and only the oldest are collected; delete some, or merge them with a classLabel", meter.MaxCustom)
	}
	return m
}

// storeVersions stores the versions that the controller has not. It returns the position of
// each CustomMeter by uid, 1 for the oldest.
func (r *run) storeVersions(ctx context.Context) (map[string]int, error) {
	bounded, cancel := context.WithTimeout(ctx, r.Settings.Timeouts.Kubernetes)
	defer cancel()
	list := &v1alpha1.CustomMeterList{}
	if err := r.Kube.List(bounded, list); err != nil {
		return nil, fmt.Errorf("cannot list the CustomMeters: %w", err)
	}
	slices.SortFunc(list.Items, func(a, b v1alpha1.CustomMeter) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})

	rank := map[string]int{}
	for i := range list.Items {
		object, err := objects.Stored(&list.Items[i], list.Items[i].Spec, r.ClockOffset)
		if err != nil {
			return nil, err
		}
		if _, err := postgres.CustomMeters.Store(ctx, r.Pool, r.clusterID, r.Started, object, true); err != nil {
			return nil, err
		}
		rank[object.UID] = i + 1
	}
	return rank, nil
}
