package audit

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// DuplicateLedgers reports the hours that are charged both in the audited ledger
// and in one of s.OtherLedgers. A ledger is the data under one schema and cluster ID. A
// cluster has several if stray whitespace changed either setting.
func DuplicateLedgers(ctx context.Context, s Settings, q Request) ([]Finding, error) {
	if len(s.OtherLedgers) == 0 {
		return nil, nil
	}
	own, err := chargedHours(ctx, s, q)
	if err != nil {
		return nil, err
	}
	var findings []Finding
	for _, other := range s.OtherLedgers {
		s.Database.Schema = other.Schema
		s.ClusterID = other.ClusterID
		charged, err := chargedHours(ctx, s, q)
		if err != nil {
			return nil, fmt.Errorf("cannot compare with %s: %w", other, err)
		}
		for _, hours := range own.intersect(charged) {
			findings = append(findings, Finding{Kind: DuplicateLedger, Hours: hours, OtherLedger: other})
		}
	}
	return findings, nil
}

// chargedHours returns the requested hours that have a final, non-zero charge. It
// opens its own pool because each ledger may be in a different schema.
func chargedHours(ctx context.Context, s Settings, q Request) (hourSet, error) {
	pool, err := open(ctx, s)
	if err != nil {
		return nil, err
	}
	defer pool.Close()

	uid, err := postgres.OriginalUID(ctx, pool, s.ClusterID, strings.ToLower(q.UID))
	if err != nil {
		return nil, err
	}
	var ranges []postgres.Hours
	seen := map[time.Time]bool{}
	for row, err := range postgres.RecordedCharges(ctx, pool, postgres.ChargeQuery{ClusterID: s.ClusterID, UID: uid, Hours: q.hours(), OnlyFinal: true}) {
		if err != nil {
			return nil, err
		}
		if h := row.Window.UTC(); row.Amount != 0 && !seen[h] {
			seen[h] = true
			ranges = append(ranges, postgres.Hours{First: h, End: h.Add(hour.Length)})
		}
	}
	return union(ranges), nil
}
