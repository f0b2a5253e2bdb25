package export

import (
	"context"
	_ "embed"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
)

//go:embed sql/resources.sql
var resourcesTemplate string

var resourcesSQL = strings.ReplaceAll(resourcesTemplate, "{{parts}}", report.ChargePartsSQL)

// readResources streams the data to export and calls visit once per Subscription (a
// resource, in FOCUS terms), in uid order. visit must not keep its argument. If a charge
// has no currency, readResources returns a *bill.RefusalError and does not call visit.
func readResources(ctx context.Context, snap *report.Snapshot, q Request, s *selection, visit func(*resource) error) error {
	args := monthArgs(snap, q.Month)
	args["uids"], args["first"], args["last"] = s.hours.UIDs, s.hours.First, s.hours.Last
	args["serials"], args["assumed_currency"] = slices.Collect(maps.Keys(s.accounts)), s.assumedCurrency
	args["unit"], args["provisional"] = string(q.Granularity), q.IncludeProvisional && !s.closed
	if !snap.Scope.All() {
		args["scope_uids"] = s.hours.UIDs
	}
	rows, err := snap.Tx.Query(ctx, resourcesSQL, args)
	if err != nil {
		return err
	}
	defer rows.Close()

	var (
		current         resource
		withoutCurrency = map[int64]bool{} // By version.
		scanner         = newRowScanner()
	)
	for rows.Next() {
		if err := scanner.scan(rows); err != nil {
			return err
		}
		// The query returns charges without a currency first, marked by a NULL uid.
		if !scanner.uid.Valid {
			withoutCurrency[scanner.version] = true
			continue
		}
		if len(withoutCurrency) > 0 {
			rows.Close()
			return refuseUnknownCurrency(ctx, snap, slices.Collect(maps.Keys(withoutCurrency)))
		}
		if scanner.uid.Bytes != current.uid {
			if err := visit(&current); err != nil { // The first one is empty.
				return err
			}
			current = resource{uid: scanner.uid.Bytes, charges: current.charges[:0]}
		}
		if err := scanner.addTo(&current); err != nil {
			return err
		}
	}
	if err := rows.Err(); err != nil {
		return err
	}
	return visit(&current)
}

// A rowScanner holds the current row of resources.sql: either a sum of charges, or a JSON
// record with Subscription metadata, an adjustment or an invoice line.
type rowScanner struct {
	uid, offeringUID pgtype.UUID
	record           []byte // Nil for a charge.
	version          int64
	quantity         string
	charge           focus.Charge

	chargeTargets, recordTargets []any // pgx skips nil targets.
}

func newRowScanner() *rowScanner {
	s := &rowScanner{}
	c := &s.charge
	s.chargeTargets = []any{
		&s.uid, nil, &s.version, &s.offeringUID, &c.Start, (*string)(&c.Meter), &c.Currency,
		(*int64)(&c.UnitPrice), (*int64)(&c.Amount), &s.quantity, &c.Provisional,
	}
	s.recordTargets = make([]any, len(s.chargeTargets))
	s.recordTargets[0] = &s.uid
	return s
}

func (s *rowScanner) scan(rows pgx.Rows) error {
	if s.record = rows.RawValues()[1]; s.record != nil {
		return rows.Scan(s.recordTargets...)
	}
	return rows.Scan(s.chargeTargets...)
}

func (s *rowScanner) addTo(r *resource) error {
	if s.record != nil {
		return r.addRecord(s.record)
	}
	quantity, ok := new(big.Int).SetString(s.quantity, 10)
	if !ok {
		return fmt.Errorf("invalid quantity %q", s.quantity)
	}
	s.charge.Subscription, s.charge.OfferingUID, s.charge.Quantity = r.version(s.version), uuid.UUID(s.offeringUID.Bytes).String(), quantity
	r.charges = append(r.charges, s.charge)
	return nil
}

func refuseUnknownCurrency(ctx context.Context, snap *report.Snapshot, versions []int64) error {
	rows, _ := snap.Tx.Query(ctx, "SELECT DISTINCT namespace || '/' || name FROM subscriptions WHERE cluster_id = $1 AND id = ANY ($2) ORDER BY 1",
		snap.ClusterID, versions)
	blockers, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (bill.Blocker, error) {
		b := bill.Blocker{
			Reason:  statements.ReasonCurrencyUnknown,
			Message: "The Subscription has charges without a currency, which FOCUS requires. Close the month with --assume-currency, then export it.",
		}
		err := row.Scan(&b.Subject)
		return b, err
	})
	if err != nil {
		return err
	}
	return bill.Refuse(blockers...)
}
