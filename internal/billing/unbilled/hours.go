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
)

var gapMessages = map[GapReason]string{
	NotCollected: "usage was not collected, so these hours are left out",
	Provisional:  "usage is not final yet, so these hours are left out",
	Dropped:      "retention has dropped the usage, so these hours are left out",
	Empty:        "monitoring reported no workloads, so the usage of these hours is unknown",
	Partial:      "collection was incomplete, so more usage may be unbilled",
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
	Doubtful      bool
	CollectedRows int64
	Stored, Final bool      // It has allocations; they are final.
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

// gap returns "" for an hour whose usage is complete.
func (h storedHour) gap() GapReason {
	switch {
	case h.Final && (h.Doubtful || h.State == collection.Failed):
		return Partial
	case h.Final:
		return ""
	case !h.Stored && h.CollectedRows > 0:
		return Dropped
	case h.Stored || h.State == collection.Open:
		return Provisional
	case h.State == collection.Empty:
		return Empty
	}
	return NotCollected
}

// gapsOf merges adjacent hours that have the same reason.
func gapsOf(hours []storedHour, gap func(storedHour) GapReason) []Gap {
	gaps := []Gap{}
	for i, h := range hours {
		switch reason, end := gap(h), h.Hour.Add(hour.Length); {
		case reason == "":
		case i > 0 && gap(hours[i-1]) == reason:
			gaps[len(gaps)-1].To = end
		default:
			gaps = append(gaps, Gap{Period: bill.Period{From: h.Hour, To: end}, Reason: reason, Message: gapMessages[reason]})
		}
	}
	return gaps
}
