package doctor

import (
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// globex's fee in dollars is outside the scope, and still counts.
func TestSelectorsAndCurrencies(t *testing.T) {
	c := checker{Installation: Installation{Now: billingtest.At("2027-01"), Scope: store.Scope{Namespaces: []string{"acme"}}, Cluster: clusterWith(t, `
		PriceBook system/prices {spec: {currency: EUR}, status: {active: true}}
		Offering catalogue/dollars {spec: {pricing: {subscriptionFee: {currency: USD}}}}
		Namespace globex {metadata: {labels: {finops.stakater.com/account: globex}}}
		Subscription globex/plan {spec: {offeringRef: {namespace: catalogue, name: dollars}}}
		BillingAccount globex {spec: {namespaceSelector: {matchLabels: {finops.stakater.com/account: globex}}, credits: [{id: a, currency: USD}]}}
		BillingAccount acme {spec: {namespaceSelector: {matchLabels: {stakater.com/tenant: acme}}, credits: [{id: a, currency: USD}]}}
		SubscriptionSet all {spec: {namespaceSelector: {}}}
		SubscriptionSet paid {spec: {namespaceSelector: {matchLabels: {tier: paid}}}}`)}}
	wantCheck(t, c.selectors(t.Context()), "warn: a tenant that creates or edits a namespace decides whether it is selected by BillingAccount acme, SubscriptionSet paid")
	wantCheck(t, c.currencies(t.Context()),
		`warn: BillingAccount acme: the credit "a" is in USD, but the account is billed in EUR, so it is never drawn; correct its currency`)
}

func TestSharedContracts(t *testing.T) {
	db := billingtest.New(t)
	acme := billingtest.Account{Name: "acme", Terms: `"minimum": {"amount": "800", "currency": "EUR", "until": "2027-03"}`}
	db.Account(acme)
	billingtest.AddCluster(t, db.DB, "us", "us").Account(acme)
	for now, want := range map[string]string{
		"2027-03-31": "warn: BillingAccount acme has a minimum in the clusters default, us, and each applies it in full",
		"2027-04-01": "ok: no other cluster of this database repeats a minimum, a credit or a pooled allowance",
	} {
		c := checker{Installation: Installation{Store: db.Store, Now: billingtest.At(now)}}
		wantCheck(t, c.sharedContracts(t.Context()), want)
	}
}

func TestSharedCosts(t *testing.T) {
	const ready = "{type: Ready, status: 'True'}"
	for fields, want := range map[string]string{
		"spec: {currency: EUR}, status: {conditions: [" + ready + "]}":                                   "ok: no SharedCost has a fault",
		"spec: {currency: USD}, status: {conditions: [" + ready + "]}":                                   "warn: staff: PoolCurrency: spec.currency is USD, but the active PriceBook is in EUR; the shares are billed in USD, without conversion",
		"status: {conditions: [" + ready + ", {type: Recovered, status: 'False', message: not billed}]}": "fail: staff: not billed",
		"spec: {}": "fail: staff: not reconciled",
	} {
		c := checker{Installation: Installation{Now: billingtest.At("2027-01"), Cluster: clusterWith(t, `
			PriceBook system/prices {spec: {currency: EUR}, status: {active: true}}
			SharedCost staff {`+fields+`}`)}}
		wantCheck(t, c.sharedCosts(t.Context()), want)
	}
}
