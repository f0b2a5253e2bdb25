package main

// statementMutants returns deliberate bugs in month-end billing that the tests must
// catch. A statement is a month's invoice, and its cut-off the last hour that it bills.
// A re-rating corrects a month's prices.
func statementMutants() []mutant {
	const core, dir = "internal/core/billing/statement", "internal/billing/statements"
	return []mutant{
		{
			name: "a statement's missing cents go to the smallest remainders",
			file: core + "/round.go",
			old:  "cmp.Compare(remainders[b], remainders[a])",
			new:  "cmp.Compare(remainders[a], remainders[b])",
			pkg:  core,
		},
		{
			name: "the cut-off hour is billed again on the next statement",
			file: "internal/billing/store/sql/late_hours.sql",
			old:  "billed.cutoff + interval '1 hour'",
			new:  "billed.cutoff",
			pkg:  dir,
			run:  "TestLateCharges",
		},
		{
			name: "a statement's cut-off passes a provisional hour",
			file: dir + "/charges.go",
			old:  "ok && !f.last.Before(provisional.first)",
			new:  "ok && ctx.Err() != nil",
			pkg:  dir,
			run:  "TestEveryMicroIsBilledOnce",
		},
		{
			name: "an adjustment misses a close that committed while it waited",
			file: postgresDir + "/statements.go",
			old:  "visible != committed {",
			new:  "visible > committed {",
			pkg:  dir,
			run:  "TestCloseRacesAdjustAndClose",
		},
		{
			name: "a re-rating also undoes credits",
			file: dir + "/rerate.go",
			old:  "a.kind = 'rerate' AND ",
			new:  "",
			pkg:  "internal/cli/billing",
			run:  "TestRerateReplacesEarlierReratings",
		},
		{
			name: "month end: an undated edit changes the month that has ended",
			file: "internal/core/billing/contract/history.go",
			old:  "month: month, whole: applies,",
			new:  "month: month, whole: true,",
			pkg:  dir,
			run:  "TestRandomEdits",
		},
		{
			name: "month end: a namespace leaves a shortfall behind without a blocker",
			file: "internal/core/billing/settlement/moves.go",
			old:  "e.AccountUID == move.From && e.Billed >= negligible",
			new:  "e.AccountUID == move.From && e.Billed < 0",
			pkg:  dir,
			run:  "TestRandomEdits",
		},
		{
			name: "month end: later months keep their draws after a re-rating",
			file: "internal/billing/month/credits.go",
			old:  "if isLinked && !isChanged {",
			new:  "if isLinked && !isChanged && ctx.Err() != nil {",
			pkg:  dir,
			run:  "TestCreditsLinkMonths",
		},
	}
}
