package allocation

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	files "github.com/provider-finops/provider-finops/internal/billing/spool"
	"github.com/provider-finops/provider-finops/internal/clients/opencost"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// prefetchHours is how many fetched hours may queue on disk. It equals the recent hours
// that a run refetches by default, so these are ready once older hours are stored.
const prefetchHours = 6

// A fetchedHour holds the rows of a complete hour in temporary files, or the fetch
// error.
type fetchedHour struct {
	batch       postgres.Batch
	parts       []*spool // In key order.
	idleShards  []idleShard
	corrections collection.Corrections
	err         error
}

// rows concatenates all parts.
func (f *fetchedHour) rows() postgres.AllocationRows {
	concatenate := func(file func(*spool) *files.File) func() io.Reader {
		return func() io.Reader {
			readers := make([]io.Reader, 0, len(f.parts))
			for _, part := range f.parts {
				readers = append(readers, file(part).Reader())
			}
			return io.MultiReader(readers...)
		}
	}
	rows := postgres.AllocationRows{
		From:   concatenate(func(s *spool) *files.File { return s.rows }),
		Deltas: concatenate(func(s *spool) *files.File { return s.deltas }),
	}
	for _, part := range f.parts {
		rows.Count += part.count
	}
	return rows
}

func (f *fetchedHour) close() {
	for _, part := range f.parts {
		part.close()
	}
	f.parts = nil
}

// A fetcher fetches hours in the background while earlier ones are stored. No
// transaction waits for it: OpenCost may take minutes, and an open transaction holds
// back VACUUM in the whole database.
type fetcher struct {
	hours chan *fetchedHour
	stop  context.CancelFunc
}

// fetch starts fetching hours sequentially. The caller must close the fetcher.
func (r *run) fetch(ctx context.Context, hours []time.Time) *fetcher {
	ctx, stop := context.WithCancel(ctx)
	f := &fetcher{hours: make(chan *fetchedHour, prefetchHours), stop: stop}
	go func() {
		defer close(f.hours)
		for _, h := range hours {
			result := r.fetchHour(ctx, h)
			select {
			case f.hours <- result:
			case <-ctx.Done():
				result.close()
				return
			}
		}
	}()
	return f
}

// next waits for the next hour.
func (f *fetcher) next(ctx context.Context) (*fetchedHour, error) {
	select {
	case result, more := <-f.hours:
		if more {
			return result, nil
		}
		return nil, context.Cause(ctx)
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// close stops fetching and discards the unread hours.
func (f *fetcher) close() {
	f.stop()
	for result := range f.hours {
		result.close()
	}
}

// fetchHour fetches one hour within the OpenCostFetch timeout.
func (r *run) fetchHour(ctx context.Context, h time.Time) *fetchedHour {
	before := r.ledger.At(h)
	f := &fetchedHour{batch: postgres.Batch{
		Scope:       r.scope,
		Hour:        h,
		Fresh:       !before.HasOpen && !before.HasFinal,
		PartlyFinal: before.HasFinal,
		Finalized:   r.Settings.Limits.Finalizes(h, r.pinned, r.now),
		PriceBook:   r.book.At(h),
		CollectedAt: r.now,
		Rules:       collection.RulesFor(r.Settings.DataSource, r.scope.Aggregation),
	}}

	ctx, cancel := context.WithTimeout(ctx, r.Settings.Timeouts.OpenCostFetch)
	defer cancel()
	if sharding := r.costJob.Spec.Sharding; sharding != nil {
		f.err = r.fetchSharded(ctx, f, int(sharding.NamespacesPerShard), int(sharding.Concurrency))
	} else {
		f.err = r.fetchWhole(ctx, f)
	}
	if f.err != nil {
		f.close() // Never store a partial hour.
	}
	f.batch.NoUsage = !slices.ContainsFunc(f.parts, func(s *spool) bool { return s.hasUsage })
	if !f.batch.NoUsage && collection.Closed(h, r.pinned, r.now) {
		f.batch.AbsentRequests = f.requests().Not()
		f.batch.RequestHistory = max(r.Settings.Limits.BackfillHours, r.Settings.Limits.LookbackHours)
	}
	return f
}

// requests returns the resources that some row requests.
func (f *fetchedHour) requests() (all collection.Requests) {
	for _, part := range f.parts {
		all = all.Or(part.requests)
	}
	return all
}

func (r *run) fetchWhole(ctx context.Context, f *fetchedHour) error {
	part, corrections, err := r.spool(ctx, f.batch, r.query(f.batch.Hour))
	if err != nil {
		return err
	}
	f.parts = append(f.parts, part)
	f.corrections = corrections
	return nil
}

// spool writes the rows of one response to a temporary file. On error it discards
// them.
func (r *run) spool(ctx context.Context, b postgres.Batch, q opencost.Query) (_ *spool, corrected collection.Corrections, err error) {
	s, err := newSpool()
	if err != nil {
		return nil, corrected, err
	}
	defer func() {
		if err != nil {
			s.close()
		}
	}()

	encoder := postgres.NewAllocationEncoder(b, s.rows, s.deltas)
	for a, err := range r.Source.Allocations(ctx, q) {
		if err != nil {
			return nil, corrected, err
		}
		item := sample(a)
		s.hasUsage = s.hasUsage || item.HasUsage()
		s.requests = s.requests.Or(item.Requests())
		item.Source = r.Settings.DataSource
		m, corrections := collection.Measure(item, b.Hour)
		corrected.Add(corrections)
		s.count++
		s.costs.Add(a.Namespace, &a.Cost)
		if err := encoder.Encode(&m); err != nil {
			return nil, corrected, fmt.Errorf("cannot write row %d to the temporary file: %w", s.count, err)
		}
	}
	if err := encoder.Flush(); err != nil {
		return nil, corrected, fmt.Errorf("cannot write row %d to the temporary file: %w", s.count, err)
	}
	return s, corrected, s.flush()
}

// query returns the unfiltered query for an hour.
func (r *run) query(h time.Time) opencost.Query {
	return opencost.Query{
		Start:      h,
		End:        h.Add(hour.Length),
		Aggregate:  r.scope.Aggregation,
		Step:       step,
		Resolution: r.Settings.Resolution,
	}
}

func sample(a opencost.Allocation) collection.Sample {
	return collection.Sample{
		Workload: collection.Workload{
			Name: a.Name, Namespace: a.Namespace, Pod: a.Pod, Container: a.Container,
			Controller: a.Controller, ControllerKind: a.ControllerKind,
		},
		Start: a.Start, End: a.End, Minutes: a.Minutes,
		CPUCores: a.CPUCores, RAMBytes: a.RAMBytes, GPUs: a.GPUs, GPUUsage: a.GPUUsage,
		PVByteHours: a.PVByteHours, SentBytes: a.SentBytes, RecvBytes: a.RecvBytes,
		CPURequest: a.CPURequest, RAMRequest: a.RAMRequest,
	}
}
