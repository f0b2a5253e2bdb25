package statements

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

const (
	// ReasonCloudBillPending is a blocker that ends by itself: a source's completeAfter has not passed.
	ReasonCloudBillPending = "CloudBillPending"

	// ReasonCloudBillMissing is a blocker: a source has no export of the month or only an early
	// one, or cloud costs are to be billed and there is no source.
	ReasonCloudBillMissing = "CloudBillMissing"

	// ReasonCloudTagMissing is a blocker: Subscriptions pay cloud costs, but no row names a namespace.
	ReasonCloudTagMissing = "CloudTagMissing"

	// ReasonCloudRowsRepeated is a blocker: two exports may have the same rows of a month.
	ReasonCloudRowsRepeated = "CloudRowsRepeated"

	// ReasonCloudBillIgnored is a warning: the export that was last read looked older or partial.
	ReasonCloudBillIgnored = "CloudBillIgnored"

	// ReasonCloudBillPartial is a warning: an export may lack the end of the month.
	ReasonCloudBillPartial = "CloudBillPartial"
)

// WaitsForCloud reports whether there are blockers, and all are ReasonCloudBillPending.
func WaitsForCloud(blockers []bill.Blocker) bool {
	return len(blockers) > 0 && !slices.ContainsFunc(blockers, func(b bill.Blocker) bool { return b.Reason != ReasonCloudBillPending })
}

// checkCloudSources blocks the close until every source has the whole month.
func (d *draft) checkCloudSources(ctx context.Context, snap *store.Snapshot) error {
	sources, err := snap.CloudSources(ctx)
	if err != nil {
		return err
	}
	if err := d.checkLateCloudRows(ctx, snap); err != nil {
		return err
	}
	for i := range sources {
		d.warnOfIgnoredExports(&sources[i])
	}
	sources = slices.DeleteFunc(sources, func(s cloudbill.Source) bool { return s.State(d.Month, d.Now) == cloudbill.NotExpected })
	for i := range sources {
		d.checkCloudSource(&sources[i])
	}
	versions, err := snap.CloudSubscriptions(ctx, nil)
	if err != nil {
		return err
	}
	paid := cloudbill.Claimed(d.Month, versions)
	if paid {
		d.checkCloudTag(sources)
	}
	pooled := slices.ContainsFunc(d.loader.SharedCosts().In(d.Month), func(c *contract.SharedCost) bool { return c.CloudCosts != nil })
	if len(sources) > 0 || !paid && !pooled {
		return nil
	}
	const sql = "SELECT id FROM cloud_deliveries AS d WHERE cluster_id = @cluster_id AND period = @period " +
		"AND NOT EXISTS (SELECT FROM cloud_sources AS s WHERE s.cluster_id = d.cluster_id AND s.source = d.source)"
	unsourced, err := query[int64](ctx, snap, "the cloud's deliveries", sql, pgx.NamedArgs{"period": d.Month.Start()})
	if err == nil && len(unsourced) == 0 {
		d.blockf(ReasonCloudBillMissing, d.Month.String(), "A Subscription or a SharedCost bills cloud costs, but no source has this month. "+
			"Create a CostJob of type CloudCostCollection, or run kubectl finops cloud-costs import.")
	}
	return err
}

func (d *draft) checkCloudSource(s *cloudbill.Source) {
	e := s.Export(d.Month)
	due := s.CompleteAt(d.Month).Format(time.RFC3339)
	remedy := "Download it and run kubectl finops cloud-costs import, or retire the source."
	if s.IsCostJob() {
		remedy = "Check the conditions of that CostJob, or delete it."
	}
	switch state := s.State(d.Month, d.Now); {
	case s.Retired() && state != cloudbill.Complete:
		d.warnOfPartialBill(s, "The source was retired before its bill was complete.")
	case state == cloudbill.Pending:
		d.blockf(ReasonCloudBillPending, s.Name, "The cloud's bill is complete from %s, the month's end plus completeAfter, and must be read once more then.", due)
	case state == cloudbill.Missing:
		d.blockf(ReasonCloudBillMissing, s.Name, "The source has no bill of this month. %s", remedy)
	case state == cloudbill.Incomplete:
		d.blockf(ReasonCloudBillMissing, s.Name, "The cloud's bill is complete from %s, but was delivered at %s and last known to be current at %s. %s",
			due, e.DeliveredAt.UTC().Format(time.RFC3339), e.CheckedAt.UTC().Format(time.RFC3339), remedy)
	case e.Rows > 0 && d.Month.End().Sub(e.CoveredUntil) > 24*time.Hour:
		d.warnOfPartialBill(s, fmt.Sprintf("The bill has no usage after %s.", e.CoveredUntil.UTC().Format(time.RFC3339)))
	}
}

func (d *draft) checkLateCloudRows(ctx context.Context, snap *store.Snapshot) error {
	type lateRows struct {
		Source, Currency string
		Month            bill.Month
		Rows             int64
		Amount           decimal.Decimal
	}
	all, err := query[lateRows](ctx, snap, "the cloud's late rows", sqlFile("doubtful_cloud_rows"), pgx.NamedArgs{"period": d.Month.Start()})
	for _, late := range all {
		d.blockf(ReasonCloudRowsRepeated, late.Source, "Late rows of %s (%d, for %s %s) are in the export of another month, and a second export may have some of them. "+
			"Import the files without the repeated rows, or allow this reason to bill all.", late.Month, late.Rows, late.Amount, late.Currency)
	}
	return err
}

// warnOfIgnoredExports includes those of closed months, because the statement would bill their difference.
func (d *draft) warnOfIgnoredExports(s *cloudbill.Source) {
	for _, e := range s.Exports {
		if e.Month > d.Month || e.IgnoredAt.Before(d.Month.Start()) {
			continue
		}
		d.warnings = append(d.warnings, bill.Blocker{
			Reason: ReasonCloudBillIgnored, Subject: s.Name,
			Message: fmt.Sprintf("An export of %s was not imported at %s: %s. If it is right, import it with --force or, for a CostJob, run cloud-costs remove.",
				e.Month, e.IgnoredAt.UTC().Format(time.RFC3339), e.IgnoredCause),
		})
	}
}

func (d *draft) warnOfPartialBill(s *cloudbill.Source, cause string) {
	d.warnings = append(d.warnings, bill.Blocker{
		Reason: ReasonCloudBillPartial, Subject: s.Name, Message: cause + " If it is partial, import the whole month; the next statement bills the difference.",
	})
}

// checkCloudTag accepts a source without tags beside one that has them, such as a vendor of support.
func (d *draft) checkCloudTag(sources []cloudbill.Source) {
	var untagged []*cloudbill.Source
	for i := range sources {
		switch e := sources[i].Export(d.Month); {
		case e == nil || e.Rows == 0:
		case e.TaggedRows > 0:
			return
		default:
			untagged = append(untagged, &sources[i])
		}
	}
	for _, s := range untagged {
		d.blockf(ReasonCloudTagMissing, s.Name, "No row of the cloud's bill has the tag %q, so no Subscription pays any. "+
			"Correct namespaceTag, or make the cloud export that tag.", s.Export(d.Month).NamespaceTag)
	}
}
