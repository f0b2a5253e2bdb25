package cloudimport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/focusfile"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// ReasonDuplicateBill refuses rows that another source has.
const ReasonDuplicateBill = "DuplicateBill"

// A Result says what became of an export.
type Result string

// The results.
const (
	Imported  Result = "imported"
	Unchanged Result = "unchanged"
	Ignored   Result = "ignored" // It is older than the stored one.
)

// An Outcome is the result for one export.
type Outcome struct {
	Month  bill.Month `json:"period"`
	Result Result     `json:"result"`
	Cause  string     `json:"cause,omitempty"` // Why it was ignored.

	Warnings []string `json:"-"`
}

// A PartialError means that an export may be only a part of its month.
type PartialError struct {
	Month bill.Month
	Cause string
}

func (e *PartialError) Error() string {
	return fmt.Sprintf("the export of %s was not imported: %s", e.Month, e.Cause)
}

// An Import is a request to store exports.
type Import struct {
	Config

	Exports []*Export
	Now     time.Time
	Force   bool // Store exports that look older, partial or like those of another source.
}

// Import stores all exports that are newer than the stored ones, or nothing. A
// *bill.RefusalError means that another source has the same rows. The close warns of an export that
// is ignored or causes a *PartialError.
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
	if partial, ok := errors.AsType[*PartialError](err); ok {
		return nil, cmp.Or(s.session(q.Name, q.Now).noteIgnored(ctx, partial.Month, partial.Cause), err)
	}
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
		if cause := next.olderThan(stored, e.Listed); cause != "" && !q.Force {
			return Outcome{Month: e.Month, Result: Ignored, Cause: cause}, nil, s.noteIgnored(ctx, e.Month, cause)
		}
		if outcome.Warnings, err = s.checkWhole(ctx, e, next, stored, q.Force); err != nil {
			return outcome, nil, err
		}
		next.replace(stored)
	}
	if elsewhere, err := s.resolveDuplicates(ctx, e, all, q.Force, &outcome); err != nil || elsewhere {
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

// checkWhole returns a *PartialError, or warnings, if an export lacks rows of the stored version.
func (s *session) checkWhole(ctx context.Context, e *Export, next, stored *version, force bool) (warnings []string, _ error) {
	if e.Listed {
		return nil, nil
	}
	sums, err := s.storedSums(ctx, s.source, e.Month)
	if err != nil {
		return nil, err
	}
	lacked := lackedRows(sums, e.Bill)
	if cause := next.partOf(stored, e, lacked); cause != "" && !force {
		return nil, &PartialError{Month: e.Month, Cause: cause + ", so it may be truncated or lack a part"}
	}
	if lacked > 0 {
		warnings = append(warnings, fmt.Sprintf("%s lacks %d of the rows of the export that it replaces", e.Month, lacked))
	}
	return warnings, nil
}

// noteIgnored makes the close warn, until the month is imported again.
func (s *session) noteIgnored(ctx context.Context, month bill.Month, cause string) error {
	const sql = "UPDATE cloud_exports SET ignored_at = @now, ignored_cause = @cause WHERE cluster_id = @cluster_id AND source = @source AND period = @period"
	return s.exec(ctx, "record the ignored export", sql, pgx.NamedArgs{"period": month.Start(), "cause": cause})
}

// resolveDuplicates refuses rows that another source has, unless that one is retired: then an open
// month moves to this source, and an unchanged closed one stays elsewhere.
func (s *session) resolveDuplicates(ctx context.Context, e *Export, all []version, force bool, outcome *Outcome) (elsewhere bool, _ error) {
	own := e.Bill.Month(e.Month)
	for _, other := range all {
		if other.Source == s.source {
			continue
		}
		sums, err := s.storedSums(ctx, other.Source, e.Month)
		if err != nil {
			return false, err
		}
		theirs := sums.Month(e.Month)
		theirs.Rows = other.Rows
		theirs.Sample = other.Sample
		switch {
		case !mayShare(own, theirs):
		case other.Retired && !other.Closed && own.Sample.Resembles(other.Sample) && 100*lackedRows(sums, e.Bill) <= other.Rows:
			retired := *s
			retired.source = other.Source
			if _, err := retired.remove(ctx, e.Month); err != nil {
				return false, err
			}
		case other.Retired && other.Rows == own.Rows && slices.Equal(other.Sample, own.Sample):
			return true, nil
		case force:
			outcome.Warnings = append(outcome.Warnings, fmt.Sprintf("%s shares rows with source %s, and both are billed", e.Month, other.Source))
		default:
			return false, bill.Refuse(bill.Blocker{
				Reason: ReasonDuplicateBill, Subject: e.Month.String(),
				Message: fmt.Sprintf("Source %[1]s has the same rows, or may have some of them, which would be billed twice. Import them only there, or first run "+
					"kubectl finops cloud-costs remove --database --source %[1]s --period %[2]s. If they are different costs, import the files with --force.", other.Source, e.Month),
			})
		}
	}
	return false, nil
}

// A storedSum is a row of cloud_export_costs.
type storedSum struct {
	focusfile.Key
	focusfile.Sum

	Export, Month bill.Month
}

// storedSums returns the sums of an export, without anything else of its months.
func (s *session) storedSums(ctx context.Context, source string, export bill.Month) (focusfile.Bill, error) {
	sums := focusfile.Bill{}
	q := s.query("read the export's costs", sqlFile("export_costs")+" AND export_period = @period", pgx.NamedArgs{"source": source, "period": export.Start()})
	err := postgres.Each(ctx, s.db, q, func(row *storedSum) error {
		row.addTo(sums, row.Month)
		return nil
	})
	return sums, err
}

func (s *storedSum) addTo(sums focusfile.Bill, month bill.Month) {
	if sums[month] == nil {
		sums[month] = &focusfile.Month{Sums: map[focusfile.Key]*focusfile.Sum{}}
	}
	sums[month].Sums[s.Key] = new(s.Sum)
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
