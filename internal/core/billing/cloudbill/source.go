package cloudbill

import (
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// checkAllowance is how long after a month is complete a CostJob may take to look at it again.
const checkAllowance = 24 * time.Hour

// A Source is where a cloud's bill comes from.
type Source struct {
	Name          string
	FirstMonth    bill.Month // When its CostJob was first seen. Zero for files that are imported by hand.
	RetiredAt     time.Time
	CompleteAfter time.Duration
	Exports       []Export // Oldest first.
}

// An Export describes the newest files that a Source has for a month.
type Export struct {
	Month        bill.Month
	DeliveredAt  time.Time
	CheckedAt    time.Time // When the cloud was last known to have no newer version.
	CoveredUntil time.Time

	Rows, TaggedRows int64
	NamespaceTag     string

	// These are set if the export that was last read did not replace this one.
	IgnoredAt    time.Time
	IgnoredCause string
}

// A State says whether a Source has all of a month.
type State string

// The states.
const (
	NotExpected State = "NotExpected" // The month precedes the source, or the source was retired without it.
	Pending     State = "Pending"     // It is too early to tell.
	Missing     State = "Missing"
	Incomplete  State = "Incomplete" // It was delivered or last checked too early.
	Complete    State = "Complete"
)

// IsCostJob reports whether a CostJob imports the source.
func (s *Source) IsCostJob() bool { return !s.FirstMonth.IsZero() }

// Retired reports whether no more deliveries are expected.
func (s *Source) Retired() bool { return !s.RetiredAt.IsZero() }

// Export returns nil if the source has none for a month.
func (s *Source) Export(month bill.Month) *Export {
	i := slices.IndexFunc(s.Exports, func(e Export) bool { return e.Month == month })
	if i < 0 {
		return nil
	}
	return &s.Exports[i]
}

// CompleteAt returns when the cloud has delivered all of a month.
func (s *Source) CompleteAt(month bill.Month) time.Time { return month.End().Add(s.CompleteAfter) }

// State returns the state of a month at a time.
func (s *Source) State(month bill.Month, now time.Time) State {
	e := s.Export(month)
	due := s.CompleteAt(month)
	begun := s.IsCostJob() && s.FirstMonth <= month || len(s.Exports) > 0 && s.Exports[0].Month <= month
	switch {
	case !begun || e == nil && s.Retired():
		return NotExpected
	case now.Before(due):
		return Pending
	case e == nil:
		return Missing
	case s.IsCostJob() && e.DeliveredAt.Before(month.End()):
		return Incomplete
	case !e.CheckedAt.Before(due):
		return Complete
	case s.IsCostJob() && now.Before(due.Add(checkAllowance)):
		return Pending
	}
	return Incomplete
}

// Claimed reports whether any Subscription pays the cloud costs of a namespace within a month.
func Claimed(month bill.Month, versions []Version) bool {
	for _, held := range newClaims(month, versions) {
		if slices.ContainsFunc(held, func(c claim) bool { return c.From.Before(month.End()) && c.To.After(month.Start()) }) {
			return true
		}
	}
	return false
}
