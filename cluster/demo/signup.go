package demo

import (
	"context"
	"fmt"
	"strings"
)

// signUp creates the customers in the hour before the billed month. Their Subscriptions
// have start dates, so that their charges do not depend on the speed of the machine.
func (d *demo) signUp(ctx context.Context) error {
	err := d.kubectl(ctx,
		fmt.Sprintf("apply -f %[1]s/00-namespaces.yaml -f %[1]s/10-provider.yaml -f %[1]s/20-pricebook.yaml -f %[1]s/50-costjobs.yaml", quickstart),
		"patch costjob "+allocationJob+" -n "+platformNamespace+` --type=merge -p {"spec":{"collectIdle":true}}`,
		"wait --for=condition=Active pricebooks/tariff-2026 -n "+platformNamespace+" --timeout=180s",
		waitForCronJobs,
	)
	if err != nil {
		return err
	}
	for _, file := range []string{"offerings.yaml", "tenants.yaml", "shared-costs.yaml"} {
		if err := d.apply(ctx, file); err != nil {
			return err
		}
	}
	if err := d.waitForAll(ctx, "billingaccounts,sharedcosts", "ValidationSucceeded"); err != nil {
		return err
	}
	if err := d.waitForAll(ctx, subscriptionKind, "the start date is"); err != nil {
		return err
	}
	// Later runs catch up only as far back as the first.
	d.blank()
	if err := d.collectAndCharge(ctx, d.month); err != nil {
		return err
	}
	d.summarizef("%d fictional companies have Subscriptions, contract terms and budgets, and share the platform's costs.", len(customers))
	return d.Product.MoveTo(ctx, d.first.Add(activation))
}

// waitForAll waits until the reason or message of the Ready condition contains the text, in
// every object of a kind. "kubectl wait" would take a tenth of a second for each.
func (d *demo) waitForAll(ctx context.Context, kind, text string) error {
	const ready = `{.status.conditions[?(@.type=="Ready")]`
	return retry(ctx, func() error {
		list, err := d.Product.Kubectl.Run(ctx, "get", kind, "--all-namespaces",
			`--output=jsonpath={range .items[*]}{.metadata.namespace}/{.metadata.name}: `+ready+`.reason} `+ready+`.message}{"\n"}{end}`)
		for line := range strings.Lines(list) {
			if !strings.Contains(line, text) {
				return fmt.Errorf("%s do not all report %q: %s", kind, text, strings.TrimSpace(line))
			}
		}
		return err
	})
}
