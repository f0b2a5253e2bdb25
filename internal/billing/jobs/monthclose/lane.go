package monthclose

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/provider-finops/provider-finops/internal/clients/endpoint"
	"github.com/provider-finops/provider-finops/internal/clients/smtp"
	"github.com/provider-finops/provider-finops/internal/core/billing/delivery"
)

const (
	// Mail servers limit the connections of a client, so transfers start one after the other. One
	// that takes longer than patience continues beside the next, up to maxTransfers.
	patience     = 2 * time.Second
	maxTransfers = 32

	// maxUnreachable is how many transfers may fail to reach a server, without any reaching it,
	// before the run gives it up. Thousands of wrong logins would lock the account.
	maxUnreachable = 3

	// sendingTime is how long a run starts transfers. The rest waits for the next run.
	sendingTime = 30 * time.Minute

	// exportTimeout limits the upload of an export.
	exportTimeout = time.Hour
)

// MinDeadline is how long a Job must be allowed to run.
const MinDeadline = sendingTime + exportTimeout + 30*time.Minute

// A prepareFunc renders a delivery and returns its transfer, which must then be called. It
// reports all faults that need no server, so that they do not count as having reached one.
type prepareFunc func(context.Context, delivery.Delivery) (transfer func(context.Context) error, err error)

// errNotAddressed is the failure of a delivery that a user queued after the run had chosen the
// destinations.
var errNotAddressed = errors.New("queued during a run; the next one sends it")

var errUnconfirmed = fmt.Errorf("not retried, because %d copies were sent without a confirmation and may have arrived: "+
	"check the mail server and spec.monthClose.delivery.timeout, then resend or cancel the delivery", delivery.MaxUnconfirmed)

// failing returns a prepareFunc for a channel that cannot be used.
func failing(err error) prepareFunc {
	return func(context.Context, delivery.Delivery) (func(context.Context) error, error) { return nil, err }
}

// A lane makes deliveries to one server. It renders one at a time, which bounds its memory.
type lane struct {
	*run

	prepare   prepareFunc
	transfers errgroup.Group

	mu          sync.Mutex
	reached     bool
	unreachable []error
}

func (r *run) newLane(prepare prepareFunc, export bool) *lane {
	l := &lane{run: r, prepare: prepare}
	l.transfers.SetLimit(maxTransfers)
	if export {
		l.transfers.SetLimit(1) // Each holds a temporary file and a buffer.
	}
	return l
}

// work attempts the deliveries and records their outcomes. It returns an error only if the
// database fails or ctx is done.
func (l *lane) work(ctx context.Context, open []delivery.Delivery) (err error) {
	defer func() { err = errors.Join(err, l.transfers.Wait()) }()
	began := l.Clock.Now()
	for _, d := range open {
		if l.Clock.Since(began) > sendingTime {
			return nil
		}
		if err := l.attempt(ctx, d); err != nil {
			return err
		}
	}
	return nil
}

func (l *lane) attempt(ctx context.Context, d delivery.Delivery) error {
	if d.Unconfirmed >= delivery.MaxUnconfirmed {
		return l.record(ctx, d, delivery.NotAttempted, errUnconfirmed)
	}
	if l.Clock.Now().Before(d.RetryAt()) {
		return nil
	}
	if err := l.givenUp(); err != nil && d.Destination != "" {
		return l.record(ctx, d, delivery.NotAttempted, err)
	}
	open, err := l.queue.BeginAttempt(ctx, d, l.Clock.Now())
	if err != nil {
		return err
	}
	if !open {
		return nil
	}
	transfer, err := l.render(ctx, d)
	if err != nil {
		return l.record(ctx, d, delivery.NotSent, err)
	}
	done := make(chan struct{})
	l.transfers.Go(func() error {
		defer close(done)
		err := transfer(ctx)
		l.note(err)
		return l.record(ctx, d, stageOf(err), err)
	})
	select {
	case <-done:
	case <-time.After(patience):
	}
	return nil
}

// stageOf returns how far a transfer got. Uploads are idempotent, and need no distinction.
func stageOf(err error) delivery.Stage {
	switch failure, ok := errors.AsType[*smtp.SendError](err); {
	case !ok:
		return delivery.NotSent
	case failure.Unconfirmed:
		return delivery.Unconfirmed
	}
	return delivery.NotAccepted
}

// render turns a panic into an error, so that one statement cannot hold up the others.
func (l *lane) render(ctx context.Context, d delivery.Delivery) (transfer func(context.Context) error, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("cannot render the file: %v", p)
		}
	}()
	return l.prepare(ctx, d)
}

// recordTimeout is shorter than the time that the process has after SIGTERM.
const recordTimeout = 3 * time.Second

func (l *lane) record(ctx context.Context, d delivery.Delivery, stage delivery.Stage, failure error) error {
	err := l.queue.Record(ctx, d, stage, failure, l.Clock.Now())
	if err != nil && failure == nil {
		// Retry even during shutdown: if the success is not recorded, the next run repeats the
		// delivery.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), recordTimeout)
		defer cancel()
		return l.queue.Record(ctx, d, stage, nil, l.Clock.Now())
	}
	return err
}

func (l *lane) note(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if _, ok := errors.AsType[*endpoint.UnreachableError](err); ok {
		l.unreachable = append(l.unreachable, err)
		return
	}
	l.reached = true
}

// givenUp returns the reason not to try the server again in this run, or nil.
func (l *lane) givenUp() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.reached || len(l.unreachable) < maxUnreachable {
		return nil
	}
	return l.unreachable[0]
}
