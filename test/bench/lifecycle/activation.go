package lifecycle

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

const (
	// activationLimit is the budget for one activation, in seconds.
	activationLimit = 5
	activationPoll  = 10 * time.Millisecond

	// sessionLimit is the budget for database sessions, for any number of
	// Subscriptions.
	sessionLimit = 10
)

// measureActivation times the activation of one Subscription while n others are
// idle.
func (f *fixture) measureActivation(ctx context.Context, n int, offering string) (bench.Measurement, error) {
	s := subscription("additional", "", offering)
	start := f.clock.Now()
	if err := f.Create(ctx, s); err != nil {
		return bench.Measurement{}, fmt.Errorf("cannot create a Subscription: %w", err)
	}
	err := wait.PollUntilContextTimeout(ctx, activationPoll, waitTimeout, true, func(ctx context.Context) (bool, error) {
		err := f.Get(ctx, client.ObjectKeyFromObject(s), s)
		return err == nil && s.Status.Ready == metav1.ConditionTrue, err
	})
	took := f.clock.Since(start)
	if err != nil {
		return bench.Measurement{}, fmt.Errorf("cannot wait for the new Subscription to be Ready: %w", err)
	}
	return bench.Measurement{Value: took.Seconds(), Baseline: activationLimit, Unit: "s", Notes: []string{
		fmt.Sprintf("among %d up-to-date Subscriptions", n),
	}}, f.waitForIdle(ctx)
}

// measureSessions counts the database sessions that the controller opened to copy
// (mirror) n Subscriptions to PostgreSQL. The controller must have stopped:
// PostgreSQL may not count a session until it ends.
func (f *fixture) measureSessions(ctx context.Context, n int) (bench.Measurement, error) {
	var sessions float64
	err := runner.WithAdmin(ctx, f.env, func(c *pgx.Conn) error {
		err := f.wait(ctx, "the sessions to end", func(ctx context.Context) (bool, error) {
			var open int
			err := c.QueryRow(ctx, "SELECT count(*) FROM pg_stat_activity WHERE datname = $1", f.db.Name).Scan(&open)
			return open == 0, err
		})
		if err != nil {
			return err
		}
		return c.QueryRow(ctx, "SELECT sessions::float8 FROM pg_stat_database WHERE datname = $1", f.db.Name).Scan(&sessions)
	})
	if err != nil {
		return bench.Measurement{}, fmt.Errorf("cannot count the sessions: %w", err)
	}

	mirrored, err := f.queryCount(ctx, "SELECT count(DISTINCT uid) FROM subscriptions") // Only now, so that this session is not counted.
	if err != nil {
		return bench.Measurement{}, fmt.Errorf("cannot count the mirrored Subscriptions: %w", err)
	}
	if mirrored != n {
		return bench.Measurement{}, fmt.Errorf("%d Subscriptions are mirrored, want %d", mirrored, n)
	}
	return bench.Measurement{Value: sessions, Baseline: sessionLimit, Unit: "sessions", Notes: []string{
		fmt.Sprintf("%d Subscriptions mirrored; counted from schema migration to shutdown", n),
	}}, nil
}
