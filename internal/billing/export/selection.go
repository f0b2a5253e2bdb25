package export

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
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

	billing billingAccounts
	scoped  bool // Limited to namespaces, so nothing may show a BillingAccount.

	bases  map[sku]pricing.Basis
	custom customTerms
}

// A sku is one meter of an Offering.
type sku struct {
	offeringUID string
	meter       meter.Name
}

// An account is a namespace or a BillingAccount, and a currency. It gets at most one statement per month.
type account struct{ namespace, namespaceUID, uid, currency string }

func accountOf(e *focus.Entry) account {
	if e.Account != nil {
		return account{uid: e.Account.UID, currency: e.Currency}
	}
	return account{namespace: e.Subscription.Namespace, namespaceUID: e.Subscription.NamespaceUID, currency: e.Currency}
}

// selectMonth limits the selection to a BillingAccount unless accountUID is empty.
func selectMonth(ctx context.Context, snap *store.Snapshot, month bill.Month, accountUID string) (*selection, error) {
	last, err := snap.LastClosed(ctx)
	if err != nil {
		return nil, err
	}
	s := &selection{
		closed: month <= last, scoped: !snap.Scope.All(),
		namespaceUIDs: map[string]string{}, accounts: map[int64]account{}, numbers: map[account]string{},
	}
	if err := s.load(ctx, snap, month, accountUID); err != nil {
		return nil, fmt.Errorf("cannot read what %s bills: %w", month, err)
	}
	earliest := slices.MinFunc(append([]time.Time{month.Start()}, s.hours.First...), time.Time.Compare)
	return s, snap.RequireRetained(ctx, bill.Period{From: earliest.UTC(), To: month.End()})
}

// load reads what the month bills, and the terms that describe its rows.
func (s *selection) load(ctx context.Context, snap *store.Snapshot, month bill.Month, accountUID string) error {
	var err error
	if s.closed {
		err = s.readClosed(ctx, snap, month, accountUID)
	} else {
		err = s.readOpen(ctx, snap, month)
	}
	if err != nil {
		return err
	}
	if s.closed || !s.scoped {
		if err := s.readAccounts(ctx, snap, month, accountUID); err != nil {
			return err
		}
	}
	s.bases, err = readBases(ctx, snap)
	if err != nil {
		return err
	}
	s.custom, err = readCustomTerms(ctx, snap)
	return err
}

func readBases(ctx context.Context, snap *store.Snapshot) (map[sku]pricing.Basis, error) {
	type row struct {
		OfferingUID string
		Meter       meter.Name
		Basis       pricing.Basis
	}
	bases := map[sku]pricing.Basis{}
	return bases, postgres.Each(ctx, snap.Tx, postgres.NewQuery("", sqlFile("bases"), snap.ClusterID), func(r *row) error {
		bases[sku{r.OfferingUID, r.Meter}] = r.Basis
		return nil
	})
}

func monthArgs(snap *store.Snapshot, month bill.Month) pgx.NamedArgs {
	args := snap.Args()
	args["from"] = month.Start()
	args["to"] = month.End()
	return args
}

func (s *selection) readClosed(ctx context.Context, snap *store.Snapshot, month bill.Month, accountUID string) error {
	type closing struct {
		Issuer          string
		AssumedCurrency *string
	}
	type issued struct {
		Serial                                                int64
		Number, Namespace, NamespaceUID, AccountUID, Currency string
	}
	args := monthArgs(snap, month)
	c, err := postgres.One[closing](ctx, snap.Tx, postgres.NewQuery("", "SELECT issuer, assumed_currency FROM billing_periods WHERE cluster_id = @cluster_id AND period = @from", args))
	if errors.Is(err, pgx.ErrNoRows) {
		return nil // The month had no entries and was closed with a later one.
	}
	if err != nil {
		return err
	}
	if accountUID != "" {
		args["account_uid"] = accountUID
	}
	s.issuer = c.Issuer
	s.assumedCurrency = c.AssumedCurrency
	err = postgres.Each(ctx, snap.Tx, postgres.NewQuery("", sqlFile("statements"), args), func(r *issued) error {
		a := account{r.Namespace, r.NamespaceUID, r.AccountUID, r.Currency}
		s.accounts[r.Serial] = a
		s.numbers[a] = r.Number
		return nil
	})
	if err != nil {
		return err
	}
	return s.readHours(ctx, snap, sqlFile("closed_hours"), args)
}

// readOpen selects what invoicing the month now would bill, including late hours: those
// of earlier months that are on no invoice yet.
func (s *selection) readOpen(ctx context.Context, snap *store.Snapshot, month bill.Month) error {
	late, err := statements.LateHours(ctx, snap, month)
	if err != nil {
		return err
	}
	closes, err := snap.Closes(ctx)
	if err != nil {
		return err
	}
	s.issuer = closes.Issuer(snap.ClusterID)
	args := monthArgs(snap, month)
	args["late_uids"] = late.UIDs
	args["late_first"] = late.First
	return s.readHours(ctx, snap, sqlFile("open_hours"), args)
}

func (s *selection) readHours(ctx context.Context, snap *store.Snapshot, sql string, args pgx.NamedArgs) error {
	return postgres.Each(ctx, snap.Tx, postgres.NewQuery("", sql, args), func(c *postgres.Cutoff) error {
		h := &s.hours
		h.UIDs = append(h.UIDs, c.UID)
		h.First = append(h.First, c.FirstHour)
		h.Last = append(h.Last, c.LastHour)
		s.namespaceUIDs[c.UID] = c.NamespaceUID
		return nil
	})
}
