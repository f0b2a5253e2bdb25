package audit

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A versionSpan is a range of hours in which a Subscription's charges reference the same
// versions (stored snapshots) of it and its Offering. One calculator
// therefore recomputes all of them. A span is metered if it pays for usage.
type versionSpan struct {
	uid, name  string
	first, end time.Time // end is exclusive.

	versionID, offeringVersionID int64 // Zero if there is none.

	active     tick.ActivePeriod
	calculator charge.Calculator
	usage      int // Index among the metered spans, or -1.
	custom     int // Index among the current batch's spans with custom meters, or -1.

	// finalEnd is the first hour after the watermark, the latest hour whose charges are
	// final. Later rows can be final only if they are close-out rows: the last fee of a
	// deleted Subscription, written in advance.
	finalEnd time.Time

	// Cached result of rereading the watermark.
	watermarkChecked, watermarkAdvanced bool

	otherSources []postgres.Hours // When the Subscription had other usage sources. Nil until sourcesUncertain reads it.
}

// loadSpans returns the spans ordered by UID and hour. Their number grows with version
// changes, not with charged hours.
func loadSpans(ctx context.Context, db postgres.DB, clusterID, uid string, hours postgres.Hours) ([]*versionSpan, error) {
	charged, err := postgres.ChargedSubscriptions(ctx, db, clusterID, uid)
	if err != nil {
		return nil, err
	}
	histories, err := postgres.VersionHistories(ctx, db, clusterID, uid, hours)
	if err != nil {
		return nil, err
	}

	var all []*versionSpan
	for _, s := range charged {
		all = append(all, splitByVersion(s, histories[s.UID], hours)...)
		delete(histories, s.UID)
	}
	if len(histories) > 0 {
		return nil, fmt.Errorf("cannot find subscription uid %q, which has charges", slices.Sorted(maps.Keys(histories))[0])
	}
	if err := loadCalculators(ctx, db, clusterID, all); err != nil {
		return nil, err
	}
	return all, nil
}

// splitByVersion splits hours at each version change. Without any charge, the latest
// versions apply. An unrecorded Subscription gets one span that expects no charges.
func splitByVersion(s postgres.ChargedSubscription, history charge.History[postgres.Versions], hours postgres.Hours) []*versionSpan {
	if s.VersionID == 0 {
		return []*versionSpan{{uid: s.UID, name: "unrecorded", first: hours.First, end: hours.End, usage: -1}}
	}
	if len(history) == 0 {
		history = charge.History[postgres.Versions]{{Version: postgres.Versions{SubscriptionVersionID: s.VersionID, OfferingVersionID: s.OfferingVersionID}}}
	}
	parts := make([]*versionSpan, len(history))
	for i, r := range history {
		parts[i] = &versionSpan{
			uid: s.UID, name: s.Namespace + "/" + s.Name, active: s.ActivePeriod, finalEnd: s.FinalEnd(), usage: -1,
			versionID: r.Version.SubscriptionVersionID, offeringVersionID: r.Version.OfferingVersionID,
		}
		parts[i].first, parts[i].end = history.Span(i, hours.First, hours.End)
	}
	return parts
}

// loadCalculators sets the calculator of each span. It keeps only whether a version has usage
// sources: a cluster may have millions, and PostgreSQL does the matching.
func loadCalculators(ctx context.Context, db postgres.DB, clusterID string, all []*versionSpan) error {
	subscriptions := make([]int64, 0, len(all))
	offerings := make([]int64, 0, len(all))
	for _, t := range all {
		subscriptions = append(subscriptions, t.versionID)
		offerings = append(offerings, t.offeringVersionID)
	}

	hasSources := map[int64]bool{}
	err := eachSources(ctx, db, clusterID, subscriptions, func(id int64, sources []charge.Source) { hasSources[id] = len(sources) > 0 })
	if err != nil {
		return err
	}

	slices.Sort(offerings)
	versions, err := postgres.OfferingVersions(ctx, db, clusterID, slices.Compact(offerings))
	if err != nil {
		return err
	}
	terms := make(map[int64]charge.Terms, len(versions))
	for _, v := range versions {
		if terms[v.ID], err = objects.RecordedTerms(v); err != nil {
			return fmt.Errorf("cannot use version %d of offering \"%s/%s\": %w", v.ID, v.Namespace, v.Name, err)
		}
	}
	index := 0
	for _, t := range all {
		t.calculator = charge.NewCalculator(terms[t.offeringVersionID], t.active, hasSources[t.versionID])
		if t.calculator.Metered() {
			t.usage = index
			index++
		}
	}
	return nil
}

// eachSources streams the usage sources of the given Subscription versions.
func eachSources(ctx context.Context, db postgres.DB, clusterID string, versions []int64, each func(id int64, sources []charge.Source)) error {
	return postgres.SubscriptionSources(ctx, db, clusterID, versions, func(id int64, text []byte) error {
		var given []v1alpha1.UsageSource
		if err := json.Unmarshal(text, &given); err != nil {
			return fmt.Errorf("cannot read the usage sources of version %d: %w", id, err)
		}
		each(id, objects.Sources(given))
		return nil
	})
}

// windows returns the part of hours in which the span must have final rows.
func (t *versionSpan) windows(hours postgres.Hours) charge.Windows {
	if t.active.ActivatedAt.IsZero() {
		return charge.Windows{}
	}
	return t.calculator.Windows(charge.Run{Hour: t.finalEnd, FinalBefore: t.finalEnd}, time.Time{}).
		Within(t.first, t.end).Within(hours.First, hours.End)
}

// finalizedDuringCheck reports whether a concurrent charge run finalized rows, which
// may then be newer than the loaded span. That is the case if they are beyond the
// loaded watermark, are not close-out rows, and the watermark has advanced.
func (v *verification) finalizedDuringCheck(ctx context.Context, t *versionSpan, window time.Time, rows []postgres.RecordedCharge) (bool, error) {
	if window.Before(t.finalEnd) {
		return false, nil
	}
	late := false
	for _, row := range rows {
		details, err := detailsOf(row)
		if err != nil {
			return false, err
		}
		late = late || !details.CloseOut
	}
	if !late {
		return false, nil
	}
	if !t.watermarkChecked {
		watermarks, err := postgres.Watermarks(ctx, v.pool, v.ClusterID, []string{t.uid})
		if err != nil {
			return false, err
		}
		through, ok := watermarks[t.uid]
		t.watermarkChecked = true
		t.watermarkAdvanced = ok && !through.Before(t.finalEnd)
	}
	return t.watermarkAdvanced, nil
}

// sourcesUncertain reports whether an hour without charges may have been finalized under other
// usage sources than the span's. Only a charge records the Subscription's version, so without
// one, any version that was current in the two hours after the hour's end may have applied.
func (v *verification) sourcesUncertain(ctx context.Context, t *versionSpan, window time.Time) (bool, error) {
	if _, _, hasFee := t.calculator.Fee(); hasFee {
		return false, nil
	}
	if t.otherSources == nil {
		other, err := postgres.OtherSources(ctx, v.pool, v.ClusterID, t.uid, t.versionID)
		if err != nil {
			return false, err
		}
		t.otherSources = other
	}
	return slices.ContainsFunc(t.otherSources, func(h postgres.Hours) bool {
		return h.First.Before(window.Add(3*hour.Length)) && (h.End.IsZero() || h.End.After(window.Add(hour.Length)))
	}), nil
}
