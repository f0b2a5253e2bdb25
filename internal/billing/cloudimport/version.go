package cloudimport

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/focusfile"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// A version is a row of cloud_exports.
type version struct {
	Source                               string
	DeliveredAt, CheckedAt, CoveredUntil time.Time
	Rows, TaggedRows, StrayRows, Digest  int64
	Settings                             focusfile.Settings
	Sample, StraySample                  focusfile.Sample
	Ends                                 int64
	Replaced                             []int64

	Retired, Closed bool // Its source and its month.
}

func newVersion(e *Export, q *Import) *version {
	own := e.Bill.Month(e.Month)
	v := &version{
		DeliveredAt: hour.Earlier(e.DeliveredAt, q.Now).Truncate(time.Microsecond), CoveredUntil: own.CoveredUntil(e.Month),
		Rows: own.Rows, TaggedRows: own.Tagged, StrayRows: e.rows() - own.Rows,
		Digest: e.Bill.Digest(), Settings: e.Options.For(e.Month), Sample: own.Sample, StraySample: e.straySample(), Ends: own.Ends,
	}
	if v.DeliveredAt.Before(e.Month.Start()) { // The file's time was lost.
		v.DeliveredAt = q.Now.Truncate(time.Microsecond)
	}
	v.CheckedAt = v.DeliveredAt
	if e.Listed && !q.CostJob { // The manifest was the newest when it was downloaded.
		v.CheckedAt = hour.Later(v.CheckedAt, hour.Earlier(e.Files[len(e.Files)-1].Modified, q.Now))
	}
	return v
}

// confirm makes v a repetition of the stored version. A copy of a file is no new delivery.
func (v *version) confirm(stored *version, redelivered bool) {
	v.CheckedAt = hour.Later(v.CheckedAt, stored.CheckedAt)
	v.Replaced = stored.Replaced
	if !redelivered || v.DeliveredAt.Before(stored.DeliveredAt) {
		v.DeliveredAt = stored.DeliveredAt
	}
}

// replace makes v the successor of the stored version. The same files with other settings are not outdated.
func (v *version) replace(stored *version) {
	const remembered = 200
	v.Replaced = slices.DeleteFunc(slices.Clone(stored.Replaced), func(digest int64) bool { return digest == v.Digest })
	if v.Settings.Equal(stored.Settings) {
		v.Replaced = append(v.Replaced, stored.Digest)
	}
	v.Replaced = v.Replaced[max(len(v.Replaced)-remembered, 0):]
}

// olderThan returns why v is known to precede the stored version, or "". The rows count before the
// time, which a copy changes. listed means that a manifest shows v to be whole.
func (v *version) olderThan(stored *version, listed bool) string {
	earlier := v.DeliveredAt.Before(stored.DeliveredAt)
	completes := !listed && v.allRows() > stored.allRows() && stored.Sample.Within(v.Sample)
	switch {
	case v.CoveredUntil.Before(stored.CoveredUntil) && (listed || earlier):
		return v.endsBefore(stored)
	case !listed && slices.Contains(stored.Replaced, v.Digest):
		return "it was imported before, and a newer export has replaced it"
	case earlier && v.CoveredUntil.Equal(stored.CoveredUntil) && !completes:
		return fmt.Sprintf("it was written at %s, and the stored export at %s", v.DeliveredAt.UTC().Format(time.RFC3339), stored.DeliveredAt.UTC().Format(time.RFC3339))
	}
	return ""
}

func (v *version) allRows() int64 { return v.Rows + v.StrayRows }

func (v *version) endsBefore(stored *version) string {
	return fmt.Sprintf("its usage ends at %s, and that of the stored export at %s", v.CoveredUntil.Format(time.RFC3339), stored.CoveredUntil.UTC().Format(time.RFC3339))
}

// toleratedRows, or one percent, may be missing in a new version. A correction can merge or drop rows.
const toleratedRows = 10

// partOf returns why v, the version of an export without a manifest, may be only a part of the
// month, or "". lacked is the result of lackedRows.
func (v *version) partOf(stored *version, e *Export, lacked int64) string {
	endsAlike := v.Ends == stored.Ends && v.StrayRows == stored.StrayRows
	shared, of := v.Sample.Shared(stored.Sample)
	switch {
	case v.CoveredUntil.Before(stored.CoveredUntil):
		return v.endsBefore(stored)
	case v.allRows() < stored.allRows() && v.Sample.Within(stored.Sample) && !endsAlike:
		return fmt.Sprintf("it has %d rows, and the stored export has %d", v.allRows(), stored.allRows())
	case lacked > max(toleratedRows, stored.Rows/100) || e.Mixed && 2*lacked > stored.Rows:
		return fmt.Sprintf("it lacks %d of the %d rows of the stored export", lacked, stored.allRows())
	case shared == 0 && of > toleratedRows && e.Bill.Month(e.Month).Named > toleratedRows:
		return "it has none of the stored export's rows"
	}
	return ""
}

func (s *session) putVersion(ctx context.Context, month bill.Month, v *version) error {
	return s.exec(ctx, "store the export", sqlFile("put_version"), pgx.NamedArgs{
		"period": month.Start(), "delivered_at": v.DeliveredAt, "checked_at": v.CheckedAt, "covered_until": v.CoveredUntil,
		"rows": v.Rows, "tagged_rows": v.TaggedRows, "stray_rows": v.StrayRows, "digest": v.Digest, "settings": v.Settings,
		"sample": append([]int64{}, v.Sample...), "replaced": append([]int64{}, v.Replaced...),
		"stray_sample": append([]int64{}, v.StraySample...), "ends": v.Ends,
	})
}
