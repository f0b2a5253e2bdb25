package unbilled

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A GapReason says why a report lacks the usage of some hours, or a part of it.
type GapReason string

// The reasons.
const (
	NotCollected GapReason = "NotCollected"
	Provisional  GapReason = "Provisional"
	Dropped      GapReason = bill.ReasonDataDropped
	Empty        GapReason = "NoUsage"
	Partial      GapReason = "Partial"
	Replaced     GapReason = "MeterReplaced"
)

var gapMessages = map[GapReason]string{
	NotCollected: "usage was not collected, so these hours are left out",
	Provisional:  "usage is not final yet, so these hours are left out",
	Dropped:      "retention has dropped the usage, so these hours are left out",
	Empty:        "monitoring reported no workloads, so the usage of these hours is unknown",
	Partial:      "collection was incomplete, so more usage may be unbilled",
	Replaced:     "the meter had another unit or type, so these hours are left out; select a period that ends with them",
}

// A Gap is a range of hours whose usage is not fully known.
type Gap struct {
	bill.Period

	Meter   meter.Name `json:"meter,omitempty"` // A custom meter. Empty for the built-in ones.
	Reason  GapReason  `json:"reason"`
	Message string     `json:"message"`
}

// A storedHour is a row of hours.sql.
type storedHour struct {
	Hour          time.Time
	Aggregation   string
	State         collection.State
	Doubt         collection.Doubt
	CollectedRows int64     // The number of allocations according to the ledger.
	Stored        bool      // The hour still has allocations.
	Final         bool      // It has allocations, and they are final.
	CountedAt     time.Time // When a charge run recorded its totals, or zero.
}

// readHours returns the hours of a period that have started by now.
func readHours(ctx context.Context, snap *store.Snapshot, p bill.Period, now time.Time) ([]storedHour, error) {
	if end := hour.Of(now).Add(hour.Length); end.Before(p.To) {
		p.To = end
	}
	return postgres.All[storedHour](ctx, snap.Tx,
		snap.Query("the collected hours", sqlFile("hours"), pgx.NamedArgs{"from": p.From, "to": p.To, "aggregation": snap.Aggregation}))
}

// dropped reports whether retention has dropped the hour's allocations.
func (h storedHour) dropped() bool { return !h.Stored && h.CollectedRows > 0 }

// verdict returns the verdict on the hour's allocations.
func (h storedHour) verdict() collection.Verdict {
	facts := collection.HourFacts{State: h.State, Doubt: h.Doubt}
	switch {
	case h.Final:
		facts.Rows = collection.RowsFinal
	case h.Stored:
		facts.Rows = collection.RowsProvisional
	case h.dropped():
		facts.Rows = collection.RowsDropped
	default:
		facts.Rows = collection.RowsNone
	}
	return facts.Verdict()
}

// gapReason returns the reason that a report gives for a verdict, or "" if no usage is missing.
func gapReason(v collection.Verdict) GapReason {
	switch v {
	case collection.HourNotCollected, collection.HourFailed:
		return NotCollected
	case collection.HourProvisional:
		return Provisional
	case collection.HourDropped:
		return Dropped
	case collection.HourEmpty, collection.HourWithoutUsage:
		return Empty
	case collection.HourPartial, collection.HourGivenUp:
		return Partial
	case collection.HourComplete, collection.HourNotExpected:
	}
	return ""
}

// gapsOf returns the gaps that follow from the verdicts on consecutive hours.
func gapsOf(hours []storedHour, verdict func(storedHour) collection.Verdict) []Gap {
	return gapsWith(hours, func(h storedHour) GapReason { return gapReason(verdict(h)) })
}

// gapsWith returns the gaps in consecutive hours. Adjacent hours with the same reason form one gap.
func gapsWith(hours []storedHour, reasonOf func(storedHour) GapReason) []Gap {
	gaps := []Gap{}
	for _, h := range hours {
		reason := reasonOf(h)
		if reason == "" {
			continue
		}
		end := h.Hour.Add(hour.Length)
		if last := len(gaps) - 1; last >= 0 && gaps[last].Reason == reason && gaps[last].To.Equal(h.Hour) {
			gaps[last].To = end
			continue
		}
		gaps = append(gaps, Gap{Period: bill.Period{From: h.Hour, To: end}, Reason: reason, Message: gapMessages[reason]})
	}
	return gaps
}
