package v1alpha1_test

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

const (
	billingAccount = `
apiVersion: finops.stakater.com/v1alpha1
kind: BillingAccount
metadata: {name: acme}
spec:
  namespaceSelector: {matchLabels: {stakater.com/tenant: acme}}
  billTo: {name: Acme GmbH, address: [Hauptstrasse 1, 10115 Berlin], reference: PO-4711, costCenter: "4200", email: [billing@acme.example]}
  discounts: [{id: contract, percent: "10", meters: [cpuHour], from: 2027-01, until: 2027-12}]
  minimum: {amount: "800.00", currency: EUR, from: 2027-01}
  credits: [{id: starter, amount: "1000.00", currency: EUR, from: 2027-01, until: 2027-03, meters: [cpuHour, storage]}]
  budget: {amount: "5000.00", currency: EUR, thresholds: [80, 100]}
`
	subscriptionSet = `
apiVersion: finops.stakater.com/v1alpha1
kind: SubscriptionSet
metadata: {name: all}
spec:
  namespaceSelector: {}
  template:
    metadata: {labels: {team: platform}}
    spec: {offeringRef: {name: usage, namespace: catalogue}}
`
)

func TestAccountAndSetRules(t *testing.T) {
	c := apitest.Client(t)
	for name, tc := range map[string]struct {
		manifest string
		changes  []change
		want     rejection
	}{
		"Account":        {manifest: billingAccount},
		"EmptySelector":  {billingAccount, []change{{"spec.namespaceSelector", map[string]any{}}}, rejection{"spec.namespaceSelector", "{finops.stakater.com/account: acme}"}},
		"AmountTooLarge": {billingAccount, []change{{"spec.minimum.amount", "1000000000000"}}, rejection{"spec.minimum.amount", `such as "800.00"`}},
		"ZeroBudget":     {billingAccount, []change{{"spec.budget.amount", "0.00"}}, rejection{"spec.budget.amount", `such as "5000.00"`}},
		"MonthsReversed": {billingAccount, []change{{"spec.minimum.until", "2026-12"}}, rejection{"spec.minimum", "until: 2027-12"}},
		"NameOfTwoLines": {billingAccount, []change{{"spec.billTo.name", "Acme\nGmbH"}}, rejection{"spec.billTo.name", "such as Acme GmbH"}},
		"Set":            {manifest: subscriptionSet},
		"SetNoSelector":  {subscriptionSet, []change{{"spec.namespaceSelector", absent}}, rejection{"spec.namespaceSelector", "Required value"}},
		"SetNoOffering":  {subscriptionSet, []change{{"spec.template.spec.offeringRef", absent}}, rejection{"spec.template.spec.offeringRef", "Required value"}},
		"SetLongName":    {subscriptionSet, []change{{"metadata.name", strings.Repeat("a", 64)}}, rejection{"<nil>", "such as all-namespaces"}},
	} {
		assertRejected(t, name, dryRun(t, c, object(t, "", tc.manifest, tc.changes...)), tc.want)
	}
}
