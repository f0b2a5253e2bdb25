package statements

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// meterRemedies replace those of package audit that concern OpenCost.
var meterRemedies = map[audit.Kind]string{
	audit.HourNotCollected: "Check the CustomMeter's conditions and the events of the CustomMeterCollection CostJob.",
	audit.HourPartial:      audit.MeterDoubtful.Remedy(),
}

// A meterHour is a row of custom_ledger_states.sql: an hour in which a custom meter is in use.
type meterHour struct {
	Meter       meter.Name
	Hour        time.Time
	State       collection.State
	Doubt       collection.Doubt
	Declared    bool
	BeforeMeter bool // The hour ended before the meter was first created.
}

// problem returns what is wrong with the hour, or "".
func (h *meterHour) problem() audit.Kind {
	switch {
	case h.Doubt == collection.Missed:
		return audit.HourGivenUp
	case (h.State == collection.Final || h.State == collection.Empty) && h.Doubt != "":
		return audit.HourPartial
	case h.State == collection.Final, h.State == collection.Empty: // Unlike OpenCost, a healthy meter can have no series.
		return ""
	case h.BeforeMeter:
		return audit.HourWithoutUsage
	case h.Declared: // Nothing is collected, and ChargesNotFinal covers a charge run that is behind.
		return ""
	}
	return audit.HourNotCollected
}

// checkCustomMeters is checkUsage for the ledger of each custom meter.
func (d *draft) checkCustomMeters(ctx context.Context, snap *store.Snapshot) error {
	hours, err := query[meterHour](ctx, snap, "the collected hours of custom meters", sqlFile("custom_ledger_states"),
		pgx.NamedArgs{"from": d.Month.Start(), "to": d.Month.End(), "now": d.Now})
	for len(hours) > 0 {
		first := hours[0]
		f := audit.Finding{Kind: first.problem(), Hours: postgres.Hours{First: first.Hour.UTC(), End: first.Hour.UTC()}}
		for len(hours) > 0 && hours[0].Meter == first.Meter && hours[0].Hour.Equal(f.Hours.End) && hours[0].problem() == f.Kind {
			f.Hours.End = f.Hours.End.Add(hour.Length)
			hours = hours[1:]
		}
		if f.Kind != "" {
			d.reportMeter(first.Meter, f)
		}
	}
	return err
}

func (d *draft) reportMeter(name meter.Name, f audit.Finding) {
	remedy, replaced := meterRemedies[f.Kind]
	if !replaced {
		remedy = f.Kind.Remedy()
	}
	subject := fmt.Sprintf("%s: %s", name, subjectOf(f))
	message := fmt.Sprintf("Meter %s has %s. %s", name, f, remedy)
	if f.Kind == audit.HourWithoutUsage {
		d.warnings = append(d.warnings, bill.Blocker{Reason: ReasonNoUsage, Subject: subject, Message: message})
		return
	}
	d.blockf(ReasonHoursMissing, subject, "%s", message)
}
