package report

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

const dayLength = 24 * time.Hour

// A storedSum is a row of the view charge_sums.
type storedSum struct {
	store.MonthHours

	VersionID       int64
	Meter, Currency string
	Final           bool
	Amount          money.Micros

	// Daily has the amounts of the requested days, and Hours is set only with it.
	Daily    []int64
	firstDay int // The index of Daily[0] in the month.
}

// eachDay calls visit with the index and the amount of each requested day of p that has a
// charge. p consists of whole days, and can exceed the month.
func (s *storedSum) eachDay(p bill.Period, visit func(day int, amount money.Micros) error) error {
	first := max(s.firstDay, int(p.From.Sub(s.Month)/dayLength))
	end := min(s.firstDay+len(s.Daily), int(p.To.Sub(s.Month)/dayLength))
	for day := first; day < end; day++ {
		if !s.HasDay(day) {
			continue
		}
		if err := visit(day, money.Micros(s.Daily[day-s.firstDay])); err != nil {
			return err
		}
	}
	return nil
}

// needsRows reports whether the currencies of the amount follow from the charge rows.
func (s *storedSum) needsRows() bool { return s.Currency == "" || s.Currency == bill.UnknownCurrency }

// wholeDays returns the days that p covers. If there are none, it returns the empty period at p.To.
func wholeDays(p bill.Period) bill.Period {
	days := bill.Period{From: p.From.Add(dayLength - 1).Truncate(dayLength), To: p.To.Truncate(dayLength)}
	if !days.From.Before(days.To) {
		return bill.Period{From: p.To, To: p.To}
	}
	return days
}

// A sumQuery selects stored sums.
type sumQuery struct {
	days bill.Period // Whole days of one month.
	uids []string    // Nil selects all Subscriptions.

	finalOnly, usageOnly bool
}

// eachSum visits sums with their days and without an Amount.
func eachSum(ctx context.Context, s *store.Snapshot, q sumQuery, visit func(*storedSum) error) error {
	month := q.days.Month().Start()
	firstDay := int(q.days.From.Sub(month) / dayLength)
	return postgres.Each(ctx, s.Tx, s.Query("the sums of the charges", sqlFile("stored_sums"), pgx.NamedArgs{
		"month": month, "first_day": firstDay + 1, "last_day": int(q.days.To.Sub(month) / dayLength),
		"uids": q.uids, "final_only": q.finalOnly, "usage_only": q.usageOnly,
	}), func(sum *storedSum) error {
		sum.Month = month
		sum.firstDay = firstDay
		return visit(sum)
	})
}

// eachTotal visits the selected sums of a month, with an Amount instead of days.
func (r *entryReader) eachTotal(ctx context.Context, month bill.Month, visit func(*storedSum) error) error {
	return postgres.Each(ctx, r.snapshot.Tx, r.snapshot.Query("the sums of the charges", sqlFile("stored_totals"), pgx.NamedArgs{
		"month": month.Start(), "uids": r.uids, "final_only": r.query.FinalOnly, "by_meter": r.bySource(), "by_version": r.cohorts == nil || !r.cohorts.one,
	}), visit)
}

// summedMonths returns the months in which p may have charges, including dropped ones.
func summedMonths(ctx context.Context, s *store.Snapshot, p bill.Period) (months []bill.Month, err error) {
	if month := p.Month(); !p.To.After(month.End()) {
		return []bill.Month{month}, nil
	}
	for p.From.Before(p.To) {
		month, err := postgres.NextSummedMonth(ctx, s.Tx, s.ClusterID, p)
		if err != nil {
			return nil, err
		}
		if month.IsZero() {
			return months, nil
		}
		months = append(months, month)
		p.From = month.End()
	}
	return months, nil
}

// A partReader is called for each part of a month. It calls read with the visitor for the charges
// of that part.
type partReader = func(read func(entryVisitor) error) error

// readCharges reads the charges of p in order and month by month, because accounts change by month. Whole
// days come from the sums, and other hours from the rows.
func (r *entryReader) readCharges(ctx context.Context, p bill.Period, each partReader) error {
	months, err := summedMonths(ctx, r.snapshot, p)
	if err != nil {
		return err
	}
	for _, month := range months {
		part := p.Within(month.Period())
		days := wholeDays(part)
		if r.origins != nil { // Origins need the rows, so no day is read from the sums.
			days = bill.Period{From: part.To, To: part.To}
		}
		if err := r.readHours(ctx, bill.Period{From: part.From, To: days.From}, each); err != nil {
			return err
		}
		if days.From.Before(days.To) {
			if err := r.readDays(ctx, days, each); err != nil {
				return err
			}
		}
		if err := r.readHours(ctx, bill.Period{From: days.To, To: part.To}, each); err != nil {
			return err
		}
	}
	return nil
}

// readHours reads the charge rows of p, day by day.
func (r *entryReader) readHours(ctx context.Context, p bill.Period, each partReader) error {
	for _, day := range p.Split(true) {
		if err := each(func(visit entryVisitor) error { return r.readRows(ctx, day, visit) }); err != nil {
			return err
		}
	}
	return nil
}

// A bucket holds the entries of one day, or of all days if the bill is not by day.
type bucket struct {
	period          bill.Period
	amounts         []bucketAmount  // By the position of the sumKey.
	withoutCurrency map[string]bool // By uid.
}

type bucketAmount struct {
	total, provisional money.Micros
	charged            bool
}

// A sumKey holds what distinguishes the entries of a bucket.
type sumKey struct {
	version         *bill.Version
	meter, currency string
}

func (b *bucket) add(position int, key sumKey, s *storedSum, amount money.Micros) (err error) {
	if s.needsRows() {
		if amount != 0 {
			b.withoutCurrency[key.version.UID] = true
		}
		return nil
	}
	if missing := position + 1 - len(b.amounts); missing > 0 {
		b.amounts = append(b.amounts, make([]bucketAmount, missing)...)
	}
	a := &b.amounts[position]
	a.charged = true
	if !s.Final {
		a.provisional += amount // It overflows only if the total does.
	}
	a.total, err = money.Sum(a.total, amount)
	return err
}

// readDays reads the sums of whole days of one month.
func (r *entryReader) readDays(ctx context.Context, days bill.Period, each partReader) error {
	keys, buckets, err := r.fillBuckets(ctx, days)
	if err != nil {
		return err
	}
	for _, b := range buckets {
		if err := each(func(visit entryVisitor) error { return r.visitBucket(ctx, keys, b, visit) }); err != nil {
			return err
		}
	}
	return nil
}

func (r *entryReader) fillBuckets(ctx context.Context, days bill.Period) (keys []sumKey, buckets []*bucket, err error) {
	byDay := slices.Contains(r.query.By, bill.ByDay)
	bySource := r.bySource()
	length := days.To.Sub(days.From)
	if byDay {
		length = dayLength
	}
	var ofDay [31]*bucket
	for day := days.From; day.Before(days.To); day = day.Add(dayLength) {
		if byDay || buckets == nil {
			buckets = append(buckets, &bucket{period: bill.Period{From: day, To: day.Add(length)}, withoutCurrency: map[string]bool{}})
		}
		ofDay[day.UTC().Day()-1] = buckets[len(buckets)-1]
	}

	positions := map[sumKey]int{}
	daily := byDay || !days.IsMonth()
	representative, err := r.representatives(ctx, days.Month())
	if err != nil {
		return nil, nil, err
	}
	add := func(s *storedSum) error {
		key := sumKey{version: r.versions[s.VersionID], currency: s.Currency}
		if key.version == nil {
			return missingVersion(s.VersionID)
		}
		if !s.needsRows() { // Its rows are read by uid.
			key.version = representative(key.version)
		}
		if bySource {
			key.meter = s.Meter
		}
		position, known := positions[key]
		if !known {
			position = len(keys)
			keys = append(keys, key)
			positions[key] = position
		}
		if !daily {
			return buckets[0].add(position, key, s, s.Amount)
		}
		return s.eachDay(days, func(day int, amount money.Micros) error { return ofDay[day].add(position, key, s, amount) })
	}
	if daily {
		err = eachSum(ctx, r.snapshot, sumQuery{days: days, uids: r.uids, finalOnly: r.query.FinalOnly}, add)
	} else {
		err = r.eachTotal(ctx, days.Month(), add)
	}
	return keys, buckets, err
}

func (r *entryReader) visitBucket(ctx context.Context, keys []sumKey, b *bucket, visit entryVisitor) error {
	for i, a := range b.amounts {
		if !a.charged {
			continue
		}
		e := bill.Entry{Version: keys[i].version, Meter: keys[i].meter, Time: b.period.From, Currency: keys[i].currency, Amount: bill.Micros(a.total)}
		if err := visit(e, bill.Micros(a.provisional)); err != nil {
			return err
		}
	}
	if len(b.withoutCurrency) == 0 {
		return nil
	}
	return r.read(ctx, sqlFile("part_sums"), b.period, slices.Collect(maps.Keys(b.withoutCurrency)), visit)
}

func missingVersion(id int64) error {
	return fmt.Errorf("version %d is missing from table subscriptions; run \"provider-finops verify\"", id)
}
