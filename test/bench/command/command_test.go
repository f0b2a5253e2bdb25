package command

import (
	"math"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
	"github.com/provider-finops/provider-finops/test/bench"
)

// TestConformanceEveryGoalIsMeasured runs every benchmark at a tiny scale to check that it
// still works with the provider. Targets are meaningless at this scale and are
// ignored.
func TestConformanceEveryGoalIsMeasured(t *testing.T) {
	log.SetLogger(logr.Discard())
	dsn := pgtest.Admin(t).ConnString()
	t.Setenv("KUBEBUILDER_ASSETS", apitest.Assets(t))
	root, err := apitest.Root()
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(root)

	all := goals()
	results := bench.Run(t.Context(), &bench.Env{PostgresDSN: dsn, Scale: 0.001, Progress: t.Output()}, all, time.Now)
	if len(results) != len(all) {
		t.Fatalf("%d goals returned %d results", len(all), len(results))
	}
	for _, r := range results {
		if r.Err != "" {
			t.Errorf("%s cannot be measured: %s", r.ID, r.Err)
			continue
		}
		if math.IsNaN(r.Ratio) || math.IsInf(r.Ratio, 0) || r.Measurement.Baseline <= 0 || r.Measurement.Unit == "" {
			t.Errorf("%s has an invalid measurement: %+v", r.ID, r.Measurement)
		}
	}
}
