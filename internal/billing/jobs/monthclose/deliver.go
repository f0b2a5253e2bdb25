package monthclose

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/provider-finops/provider-finops/internal/billing/deliveries"
	"github.com/provider-finops/provider-finops/internal/core/billing/delivery"
)

// defaultTimeout equals the default in the CRD.
const defaultTimeout = 2 * time.Minute

// deliver queues the months that were closed, and attempts each open delivery that is due.
func (r *run) deliver(ctx context.Context) error {
	channels := []string{}
	if r.spec.Delivery.Mail != nil {
		channels = append(channels, string(delivery.Mail))
	}
	if r.spec.Delivery.S3 != nil {
		channels = append(channels, string(delivery.S3))
	}
	queued, err := r.queue.Queue(ctx, channels)
	if err != nil {
		return err
	}
	announced := r.announce(ctx, queued)

	mail, mailErr := r.mailChannel(ctx)
	bucket, bucketErr := r.bucketChannel(ctx)
	open, err := r.queue.List(ctx, deliveries.Filter{Open: true})
	if err := errors.Join(mailErr, bucketErr, err); err != nil {
		return errors.Join(announced, err)
	}
	if len(open) == 0 {
		return errors.Join(announced, r.reportDeliveries(ctx, nil))
	}
	before := r.reportDeliveries(ctx, open) // Publish the status now, in case this run is killed.

	// Deliveries that have failed or crashed a run go last, so that they cannot hold up the
	// others.
	slices.SortStableFunc(open, func(a, b delivery.Delivery) int { return cmp.Compare(a.Attempts, b.Attempts) })
	var lanes errgroup.Group
	for _, l := range []struct {
		channel delivery.Channel
		export  bool
		prepare prepareFunc
	}{{delivery.Mail, false, mail}, {delivery.S3, false, bucket}, {delivery.S3, true, bucket}} {
		own := slices.DeleteFunc(slices.Clone(open), func(d delivery.Delivery) bool { return d.Channel != l.channel || (d.Number == "") != l.export })
		lanes.Go(func() error { return r.newLane(l.prepare, l.export).work(ctx, own) })
	}
	sendErr := lanes.Wait()

	open, err = r.queue.List(ctx, deliveries.Filter{Open: true})
	if err != nil {
		return errors.Join(announced, before, sendErr, err)
	}
	r.warnOfFailures(ctx, open)
	return errors.Join(announced, before, sendErr, r.reportDeliveries(ctx, open))
}

func (r *run) timeout() time.Duration {
	if t := r.spec.Delivery.Timeout; t != nil {
		return t.Duration
	}
	return defaultTimeout
}
