// Package month loads what is recorded about a month and settles it. It is the only caller of
// [settlement.Settle], so that an estimate, a close, its verification and a what-if cannot
// disagree about the inputs. It reads and assembles; the rules are in core/billing.
//
// Every command loads a month with [Loader.load], and differs only in its view:
//
//	Method            Used by                Charges            Terms and re-ratings
//	Estimate          bills and forecasts    all                current
//	Close             close                  to the cut-offs    current
//	Recorded          verify                 to the cut-offs    as the close stored them
//	WhatIf            what-if                final              current terms, no re-ratings
//	IdleChange        rerate                 final              current
//	ContractChange    rerate                 to the cut-offs    current
//	CorrectionChange  adjust                 all                current
//	ReversalChange    adjust --reverse       all                current
//	OfAccount         explain                all                current
//
// [Plain] has the same inputs as values, for kubectl finops preview, which has no database.
//
// A closed month always has the accounts that its close recorded. Estimate, Close and OfAccount
// first settle again the closed months that have changed, because those can draw on the same
// prepaid credits.
package month
