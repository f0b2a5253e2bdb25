package execution

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/go-logr/logr"
	"github.com/jackc/pgx/v5/pgxpool"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// A Collector is the frame of a run that collects usage: it pins the hour, holds the
// cluster's lock and records the run.
type Collector struct {
	Subject  string // What it collects, for the log.
	Lock     postgres.LockKey
	CostJob  types.NamespacedName
	Schedule hour.Schedule
	Warnings []string // Logged at the start.

	// The timeouts for connecting and for the lock, for reading the CostJob, and for the record.
	DatabaseInit, Kubernetes, StatusUpdate time.Duration

	Clock   clock.PassiveClock
	Log     logr.Logger
	Kube    client.Client
	Connect func(ctx context.Context) (*pgxpool.Pool, error)
}

// Inputs are what a [Collector] passes to its work.
type Inputs struct {
	Pool    *pgxpool.Pool
	CostJob *v1alpha1.CostJob
	Pinned  time.Time // The scheduled hour, which the run treats as the current one.
	Started time.Time // Used for all decisions.
}

// Run calls work under the lock and adds an execution record to the CostJob. If another
// run holds the lock for too long, it returns nil without a record.
func (c *Collector) Run(ctx context.Context, work func(context.Context, Inputs) error) error {
	started := c.Clock.Now()

	err := c.run(ctx, started, work)
	if errors.Is(err, postgres.ErrLockTaken) {
		c.Log.Info("Skipping this run because another one holds the collection lock", "cluster", c.Lock.Scope)
		return nil
	}
	err = WrapInterrupted(ctx, err)

	record := Record{Start: started, Duration: c.Clock.Since(started), Err: err}
	return errors.Join(err, Write(ctx, c.Kube, c.CostJob, record, c.StatusUpdate))
}

func (c *Collector) run(ctx context.Context, started time.Time, work func(context.Context, Inputs) error) error {
	for _, note := range c.Warnings {
		c.Log.Info(note)
	}

	pinned, source, err := hour.Pin(c.Schedule, started)
	if err != nil {
		return err
	}
	if text := c.Schedule.InvalidSchedule(); text != "" {
		c.Log.Info("Ignoring invalid SCHEDULED_TIMESTAMP", "value", text, "pinnedBy", source)
	}
	c.Log.Info("Collecting "+c.Subject, "hour", pinned.Format(time.RFC3339), "pinnedBy", source, "cluster", c.Lock.Scope)

	pool, err := c.connect(ctx)
	if err != nil {
		return err
	}
	defer postgres.Close(ctx, pool)

	return postgres.WithLock(ctx, pool, c.Lock, c.DatabaseInit, func(ctx context.Context) error {
		costJob, err := c.costJob(ctx)
		if err != nil {
			return err
		}
		return work(ctx, Inputs{Pool: pool, CostJob: costJob, Pinned: pinned, Started: started})
	})
}

func (c *Collector) connect(ctx context.Context) (*pgxpool.Pool, error) {
	ctx, cancel := context.WithTimeout(ctx, c.DatabaseInit)
	defer cancel()
	return c.Connect(ctx)
}

func (c *Collector) costJob(ctx context.Context) (*v1alpha1.CostJob, error) {
	ctx, cancel := context.WithTimeout(ctx, c.Kubernetes)
	defer cancel()

	costJob := &v1alpha1.CostJob{}
	if err := c.Kube.Get(ctx, c.CostJob, costJob); err != nil {
		return nil, fmt.Errorf("cannot read CostJob %q: %w", c.CostJob, err)
	}
	return costJob, nil
}
