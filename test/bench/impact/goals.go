// Package impact benchmarks the preview of a deletion on a real API server.
package impact

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/inspect"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

const (
	familySize  = 10_000
	repetitions = 5
)

// Goals returns the benchmark of "kubectl finops impact" on a family, a tree of
// Subscriptions. It may take twice as long as listing them.
func Goals() []bench.Goal {
	return []bench.Goal{{
		ID: "B5", Title: "impact of a deletion in a large family", Ratio: "duration / duration of one list request for the family, decoded",
		Target: 2, AtMost: true, Run: run,
	}}
}

func run(ctx context.Context, env *bench.Env) (_ bench.Measurement, err error) {
	plugin, err := runner.NewPlugin(ctx, env, "impact")
	if err != nil {
		return bench.Measurement{}, err
	}
	defer plugin.Close()
	db, err := runner.EmptyDatabase(ctx, env, "impact")
	if err != nil {
		return bench.Measurement{}, err
	}
	defer db.Drop()
	api, err := plugin.StartAPIServer()
	if err != nil {
		return bench.Measurement{}, err
	}
	defer func() { err = errors.Join(err, api.Stop()) }()

	size := max(env.Scaled(familySize), 2)
	env.Logf("creating a family of %d", size)
	if err := createFamily(ctx, api.Client, db.DSN, size); err != nil {
		return bench.Measurement{}, fmt.Errorf("cannot create the family: %w", err)
	}
	var lists, previews []float64
	for range repetitions {
		start := time.Now()
		if err := api.Client.List(ctx, &v1alpha1.SubscriptionList{}); err != nil {
			return bench.Measurement{}, err
		}
		lists = append(lists, time.Since(start).Seconds())

		var out bytes.Buffer
		stats, err := plugin.Stream(ctx, &out, []string{"impact", namespace + "/" + name(1), "--database", "-ojson", "--kubeconfig", api.Kubeconfig},
			"POSTGRES_CONNECTION_STRING="+db.DSN, "CLUSTER_ID="+clusterID)
		if err != nil {
			return bench.Measurement{}, err
		}
		var impact inspect.Impact
		if err := json.Unmarshal(out.Bytes(), &impact); err != nil || len(impact.Ends) != size-1 {
			return bench.Measurement{}, errors.Join(err, fmt.Errorf("the preview ends %d Subscriptions, want %d", len(impact.Ends), size-1))
		}
		previews = append(previews, stats.Wall.Seconds())
	}
	return bench.Measurement{
		Value: slices.Min(previews), Baseline: slices.Min(lists), Unit: "s",
		Notes: []string{fmt.Sprintf("%d Subscriptions, of which all but the root end; the best of %d runs each", size, repetitions)},
	}, nil
}
