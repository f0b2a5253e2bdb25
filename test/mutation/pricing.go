package main

// pricingMutants covers billing by request and the sharing of idle cost.
func pricingMutants() []mutant {
	const sqlDir, run, statements = "internal/clients/postgres/sql", "internal/billing/jobs/chargerun", "internal/billing/statements"
	return []mutant{
		{
			name: "an allocation without a recorded request is free",
			file: sqlDir + "/billable_sums.sql",
			old:  "coalesce(cpu.requested, cpu.used)",
			new:  "coalesce(cpu.requested, 0)",
			pkg:  run,
			run:  "TestBasis",
		},
		{
			name: "a CPU request counts for the whole hour instead of the run time",
			file: sqlDir + "/billable_rows.sql",
			old:  "cpu_core_request_avg * (whole * weight)",
			new:  "cpu_core_request_avg * (3600 * weight)",
			pkg:  run,
			run:  "TestAgreesWithReference",
		},
		{
			name: "a request that was not recorded counts as a late change",
			file: sqlDir + "/count_late_changes.sql",
			old:  "coalesce(a.cpu_core_request_avg, s.cpu_core_request_avg)",
			new:  "a.cpu_core_request_avg",
			pkg:  "internal/clients/postgres",
			run:  "TestLateChangesOfRequests",
		},
		{
			name: "idle shares exceed the idle cost if more is billed than measured",
			file: "internal/core/billing/idle/hour.go",
			old:  "h.Measured.Cmp(total) > 0",
			new:  "h.Measured.Sign() > 0",
			pkg:  "internal/core/billing/idle",
		},
		{
			name: "hours after the cut-off get an idle share",
			file: "internal/core/billing/settlement/idle.go",
			old:  "c.Start.After(s.Through[c.UID])",
			new:  "s.Through[c.UID].IsZero()",
			pkg:  statements,
			run:  "TestIdleCountsOnlyBilledHours",
		},
		{
			name: "the idle cost of a monitoring outage is collected",
			file: sqlDir + "/add_idle_hours.sql",
			old:  " AND doubt IS NULL",
			new:  "",
			pkg:  "internal/billing/jobs/allocation",
			run:  "TestNoIdleCostOfDoubtfulHours",
		},
		{
			name: "tenants see the cluster's idle cost",
			file: "internal/billing/explain/explain.go",
			old:  "scope.All() {\n\t\t\tp := s.Pool",
			new:  "scope.Contains(\"a\") {\n\t\t\tp := s.Pool",
			pkg:  "internal/cli/billing",
			run:  "TestIdleSharesInEveryReport",
		},
	}
}
