package chargerun_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// TestOneConnection checks that pool_max_conns=1 does not deadlock a run, which needs
// two connections at once. The run charges three Subscriptions for 24 hours.
func TestOneConnection(t *testing.T) {
	db := pgtest.Database(t)
	seedAllocations(t, db, 3, at("2026-03-05T00:00:00Z"), 24)
	settings := syntheticSettings(db.DSN)
	settings.Database.DSN += map[bool]string{true: "&", false: "?"}[strings.Contains(db.DSN, "?")] + "pool_max_conns=1"
	settings.Schedule.Scheduled = syntheticHour

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	err := chargerun.Run(ctx, settings, chargerun.Dependencies{
		Client: newMeteredAPI(3, 0).client(), Clock: clocktesting.NewFakePassiveClock(at(syntheticHour)), Log: logr.Discard(),
	})
	if err != nil {
		t.Errorf("Run() with pool_max_conns=1: %v", err)
	}
	checkDatabaseInvariants(t, db, "synthetic")
}
