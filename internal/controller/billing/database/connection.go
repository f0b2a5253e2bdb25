// Package database manages the controllers' PostgreSQL connection. It migrates the
// schema once the database is reachable, creates monthly partitions and exports
// collection metrics. Subscriptions still activate and deactivate during an outage;
// those changes are recorded afterwards.
package database

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/jackc/pgx/v5/pgxpool"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/clock"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

const (
	// maxRetryInterval caps the backoff between connection attempts.
	maxRetryInterval = 30 * time.Second

	// upgradeTimeout bounds one attempt to upgrade the schema.
	upgradeTimeout = 2 * time.Minute

	// startupTimeout is how long Pool waits for the first attempt, so that a normal
	// startup is not reported as an outage.
	startupTimeout = 5 * time.Second

	// Every partitionInterval, partitions are created for the current month and the
	// next monthsAhead months.
	partitionInterval = 24 * time.Hour
	monthsAhead       = 2
)

// errStarting is returned until the first attempt completes.
var errStarting = errors.New("cannot use the database yet: the connection is being set up")

// A Connection provides a pool once the schema matches this binary.
type Connection struct {
	pool   *pgxpool.Pool
	config postgres.Config
	clock  clock.PassiveClock
	log    logging.Logger

	starting context.Context //nolint:containedctx // Done after the first attempt or startupTimeout.
	started  context.CancelFunc

	mu    sync.RWMutex
	err   error         // Nil once the pool is usable.
	ready chan struct{} // Closed once the pool is usable.
}

// New returns a Connection without connecting; Start does that. It fails only if
// the configuration is invalid.
func New(ctx context.Context, cfg postgres.Config, c clock.PassiveClock, log logging.Logger) (*Connection, error) {
	pool, err := postgres.NewPool(ctx, cfg)
	if err != nil {
		return nil, err
	}
	starting, started := context.WithTimeout(ctx, startupTimeout)
	return &Connection{
		pool: pool, config: cfg, clock: c, log: log, starting: starting, started: started,
		err: errStarting, ready: make(chan struct{}),
	}, nil
}

// Pool returns the pool, or the reason it is unusable. During startup it blocks
// for up to startupTimeout.
func (c *Connection) Pool() (*pgxpool.Pool, error) {
	<-c.starting.Done()
	c.mu.RLock()
	defer c.mu.RUnlock()
	if c.err != nil {
		return nil, c.err
	}
	return c.pool, nil
}

// Ready is closed when the pool can be used.
func (c *Connection) Ready() <-chan struct{} { return c.ready }

// Start migrates the schema, retrying until it succeeds, and then fills pending
// sums and creates partitions daily until ctx is done. Its only error is
// postgres.ErrWrongLocation: the controllers cannot change their cluster ID
// without a restart.
func (c *Connection) Start(ctx context.Context) error {
	defer postgres.Close(ctx, c.pool)
	if err := c.upgrade(ctx); err != nil {
		if errors.Is(err, postgres.ErrWrongLocation) {
			return err
		}
		return nil // The context is done: a normal shutdown.
	}
	var filling sync.WaitGroup
	defer filling.Wait()
	filling.Go(func() { c.fillSums(ctx) })
	wait.UntilWithContext(ctx, c.ensurePartitions, partitionInterval)
	return nil
}

// NeedLeaderElection returns false: migrations take their own lock, and standby
// replicas need the schema too.
func (c *Connection) NeedLeaderElection() bool { return false }

func (c *Connection) upgrade(ctx context.Context) error {
	backoff := wait.Backoff{Duration: time.Second, Factor: 2, Cap: maxRetryInterval, Steps: 10}
	return backoff.DelayFunc().Until(ctx, true, false, func(ctx context.Context) (bool, error) {
		attempt, cancel := context.WithTimeout(ctx, upgradeTimeout)
		defer cancel()
		err := postgres.Prepare(attempt, c.pool, c.config)
		if err == nil {
			c.logClusterIDChange(attempt)
		}
		c.setResult(err)
		c.started()
		if errors.Is(err, postgres.ErrWrongLocation) {
			return false, err
		}
		return err == nil, nil
	})
}

// logClusterIDChange logs if this cluster used another ID before. The change may
// be intended, but it bills every Subscription again.
func (c *Connection) logClusterIDChange(ctx context.Context) {
	former, err := postgres.FormerClusterIDs(ctx, c.pool, c.config.Owner)
	switch {
	case err != nil:
		c.log.Info("cannot check whether CLUSTER_ID was changed", "error", err.Error())
	case len(former) > 0:
		c.log.Info("CLUSTER_ID was changed: every Subscription is charged again under the new ID, starting at its activation",
			"clusterID", c.config.Owner.ClusterID, "formerIDs", former)
	}
}

func (c *Connection) setResult(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil {
		err = fmt.Errorf("cannot use the database: %w", err)
		if err.Error() != c.err.Error() { // Log a repeated error once.
			c.log.Info("database is unavailable, retrying", "error", err.Error())
		}
		c.err = err
		return
	}
	c.err = nil
	c.log.Info("the database is ready")
	close(c.ready)
}

// ensurePartitions only logs failures. Partitions are created months in advance,
// and a job that needs a missing one creates it.
func (c *Connection) ensurePartitions(ctx context.Context) {
	now := c.clock.Now()
	created, err := postgres.EnsureMonths(ctx, c.pool, now, now.AddDate(0, monthsAhead, 0))
	if err != nil {
		c.log.Info("cannot create monthly partitions", "error", err.Error())
		return
	}
	if created > 0 {
		c.log.Info("created monthly partitions", "count", created)
	}
}

// fillSums retries until no sums are pending. Meanwhile, bills are right but slower.
func (c *Connection) fillSums(ctx context.Context) {
	_ = wait.PollUntilContextCancel(ctx, maxRetryInterval, true, func(ctx context.Context) (bool, error) {
		months, err := postgres.FillSums(ctx, c.pool)
		if months > 0 {
			c.log.Info("added up the charges of earlier releases", "months", months)
		}
		if err != nil && ctx.Err() == nil {
			c.log.Info("cannot fill the sums of charges, retrying", "error", err.Error())
		}
		return err == nil, nil
	})
}
