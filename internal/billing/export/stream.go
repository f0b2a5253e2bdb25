package export

import (
	"context"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
)

// readResources streams the data to export and calls visit once per Subscription (a
// resource, in FOCUS terms), in uid order. visit must not keep its argument. If a charge
// has no currency, readResources returns a *bill.RefusalError and does not call visit.
func readResources(ctx context.Context, snap *store.Snapshot, q Request, s *selection, visit func(*resource) error) error {
	args := monthArgs(snap, q.Month)
	args["uids"] = s.hours.UIDs
	args["first"] = s.hours.First
	args["last"] = s.hours.Last
	args["serials"] = slices.Collect(maps.Keys(s.accounts))
	args["assumed_currency"] = s.assumedCurrency
	args["unit"] = string(q.Granularity)
	args["provisional"] = q.IncludeProvisional && !s.closed
	if s.billing.selected != nil {
		args["owned"] = s.billing.uids
	}
	if s.scoped || s.billing.selected != nil {
		args["scope_uids"] = append([]string{}, s.hours.UIDs...) // NULL would select all.
	}

	var current resource
	visitAny := func() error {
		if current.uid == uuid.Nil {
			return nil
		}
		return visit(&current)
	}
	withoutCurrency := map[int64]bool{} // By version.
	for row, err := range postgres.Stream[resourceRow](ctx, snap.Tx, postgres.NewQuery("", sqlFile("resources"), args)) {
		if err != nil {
			return err
		}
		// The query returns charges without a currency first, marked by a NULL uid.
		if !row.UID.Valid {
			withoutCurrency[row.Version] = true
			continue
		}
		if len(withoutCurrency) > 0 {
			break
		}
		if row.UID.Bytes != current.uid {
			if err := visitAny(); err != nil {
				return err
			}
			current = resource{uid: row.UID.Bytes, charges: current.charges[:0]}
		}
		if err := row.addTo(&current, s.custom); err != nil {
			return err
		}
	}
	if len(withoutCurrency) > 0 {
		return refuseUnknownCurrency(ctx, snap, slices.Collect(maps.Keys(withoutCurrency)))
	}
	return visitAny()
}

// readAccountRecords returns the adjustments and statement lines that have no Subscription.
func readAccountRecords(ctx context.Context, snap *store.Snapshot, month bill.Month, s *selection) (*resource, error) {
	r := &resource{}
	if s.scoped || len(s.billing.byUID) == 0 {
		return r, nil
	}
	args := monthArgs(snap, month)
	args["serials"] = slices.Collect(maps.Keys(s.accounts))
	records, err := postgres.All[string](ctx, snap.Tx, postgres.NewQuery("", sqlFile("account_records"), args))
	if err != nil {
		return nil, err
	}
	for _, text := range records {
		if err := r.addRecord([]byte(text)); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// A resourceRow is a row of resources.sql: either a sum of charges, or a JSON record with
// Subscription metadata, an adjustment or a statement line.
type resourceRow struct {
	focus.Charge

	UID, Offering  pgtype.UUID
	Record         []byte // Nil for a charge.
	Version        int64
	QuantityDigits string
	UsedDigits     string

	// These are set for a custom meter. The price is in micros.
	ExactPrice string
	BookID     int64
	FirstHour  time.Time
}

func (s *resourceRow) addTo(r *resource, custom customTerms) error {
	if s.Record != nil {
		return r.addRecord(s.Record)
	}
	quantity, ok := new(big.Int).SetString(s.QuantityDigits, 10)
	if !ok {
		return fmt.Errorf("invalid quantity %q", s.QuantityDigits)
	}
	s.Used, ok = new(big.Int).SetString(s.UsedDigits, 10)
	if !ok {
		return fmt.Errorf("invalid usage %q", s.UsedDigits)
	}
	s.Unit = ""
	s.Block = focus.Block{}
	if s.ExactPrice != "" {
		if err := custom.price(s); err != nil {
			return err
		}
	}
	s.Subscription = r.version(s.Version)
	s.OfferingUID = uuid.UUID(s.Offering.Bytes).String()
	s.Quantity = quantity
	r.charges = append(r.charges, s.Charge)
	return nil
}

func refuseUnknownCurrency(ctx context.Context, snap *store.Snapshot, versions []int64) error {
	names, err := postgres.All[string](ctx, snap.Tx, postgres.NewQuery("",
		"SELECT DISTINCT namespace || '/' || name FROM subscriptions WHERE cluster_id = $1 AND id = ANY ($2) ORDER BY 1", snap.ClusterID, versions))
	if err != nil {
		return err
	}
	blockers := make([]bill.Blocker, len(names))
	for i, name := range names {
		blockers[i] = bill.Blocker{
			Reason: statements.ReasonCurrencyUnknown, Subject: name,
			Message: "The Subscription has charges without a currency, which FOCUS requires. Close the month with --assume-currency, then export it.",
		}
	}
	return bill.Refuse(blockers...)
}
