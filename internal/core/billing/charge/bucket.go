package charge

import (
	"fmt"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A Granularity is the length of a [Bucket], one entry of a Subscription's
// status.costs.
type Granularity string

// Supported granularities.
const (
	Hour  Granularity = "hour"
	Day   Granularity = "day"
	Month Granularity = "month"
)

// Granularities returns all granularities in display order.
func Granularities() []Granularity { return []Granularity{Hour, Day, Month} }

// Span returns the UTC interval [start, end) of the bucket that contains pinned,
// the hour for which a charge run was scheduled.
func (g Granularity) Span(pinned time.Time) (start, end time.Time) {
	year, month, day := pinned.UTC().Date()
	switch g {
	case Day:
		start = time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
		return start, start.AddDate(0, 0, 1)
	case Month:
		start = time.Date(year, month, 1, 0, 0, 0, 0, time.UTC)
		return start, start.AddDate(0, 1, 0)
	case Hour:
	}
	return hour.Of(pinned), hour.Of(pinned).Add(hour.Length)
}

// EndedBy reports whether billing ended at or before start, so that no later span
// has a charge. A fee is billed until the end of its last period.
func (c Calculator) EndedBy(start time.Time) bool {
	end, ended := c.end()
	return ended && !start.Before(end)
}

// A Total holds the sums of a Subscription's stored charges for one source.
type Total struct {
	Source           meter.Name
	Hour, Day, Month money.Micros
}

func (t Total) in(g Granularity) money.Micros {
	switch g {
	case Day:
		return t.Day
	case Month:
		return t.Month
	case Hour:
	}
	return t.Hour
}

// A Bucket is the total of a Subscription's charges over an hour, day or month.
type Bucket struct {
	Granularity        Granularity
	Start, End         time.Time
	Current, Projected money.Micros
	Breakdown          []Share // Omits sources whose amounts are both zero.
}

// A Share is one source's part of a bucket. Only the fee is projected.
type Share struct {
	Source             meter.Name
	Current, Projected money.Micros
}

// FromRecorded returns the hour, day and month buckets of a run, taking the
// current amounts from stored charges.
func (c Calculator) FromRecorded(run Run, recorded []Total) ([]Bucket, error) {
	totals := append(make([]Total, 0, len(recorded)+1), recorded...)
	if !slices.ContainsFunc(totals, func(t Total) bool { return t.Source == meter.Subscription }) {
		totals = append(totals, Total{Source: meter.Subscription}) // The fee is projected even without a row.
	}
	slices.SortFunc(totals, func(x, y Total) int { return meter.Compare(x.Source, y.Source) })
	return c.buckets(run, totals, func(t Total, g Granularity) (money.Micros, error) { return t.in(g), nil })
}

// FromTerms returns the buckets of a run without reading stored charges. The
// current amounts contain the fee up to the pinned hour and no usage.
func (c Calculator) FromTerms(run Run) ([]Bucket, error) {
	return c.buckets(run, []Total{{Source: meter.Subscription}}, func(_ Total, g Granularity) (money.Micros, error) {
		if c.fee == nil {
			return 0, nil
		}
		start, end := g.Span(run.Hour)
		if run.Hour.Before(end) {
			end = run.Hour
		}
		return c.fee.Amount(start, end)
	})
}

// A currentFunc returns the amount charged so far for one source of a bucket.
type currentFunc func(Total, Granularity) (money.Micros, error)

func (c Calculator) buckets(run Run, totals []Total, current currentFunc) ([]Bucket, error) {
	var buckets []Bucket
	for _, g := range Granularities() {
		bucket, err := c.bucket(g, run, totals, current)
		if err != nil {
			return nil, fmt.Errorf("cannot sum up the %s from %s: %w", g, bucket.Start.Format(time.RFC3339), err)
		}
		buckets = append(buckets, bucket)
	}
	return buckets, nil
}

func (c Calculator) bucket(g Granularity, run Run, totals []Total, current currentFunc) (Bucket, error) {
	bucket := Bucket{Granularity: g}
	bucket.Start, bucket.End = g.Span(run.Hour)

	var amounts []money.Micros
	for _, total := range totals {
		share := Share{Source: total.Source}
		var err error
		if share.Current, err = current(total, g); err != nil {
			return bucket, err
		}
		if total.Source == meter.Subscription && c.fee != nil {
			if share.Projected, err = c.fee.Amount(bucket.Start, bucket.End); err != nil {
				return bucket, err
			}
			bucket.Projected = share.Projected
		}
		if share.Current != 0 || share.Projected != 0 {
			bucket.Breakdown = append(bucket.Breakdown, share)
		}
		amounts = append(amounts, share.Current)
	}

	var err error
	bucket.Current, err = money.Sum(amounts...)
	return bucket, err
}
