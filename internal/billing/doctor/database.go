package doctor

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

func (c *checker) schema(context.Context) Check {
	switch {
	case c.StoreErr != nil:
		return unreadable(c.StoreErr)
	case c.Store == nil:
		return newCheck(Skipped, "Add --database and set POSTGRES_CONNECTION_STRING.", "not connected to the database")
	}
	return newCheck(OK, "", "the schema matches this release and contains cluster %s", c.Store.ClusterID)
}

func (c *checker) previousMonth() bill.Month {
	return bill.MonthOf(c.Now).Previous()
}

// readFindings returns the ranges of hours whose billing is incomplete or doubled, in this
// month and the previous one. "provider-finops verify" checks all months.
func (c *checker) readFindings(ctx context.Context) (findings []audit.Finding, err error) {
	err = c.Store.Read(ctx, store.Scope{}, func(s *store.Snapshot) error {
		findings, err = audit.Completeness(ctx, s.Tx, audit.CompletenessQuery{
			ClusterID: s.ClusterID, Aggregation: s.Aggregation, Request: audit.Request{From: c.previousMonth().Start()}, Now: c.Now, Grace: c.Grace,
		})
		return err
	})
	return findings, err
}

// missingHours reports gaps in the collected usage: findings without a Subscription UID.
// Without gaps, it reports the rows of the last day that OpenCost mismeasured.
func (c *checker) missingHours(ctx context.Context) Check {
	check := c.summarize("no usage is missing", func(f audit.Finding) bool { return f.UID == "" })
	if check.Status != OK {
		return check
	}
	const day = 24 * time.Hour
	counts, err := postgres.ChargedMismeasurements(ctx, c.Store.Pool, c.Store.ClusterID, postgres.Hours{First: c.Now.Add(-day), End: c.Now})
	if err != nil {
		return unreadable(err)
	}
	var problems, remedies []string
	for kind, m := range collection.Mismeasurements {
		if counts[kind] > 0 {
			problems = append(problems, fmt.Sprintf("%s (allocations: %d)", m.Problem, counts[kind]))
			remedies = append(remedies, m.Remedy)
		}
	}
	if len(problems) > 0 {
		return newCheck(Warn, strings.Join(remedies, " "), "in the last 24 hours, OpenCost reported %s", strings.Join(problems, ", and "))
	}
	return check
}

// chargeLag reports the findings about the charges of individual Subscriptions.
func (c *checker) chargeLag(context.Context) Check {
	return c.summarize("no charge is overdue or missing", func(f audit.Finding) bool { return f.UID != "" })
}

// summarize fails for findings that a working collector would resolve. The others are
// permanent, so they only draw a warning.
func (c *checker) summarize(healthy string, selects func(audit.Finding) bool) Check {
	findings, err := c.findings()
	if err != nil {
		return unreadable(err)
	}
	texts := map[Status][]string{}
	remedies := map[Status]string{}
	for _, f := range findings {
		status := Warn
		if slices.Contains([]audit.Kind{
			audit.HourNotCollected, audit.StaleAllocations, audit.MeterNotCollected, audit.MeterFailed, audit.MeterStale, audit.Unsettled, audit.StaleCharges,
		}, f.Kind) {
			status = Fail
		}
		if selects(f) {
			texts[status] = append(texts[status], f.String())
			remedies[status] = f.Kind.Remedy()
		}
	}
	for _, status := range []Status{Fail, Warn} {
		if len(texts[status]) > 0 {
			return newCheck(status, remedies[status], "%s", abridge(slices.Concat(texts[Fail], texts[Warn])))
		}
	}
	return newCheck(OK, "", "%s since the start of %s", healthy, c.previousMonth())
}

// lastMonth reports whether the previous month is closed, meaning that its statements are
// issued, or could be. It looks for obstacles only after the grace period that follows
// the end of the month, except for those that a MonthClose CostJob reports.
func (c *checker) lastMonth(ctx context.Context) Check {
	month := c.previousMonth()
	earliest := month.End().Add(statements.DefaultGrace)
	var closed bill.Month
	var blockers []bill.Blocker
	err := c.Store.Read(ctx, store.Scope{}, func(s *store.Snapshot) (err error) {
		if closed, err = s.LastClosed(ctx); err != nil || closed >= month || c.Now.Before(earliest) {
			return err
		}
		blockers, err = statements.Blockers(ctx, s, statements.CloseRequest{Month: month, Now: c.Now, Grace: statements.DefaultGrace})
		return err
	})
	switch {
	case err != nil:
		return unreadable(err)
	case closed >= month:
		return newCheck(OK, "", "%s is closed", month)
	case len(blockers) > 0:
		reasons := make([]string, len(blockers))
		for i, b := range blockers {
			reasons[i] = b.Reason + " (" + b.Subject + ")"
		}
		return newCheck(Warn, "Run kubectl finops close --database --dry-run --period "+month.String()+" for details.", "%s cannot be closed: %s", month, abridge(reasons))
	}
	if holds := c.closeHolds(ctx, month); len(holds) > 0 {
		return newCheck(Warn, "Run kubectl describe costjob for what to correct or approve.", "%s is held by %s", month, abridge(holds))
	}
	if c.Now.Before(earliest) {
		return newCheck(OK, "", "%s can be closed from %s", month, earliest.Format(time.RFC3339))
	}
	return newCheck(OK, "", "%s is open and can be closed", month)
}

// reasonCloseMissing is monthclose.ReasonCloseMissing, whose package would add its clients to the plugin.
const reasonCloseMissing = "CloseMissing"

// closeHolds returns the CostJobs that will not close a month, with the reasons that only they
// check. If CostJobs cannot be listed, the check costjobs reports that.
func (c *checker) closeHolds(ctx context.Context, month bill.Month) (holds []string) {
	var jobs v1alpha1.CostJobList
	if c.Cluster == nil || c.list(ctx, &jobs) != nil {
		return nil
	}
	for i := range jobs.Items {
		job := &jobs.Items[i]
		status := job.Status.MonthClose
		if status == nil || string(status.NextMonth) != month.String() {
			continue
		}
		name := "CostJob " + job.Namespace + "/" + job.Name
		if review := status.Review; review != nil && review.HeldTotals > 0 && !review.Approved {
			holds = append(holds, fmt.Sprintf("%s (%s, totals: %d)", name, statements.ReasonNeedsReview, review.HeldTotals))
		}
		if status.Blockers[reasonCloseMissing] > 0 {
			holds = append(holds, name+" ("+reasonCloseMissing+")")
		}
	}
	return holds
}
