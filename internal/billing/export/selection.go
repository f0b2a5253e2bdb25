package export

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

var (
	//go:embed sql/closed_hours.sql
	closedHoursSQL string
	//go:embed sql/open_hours.sql
	openHoursSQL string
	//go:embed sql/bases.sql
	basesSQL string
)

// A selection holds which hours of which Subscriptions a month's export covers. For a
// closed (invoiced) month it comes only from what was stored with the invoices, so that
// later changes cannot alter the export.
type selection struct {
	closed          bool
	issuer          string
	assumedCurrency *string // For charges without a currency.

	hours         statements.Hours
	namespaceUIDs map[string]string // By Subscription uid.

	accounts map[int64]account  // By the serial number of their statement.
	numbers  map[account]string // Statement numbers.

	bases map[sku]pricing.Basis
}

// A sku is one meter of an Offering.
type sku struct {
	offeringUID string
	meter       meter.Name
}

// An account is a namespace and a currency. It gets at most one statement (invoice) per
// month.
type account struct{ namespace, namespaceUID, currency string }

func selectMonth(ctx context.Context, snap *report.Snapshot, month bill.Period) (*selection, error) {
	last, err := statements.LastClosed(ctx, snap)
	if err != nil {
		return nil, err
	}
	s := &selection{closed: month.From.Before(last.To), namespaceUIDs: map[string]string{}, accounts: map[int64]account{}, numbers: map[account]string{}}
	if s.closed {
		err = s.readClosed(ctx, snap, month)
	} else {
		err = s.readOpen(ctx, snap, month)
	}
	if err == nil {
		s.bases, err = readBases(ctx, snap)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read what %s bills: %w", month, err)
	}
	earliest := slices.MinFunc(append([]time.Time{month.From}, s.hours.First...), time.Time.Compare)
	return s, snap.RequireRetained(ctx, bill.Period{From: earliest.UTC(), To: month.To})
}

func readBases(ctx context.Context, snap *report.Snapshot) (map[sku]pricing.Basis, error) {
	var (
		key   sku
		basis string
	)
	bases := map[sku]pricing.Basis{}
	rows, _ := snap.Tx.Query(ctx, basesSQL, snap.ClusterID) // ForEachRow returns the error.
	_, err := pgx.ForEachRow(rows, []any{&key.offeringUID, &key.meter, &basis}, func() error {
		bases[key] = pricing.Basis(basis)
		return nil
	})
	return bases, err
}

func monthArgs(snap *report.Snapshot, month bill.Period) pgx.NamedArgs {
	args := snap.Args()
	args["from"], args["to"] = month.From, month.To
	return args
}

func (s *selection) readClosed(ctx context.Context, snap *report.Snapshot, month bill.Period) error {
	args := monthArgs(snap, month)
	err := snap.Tx.QueryRow(ctx, "SELECT issuer, assumed_currency FROM billing_periods WHERE cluster_id = @cluster_id AND period = @from", args).
		Scan(&s.issuer, &s.assumedCurrency)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil // The month had no entries and was closed with a later one.
	}
	if err != nil {
		return err
	}
	var (
		serial int64
		number string
		a      account
	)
	rows, _ := snap.Tx.Query(ctx, `
		SELECT serial, number, namespace, coalesce(namespace_uid::text, ''), currency
		  FROM statements
		 WHERE cluster_id = @cluster_id AND period = @from AND (@namespaces::text[] IS NULL OR namespace = ANY (@namespaces))`, args)
	_, err = pgx.ForEachRow(rows, []any{&serial, &number, &a.namespace, &a.namespaceUID, &a.currency}, func() error {
		s.accounts[serial], s.numbers[a] = a, number
		return nil
	})
	if err != nil {
		return err
	}
	return s.readHours(ctx, snap, closedHoursSQL, args)
}

// readOpen selects what invoicing the month now would bill, including late hours: those
// of earlier months that are on no invoice yet.
func (s *selection) readOpen(ctx context.Context, snap *report.Snapshot, month bill.Period) error {
	late, err := statements.LateHours(ctx, snap, month)
	if err != nil {
		return err
	}
	if s.issuer, err = statements.Issuer(ctx, snap); err != nil {
		return err
	}
	args := monthArgs(snap, month)
	args["late_uids"], args["late_first"] = late.UIDs, late.First
	return s.readHours(ctx, snap, openHoursSQL, args)
}

func (s *selection) readHours(ctx context.Context, snap *report.Snapshot, sql string, args pgx.NamedArgs) error {
	var (
		uid, namespaceUID string
		first, last       time.Time
	)
	rows, _ := snap.Tx.Query(ctx, sql, args) // ForEachRow returns the error.
	_, err := pgx.ForEachRow(rows, []any{&uid, &namespaceUID, &first, &last}, func() error {
		h := &s.hours
		h.UIDs, h.First, h.Last = append(h.UIDs, uid), append(h.First, first), append(h.Last, last)
		s.namespaceUIDs[uid] = namespaceUID
		return nil
	})
	return err
}
