package statements

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/pdf"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// The reasons for which an adjustment is refused.
const (
	ReasonIDConflict       = "IdConflict"
	ReasonAlreadyReversed  = "AlreadyReversed"
	ReasonReratedSince     = "ReratedSince"
	ReasonAmbiguousName    = "AmbiguousName"
	ReasonCurrencyMismatch = "CurrencyMismatch"
	ReasonBeforeActivation = "BeforeActivation"
	ReasonLargeAmount      = "LargeAmount"
)

// A Booking holds the arguments shared by all requests that store (book) adjustments:
// Adjust for a credit, correction or fee, Reverse to undo one, and Rerate to reprice a month.
type Booking struct {
	ID     string // The idempotency key.
	Reason string
	Now    time.Time
	Scope  store.Scope
	DryRun bool

	// Warn, if set, receives each warning before anything is stored, also if the request
	// is then refused.
	Warn func(warning string)
}

func (b Booking) warn(warnings ...string) {
	for _, w := range warnings {
		if b.Warn != nil {
			b.Warn(w)
		}
	}
}

// Validate returns a *bill.InputError for each invalid field.
func (b Booking) Validate() error {
	return errors.Join(statement.CheckID("--id", b.ID), statement.CheckText("--reason", b.Reason, "Outage on 12 January"))
}

func (b Booking) checkMonth(month bill.Month) error {
	if month.IsZero() || month.Start().After(b.Now) {
		return bill.Invalidf("invalid --period %s: use the current month or an earlier one, such as %s", month, bill.MonthOf(b.Now))
	}
	return nil
}

// A BookingResult holds the rows of one id. Created is false for a repeated request,
// a dry run, and a re-rating that changes nothing.
type BookingResult struct {
	Effect // Zero for a repeated request.

	Created     bool                   `json:"created"`
	Adjustments []statement.Adjustment `json:"adjustments"`

	// IdleChange is what a re-rating of an open month adds to the idle shares of its close.
	IdleChange bill.Sums `json:"idleChange,omitempty"`

	// ContractChange is the same for monthly terms and an account's terms.
	ContractChange bill.Sums `json:"contractChange,omitempty"`
}

// An operation is one way to book adjustments.
type operation interface {
	// repeats reports whether the same request created the rows that have its id.
	repeats(ctx context.Context, snap *store.Snapshot, stored []statement.Adjustment) (bool, error)

	// prepare returns the new rows, without the fields that Booking.complete sets.
	prepare(ctx context.Context, snap *store.Snapshot) ([]statement.Adjustment, error)
}

// book stores the rows of an operation, unless its id is already in use.
func (b Booking) book(ctx context.Context, db *store.Store, op operation) (BookingResult, error) {
	if e := pdf.CheckText("--reason", b.Reason); e != nil {
		b.warn(fmt.Sprintf("%s; the statement's PDF will show [%U] in its place, and a booked reason cannot be changed", e.Problem(), e.Character))
	}
	var result BookingResult
	err := write(ctx, db, b.Scope, b.DryRun, func(snap *store.Snapshot) (err error) {
		if result.Adjustments, err = adjustmentsWithID(ctx, snap, b.ID); err != nil {
			return err
		}
		if len(result.Adjustments) > 0 {
			return b.requireRepeat(ctx, snap, op, result.Adjustments)
		}
		rows, err := op.prepare(ctx, snap)
		if err != nil {
			return err
		}
		if len(rows) == 0 {
			return nil
		}
		result.Adjustments = rows
		if err := b.complete(ctx, snap, rows); err != nil {
			return err
		}
		if result.Effect, err = b.effect(ctx, snap, rows); err != nil {
			return err
		}
		if b.DryRun {
			return nil
		}
		result.Created = true
		result.Adjustments, err = b.store(ctx, snap, rows)
		return err
	})
	if err != nil {
		return BookingResult{}, err
	}
	return result, nil
}

func (b Booking) requireRepeat(ctx context.Context, snap *store.Snapshot, op operation, stored []statement.Adjustment) error {
	first := stored[0]
	same, err := op.repeats(ctx, snap, stored)
	if err != nil {
		return err
	}
	if same && first.Reason == b.Reason {
		reversal, err := readAdjustments(ctx, snap, "a.reverses = @id AND a.item = 1", pgx.NamedArgs{"id": b.ID})
		if err != nil {
			return err
		}
		for _, a := range reversal {
			b.warn(fmt.Sprintf("%s was reversed by %s; to book it again, use a new --id", b.ID, a.ID))
		}
		return nil
	}
	return bill.Refuse(bill.Blocker{Reason: ReasonIDConflict, Subject: b.ID, Message: fmt.Sprintf(
		"A %s with other arguments was booked under this id at %s. Choose another --id; to undo it, use adjust --reverse %s.",
		first.Kind, first.CreatedAt.Format(time.RFC3339), b.ID)})
}

// complete sets the id, the reason, the billing period and the Subscription's newest
// version. It returns store.ErrNotFound for a Subscription that is out of scope.
func (b Booking) complete(ctx context.Context, snap *store.Snapshot, rows []statement.Adjustment) error {
	history, err := snap.Closes(ctx)
	if err != nil {
		return err
	}
	month := history.BillingMonth(rows[0].Period)
	if err := snap.RequireRetained(ctx, month.Period()); err != nil {
		return err
	}
	versions, err := snap.Cluster().Versions(ctx, nil)
	if err != nil {
		return err
	}
	newest := map[string]int64{}
	for id, v := range versions {
		newest[v.UID] = max(newest[v.UID], id)
	}
	for i := range rows {
		a := &rows[i]
		a.ID = b.ID
		a.Reason = b.Reason
		a.BillingPeriod = month
		a.VersionID = newest[a.UID]
		source := a.Source()
		a.Meter = statement.Optional(source.Meter())
		a.Class = source.Class()
		if a.UID == "" && a.Kind.AfterTerms() && !snap.Scope.All() {
			return fmt.Errorf("the %s of BillingAccount %s %w in the selected namespaces", a.Kind, a.AccountName, store.ErrNotFound)
		}
		if a.UID == "" {
			continue
		}
		// A contract can change the amounts of other Subscriptions than the selected ones.
		if a.VersionID == 0 || !a.Kind.Contractual() && !snap.Scope.Contains(versions[a.VersionID].Namespace) {
			return fmt.Errorf("subscription %q %w in the selected namespaces", a.UID, store.ErrNotFound)
		}
		a.Namespace = versions[a.VersionID].Namespace
		a.Name = versions[a.VersionID].Name
	}
	slices.SortFunc(rows, func(x, y statement.Adjustment) int {
		return cmp.Or(cmp.Compare(x.Kind.Step(), y.Kind.Step()),
			cmp.Compare(x.Namespace, y.Namespace), cmp.Compare(x.Name, y.Name), cmp.Compare(x.UID, y.UID),
			cmp.Compare(x.Source(), y.Source()), cmp.Compare(x.Currency, y.Currency), cmp.Compare(x.AccountName, y.AccountName), cmp.Compare(x.TermID, y.TermID))
	})
	return nil
}

// store inserts rows and returns them as stored.
func (b Booking) store(ctx context.Context, snap *store.Snapshot, rows []statement.Adjustment) ([]statement.Adjustment, error) {
	if err := postgres.AddAdjustments(ctx, snap.Tx, snap.ClusterID, rows, b.Now); err != nil {
		return nil, err
	}
	return adjustmentsWithID(ctx, snap, b.ID)
}

func adjustmentsWithID(ctx context.Context, snap *store.Snapshot, id string) ([]statement.Adjustment, error) {
	return readAdjustments(ctx, snap, "a.id = @id", pgx.NamedArgs{"id": id})
}

// adjustmentsBilledIn returns the adjustments that belong on the statements of p.
func adjustmentsBilledIn(ctx context.Context, snap *store.Snapshot, p bill.Period) ([]statement.Adjustment, error) {
	return readAdjustments(ctx, snap, sqlFile("billed_in"), pgx.NamedArgs{"from": p.From, "to": p.To})
}

func readAdjustments(ctx context.Context, snap *store.Snapshot, condition string, args pgx.NamedArgs) ([]statement.Adjustment, error) {
	return query[statement.Adjustment](ctx, snap, "the adjustments", sqlFile("adjustments")+" AND "+condition+" ORDER BY a.id, a.item", args)
}
