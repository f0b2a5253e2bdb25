package billing

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

func (o *options) addAccountFlag(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.account, "account", "", "Select what is billed to the BillingAccount `NAME`")
}

// validateAccount also refuses an empty name: an unset shell variable must not select every customer.
func (o *options) validateAccount(cmd *cobra.Command) error {
	o.account = strings.TrimSpace(o.account)
	switch flags := cmd.Flags(); {
	case !flags.Changed("account"):
		return nil
	case !api.IsAccountName(o.account):
		return bill.Invalidf("invalid --account %q: use the name of a BillingAccount, such as --account acme", o.account)
	case flags.Changed("subscription"), !o.scope().All() && cmd.Name() != "ui": // The page also explains Subscriptions.
		return bill.Invalidf("--account selects all of the account's namespaces: leave out -n and --subscription")
	}
	return nil
}

// knownAccounts returns names for completion, or none after a failure. A tenant cannot list
// BillingAccounts, but its bill names its own.
func (o *options) knownAccounts(ctx context.Context) (names []string) {
	ctx, cancel := context.WithTimeout(ctx, completionTimeout)
	defer cancel()
	o.account = ""
	if o.database && o.fleet == nil {
		_ = o.read(ctx, func(s *store.Snapshot) error {
			accounts, err := s.Accounts(ctx)
			if err != nil {
				return err
			}
			for i := range accounts {
				names = append(names, accounts[i].Name)
			}
			return nil
		})
		return names
	}
	*o.kube.Timeout = completionTimeout.String() // Discovery takes no context.
	var list v1alpha1.BillingAccountList
	if cluster, err := o.cluster(); err == nil && !o.database && cluster.List(ctx, &list) == nil {
		for i := range list.Items {
			names = append(names, list.Items[i].Name)
		}
		return names
	}
	return o.billedAccounts(ctx)
}

func (o *options) billedAccounts(ctx context.Context) (names []string) {
	reports, err := o.sumReports(ctx)
	if err != nil {
		return nil
	}
	groups, err := reports.Groups(ctx, report.Query{Period: bill.MonthOf(o.now()).Period(), By: []bill.Key{bill.ByAccount}, FinalOnly: true})
	if err != nil {
		return nil
	}
	for g := range groups.Items {
		if name := g.Keys[bill.ByAccount]; name != "" {
			names = append(names, name)
		}
	}
	return names
}
