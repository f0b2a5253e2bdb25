package cloudimport

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/focusfile"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// ReasonDuplicateBill refuses rows that another source has.
const ReasonDuplicateBill = "DuplicateBill"

// A Result says what became of an export.
type Result string

// The results.
const (
	Imported  Result = "imported"
	Unchanged Result = "unchanged"
	Ignored   Result = "ignored" // It is older than the stored one, or partial.
)

// An Outcome is the result for one export.
type Outcome struct {
	Month  bill.Month `json:"period"`
	Result Result     `json:"result"`
	Cause  string     `json:"cause,omitempty"` // Why it was ignored.
}

// An Import is a request to store exports.
type Import struct {
	Config

	Exports []*Export
	Now     time.Time
	Force   bool // Store exports that look older or partial.
}

// Import stores all exports that are newer than the stored ones, or nothing. A
// *bill.RefusalError means that another source has the same rows.
func (s Store) Import(ctx context.Context, q Import) (outcomes []Outcome, _ error) {
	err := s.write(ctx, q.Name, q.Now, func(tx *session) error {
		if err := tx.configure(ctx, q.Config, !q.CostJob); err != nil {
			return err
		}
		source, err := tx.load(ctx)
		if err != nil {
			return err
		}
		var touched []bill.Month
		for _, e := range q.Exports {
			if err := e.checkSettings(source.Closed); err != nil {
				return err
			}
			outcome, months, err := tx.importExport(ctx, e, &q)
			if err != nil {
				return err
			}
			outcomes = append(outcomes, outcome)
			touched = append(touched, months...)
		}
		if _, err := tx.publishAll(ctx, touched, q.Config); err != nil {
			return err
		}
		_, err = tx.applyRates(ctx, q.Rates)
		return err
	})
	if err != nil {
		return nil, err
	}
	return outcomes, nil
}

func (e *Export) checkSettings(closed map[bill.Month]focusfile.Settings) error {
	for _, month := range e.months() {
		if kept, ok := closed[month]; ok && !kept.Equal(e.Options.For(month)) {
			return fmt.Errorf("%s was closed with other settings while the files were read: import them again", month)
		}
	}
	return nil
}

// A version is a row of cloud_exports.
type version struct {
	Source                               string
	DeliveredAt, CheckedAt, CoveredUntil time.Time
	Rows, TaggedRows, StrayRows, Digest  int64
	Settings                             focusfile.Settings
	Sample                               focusfile.Sample
	Replaced                             []int64

	Retired, Closed bool // Its source and its month.
}

func newVersion(e *Export, q *Import) *version {
	own := e.Bill.Month(e.Month)
	v := &version{
		DeliveredAt: hour.Earlier(e.DeliveredAt, q.Now).Truncate(time.Microsecond), CoveredUntil: own.CoveredUntil(e.Month),
		Rows: own.Rows, TaggedRows: own.Tagged, StrayRows: e.rows() - own.Rows,
		Digest: e.Bill.Digest(), Settings: e.Options.For(e.Month), Sample: own.Sample,
	}
	if v.DeliveredAt.Before(e.Month.Start()) { // The file's time was lost.
		v.DeliveredAt = q.Now.Truncate(time.Microsecond)
	}
	v.CheckedAt = v.DeliveredAt
	if e.Listed && !q.CostJob { // The manifest was the newest when it was downloaded.
		v.CheckedAt = hour.Later(v.CheckedAt, hour.Earlier(e.Files[len(e.Files)-1].Modified, q.Now))
	}
	return v
}

// importExport also returns the months whose deliveries can change.
func (s *session) importExport(ctx context.Context, e *Export, q *Import) (Outcome, []bill.Month, error) {
	outcome := Outcome{Month: e.Month, Result: Unchanged}
	all, err := postgres.All[version](ctx, s.db, s.query("read the exports", sqlFile("versions"), pgx.NamedArgs{"period": e.Month.Start()}))
	if err != nil {
		return outcome, nil, err
	}
	next := newVersion(e, q)
	if i := slices.IndexFunc(all, func(v version) bool { return v.Source == s.source }); i >= 0 {
		stored := &all[i]
		if stored.Digest == next.Digest {
			next.confirm(stored, q.CostJob)
			return outcome, []bill.Month{e.Month}, s.putVersion(ctx, e.Month, next)
		}
		if cause := next.precedes(stored, e.Listed); cause != "" && !q.Force {
			return Outcome{Month: e.Month, Result: Ignored, Cause: cause}, nil, nil
		}
		next.replace(stored)
	}
	if elsewhere, err := s.resolveDuplicates(ctx, e.Month, next, all); err != nil || elsewhere {
		return outcome, nil, err
	}
	if err := s.putVersion(ctx, e.Month, next); err != nil {
		return outcome, nil, err
	}
	former, err := s.deleteCosts(ctx, e.Month)
	if err != nil {
		return outcome, nil, err
	}
	outcome.Result = Imported
	return outcome, append(former, e.months()...), s.copyCosts(ctx, e)
}

// confirm makes v a repetition of the stored version. A copy of a file is no new delivery.
func (v *version) confirm(stored *version, redelivered bool) {
	v.CheckedAt = hour.Later(v.CheckedAt, stored.CheckedAt)
	v.Replaced = stored.Replaced
	if !redelivered || v.DeliveredAt.Before(stored.DeliveredAt) {
		v.DeliveredAt = stored.DeliveredAt
	}
}

// replace makes v the successor of the stored version. The same files with other settings are not outdated.
func (v *version) replace(stored *version) {
	const remembered = 200
	v.Replaced = slices.DeleteFunc(slices.Clone(stored.Replaced), func(digest int64) bool { return digest == v.Digest })
	if v.Settings.Equal(stored.Settings) {
		v.Replaced = append(v.Replaced, stored.Digest)
	}
	v.Replaced = v.Replaced[max(len(v.Replaced)-remembered, 0):]
}

// precedes returns why v must not replace the stored version, or "". The rows count before the
// time, which a copy changes. listed means that a manifest shows v to be whole.
func (v *version) precedes(stored *version, listed bool) string {
	const toleratedRows = 100 // Or one percent. A correction can merge or drop rows.
	rows := v.Rows + v.StrayRows
	lost := stored.Rows + stored.StrayRows - rows
	completes := !listed && lost < 0 && stored.Sample.Within(v.Sample)
	switch {
	case v.CoveredUntil.Before(stored.CoveredUntil):
		return fmt.Sprintf("its usage ends at %s, and that of the stored export at %s", v.CoveredUntil.Format(time.RFC3339), stored.CoveredUntil.UTC().Format(time.RFC3339))
	case !listed && lost > 0 && (v.Sample.Within(stored.Sample) || lost > max(toleratedRows, stored.Rows/100)):
		return fmt.Sprintf("it has %d rows, and the stored export has %d, so it may be truncated or lack a part", rows, rows+lost)
	case !listed && slices.Contains(stored.Replaced, v.Digest):
		return "it was imported before, and a newer export has replaced it"
	case v.DeliveredAt.Before(stored.DeliveredAt) && v.CoveredUntil.Equal(stored.CoveredUntil) && !completes:
		return fmt.Sprintf("it was written at %s, and the stored export at %s", v.DeliveredAt.UTC().Format(time.RFC3339), stored.DeliveredAt.UTC().Format(time.RFC3339))
	}
	return ""
}

// resolveDuplicates refuses rows that another source has, unless that one is retired: then an open
// month moves to this source, and an unchanged closed one stays elsewhere.
func (s *session) resolveDuplicates(ctx context.Context, month bill.Month, next *version, all []version) (elsewhere bool, _ error) {
	for _, other := range all {
		switch {
		case other.Source == s.source || !next.Sample.Resembles(other.Sample):
		case other.Retired && !other.Closed:
			retired := *s
			retired.source = other.Source
			if _, err := retired.remove(ctx, month); err != nil {
				return false, err
			}
		case other.Retired && other.Rows == next.Rows && slices.Equal(other.Sample, next.Sample):
			return true, nil
		default:
			return false, bill.Refuse(bill.Blocker{
				Reason: ReasonDuplicateBill, Subject: month.String(),
				Message: fmt.Sprintf("Source %[1]s has the same rows, which would be billed twice. Import them only there, or first run "+
					"kubectl finops cloud-costs remove --database --source %[1]s --period %[2]s.", other.Source, month),
			})
		}
	}
	return false, nil
}

func (s *session) putVersion(ctx context.Context, month bill.Month, v *version) error {
	return s.exec(ctx, "store the export", sqlFile("put_version"), pgx.NamedArgs{
		"period": month.Start(), "delivered_at": v.DeliveredAt, "checked_at": v.CheckedAt, "covered_until": v.CoveredUntil,
		"rows": v.Rows, "tagged_rows": v.TaggedRows, "stray_rows": v.StrayRows, "digest": v.Digest, "settings": v.Settings,
		"sample": append([]int64{}, v.Sample...), "replaced": append([]int64{}, v.Replaced...),
	})
}

// deleteCosts deletes the sums of an export and returns their billing months.
func (s *session) deleteCosts(ctx context.Context, export bill.Month) ([]bill.Month, error) {
	return postgres.All[bill.Month](ctx, s.db, s.query("delete the export's costs", sqlFile("delete_costs"), pgx.NamedArgs{"period": export.Start()}))
}

func (s *session) copyCosts(ctx context.Context, e *Export) error {
	next, stop := iter.Pull(func(yield func([]any) bool) {
		for month, m := range e.Bill {
			for key, sum := range m.Sums {
				days := key.Period()
				if !yield([]any{
					s.cluster, s.source, e.Month.Start(), month.Start(), days.From, days.To, key.Namespace, key.Service, key.Currency, key.Excluded,
					sum.Rows, sum.Digest, sum.Amount.String(), sum.Usage.String(),
				}) {
					return
				}
			}
		}
	})
	defer stop()
	columns := []string{
		"cluster_id", "source", "export_period", "period", "first_day", "end_day", "namespace", "service", "currency", "excluded",
		"row_count", "digest", "amount", "usage_amount",
	}
	_, err := s.db.CopyFrom(ctx, pgx.Identifier{"cloud_export_costs"}, columns, pgx.CopyFromFunc(func() ([]any, error) {
		row, _ := next()
		return row, nil
	}))
	if err != nil {
		return fmt.Errorf("cannot store the export's costs: %w", err)
	}
	return nil
}
