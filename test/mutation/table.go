package main

import "slices"

// Directories, relative to the repository root.
const (
	opencostDir     = "internal/clients/opencost"
	postgresDir     = "internal/clients/postgres"
	sqlDir          = "internal/clients/postgres/sql"
	controllerDir   = "internal/controller/billing"
	subscriptionDir = "internal/controller/billing/subscription"
	reconcilerDir   = "internal/controller/reconciler"
	chargeDir       = "internal/core/billing/charge"
	collectionDir   = "internal/core/billing/collection"
	electionDir     = "internal/core/billing/election"
	familyDir       = "internal/core/billing/family"
	gateDir         = "internal/core/billing/gate"
	hourDir         = "internal/core/billing/hour"
	moneyDir        = "internal/core/billing/money"
	offerDir        = "internal/core/billing/offer"
	pricingDir      = "internal/core/billing/pricing"
	tickDir         = "internal/core/billing/tick"
	allocationDir   = "internal/billing/jobs/allocation"
	chargerunDir    = "internal/billing/jobs/chargerun"
	executionDir    = "internal/billing/jobs/execution"
	webhookDir      = "internal/webhook/billing"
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
		monthMutants(),
		platformMutants(),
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
