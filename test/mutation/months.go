package main

// monthMutants returns bugs that show only when several features meet in one month.
func monthMutants() []mutant {
	const pkg, run = "internal/billing/jobs/chargerun", "TestRandomMonths"
	return []mutant{
		{
			name: "the usage of a restored Subscription stays recorded as unbilled",
			file: pkg + "/batch_writer.go",
			old:  "return w.recountUsage(ctx, tx, b)",
			new:  "return nil",
			pkg:  pkg,
			run:  "TestIdleAfterLateChargesByRequest",
		},
		{
			name: "a closed month is not settled again after late idle cost",
			file: "internal/billing/month/sql/changed_months.sql",
			old:  "i.amount_micros IS NOT NULL",
			new:  "false",
			pkg:  pkg,
			run:  run,
		},
		{
			name: "a new owner of a namespace name continues the former owner's record",
			file: postgresDir + "/sql/match_restores.sql",
			old:  "              ELSE 'Other'\n",
			new:  "              ELSE 'Same'\n",
			pkg:  pkg,
			run:  run,
		},
		{
			name: "idle cost keeps the rate that OpenCost had",
			file: "internal/core/billing/idle/hour.go",
			old:  "return u.Rate.Micros, base.Micros, u.Rate.Currency, true",
			new:  "return 1, 1, u.Rate.Currency, true",
			pkg:  pkg,
			run:  run,
		},
	}
}
