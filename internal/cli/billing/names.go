package billing

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// qualify turns the NAME of a Subscription into NAMESPACE/NAME if -n selects exactly one
// namespace. It returns all other text unchanged.
func (o *options) qualify(subscription string) string {
	scope := o.scope()
	if _, err := bill.ParseReference(subscription); err == nil || len(scope.Namespaces) != 1 {
		return subscription
	}
	qualified := strings.TrimSpace(scope.Namespaces[0]) + "/" + strings.TrimSpace(subscription)
	if _, err := bill.ParseReference(qualified); err != nil {
		return subscription
	}
	return qualified
}

// subscriptionArgs qualifies the arguments in place, and checks that each names a Subscription.
func (o *options) subscriptionArgs(_ *cobra.Command, args []string) error {
	for i := range args {
		args[i] = o.qualify(args[i])
		if _, err := bill.ParseReference(args[i]); err != nil {
			return err
		}
	}
	return nil
}

func (o *options) warnOfReusedName(holders int) {
	if holders > 1 {
		o.warnf("%d Subscriptions have had this name, and this is the newest; pass a uid to select another", holders)
	}
}

// checkNamespaces applies [store.Snapshot.CheckNamespaces] to -n, for the commands that
// do not go through reports.
func (o *options) checkNamespaces(ctx context.Context) error {
	if o.scope().All() {
		return nil
	}
	return o.read(ctx, func(s *store.Snapshot) error { return s.CheckNamespaces(ctx, o.warn) })
}
