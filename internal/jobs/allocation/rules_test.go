package allocation

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/finops/collection"
)

const hourRulesSQL = "SELECT cpu_average || ' ' || name_matching FROM allocation_hours ORDER BY hour"

func TestHourRecordsItsRules(t *testing.T) {
	cases := map[string]struct {
		source      collection.DataSource
		aggregation string
		want        string
	}{
		"Prometheus":       {collection.SourcePrometheus, collection.DefaultAggregation, "window 1"},
		"MergedContainers": {collection.SourcePrometheus, "cluster,namespace,pod", "window 1"},
		"MergedPods":       {collection.SourcePrometheus, "namespace,container,label:pod", "lifetime 1"},
		"Collector":        {collection.SourceCollector, collection.DefaultAggregation, "lifetime 1"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.settings.DataSource, w.settings.Aggregation, w.settings.Limits.LookbackHours = tc.source, tc.aggregation, 1
			w.collect(10)
			if diff := cmp.Diff([]string{tc.want, tc.want}, w.list(hourRulesSQL)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestRulesChangeOnlyWithRefetchedRows(t *testing.T) {
	w := newWorld(t)
	w.settings.Limits.LookbackHours = 1
	w.collect(10)
	w.list("UPDATE allocation_hours SET cpu_average = DEFAULT, name_matching = DEFAULT RETURNING state")

	w.opencost.answer(10, items(at(10)))
	w.collect(10)
	if diff := cmp.Diff([]string{"lifetime 0", "lifetime 0"}, w.list(hourRulesSQL)); diff != "" {
		t.Errorf("after an empty response: -want, +got:\n%s", diff)
	}

	w.opencost.answer(10, nil)
	w.collect(10)
	if diff := cmp.Diff([]string{"lifetime 0", "window 1"}, w.list(hourRulesSQL)); diff != "" {
		t.Errorf("only the provisional hour takes the new rules: -want, +got:\n%s", diff)
	}
	w.holds(10)
}
