package statements

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// DefaultGrace is how long after its end a month stays open by default.
const DefaultGrace = 24 * time.Hour

// A CloseRequest holds the arguments of the close command.
type CloseRequest struct {
	Month          bill.Month
	Now            time.Time
	Grace          time.Duration
	Issuer         string   // Empty selects [store.Closes.Issuer].
	AssumeCurrency string   // For fees without a currency.
	Allow          []string // Reasons from Waivable.
	DryRun         bool

	// An empty detail or prefix defaults to that of the previous close. [None] removes it.
	IssuerDetails statement.IssuerDetails
	NumberPrefix  string

	// MixedCurrencies lists the mixes of currencies that are intended, and no blocker.
	MixedCurrencies []CurrencyMix

	// HoldAbove, if set, blocks the close on larger changes, unless Approval is that of their [Hold].
	HoldAbove *statement.Threshold
	Approval  string

	// Duplicates is the result of audit.DuplicateLedgers, which needs connections of its own.
	Duplicates []audit.Finding

	provisional bool // See Filter.Provisional.
}

// Validate returns a *bill.InputError for each invalid field.
func (q CloseRequest) Validate() error {
	var errs []error
	if q.Month.IsZero() {
		errs = append(errs, bill.Invalidf("--period is missing: use a month, such as 2027-01"))
	}
	if q.Grace < 0 {
		errs = append(errs, bill.Invalidf("invalid --grace %s: use a duration that is not negative, such as 24h or 0", q.Grace))
	}
	errs = append(errs, q.validateIssuer())
	if q.AssumeCurrency != "" {
		errs = append(errs, statement.CheckCurrency("--assume-currency", q.AssumeCurrency))
	}
	for _, reason := range q.Allow {
		if !slices.Contains(Waivable, reason) {
			errs = append(errs, bill.Invalidf("invalid --allow %q: use any of %s, such as --allow HoursMissing,MixedCurrencies", reason, strings.Join(Waivable, ", ")))
		}
	}
	return errors.Join(errs...)
}

// A CloseResult is the outcome of Close.
type CloseResult struct {
	Period     bill.Month            `json:"period"`
	Created    bool                  `json:"created"`
	Statements []statement.Statement `json:"statements"`
	Idle       *IdleReport           `json:"idle,omitempty"` // Nil if no Subscription shares idle cost.

	AlreadyClosed bool `json:"-"`

	Hold Hold `json:"-"` // The only field that is also set if the close is refused.

	// Warnings are the blockers that Allow overrode, and findings that do not block.
	Warnings []bill.Blocker `json:"-"`
}

// Close issues the statements of a month and closes it and all earlier months. For a
// closed month it returns the stored statements. A *bill.RefusalError lists every
// blocker, that is, every reason why the month cannot be closed.
func Close(ctx context.Context, db *store.Store, q CloseRequest) (CloseResult, error) {
	if err := q.Validate(); err != nil {
		return CloseResult{}, err
	}
	result := CloseResult{Period: q.Month}
	err := write(ctx, db, store.Scope{}, q.DryRun, func(snap *store.Snapshot) error {
		history, err := snap.Closes(ctx)
		if err != nil {
			return err
		}
		if history.Closed(q.Month) {
			result.AlreadyClosed = true
			if result.Statements, err = List(ctx, snap, Filter{Month: q.Month}); err != nil {
				return err
			}
			result.Idle, err = storedIdleReport(ctx, snap, q.Month)
			return err
		}
		d, err := newDraft(ctx, snap, history, q)
		if err != nil {
			return err
		}
		result.Hold = d.hold
		if len(d.blockers) > 0 {
			return bill.Refuse(d.blockers...)
		}
		if err := d.complete(ctx, snap); err != nil {
			return err
		}
		result.Statements = d.statements
		result.Idle = d.idle.report()
		result.Warnings = d.warnings
		if q.DryRun {
			return nil
		}
		result.Created = true
		return d.issue(ctx, snap, history.Issued())
	})
	if err != nil {
		return CloseResult{Hold: result.Hold}, err
	}
	return result, nil
}

// Blockers returns the reasons for which Close would refuse q, and none for a closed
// month. It only reads, and covers the whole cluster regardless of the snapshot's scope.
func Blockers(ctx context.Context, snap *store.Snapshot, q CloseRequest) ([]bill.Blocker, error) {
	cluster := *snap
	cluster.Scope = store.Scope{}
	history, err := cluster.Closes(ctx)
	if err != nil {
		return nil, err
	}
	if history.Closed(q.Month) {
		return nil, nil
	}
	d, err := newDraft(ctx, &cluster, history, q)
	if err != nil {
		return nil, err
	}
	return d.blockers, nil
}
