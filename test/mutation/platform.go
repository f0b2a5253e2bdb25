package main

// platformMutants returns bugs in cloud costs and shared costs.
func platformMutants() []mutant {
	const pkg = "internal/billing/statements"
	return []mutant{
		{
			name: "a filter divides a pool among the selected namespaces",
			file: "internal/billing/month/platform.go",
			old:  "l.queryParties(ctx, l.snapshot.Cluster())",
			new:  "l.queryParties(ctx, l.snapshot)",
			pkg:  pkg,
			run:  "TestAFilterChangesNoShare",
		},
		{
			name: "a late charge moves the shares of a closed month",
			file: "internal/billing/month/platform.go",
			old:  "case !l.closes.Closed(r.month):",
			new:  "case ctx.Err() == nil:",
			pkg:  pkg,
			run:  "TestLateChargesAndReratingsMoveNoShare",
		},
		{
			name: "a later delivery of a closed month is not billed",
			file: "internal/billing/month/sql/changed_months.sql",
			old:  "AND @cloud::boolean",
			new:  "AND NOT @cloud::boolean",
			pkg:  pkg,
			run:  "TestAnotherDeliveryAloneSettlesAClosedMonthAgain",
		},
		{
			name: "the cluster's own cloud costs are billed",
			file: "internal/core/billing/cloudbill/attribution.go",
			old:  "if !c.Excluded {\n",
			new:  "if c.Rows >= 0 {\n",
			pkg:  pkg,
			run:  "TestCloudAndSharedCostsMeetTheTermsOfAnAccount",
		},
	}
}
