package audit

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// coverage pairs the hours for which a Subscription has charges with its latest pricing
// terms, which determine the hours that should have charges.
type coverage struct {
	postgres.ChargeCoverage

	calculator charge.Calculator
}

func loadCoverage(ctx context.Context, db postgres.DB, clusterID, uid string, hours postgres.Hours, knownFees map[string]postgres.Hours) ([]coverage, error) {
	records, err := postgres.ChargeCoverages(ctx, db, clusterID, uid, hours, slices.Collect(maps.Keys(knownFees)))
	if err != nil {
		return nil, err
	}
	versions := make([]*versionSpan, len(records))
	for i, r := range records {
		versions[i] = &versionSpan{versionID: r.VersionID, offeringVersionID: r.OfferingVersionID}
		versions[i].active.ActivatedAt = r.ActivatedAt.UTC()
		if r.DeactivatedAt != nil {
			versions[i].active.DeactivatedAt = r.DeactivatedAt.UTC()
		}
	}
	if err := loadCalculators(ctx, db, clusterID, versions); err != nil {
		return nil, err
	}
	all := make([]coverage, len(records))
	for i, r := range records {
		if fees, ok := knownFees[r.UID]; ok {
			r.FinalFees = between(fees.First, fees.End)
		}
		all[i] = coverage{ChargeCoverage: r, calculator: versions[i].calculator}
	}
	return all, nil
}

// finalEnd is the first hour after the watermark, the Subscription's latest final hour.
func (s coverage) finalEnd() time.Time {
	if s.FinalizedThrough == nil {
		return hour.Of(s.ActivatedAt)
	}
	return s.FinalizedThrough.UTC().Add(hour.Length)
}

func (s coverage) activeEnd() time.Time {
	if s.DeactivatedAt == nil {
		return endOfTime
	}
	return s.DeactivatedAt.UTC().Truncate(time.Second)
}

func (s coverage) activeHours() hourSet {
	return between(hour.Of(s.ActivatedAt), ceilHour(s.activeEnd()))
}

// fee reports whether an hour has a fee row, and whether its amount is above zero.
// A fee that overflows counts as owed.
func (s coverage) fee(window time.Time) (hasRow, owed bool) {
	rows, err := s.calculator.ClosedRows(charge.Run{Hour: endOfTime}, window, nil, nil, "")
	if err != nil {
		return true, true
	}
	if len(rows) == 0 {
		return false, false
	}
	return true, rows[0].Amount > 0
}

// outstanding returns the billable hours after the watermark. For a deactivated
// Subscription, these are the remaining active hours and the hour in which its last fee
// is due. Nothing is owed in between. There are none if it has nothing to pay for, or if
// a copy restored from a backup is billed instead (Superseded).
func (s coverage) outstanding(billable charge.Windows) hourSet {
	if s.Superseded || s.calculator.SourceCount() == 0 && s.OfferingVersionID != 0 {
		return nil
	}
	hours := s.activeHours().before(billable.End)
	if s.DeactivatedAt != nil {
		closing := billable.End.Add(-hour.Length)
		if _, owed := s.fee(closing); owed {
			hours = union(append(hours, between(closing, billable.End).minus(s.FinalFees)...))
		}
	}
	return hours.intersect(between(s.finalEnd(), endOfTime))
}

// checkCharges reports the hours of one Subscription whose charges are absent or should
// be final by now. If its object is gone, they are all due at once.
func (c *completeness) checkCharges(s coverage) {
	finding := func(k Kind) Finding { return Finding{Kind: k, UID: s.UID, Name: s.Name} }
	billable := s.calculator.Windows(charge.Run{Hour: endOfTime}, time.Time{})

	// Retention drops whole months, oldest first.
	retainedFrom := c.progress.FirstCharge
	if retainedFrom.IsZero() {
		retainedFrom = c.Now
	}
	retainedFrom, _ = charge.Month.Span(retainedFrom)
	if hasFee, _ := s.fee(billable.First); hasFee {
		c.report(finding(ChargesMissing), between(hour.Later(billable.First, retainedFrom), hour.Earlier(billable.End, s.finalEnd())).minus(s.FinalFees))
	}

	due := c.due(c.progress.ChargedAt, 0)
	// Released: deleted after its billing ended. Missing: disappeared before that.
	gone := s.Released || s.Missing
	switch {
	case gone && s.DeactivatedAt != nil:
		due = endOfTime
	case gone:
		due = hour.Later(due, hour.Of(hour.Later(c.Now, s.finalEnd())).Add(hour.Length))
	case s.calculator.Metered() || len(s.calculator.Custom()) > 0 && s.calculator.Uses(charge.MeterProgress{}):
		// Usage charges also wait for the usage collector, which may run only daily.
		due = c.due(c.progress.ChargedAt, longestInterval)
	}
	outstanding := s.outstanding(billable).before(due)
	if s.Released {
		outstanding = outstanding.intersect(between(retainedFrom, endOfTime))
	}
	c.report(finding(Unsettled), outstanding)
	c.report(finding(StaleCharges), hourSet(s.Provisional).before(hour.Later(due, s.finalEnd())))
}

// checkOverlaps reports the hours in which s and a later record of the same name
// were both active and finalized. following is ordered by name and activation.
func (c *completeness) checkOverlaps(s coverage, following []coverage) {
	for _, other := range following {
		if other.Name != s.Name || !other.ActivatedAt.Before(s.activeEnd()) {
			return
		}
		end := hour.Earlier(hour.Earlier(s.activeEnd(), s.finalEnd()), hour.Earlier(other.activeEnd(), other.finalEnd()))
		billed := s.calculator.SourceCount() > 0 && other.calculator.SourceCount() > 0
		if billed && other.ActivatedAt.Before(end) && (c.selects(s.UID) || c.selects(other.UID)) {
			c.report(Finding{Kind: Overlap, UID: s.UID, Name: s.Name, OtherUID: other.UID}, between(hour.Of(other.ActivatedAt), ceilHour(end)))
		}
	}
}
