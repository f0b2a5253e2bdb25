package collection

// A Verdict says whether the usage of an hour is complete, and if not, why. Callers switch
// over all verdicts without a default, so that lint finds each one that a new verdict affects.
type Verdict string

// The verdicts on an hour whose usage can no longer change.
const (
	HourComplete     Verdict = "complete"
	HourPartial      Verdict = "partial"       // It is final, but its data may have gaps.
	HourEmpty        Verdict = "empty"         // OpenCost confirmed that it has no allocations.
	HourWithoutUsage Verdict = "without usage" // It has allocations, but none with CPU or memory usage.
	HourGivenUp      Verdict = "given up"      // It passed the backfill limit without a complete response.
	HourDropped      Verdict = "dropped"       // Retention has deleted its usage.
)

// The verdicts on an hour that has no final usage.
const (
	HourProvisional  Verdict = "provisional"   // A later run may replace its usage.
	HourFailed       Verdict = "failed"        // The last attempt to collect it failed.
	HourNotCollected Verdict = "not collected" // Nothing is recorded for it.
	HourNotExpected  Verdict = "not expected"  // No run has to collect it; see HourFacts.NotExpected.
)

// Rows says which usage rows are stored for an hour.
type Rows int

// The values of Rows. With RowsNotRead, the ledger entry alone determines the verdict.
const (
	RowsNotRead Rows = iota
	RowsNone
	RowsProvisional
	RowsFinal
	RowsDropped // The ledger counts rows that retention has since deleted.
)

// HourFacts is what is known about one hour of the allocation ledger or of a custom meter's
// ledger. A caller leaves the facts that it has not read at zero.
type HourFacts struct {
	CustomMeter bool // The hour is in a custom meter's ledger.

	// State and Doubt are those of the ledger entry. Both are empty if there is none.
	State State
	Doubt Doubt

	Rows Rows

	// NotExpected is true if the hour precedes the cluster's first collection, or if its
	// custom meter did not exist then.
	NotExpected bool

	// These apply only to a custom meter's settled hour.
	Doubted bool // The usage of some namespace may be too low.
	Held    bool // The usage of some namespace can still change.

	// These apply only to allocations. They also identify incomplete hours that were
	// collected before the ledger recorded a Doubt.
	GivenUp      bool // The entry's last error marks the hour as too old to fetch again.
	NoUsage      bool // The hour has rows, and none with CPU or memory usage.
	FetchedEarly bool // The hour has rows, and all were fetched before it ended.
}

// Verdict decides whether the hour's usage is complete. Stored rows take precedence over the
// ledger entry, because charges are computed from them: the rows of an hour that was given up
// are finalized while its entry stays open or failed.
func (f HourFacts) Verdict() Verdict {
	switch f.Rows {
	case RowsDropped:
		return HourDropped
	case RowsProvisional:
		return HourProvisional
	case RowsFinal:
		if f.Doubt != "" || f.State == Failed {
			return HourPartial
		}
		return HourComplete
	case RowsNone:
		if f.State == Final {
			return HourNotCollected
		}
	case RowsNotRead:
	}

	switch {
	case f.Held:
		return HourProvisional
	case f.givenUp():
		return HourGivenUp
	case f.State == Final || f.State == Empty:
		return f.finalVerdict()
	case f.NotExpected:
		return HourNotExpected
	case f.State == Open:
		return HourProvisional
	case f.State == Failed:
		return HourFailed
	}
	return HourNotCollected
}

// givenUp reports whether no run will collect the hour again. Missed settles a custom meter's
// hour. An allocation entry keeps that doubt even if the hour is fetched again later.
func (f HourFacts) givenUp() bool {
	if f.CustomMeter {
		return f.Doubt == Missed
	}
	return f.State == Failed && f.GivenUp
}

// finalVerdict returns the verdict on an entry that is Final or Empty. A running cluster
// always has allocations, whereas a healthy custom meter can have no series.
func (f HourFacts) finalVerdict() Verdict {
	switch {
	case f.State == Empty && !f.CustomMeter:
		return HourEmpty
	case f.NoUsage:
		return HourWithoutUsage
	case f.Doubt != "" || f.Doubted || f.FetchedEarly:
		return HourPartial
	}
	return HourComplete
}
