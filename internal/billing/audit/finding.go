package audit

import (
	"fmt"
	"io"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A Kind is a way in which billing is incomplete.
type Kind string

// Kinds that concern the whole cluster. Provisional rows may still change. An hour is
// given up when it is too old to fetch. A ledger is the data under one schema and
// cluster ID.
const (
	HourNotCollected Kind = "missing hours, not collected"
	HourGivenUp      Kind = "missing hours, given up"
	HourWithoutUsage Kind = "hours finalized without usage"
	HourPartial      Kind = "hours finalized with partial usage"
	StaleAllocations Kind = "stale provisional allocations"
	DuplicateLedger  Kind = "hours charged in two ledgers"
)

// Kinds that concern one custom meter. An hour is doubtful if it is final although its
// data may have gaps.
const (
	MeterNotCollected Kind = "missing meter hours, not collected"
	MeterFailed       Kind = "missing meter hours, failed"
	MeterGivenUp      Kind = "missing meter hours, given up"
	MeterDoubtful     Kind = "doubtful meter hours"
	MeterStale        Kind = "stale provisional meter hours"
)

// Kinds that concern one Subscription. It is unsettled if hours that it owes are
// overdue for their final charge.
const (
	ChargesMissing Kind = "missing charges"
	Unsettled      Kind = "unsettled Subscription"
	Overlap        Kind = "overlapping Subscriptions"
	StaleCharges   Kind = "stale provisional charges"
)

var remedies = map[Kind]string{
	HourNotCollected:  "Check the ResourceCostCollection CostJob. For hours older than MAX_BACKFILL_HOURS, raise it before the next run of either collector.",
	HourGivenUp:       "Usage of these hours is not fully billed, and final charges do not change. Invoice it separately.",
	HourWithoutUsage:  "Check whether monitoring was down. If workloads ran, invoice their usage separately.",
	HourPartial:       "Compare these hours with OpenCost and invoice the rest separately.",
	StaleAllocations:  "Check the events of the ResourceCostCollection CostJob, and that OpenCost has data for these hours.",
	DuplicateLedger:   "CLUSTER_ID or FINOPS_DB_SCHEMA was used with different surrounding whitespace. Invoice each hour from only one ledger.",
	MeterNotCollected: "Check the CustomMeterCollection CostJob. For hours older than MAX_BACKFILL_HOURS, raise it before the next run.",
	MeterFailed:       "Correct the CustomMeter, Prometheus or the PriceBook. These hours are retried up to MAX_BACKFILL_HOURS.",
	MeterGivenUp:      "Usage of these hours is not fully billed, and final charges do not change. Invoice it separately.",
	MeterDoubtful:     "Check whether Prometheus had all data for these hours. A Counter's increases in a gap are billed when samples resume; invoice only the rest separately.",
	MeterStale:        "Check the events of the CustomMeterCollection CostJob, and that Prometheus has data for these hours.",
	ChargesMissing:    "No run will write these rows. Restore them from a database backup, or invoice them separately.",
	Unsettled:         "Check the SubscriptionChargeCollection CostJob and the Subscription's conditions. If the object is gone, restore it or let a charge run settle it.",
	Overlap:           "Both records were charged, usually after a restore. Compare them with explain and credit one.",
	StaleCharges:      "Do not invoice these amounts yet. Check that both CostJobs succeed.",
}

// Remedy returns what an operator should do.
func (k Kind) Remedy() string { return remedies[k] }

// A Finding is a range of hours whose billing is incomplete or doubled.
type Finding struct {
	Kind  Kind
	Hours postgres.Hours

	// UID and Name (namespace/name) are empty if the whole cluster is affected.
	UID, Name string

	// Meter is the custom meter that is affected, if any. LastError is why the last of the
	// hours failed; tenants must not see it.
	Meter     meter.Name
	LastError string

	// OtherUID is the second Subscription of an Overlap.
	OtherUID string

	// OtherLedger is the second ledger of a DuplicateLedger.
	OtherLedger postgres.Location
}

func (f Finding) String() string {
	text := fmt.Sprintf("%s: %s to %s (%d h)", f.Kind, instant(f.Hours.First), instant(f.Hours.End), (f.Hours.End.Unix()-f.Hours.First.Unix())/3600)
	switch {
	case f.Kind == DuplicateLedger:
		text += ", also under " + f.OtherLedger.String()
	case f.LastError != "":
		text += fmt.Sprintf(", meter %s: %.200q", f.Meter, f.LastError)
	case f.Meter != "":
		text += ", meter " + string(f.Meter)
	case f.OtherUID != "":
		text += fmt.Sprintf(", %s (%s and %s)", f.Name, f.UID, f.OtherUID)
	case f.UID != "":
		text += fmt.Sprintf(", %s (%s)", f.Name, f.UID)
	}
	return text
}

// WriteFindings prints the result of Completeness: up to 100 findings of each
// kind, followed by the remedy.
func WriteFindings(out io.Writer, findings []Finding) error {
	p := &printer{out: out}
	count := 0
	for i, f := range findings {
		count++
		if count <= maxShown {
			p.linef("%s", f)
		}
		if i+1 < len(findings) && findings[i+1].Kind == f.Kind {
			continue
		}
		if count > maxShown {
			p.linef("%s: %d more; narrow the check with --from, --to or --subscription", f.Kind, count-maxShown)
		}
		p.linef("  %s", f.Kind.Remedy())
		count = 0
	}
	return p.err
}
