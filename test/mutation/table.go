package main

import "slices"

// Directories, relative to the repository root.
const (
	opencostDir     = "internal/clients/opencost"
	postgresDir     = "internal/clients/postgres"
	sqlDir          = "internal/clients/postgres/sql"
	controllerDir   = "internal/controller"
	subscriptionDir = "internal/controller/finops/subscription"
	reconcilerDir   = "internal/controller/reconciler"
	convertDir      = "internal/convert"
	chargeDir       = "internal/finops/charge"
	collectionDir   = "internal/finops/collection"
	electionDir     = "internal/finops/election"
	familyDir       = "internal/finops/family"
	gateDir         = "internal/finops/gate"
	hourDir         = "internal/finops/hour"
	moneyDir        = "internal/finops/money"
	offerDir        = "internal/finops/offer"
	pricingDir      = "internal/finops/pricing"
	tickDir         = "internal/finops/tick"
	allocationDir   = "internal/jobs/allocation"
	chargerunDir    = "internal/jobs/chargerun"
	executionDir    = "internal/jobs/execution"
	webhookDir      = "internal/webhook"
	faultsDir       = "test/faults"
)

// allMutants returns the bugs that the tests must detect. Each replaces old with new
// in one file. A condition is often disabled with a clause that is never true, such
// as ctx.Err() != nil, so that its variables stay in use. The glossary in
// docs/README.md defines the billing terms in the names.
func allMutants() []mutant {
	return slices.Concat(
		billingMutants(),
		pricingMutants(),
		statementMutants(),
		billingAPIMutants(),
		forecastMutants(),
		lifecycleMutants(),
		collectionMutants(),
		sqlMutants(),
		controllerMutants(),
		catalogModeMutants(),
		releaseMutants(),
		renderingMutants(),
		targetMutants(),
		discoveryMutants(),
		lockMutants(),
		solarctlMutants(),
	)
}

// billingMutants covers fee and charge calculation. A tick is one fee period, due at
// its end (the boundary). The watermark is the last hour with final charges. Release
// is the removal of a deleted Subscription's finalizer.
func billingMutants() []mutant {
	return []mutant{
		{
			name: "amounts are rounded toward zero",
			file: moneyDir + "/money.go",
			old:  "return FromInt(new(big.Int).Div(exact.Num(), exact.Denom()))",
			new:  "return FromInt(new(big.Int).Quo(exact.Num(), exact.Denom()))",
			pkg:  moneyDir,
		},
		{
			name: "int64 overflow is not detected",
			file: moneyDir + "/money.go",
			old:  "if !micros.IsInt64() {",
			new:  "if micros.BitLen() > 64 {",
			pkg:  moneyDir,
		},
		{
			name: "the margin factor is read as a percentage",
			file: moneyDir + "/margin.go",
			old:  "const factorUnit = 1000",
			new:  "const factorUnit = 100",
			pkg:  moneyDir,
		},
		{
			name: "a margin may be both absolute and a factor",
			file: moneyDir + "/margin.go",
			old:  "case m.AbsoluteMicros != nil && m.FactorMilli != nil:",
			new:  "case m.AbsoluteMicros != nil && m.FactorMilli != nil && rate < 0:",
			pkg:  moneyDir,
		},
		{
			name: "activation on a boundary ticks immediately",
			file: tickDir + "/grid.go",
			old:  "return (floorDiv(g.activated, g.period.seconds) + 1) * g.period.seconds",
			new:  "return (floorDiv(g.activated+g.period.seconds-1, g.period.seconds)) * g.period.seconds",
			pkg:  tickDir,
		},
		{
			name: "deactivation on the first boundary adds a period",
			file: tickDir + "/grid.go",
			old:  "if n > 0 && g.boundary(n) == t {",
			new:  "if n > 1 && g.boundary(n) == t {",
			pkg:  tickDir,
		},
		{
			name: "the first tick is not counted at its boundary",
			file: tickDir + "/grid.go",
			old:  "\tif t < first {\n\t\treturn 0\n\t}\n\treturn 1 +",
			new:  "\tif t <= first {\n\t\treturn 0\n\t}\n\treturn 1 +",
			pkg:  tickDir,
		},
		{
			name: "an opening tick at the end of the window is not prorated",
			file: tickDir + "/fee.go",
			old:  "from < first && first <= to {",
			new:  "from < first && first < to {",
			pkg:  tickDir,
		},
		{
			name: "a 31-day opening month costs more than the full fee",
			file: tickDir + "/fee.go",
			old:  "seconds := min(f.grid.first()-f.grid.activated, f.terms.Period.seconds)",
			new:  "seconds := f.grid.first() - f.grid.activated",
			pkg:  tickDir,
		},
		{
			name: "fees continue after deactivation",
			file: tickDir + "/fee.go",
			old:  "from, to = min(from, f.snap), min(to, f.snap)",
			new:  "from = min(from, f.snap)",
			pkg:  tickDir,
		},
		{
			name: "minPeriods is satisfied one period late",
			file: tickDir + "/fee.go",
			old:  "return f.Ticks(t) >= f.terms.MinPeriods",
			new:  "return f.Ticks(t) > f.terms.MinPeriods",
			pkg:  tickDir,
		},
		{
			name: "usage is priced with the wrong PriceBook",
			file: chargeDir + "/row.go",
			old:  "book, known := books[u.BookID]",
			new:  "book, known := books[usage[0].BookID]",
			pkg:  chargeDir,
		},
		{
			name: "usage without a rate is billed at the margin",
			file: chargeDir + "/row.go",
			old:  "if !known || !rated {",
			new:  "if !known || rated && rate < 0 {",
			pkg:  chargeDir,
		},
		{
			name: "the watermark hour is charged again",
			file: chargeDir + "/window.go",
			old:  "!finalizedThrough.IsZero() && next.After(w.First)",
			new:  "!finalizedThrough.IsZero() && finalizedThrough.After(w.First)",
			pkg:  chargeDir,
		},
		{
			name: "the current hour's charges are finalized",
			file: chargeDir + "/window.go",
			old:  "return window.Before(b.finalEnd(run))",
			new:  "return !window.After(b.finalEnd(run))",
			pkg:  chargeDir,
		},
		{
			name: "charges are finalized before their allocations",
			file: chargeDir + "/window.go",
			old:  "if b.metered && run.FinalBefore.Before(run.Hour) {",
			new:  "if b.metered && run.FinalBefore.After(run.Hour) {",
			pkg:  chargeDir,
		},
		{
			name: "a source with only resourceType Pod selects all pods",
			file: chargeDir + "/source.go",
			old:  "return s.Name == \"\" && s.Namespace == \"\" && (s.Kind == \"\" || s.Kind == kindPod)",
			new:  "return s.Name == \"\" && s.Namespace == \"\" && s.Kind == \"\"",
			pkg:  chargeDir,
		},
		{
			name: "idle cost is billed",
			file: chargeDir + "/source.go",
			old:  "case s.Namespace == \"\" && isPseudoNamespace(w.Namespace):",
			new:  "case s.Namespace == \"__idle__\" && isPseudoNamespace(w.Namespace):",
			pkg:  chargeDir,
		},
		{
			name: "the daily bucket includes the next day's first hour",
			file: chargeDir + "/bucket.go",
			old:  "return start, start.AddDate(0, 0, 1)",
			new:  "return start, start.AddDate(0, 0, 1).Add(hour.Length)",
			pkg:  chargeDir,
		},
		{
			name: "release does not wait for final charges",
			file: chargeDir + "/release.go",
			old:  "if in.Bill != nil && in.Bill.Final(in.Run, hour.Of(in.ActivePeriod.DeactivatedAt)) {",
			new:  "if in.Bill != nil {",
			pkg:  chargeDir,
		},
		{
			name: "release ignores errors",
			file: chargeDir + "/release.go",
			old:  "chargesFinalized, noFailure}",
			new:  "chargesFinalized}",
			pkg:  chargeDir,
		},
		{
			name: "the pinned fee currency is ignored",
			file: chargeDir + "/row.go",
			old:  "\t\tcurrency = b.terms.FeeCurrency\n",
			new:  "",
			pkg:  chargerunDir,
			run:  "TestPinnedFeeCurrency",
		},
	}
}

// lifecycleMutants covers the rules for activation, deactivation, PriceBook
// election and published prices.
func lifecycleMutants() []mutant {
	return []mutant{
		{
			name: "an unready parent deactivates its children",
			file: gateDir + "/gates.go",
			old:  "\tcase parent.Deactivated:\n\t\treturn Verdict{ParentSubscriptionDeactivated",
			new:  "\tcase parent.Deactivated || !parent.Ready:\n\t\treturn Verdict{ParentSubscriptionDeactivated",
			pkg:  gateDir,
		},
		{
			name: "the Orphan policy is ignored",
			file: gateDir + "/gates.go",
			old:  "return policy == Orphan, err",
			new:  "return policy == Orphan && false, err",
			pkg:  gateDir,
		},
		{
			name: "the Orphan policy applies before activation",
			file: gateDir + "/gates.go",
			old:  "if !in.Self.Active() || in.Self.Parent == nil {",
			new:  "if in.Self.Parent == nil {",
			pkg:  gateDir,
		},
		{
			name: "a discovery failure deactivates the Subscription",
			file: gateDir + "/gates.go",
			old:  "if errors.As(err, &unknown) && !in.Self.Active() {",
			new:  "if errors.As(err, &unknown) {",
			pkg:  gateDir,
		},
		{
			name: "a forbidden target deactivates the Subscription",
			file: gateDir + "/gates.go",
			old:  "if in.Self.Target == nil || !TargetPermitted(in).Passes() {",
			new:  "if in.Self.Target == nil {",
			pkg:  gateDir,
		},
		{
			name: "deactivation may precede activation",
			file: gateDir + "/clock.go",
			old:  "latest(now, s.ActivatedAt, ",
			new:  "latest(now, ",
			pkg:  gateDir,
		},
		{
			name: "deactivation may precede the last charge run",
			file: gateDir + "/clock.go",
			old:  "hour.Sub(now) > maxRunLead",
			new:  "hour.Sub(now) > 0",
			pkg:  gateDir,
		},
		{
			name: "a charge run far in the future delays deactivation",
			file: gateDir + "/clock.go",
			old:  "hour.Sub(now) > maxRunLead",
			new:  "maxRunLead < 0",
			pkg:  gateDir,
		},
		{
			name: "a Subscription covers its own requirement",
			file: familyDir + "/coverage.go",
			old:  "if m.Key == dependent.Key || m.UID == dependent.UID {",
			new:  "if m.Key == dependent.Key && m.UID == \"\" {",
			pkg:  familyDir,
		},
		{
			name: "a descendant covers its ancestor's requirement",
			file: familyDir + "/coverage.go",
			old:  "ref.Compare(provider.Key, m.Key) < 0 || f.isDescendant(m, dependent) {",
			new:  "ref.Compare(provider.Key, m.Key) < 0 {",
			pkg:  familyDir,
		},
		{
			name: "an inactive Subscription covers a requirement",
			file: familyDir + "/coverage.go",
			old:  "\t\tif m.Active {\n",
			new:  "\t\tif m.Active || m.UID != \"\" {\n",
			pkg:  familyDir,
		},
		{
			name: "the oldest PriceBook is elected",
			file: electionDir + "/election.go",
			old:  "b.CreatedAt.Compare(a.CreatedAt),      //",
			new:  "a.CreatedAt.Compare(b.CreatedAt),      //",
			pkg:  electionDir,
		},
		{
			name: "a terminating PriceBook stays active",
			file: electionDir + "/election.go",
			old:  "return !b.Deleting && !b.Excluded",
			new:  "return !b.Excluded",
			pkg:  electionDir,
		},
		{
			name: "a published price changes with the PriceBook",
			file: offerDir + "/decide.go",
			old:  "\tif in.Published != nil {\n\t\tchanged",
			new:  "\tif in.Published != nil && in.BooksErr != nil {\n\t\tchanged",
			pkg:  offerDir,
		},
		{
			name: "activation may precede creation",
			file: gateDir + "/clock.go",
			old:  "latest(now, s.Bounds.CreatedAt)",
			new:  "latest(now)",
			pkg:  subscriptionDir,
			run:  "TestSlowClock",
		},
		{
			name: "deactivation ignores the charge progress in the database",
			file: gateDir + "/clock.go",
			old:  "s.Bounds.FinalBefore, plausibleRun(now, s.ChargedTo), plausibleRun(now, s.Bounds.RunHour))",
			new:  "plausibleRun(now, s.ChargedTo))",
			pkg:  subscriptionDir,
			run:  "TestSlowClock",
		},
		{
			name: "a partial restore deactivates Subscriptions",
			file: gateDir + "/restore.go",
			old:  "return in.Restoring && !conclusive",
			new:  "return in.Restoring && !conclusive && false",
			pkg:  subscriptionDir,
			run:  "TestRestore",
		},
	}
}

// collectionMutants covers input parsing and the rules for finalizing an hour's usage
// records (allocations). The settle delay is the wait for late data after an hour
// ends. The boundary is the hour before which all allocations are final.
func collectionMutants() []mutant {
	return []mutant{
		{
			name: "the settle delay is ignored",
			file: collectionDir + "/plan.go",
			old:  "!now.Before(h.Add(hour.Length+l.SettleDelay))",
			new:  "!now.Before(h.Add(hour.Length))",
			pkg:  collectionDir,
		},
		{
			name: "the current hour's allocations are finalized",
			file: collectionDir + "/plan.go",
			old:  "return h.Before(pinned) && !now",
			new:  "return !h.After(pinned) && !now",
			pkg:  collectionDir,
		},
		{
			name: "usage is finalized at zero when nothing was collected",
			file: collectionDir + "/boundary.go",
			old:  "case !in.Measured || in.Ledger.LastCollected.IsZero():",
			new:  "case !in.Measured && in.Ledger.LastCollected.IsZero():",
			pkg:  collectionDir,
		},
		{
			name: "the boundary hour is finalized",
			file: collectionDir + "/boundary.go",
			old:  "return b.unbounded || h.Before(b.at)",
			new:  "return b.unbounded || !h.After(b.at)",
			pkg:  collectionDir,
		},
		{
			name: "the status code in the response body is ignored",
			file: opencostDir + "/decode.go",
			old:  "if code := string(value); code != fmt.Sprint(http.StatusOK) {",
			new:  "if code := string(value); code != fmt.Sprint(http.StatusOK) && code == \"\" {",
			pkg:  opencostDir,
		},
		{
			name: "a response with the wrong window end is accepted",
			file: opencostDir + "/allocation.go",
			old:  "if !q.timeEquals(q.Start, i.windowStart) || !q.timeEquals(q.End, i.windowEnd) {",
			new:  "if !q.timeEquals(q.Start, i.windowStart) {",
			pkg:  opencostDir,
		},
		{
			name: "data after the JSON document is ignored",
			file: opencostDir + "/decode.go",
			old:  "\tswitch _, err := d.ReadToken(); {\n",
			new:  "\tswitch err := error(io.EOF); {\n",
			pkg:  opencostDir,
		},
		{
			name: "a future hour is collected",
			file: hourDir + "/hour.go",
			old:  "if pinned.After(now.Add(maxLead)) {",
			new:  "if pinned.After(now.Add(maxLead + Length)) {",
			pkg:  hourDir,
		},
		{
			name: "local time is read as UTC",
			file: hourDir + "/hour.go",
			old:  "return t.UTC().Truncate(Length)",
			new:  "return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), 0, 0, 0, time.UTC)",
			pkg:  hourDir,
		},
		{
			name: "half a micro in a rate is rounded down",
			file: pricingDir + "/rate.go",
			old:  "rest[0] >= '5'",
			new:  "rest[0] > '5'",
			pkg:  pricingDir,
		},
		{
			name: "an hour without usage counts as measured",
			file: collectionDir + "/plan.go",
			old:  "result.Items > 0 && !result.NoUsage",
			new:  "result.Items > 0",
			pkg:  allocationDir,
			run:  "Outage",
		},
	}
}

// sqlMutants covers the embedded SQL statements.
func sqlMutants() []mutant {
	return []mutant{
		{
			name: "unchanged charges are written instead of changed ones",
			file: sqlDir + "/merge_charges.sql",
			old:  "            IS DISTINCT FROM\n            (s.amount_micros",
			new:  "            IS NOT DISTINCT FROM\n            (s.amount_micros",
			pkg:  postgresDir,
			run:  "TestChargesAreMerged",
		},
		{
			name: "final charges are deleted",
			file: sqlDir + "/delete_vanished_charges.sql",
			old:  "   AND NOT c.finalized\n",
			new:  "",
			pkg:  postgresDir,
			run:  "TestFinalChargesAreNotDeleted",
		},
		{
			name: "another cluster's charges are deleted",
			file: sqlDir + "/delete_vanished_charges.sql",
			old:  " WHERE c.cluster_id = @cluster_id\n",
			new:  " WHERE c.cluster_id <> '' AND @cluster_id::text <> ''\n",
			pkg:  postgresDir,
			run:  "TestFinalChargesAreNotDeleted",
		},
		{
			name: "the watermark moves backward",
			file: sqlDir + "/advance_watermarks.sql",
			old:  "AND old.finalized_through >= staged_windows.finalized_through)\n ORDER BY subscription_uid\nON CONFLICT (cluster_id, subscription_uid) DO UPDATE\n   SET finalized_through = excluded.finalized_through,\n       updated_at = excluded.updated_at\n WHERE w.finalized_through < excluded.finalized_through;",
			new:  "AND old.finalized_through = staged_windows.finalized_through)\n ORDER BY subscription_uid\nON CONFLICT (cluster_id, subscription_uid) DO UPDATE\n   SET finalized_through = excluded.finalized_through,\n       updated_at = excluded.updated_at;",
			pkg:  postgresDir,
			run:  "TestChargesAreMerged",
		},
		{
			name: "usage before activation is billed",
			file: sqlDir + "/usage.sql",
			old:  "least(m.ended, l.active_to) - greatest(m.began, l.active_from) AS span",
			new:  "least(m.ended, l.active_to) - m.began AS span",
			pkg:  postgresDir,
			run:  "TestUsage",
		},
		{
			name: "legacy CronJob matching accepts any suffix",
			file: sqlDir + "/usage_matches.sql",
			old:  "substring(controller FROM '^(.*)-[0-9]+$')",
			new:  "substring(controller FROM '^(.*)-.*$')",
			pkg:  postgresDir,
			run:  "TestUsage",
		},
		{
			name: "the CPU window average is prorated twice in billed usage",
			file: sqlDir + "/usage.sql",
			old:  "THEN 3600 ELSE whole END",
			new:  "THEN whole ELSE whole END",
			pkg:  postgresDir,
			run:  "TestUsage",
		},
		{
			name: "the daily sum omits the first hour",
			file: sqlDir + "/summaries.sql",
			old:  "window_start >= @day_start AND window_start < @day_end",
			new:  "window_start > @day_start AND window_start < @day_end",
			pkg:  postgresDir,
			run:  "TestSummaries",
		},
		{
			name: "allocations that OpenCost no longer reports are kept",
			file: sqlDir + "/drop_stale_allocations.sql",
			old:  "       AND NOT a.is_finalized\n       AND NOT EXISTS (",
			new:  "       AND a.is_finalized\n       AND NOT EXISTS (",
			pkg:  postgresDir,
			run:  "TestStoreHour",
		},
		{
			name: "an hour within the settle delay is finalized",
			file: sqlDir + "/finalize_remaining.sql",
			old:  " AND a.hour <> ALL (@excluded_hours::timestamptz[])\n",
			new:  " AND coalesce(@excluded_hours::timestamptz[] IS NOT NULL, true)\n",
			pkg:  postgresDir,
			run:  "TestFinalizeRemaining",
		},
		{
			name: "the oldest Subscription version is charged",
			file: sqlDir + "/newest_subscriptions.sql",
			old:  "ORDER BY uid, id DESC",
			new:  "ORDER BY uid, id",
			pkg:  postgresDir,
			run:  "TestNewestSubscriptions",
		},
		{
			name: "the oldest hour within the backfill limit is recorded as missed",
			file: sqlDir + "/overdue_hours.sql",
			old:  "AND hour < @oldest",
			new:  "AND hour <= @oldest",
			pkg:  postgresDir,
			run:  "TestRecordMissedHours",
		},
		{
			name: "another cluster's usage is billed",
			file: sqlDir + "/usage_matches.sql",
			old:  "     WHERE cluster_id = @cluster_id\n       AND aggregation = @aggregation\n       AND hour >= @first_hour",
			new:  "     WHERE cluster_id <> '' AND @cluster_id::text <> ''\n       AND aggregation = @aggregation\n       AND hour >= @first_hour",
			pkg:  postgresDir,
			run:  "TestUsage",
		},
		{
			name: "the CPU window average is prorated twice in the claimed and unclaimed totals",
			file: sqlDir + "/usage.sql",
			old:  "THEN 3600 ELSE span END",
			new:  "THEN span ELSE span END",
			pkg:  postgresDir,
			run:  "TestUsage",
		},
		{
			name: "CronJob matching accepts any numeric suffix",
			file: sqlDir + "/usage_matches.sql",
			old:  "'^(.+)-(?:[0-9]{8}|[0-9]{10})$'",
			new:  "'^(.+)-[0-9]+$'",
			pkg:  postgresDir,
			run:  "TestUsageNameMatching",
		},
		{
			name: "hours that were never fetched are not recorded as missed",
			file: sqlDir + "/overdue_hours.sql",
			old:  "WHERE next_hour > hour + interval '1 hour'",
			new:  "WHERE false",
			pkg:  postgresDir,
			run:  "TestRecordMissedHours",
		},
		{
			name: "restore matching ignores the Offering name",
			file: sqlDir + "/match_restores.sql",
			old:  "candidate.offering_name, ",
			new:  "s.offering_name, ",
			pkg:  postgresDir,
			run:  "TestAdoptSubscriptions",
		},
		{
			name: "a recreated Subscription continues a deactivated record",
			file: sqlDir + "/match_restores.sql",
			old:  "WHEN s.deactivated_at IS NULL AND s.deleted_at IS NULL AND ",
			new:  "WHEN ",
			pkg:  postgresDir,
			run:  "TestAdoptSubscriptions",
		},
	}
}

// controllerMutants covers the controllers, jobs and webhooks. The mirror is the copy
// of the objects in PostgreSQL, and a family is a tree of Subscriptions. A single
// (fallback) release charges one deleted Subscription and removes its finalizer when
// no CostJob exists to do so.
func controllerMutants() []mutant {
	return []mutant{
		{
			name: "irreversible decisions use cached reads",
			file: subscriptionDir + "/external.go",
			old:  "in = e.gather(ctx, s, e.live)",
			new:  "in = e.gather(ctx, s, e.cached)",
			pkg:  subscriptionDir,
		},
		{
			name: "a decision takes effect before the status is written",
			file: subscriptionDir + "/external.go",
			old:  "if err := e.statuses.UpdateIfChanged(ctx, s); err != nil {",
			new:  "if err := ctx.Err(); err != nil {",
			pkg:  subscriptionDir,
		},
		{
			name: "the finalizer is added after activation",
			file: reconcilerDir + "/finalizer.go",
			old:  "if finalizer == \"\" || meta.WasDeleted(mg) || meta.FinalizerExists(mg, finalizer) {",
			new:  "if finalizer == \"\" || meta.WasDeleted(mg) || meta.FinalizerExists(mg, finalizer) || mg.GetCondition(\"Active\").Status != \"True\" {",
			pkg:  subscriptionDir,
		},
		{
			name: "the recorded deactivation is not restored to the status",
			file: subscriptionDir + "/restore_timestamps.go",
			old:  "if at := stored.DeactivatedAt; missingFromStatus(s.Status.DeactivatedAt, at) {",
			new:  "if at := stored.DeactivatedAt; missingFromStatus(s.Status.DeactivatedAt, at) && at.IsZero() {",
			pkg:  faultsDir,
			run:  "TestEtcdRestore",
		},
		{
			name: "a restored Subscription is billed past its recorded deactivation",
			file: chargerunDir + "/terms.go",
			old:  "if missingTime := recorded[s.uid].missingTime; missingTime != \"\" {",
			new:  "if missingTime := recorded[s.uid].missingTime; missingTime != \"\" && s.awaitingRelease {",
			pkg:  faultsDir,
			run:  "TestEtcdRestore",
		},
		{
			name: "an unchanged status is written again",
			file: reconcilerDir + "/status.go",
			old:  "\tif s.isStored(ctx, obj) {\n",
			new:  "\tif s.isStored(ctx, obj) && ctx.Err() != nil {\n",
			pkg:  subscriptionDir,
		},
		{
			name: "a Subscription that changed after charging is released",
			file: chargerunDir + "/releaser.go",
			old:  "if !s.unchanged(&live) {",
			new:  "if !s.unchanged(&live) && ctx.Err() != nil {",
			pkg:  chargerunDir,
			run:  "TestChanged",
		},
		{
			name: "a Subscription is released after a failure",
			file: chargerunDir + "/releaser.go",
			old:  "return s.incomplete() || s.changedAfterCharge",
			new:  "return s.changedAfterCharge",
			pkg:  chargerunDir,
		},
		{
			name: "a release is not recorded in the mirror",
			file: chargerunDir + "/releaser.go",
			old:  "r.db.now, uids...); err != nil {\n\t\tfor ",
			new:  "r.db.now); err != nil {\n\t\tfor ",
			pkg:  chargerunDir,
		},
		{
			name: "a single release runs although a charge CostJob exists",
			file: chargerunDir + "/api_reader.go",
			old:  "\tif snap.hasChargeJob {\n",
			new:  "\tif snap.hasChargeJob && ctx.Err() != nil {\n",
			pkg:  chargerunDir,
			run:  "TestRelease",
		},
		{
			name: "a single release ignores the UID",
			file: chargerunDir + "/api_reader.go",
			old:  "case found && s.UID == r.scope.target.UID:",
			new:  "case found:",
			pkg:  chargerunDir,
			run:  "TestRelease",
		},
		{
			name: "a single release charges a Subscription that is not deleted",
			file: chargerunDir + "/api_reader.go",
			old:  "if s := newSubscriptionState(o); s.awaitingRelease {",
			new:  "if s := newSubscriptionState(o); s.uid != \"\" {",
			pkg:  chargerunDir,
			run:  "TestRelease",
		},
		{
			name: "a single release reports success after a concurrent change",
			file: chargerunDir + "/scope.go",
			old:  "\tcase sub.changedAfterCharge:\n",
			new:  "\tcase sub.changedAfterCharge && err != nil:\n",
			pkg:  chargerunDir,
			run:  "TestRelease",
		},
		{
			name: "a single release omits the blocking gate",
			file: chargerunDir + "/scope.go",
			old:  "return charge.ReleaseGates.Check(input), nil",
			new:  "return charge.Blocker{}, nil",
			pkg:  chargerunDir,
			run:  "TestRelease",
		},
		{
			name: "a stale family list is accepted",
			file: subscriptionDir + "/family_list_cache.go",
			old:  "\tif isOlder(version, since) {\n",
			new:  "\tif isOlder(version, since) && version == \"\" {\n",
			pkg:  subscriptionDir,
			run:  "TestFamilyListCache",
		},
		{
			name: "a family list from a restored etcd is accepted",
			file: subscriptionDir + "/family_list_cache.go",
			old:  "\tsince = maxVersion(since, c.latestVersion())\n",
			new:  "",
			pkg:  subscriptionDir,
			run:  "TestFamilyListCache",
		},
		{
			name: "a cached family list never expires",
			file: subscriptionDir + "/family_list_cache.go",
			old:  "if f.members != nil && !isOlder(f.version, since) {",
			new:  "if f.members != nil {",
			pkg:  subscriptionDir,
			run:  "TestFamilyListCache",
		},
		{
			name: "the fallback release is scheduled although a collector exists",
			file: subscriptionDir + "/fallback_releaser.go",
			old:  "if r == nil || !noCollector {",
			new:  "if r == nil {",
			pkg:  subscriptionDir,
			run:  "TestBuiltin",
		},
		{
			name: "the fallback release skips its delay",
			file: subscriptionDir + "/fallback_releaser.go",
			old:  "\tu.NotBefore = u.Since.Add(r.after)\n",
			new:  "\tu.NotBefore = u.Since\n",
			pkg:  subscriptionDir,
			run:  "TestBuiltin",
		},
		{
			name: "a restart resets the fallback release delay",
			file: subscriptionDir + "/fallback_releaser.go",
			old:  "if since, ok := gate.ParseNoCollectorSince(deleting.Message); ok {",
			new:  "if since, ok := gate.ParseNoCollectorSince(deleting.Message); ok && r.lastAttempt(s).blockedBy != \"\" {",
			pkg:  subscriptionDir,
			run:  "TestBuiltin",
		},
		{
			name: "a canceled attempt is reported as successful",
			file: convertDir + "/conflict.go",
			old:  "\t_ = retry.RetryOnConflict(retry.DefaultRetry, func() error { //nolint:forbidigo // This is the safe wrapper.\n\t\tlast = change()\n\t\treturn last\n\t})\n\treturn last\n",
			new:  "\treturn retry.RetryOnConflict(retry.DefaultRetry, func() error {\n\t\tlast = change()\n\t\treturn last\n\t})\n",
			pkg:  convertDir,
		},
		{
			name: "controllers start before discovery lists their kinds",
			file: controllerDir + "/safestart.go",
			old:  "return failed == nil && len(absent) == 0, nil",
			new:  "return failed == nil, nil",
			pkg:  controllerDir,
			run:  "TestWaitForDiscovery",
		},
		{
			name: "a discovery error is not retried",
			file: controllerDir + "/safestart.go",
			old:  "return failed == nil && len(absent) == 0, nil",
			new:  "return len(absent) == 0, failed",
			pkg:  controllerDir,
			run:  "TestWaitForDiscovery",
		},
		{
			name: "two concurrent claims of a cluster ID both succeed",
			file: postgresDir + "/clusters.go",
			old:  "err == nil {\n\t\t\tholder, err = clusterHolder(ctx, db, o.ClusterID)\n",
			new:  "err == nil {\n\t\t\tholder = o.Identity\n",
			pkg:  postgresDir,
			run:  "TestClaimCluster",
		},
		{
			name: "a cluster without an identity claims an ID",
			file: postgresDir + "/clusters.go",
			old:  "\tif o.Identity == \"\" {\n",
			new:  "\tif o.ClusterID == \"\" {\n",
			pkg:  postgresDir,
			run:  "TestClaimCluster",
		},
		{
			name: "a second cluster may use a claimed ID",
			file: postgresDir + "/clusters.go",
			old:  "if holder != o.Identity {",
			new:  "if holder == \"\" {",
			pkg:  postgresDir,
			run:  "TestClaimClusterRejectsSecondCluster",
		},
		{
			name: "an interrupted run is not reported as interrupted",
			file: executionDir + "/record.go",
			old:  "if err != nil && ctx.Err() != nil {",
			new:  "if err != nil && ctx == nil {",
			pkg:  allocationDir,
			run:  "TestInterrupted",
		},
		{
			name: "a Subscription may be its own parent",
			file: webhookDir + "/subscription.go",
			old:  "\tif s.Spec.Parent != nil {\n\t\tif verdict",
			new:  "\tif s.Spec.Parent != nil && s.Spec.Lifecycle != nil {\n\t\tif verdict",
			pkg:  webhookDir,
		},
		{
			name: "an Offering with dependents may be deleted",
			file: webhookDir + "/offering.go",
			old:  "if o.DeletionTimestamp != nil || v.deletedWithNamespace(ctx, o) {",
			new:  "if o.DeletionTimestamp == nil || v.deletedWithNamespace(ctx, o) {",
			pkg:  webhookDir,
		},
		{
			name: "a missing Subscription is settled without a grace period",
			file: chargerunDir + "/loader.go",
			old:  "grace: l.gracePeriod",
			new:  "grace: 0",
			pkg:  chargerunDir,
			run:  "TestMissingWaitsForGracePeriod",
		},
	}
}
