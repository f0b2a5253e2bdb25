// Package retention drops old allocations and charges after a charge run. It is
// disabled by default.
//
// It drops only whole monthly partitions that billing no longer needs. The statement
// that drops them also decides which ones qualify.
package retention

import (
	"context"
	"strings"
	"time"

	"github.com/go-logr/logr"
	"github.com/jackc/pgx/v5/pgxpool"
	"k8s.io/utils/clock"

	"github.com/provider-finops/provider-finops/internal/billing/config"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// minDays protects the rows behind the current month's totals.
const minDays = 31

// Settings hold the retention periods in days. Zero keeps data indefinitely.
type Settings struct {
	ClusterID      string
	AllocationDays int // ALLOCATION_RETENTION_DAYS. It also applies to the usage of custom meters.
	ChargeDays     int // CHARGE_RETENTION_DAYS.
}

// FromEnvironment reads the settings from the charge collector's environment. The
// error names every invalid variable.
func FromEnvironment(getenv func(string) string) (Settings, error) {
	v := config.New(getenv)
	s := Settings{
		ClusterID:      v.ClusterID(),
		AllocationDays: int(v.Int("ALLOCATION_RETENTION_DAYS", "days", minDays, 0)),
		ChargeDays:     int(v.Int("CHARGE_RETENTION_DAYS", "days", minDays, 0)),
	}
	return s, v.Err()
}

// Enabled reports whether any retention period is set.
func (s Settings) Enabled() bool { return s.AllocationDays > 0 || s.ChargeDays > 0 }

// Run drops expired partitions, allocations first because charges refer to their hours.
// It keeps all allocations unless allCharged is true: a Subscription that could not be
// charged still needs them, and may have no charge row yet that protects their month.
func Run(ctx context.Context, s Settings, allCharged bool, c clock.PassiveClock, log logr.Logger, pool *pgxpool.Pool) error {
	now := c.Now().UTC()
	if !allCharged && s.AllocationDays > 0 {
		log.Info("Skipping allocation retention: some Subscriptions are not fully charged")
		s.AllocationDays = 0
	}
	for _, policy := range []struct {
		table postgres.MonthlyTable
		days  int
	}{
		{postgres.AllocationMonths, s.AllocationDays},
		{postgres.CustomUsageMonths, s.AllocationDays},
		{postgres.ChargeMonths, s.ChargeDays},
	} {
		if policy.days == 0 {
			continue
		}
		dropped, err := postgres.DropMonths(ctx, pool, policy.table, s.ClusterID, policy.days, now)
		if err != nil {
			return err
		}
		if len(dropped) > 0 {
			log.Info("Dropped expired partitions", "table", string(policy.table), "months", strings.Join(dropped, " "),
				"olderThan", now.Add(-time.Duration(policy.days)*24*time.Hour).Format(time.DateOnly))
		}
	}
	if !s.Enabled() {
		return nil
	}
	return postgres.ExpirePooledHours(ctx, pool, s.ClusterID)
}
